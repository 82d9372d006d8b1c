import { basename } from "node:path";
import type { Violation } from "../../../policy/check-policy.ts";
import { violationLine } from "../../../policy/format.ts";
import { isLocal } from "../../config/checks.ts";
import type { Config } from "../../config/parse.ts";
import { evaluateRender } from "../../engine/session/enforce-policy.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { isToolContext } from "../../local/tool-clusters.ts";
import { isPublicVariable } from "../../plan/images/index.ts";
import { list } from "../../plan/util/index.ts";
import { secretsOf } from "../../operations/records/secret-keys.ts";
import { type Extension, type OwnSettings, placeholderRegistry, silenceOf } from "./own-settings.ts";
import { variablesIn } from "./own-variables.ts";

/** Further names in a line are only counted. */
const shown = 3;

const some = (names: readonly string[]): string =>
  list(names.length > shown + 1 ? [...names.slice(0, shown), `${names.length - shown} more`] : names);

/**
 * What a new stack lacks, one line each: by its configuration, and by the policy's findings in its render.
 *
 * @throws if it cannot be rendered
 */
export async function stillNeeded(stack: Stack, extension: Extension, own: OwnSettings): Promise<string[]> {
  const { cluster, first } = extension;
  const config = stack.config();
  const { violations } = await evaluateRender(stack, () => undefined);
  const isRemote = cluster.isLocal !== true && !isToolContext(cluster.context);
  const line = (names: readonly string[], text: (names: string) => string): string[] =>
    names.length === 0 ? [] : [text(some(names))];
  const services = Object.entries(config.services);
  const exposed = services.flatMap(([name, { expose }]) => (isRemote && expose !== undefined ? [name] : []));
  const isOffLocal = isRemote && isLocal(first.config.controlPlane);
  const small = services.flatMap(([name, { resources }]) =>
    isOffLocal && (resources.cpuMillis ?? 100) < 100 ? [name] : [],
  );
  const addresses = cluster.offer?.ingress?.publicAddresses;
  const silence = isRemote ? silenceOf(config) : undefined;
  return [
    ...line(
      secretsOf(stack).map(({ key }) => key),
      (names) => `secrets: set ${names} with npx quorum secret set KEY --stack ${stack.name}, or with its --env-file`,
    ),
    ...(config.images.registry === placeholderRegistry && cluster.registry === undefined
      ? [`registry: replace ${placeholderRegistry} in quorum:images.registry with one that the nodes can pull from`]
      : []),
    ...line(
      own.hostnames,
      (names) =>
        `hostnames: create DNS records for ${names}${addresses === undefined ? "" : ` (A ${addresses.join(", ")})`}, or set others`,
    ),
    ...line(
      exposed,
      (names) =>
        `hostnames: expose makes ${names} public in a cloud, without TLS; set ingress instead, and expose: null`,
    ),
    ...line(
      inheritedAddresses(config, first.config),
      (names) => `addresses: ${first.name} has the same in ${names}; override those that must differ`,
    ),
    ...line(
      [...Object.keys(config.manifests), ...Object.keys(config.charts).filter((name) => !config.charts[name]?.key)],
      (names) => `manifests and charts: check ${names} for hostnames, namespaces and node ports of ${first.name}`,
    ),
    ...line(
      own.clusterWide,
      (names) =>
        `platform: another stack is on this cluster, so this one has no ${names}; use what the cluster provides`,
    ),
    ...line(
      small,
      (names) => `resources: the CPU requests of ${names} are for the local cluster; set resources.requests.cpu`,
    ),
    ...(config.delivery.source?.repository === undefined
      ? []
      : [`delivery: check that quorum:delivery does not publish to the place of ${basename(first.source.file)}`]),
    ...(silence === undefined ? [] : [`alerts: no one is notified; ${silence.fix?.replace(/, or set .*/, "") ?? ""}`]),
    ...[...Map.groupBy(violations, ({ rule }) => rule).values()].map((found) => ruleLine(found, stack.name)),
  ];
}

/** A rule's first finding, and the number of the others. */
function ruleLine(found: readonly Violation[], stack: string): string {
  const [first = ""] = found.map(violationLine);
  const more = found.length > 1 ? ` (and ${found.length - 1} more: npx quorum policy --stack ${stack})` : "";
  return `${found.some(({ level }) => level === "mandatory") ? "policy" : "advisory"}: ${first}${more}`;
}

/** The variables and build arguments with a host that is no service of the stack, such as a managed database or a public URL, and those that a build writes into its pages. */
function inheritedAddresses(config: Config, first: Config): string[] {
  const valuesOf = ({ services, jobs, images }: Config): [string, string][] =>
    variablesIn({ services, jobs, images }).map(([path, text]) => [path.join("."), text]);
  const before = new Map(valuesOf(first));
  return valuesOf(config).flatMap(([key, text]) => {
    const host = /:\/\/(?:[^/@]*@)?([^/:?]+)/.exec(text)?.[1] ?? (/HOST|DOMAIN|BUCKET/i.test(key) ? text : "");
    const isOutside = /^localhost|\./.test(host) && host !== "0.0.0.0";
    const isInPages = key.startsWith("images.") && isPublicVariable(key.replace(/.*\./, ""));
    return before.get(key) === text && (isOutside || isInPages || /BUCKET/i.test(key)) ? [key] : [];
  });
}
