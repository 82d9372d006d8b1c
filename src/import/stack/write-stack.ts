import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join, relative, resolve } from "node:path";
import { stringify } from "yaml";
import { newestEdition } from "../../config/schema/editions.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { count, list, mapOf, valueAt, withoutKeys } from "../../plan/util/index.ts";
import { envFileWarnings, type WrittenBuild } from "../../program/env-in-context.ts";
import { pathFrom, writePrivate } from "../../system/files.ts";
import { installedPackage } from "../../system/package-manager.ts";
import { packageRoot, projectRoot } from "../../system/paths.ts";
import type { Variables } from "../compose/variables.ts";
import { withFittedEntries } from "../manifests/cluster-objects.ts";
import type { Todo } from "../project/todos.ts";
import type { Translation } from "../translate/translate.ts";
import { type ClusterChoice, isOnThisMachine, withCluster } from "./cluster-choice.ts";
import { withDigests } from "./digests.ts";
import { isForeignStackFile, withForeignKeys } from "./foreign-stack-file.ts";
import { withFreePorts } from "./free-ports.ts";
import { copiedHistories, keepEnvOutOfBuilds, keepOutOfBuilds } from "./ignore-files.ts";
import { missingValues } from "./local-env.ts";
import { withLikes } from "./like.ts";
import { stackText, Suggestion } from "./stack-file-text.ts";
import { stackFile } from "../../config/stack-paths.ts";

/** What a new stack has. */
export interface Written {
  readonly sections: Readonly<Record<string, unknown>>;
  readonly todos: readonly Todo[];
  readonly cluster: ClusterChoice;
}

interface Destination {
  readonly cluster: ClusterChoice;
  /** Those of the public images, by their names. */
  readonly digests: ReadonlyMap<string, string>;
  /** That of the app, from the project. */
  readonly directory: string;
  readonly say: (line: string) => void;
}

/**
 * Fits an app to its cluster, and writes its secrets, the files that its builds need, and the stack file. That comes last, so that
 * `new` can run again after a failure.
 */
export async function writeStack(
  stack: string,
  app: Translation,
  { cluster, digests, directory, say }: Destination,
): Promise<Written> {
  const digestOf = (image: string) => digests.get(image) ?? digests.get(image.replace(/:latest$/, ""));
  const placed = withFreePorts(app.sections, cluster.isLocal === true);
  const shortened = withLikes({
    sections: withCluster(withDigests(placed.sections, digestOf), cluster),
    secrets: app.secrets,
  });
  const { sections, notes } = await withFittedEntries({ edition: newestEdition, ...shortened.sections });
  if (Object.hasOwn(sections["images"] ?? {}, "builds") && cluster.hasRegistry !== true)
    throw new Error(
      "images are built for this stack, but no registry is set; add --registry HOST, from which the cluster's nodes can pull, such as localhost:5001",
    );
  const todos = withoutInherited([...app.todos, ...placed.todos, ...publicPorts(sections, cluster)], sections);
  const pathOf = (path: string) => resolve(workspace.root, directory, path);
  const { withheld = [] } = app;
  const saved = [
    ...saveSecrets(stack, withoutKeys(shortened.secrets, ...withheld)),
    ...missingValues(
      stack,
      Object.entries(shortened.secrets).filter(([key]) => withheld.includes(key)),
    ),
  ];
  for (const [name, text] of Object.entries(app.created)) writeFileSync(pathOf(name), text, { flag: "wx" });
  const created = Object.keys(app.created).map((name) => relative(workspace.root, pathOf(name)));
  const ignored = keepOutOfBuilds(workspace.root, sections["images"], app.private.map(pathOf));
  const builds = mapOf(valueAt(sections, ["images", "builds"])) as Record<string, WrittenBuild>;
  const ofImages = [
    ...keepEnvOutOfBuilds(workspace.root, sections["images"]),
    ...copiedHistories(workspace.root, sections["images"]),
    ...envFileWarnings(builds, workspace.root),
  ];
  todos.push(...ofImages.map((text) => ({ service: undefined, text })));
  const text = stackText(
    [`yaml-language-server: $schema=${schemaPath()}`],
    withDashboardsAddress(sections, cluster),
    todos,
  );
  const file = stackFile(workspace, { stack });
  if (isForeignStackFile(file)) writeFileSync(file, withForeignKeys(text, file));
  else writeFileSync(file, text, { flag: "wx" });
  const ofBuilds =
    created.length === 0 ? [] : [`created for the builds, to commit with the stack file: ${list(created)}`];
  for (const line of [...(app.notes ?? []), ...notes, ...ofBuilds, ...ignored, ...saved]) say(line);
  return { sections, todos, cluster };
}

/** Nothing is published unasked, so the address of the dashboards is only a comment. */
function withDashboardsAddress(
  sections: Written["sections"],
  { domains: [domain] = [] }: ClusterChoice,
): Written["sections"] {
  const monitoring = mapOf(sections["monitoring"]);
  const tls = Object.values(mapOf(sections["services"]))
    .map((keys) => valueAt(keys, ["ingress", "tls"]))
    .find(Boolean);
  if (domain === undefined || tls === undefined || valueAt(monitoring, ["dashboards", "enabled"]) !== true)
    return sections;
  const ingress = new Suggestion(
    "To publish them, add a DNS record and these lines; then run npx quorum secret set monitoring.dashboards.ingress.basicAuth.admin",
    { hostname: `dashboards.${domain.hostname.replace(/^www\./, "")}`, tls, basicAuth: { admin: { secure: "unset" } } },
  );
  return { ...sections, monitoring: { ...monitoring, dashboards: { ...mapOf(monitoring["dashboards"]), ingress } } };
}

function publicPorts(sections: Written["sections"], cluster: ClusterChoice): Todo[] {
  const text = "expose gives it a load balancer, which in a cloud is public; remove that if it is only for developers";
  const services = Object.entries(isOnThisMachine(cluster) ? {} : mapOf(sections["services"]));
  return services.flatMap(([service, keys]) => ("expose" in mapOf(keys) ? { service, text } : []));
}

/** A decision is not repeated for a service or a job that is `like` one that has it. */
function withoutInherited(todos: readonly Todo[], sections: Written["sections"]): Todo[] {
  const workloads = { ...mapOf(sections["services"]), ...mapOf(sections["jobs"]) };
  return todos.filter(({ service = "", text }) => {
    const { like } = mapOf(workloads[service]);
    return like === undefined || !todos.some((other) => other.service === like && other.text === text);
  });
}

/** The editor's schema, from the project. Through node_modules/quorum, as pnpm's own directory changes with each version. */
function schemaPath(): string {
  return `./${pathFrom(projectRoot, join(installedPackage(projectRoot) ?? packageRoot, "stack.schema.json"))}`;
}

/**
 * Saves the secret values that the stack file refers to. A file with other values is never overwritten.
 *
 * @returns a message for the user, if there are any
 */
function saveSecrets(stack: string, secrets: Variables): string[] {
  const names = Object.keys(secrets);
  if (names.length === 0) return [];
  const file = join(workspace.stateDir, `secrets.${stack}.yaml`);
  const [shown, text] = [pathFrom(workspace.root, file), stringify(secrets, { lineWidth: 0 })];
  if (existsSync(file) && readFileSync(file, "utf8") !== text)
    return [`${shown} already exists; add these values: ${names.join(", ")}`];
  writePrivate(file, text);
  return [`${shown} has ${count(names.length, "secret")}, readable only by you`];
}
