import { existsSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { recordOf } from "../../config/record-file.ts";
import { offline } from "../../config/offline.ts";
import { type Config, parseValue } from "../../config/parse.ts";
import {
  type DeliveredObject,
  deliveryAnnotations,
  type DeliverySource,
  entryObjects,
  type ExpectedSecret,
  type DeliveryLayer,
  layerOf,
  pathOf,
  placeholderKeys,
  Placeholders,
  settled,
  syncWaves,
  toolNamespace,
  withoutHook,
} from "../../plan/delivery/index.ts";
import { cloneUrl } from "../../program/build-labels.ts";
import { openSession } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { toManifest } from "../../engine/runtime/manifest.ts";
import type { DesiredObject } from "../../engine/runtime/objects.ts";
import { collectObjects } from "../../engine/runtime/collect-objects.ts";
import { evaluateWith } from "../../engine/session/session.ts";
import { runToDeploy } from "../../engine/session/without-pulumi.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { enforce, evaluatePolicies } from "../../engine/session/enforce-policy.ts";
import type { DeliveryTool } from "../../plan/enums/index.ts";
import { objectProblems, pathProblems, stackProblems } from "./deployable-problems.ts";
import { deliverSecret } from "./deliver-secret.ts";
import { DeliveryImages } from "./delivery-images.ts";
import { encryptSecret, type Encryption, isEncrypting } from "./encrypt.ts";
import { placeholderProviders } from "../../engine/session/render-program.ts";
import { programFile } from "../../program/project/entry-point.ts";
import { requireOutsideRegistry } from "../../plan/images/index.ts";

/** An object with its file. */
export interface DeliveredFile {
  readonly path: string;
  readonly layer: DeliveryLayer;
  readonly desired: DesiredObject;
  /** The object as the tool applies it. */
  readonly object: DeliveredObject;
  /** Content of the file, if it is more than the object. */
  readonly text?: string | undefined;
}

/** A stack as manifests that a tool can apply. */
export interface Deployable {
  readonly stack: string;
  readonly tool: DeliveryTool;
  readonly files: readonly DeliveredFile[];
  /** Content of the file with the tool's own objects; undefined for kubectl. */
  readonly entry: string | undefined;
  /** Secrets that are not in the files, and must exist in the cluster. */
  readonly expected: readonly ExpectedSecret[];
}

interface Settings {
  readonly tool: DeliveryTool;
  /** Whether missing images are built and pushed. */
  readonly push: boolean;
  /** Directory of the files. */
  readonly out: string;
}

/**
 * Renders a stack for a GitOps tool. Sends no request to the cluster.
 *
 * @throws with every reason why the manifests could not be applied
 */
export async function renderDeployable(run: Run, settings: Settings): Promise<Deployable> {
  const { tool, out } = settings;
  const stack = run.stack.name;
  const config = run.stack.onThisMachine().config({ deliveryTool: tool });
  requireOutsideRegistry(config.images, `delivery by ${tool}`);
  const program = await runStack(run, config, settings);
  const { objects, placeholders } = program;
  enforce(evaluatePolicies(config, stack, objects), run.log);
  const { secrets } = config.delivery;
  const hasValues = isEncrypting(secrets);
  const isEncrypted = (desired: DesiredObject) => hasValues && isSecretWithValues(desired);
  const delivered = objects
    .filter((desired) => !isEncrypted(desired))
    .map((desired) => ({ desired, ...deliverSecret(desired.object, placeholders, secrets, stack) }));
  const namespaceRole = (desired: DesiredObject, object: DeliveredObject) => ({
    desired,
    object,
    layer: layerOf(object, appNamespaces(config)),
  });
  const plain = delivered.flatMap((item) => item.objects.map((object) => namespaceRole(item.desired, object)));
  const encrypted = objects.filter(isEncrypted).map((desired) => namespaceRole(desired, desired.object));
  const waves = syncWaves([...plain, ...encrypted], config);
  const files = plain.map((item) => fileOf(item, tool, waves));
  const source = sourceOf(config, stack, tool, out);
  const problems = [
    ...program.problems,
    ...stackProblems(config, stack, objects, program.isRecorded),
    ...objects.flatMap((desired) => objectProblems(desired, placeholders, hasValues)),
    ...delivered.flatMap((item) => item.problems ?? []),
    ...pathProblems(files),
    ...(tool === "argocd" && source.repository === undefined ? [withoutRepository] : []),
  ];
  if (problems.length > 0)
    throw new Error(`stack ${stack} is not deployable:\n${problems.map((problem) => `  ${problem}`).join("\n")}`);
  if (isEncrypting(secrets))
    for (const item of encrypted) files.push(await encryptedFile(fileOf(item, tool, waves), secrets, out, config));
  const entries = entryObjects(tool, {
    stack,
    namespace: toolNamespace(config.delivery) ?? "",
    source,
    layers: new Set(files.map(({ layer }) => layer)),
    ignoring: files.map(({ object, desired: { ignoreChanges } }) => ({ object, ignoreChanges })),
    decrypts: secrets.kind === "sops",
  });
  return {
    stack,
    tool,
    files: files.sort((a, b) => (a.path < b.path ? -1 : 1)),
    entry: entries.length === 0 ? undefined : entries.map(toManifest).join("---\n"),
    expected: delivered.flatMap((item) => item.expected ?? []),
  };
}

const withoutRepository =
  "quorum:delivery.source.repository is missing, but Argo CD needs the repository of the manifests; set it, for example to https://git.example.com/shop/deploy.git";

/** Runs the stack's program without a cluster. */
async function runStack(run: Run, config: Config, { tool, push }: Settings) {
  const { stack, log } = run;
  // Without the values of secrets, the output does not depend on who renders it.
  const secrets = isEncrypting(config.delivery.secrets) ? "required" : "placeholder";
  const { values, ...others } = stack.onThisMachine().values({ deliveryTool: tool, secrets });
  const images = new DeliveryImages(await openSession(run, "available"), push);
  const session = { config: offline({ values, ...others }), program: programFile(workspace), log };
  const { result: objects, skipped } = await runToDeploy(session, async (skip) => {
    const { resources } = await evaluateWith(
      { ...session, skip },
      { ...placeholderProviders, image: (resource) => images.make(resource) },
      true,
    );
    return collectObjects(resources, stack.name, skip);
  });
  return {
    objects,
    placeholders: new Placeholders(placeholderKeys(Object.values(values).map(parseValue))),
    isRecorded: recordOf(values) !== undefined,
    problems: [
      ...images.problems,
      ...skipped.map(
        (what) => `${what} can only be created by the Pulumi CLI; remove it, or deploy with npx quorum up`,
      ),
    ],
  };
}

async function encryptedFile(
  { desired, object }: DeliveredFile,
  encryption: Encryption,
  out: string,
  config: Config,
): Promise<DeliveredFile> {
  const encrypted = await encryptSecret(object, encryption, out, appNamespaces(config));
  const layer = layerOf(encrypted.object, appNamespaces(config));
  return { ...encrypted, path: pathOf(encrypted.object, layer), layer, desired };
}

const appNamespaces = ({ namespaces: { apps, appsBaseline, appsPrivileged } }: Config): string[] => [
  apps,
  appsBaseline,
  appsPrivileged,
];

const isSecretWithValues = ({ object: { kind, apiVersion }, secretPaths }: DesiredObject): boolean =>
  kind === "Secret" && apiVersion === "v1" && secretPaths.length > 0;

function fileOf(
  { desired, object: given, layer }: Omit<DeliveredFile, "path">,
  tool: DeliveryTool,
  waves: ReadonlyMap<DeliveredObject, number>,
): DeliveredFile {
  const object = settled(tool === "argocd" ? withoutHook(given) : given);
  const { protect, retain, ignoreChanges } = desired;
  const etcdJobs = { layer, kept: protect || retain, ignoreChanges, wave: waves.get(given) };
  const annotations = { ...object.metadata.annotations, ...deliveryAnnotations(tool, object, etcdJobs) };
  const metadata = { ...object.metadata, ...(Object.keys(annotations).length > 0 && { annotations }) };
  return { path: pathOf(object, layer), layer, desired, object: { ...object, metadata } };
}

/** Without a setting, the repository that the output directory is in. */
function sourceOf({ delivery }: Config, stack: string, tool: DeliveryTool, out: string): DeliverySource {
  const { repository, path = stack, ...source } = delivery.source;
  let directory = resolve(out);
  while (!existsSync(directory)) directory = dirname(directory);
  return { ...source, path, repository: repository ?? (tool === "argocd" ? cloneUrl(directory) : undefined) };
}
