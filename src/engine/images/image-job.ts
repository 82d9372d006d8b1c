import { randomBytes } from "node:crypto";
import { join, resolve } from "node:path";
import type { BuildKitSettings } from "../../../components/image/app-image.ts";
import { type BuildInputs, contentTag, isContextUrl, resolveContexts } from "../../../components/image/context-hash.ts";
import type { RegistryCredentials } from "../../oci/credentials.ts";
import { type ImageReference, parseReference } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import { stateInContext } from "../../program/state-in-context.ts";
import type { Workspace } from "../../system/files.ts";
import { isSecret, type Registration } from "../runtime/registration.ts";
import { currentRebuilds } from "../../config/rebuilds.ts";

export type ImageResource = Pick<Registration, "name" | "inputs" | "secretPaths">;

export interface ImageJob {
  /** Name of the resource. */
  readonly name: string;
  readonly imageName: string;
  readonly reference: ImageReference;
  readonly repository: Repository;
  /** The stack's credentials; undefined if Docker's own are used. */
  readonly credentials: RegistryCredentials | undefined;
  readonly build: Readonly<Record<string, unknown>>;
  readonly buildKit: BuildKitSettings;
  readonly inputs: BuildInputs;
  readonly contextTag: string;
  /** Names of build arguments whose values must not appear in a process list. */
  readonly secretArgs: readonly string[];
}

export function readJob(resource: ImageResource, { root, stateDir }: Workspace): ImageJob {
  const { imageName } = resource.inputs;
  const build = (resource.inputs["build"] ?? {}) as Record<string, unknown>;
  const registry = (resource.inputs["registry"] ?? {}) as Record<string, unknown>;
  if (typeof imageName !== "string")
    throw new Error(`image "${resource.name}" has no imageName; set it to registry/name:tag`);
  const text = (value: unknown) => (typeof value === "string" && value !== "" ? value : undefined);
  const context = resolve(root, text(build["context"]) ?? ".");
  const dockerfile = text(build["dockerfile"]);
  const buildKit = (resource.inputs["buildKit"] ?? {}) as BuildKitSettings;
  const inputs: BuildInputs = {
    context,
    dockerfile: dockerfile === undefined ? join(context, "Dockerfile") : resolve(root, dockerfile),
    args: (build["args"] ?? {}) as Record<string, string>,
    platform: text(build["platform"]),
    target: text(build["target"]),
    additionalContexts: resolveContexts(root, buildKit.additionalContexts),
    append: buildKit.append,
    rebuildId: text(resource.inputs["rebuildId"]),
  };
  for (const each of contextsOf(inputs)) {
    const problem = stateInContext(each, stateDir);
    if (problem !== undefined) throw new Error(problem);
  }
  const username = text(registry["username"]);
  const credentials = username === undefined ? undefined : { username, password: text(registry["password"]) ?? "" };
  const reference = parseReference(imageName);
  const secretArgs = Object.keys(inputs.args).filter((key) => isSecret(resource.secretPaths, ["build", "args", key]));
  return {
    name: resource.name,
    imageName,
    reference,
    repository: new Repository(reference.registry, reference.repository, credentials),
    credentials,
    build,
    buildKit,
    inputs,
    contextTag: contentTag(inputs, secretArgs, withoutTag(imageName)),
    secretArgs,
  };
}

/** The directories that are sent to the builder, each with the Dockerfile that selects its ignore file. */
export function contextsOf({
  context,
  dockerfile,
  additionalContexts = {},
}: BuildInputs): Pick<BuildInputs, "context" | "dockerfile">[] {
  const others = Object.values(additionalContexts).filter((source) => !isContextUrl(source));
  return [{ context, dockerfile }, ...others.map((each) => ({ context: each, dockerfile: join(each, "Dockerfile") }))];
}

/** Whether this run makes the rebuild, rather than building changed files after it. */
export const isRebuilding = ({ inputs }: ImageJob): boolean =>
  inputs.rebuildId !== undefined && inputs.rebuildId === currentRebuilds()?.newId;

/** A tag that no content has, so that no later run reuses its image. */
export const randomTag = (): string => `ctx-${randomBytes(20).toString("hex")}`;

/** Whether the build contexts are still as when the job was read; if not, the builder may have read either content. */
export function isReusable(
  { inputs, secretArgs, imageName, contextTag }: ImageJob,
  log: (line: string) => void,
): boolean {
  try {
    if (contentTag(inputs, secretArgs, withoutTag(imageName)) === contextTag) return true;
  } catch {
    // A file or a whole context is gone.
  }
  log(`files changed while ${imageName} was built, so it may lack that change; the next run builds it again`);
  return false;
}

/** The image's name with its content tag, or with another. */
export const contentReference = (job: ImageJob, tag = job.contextTag): string => `${withoutTag(job.imageName)}:${tag}`;

export function withoutTag(imageName: string): string {
  return imageName.replace(/:[^:/]*$/, "");
}
