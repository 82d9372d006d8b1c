import { count, mapValues } from "../../plan/util/index.ts";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { offline } from "../../config/offline.ts";
import { asPartial } from "../../config/runner.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { zeroDigest } from "../../plan/images/index.ts";
import { toManifest } from "../runtime/manifest.ts";
import type { ResourceProviders, Skip } from "../runtime/monitor.ts";
import { describe, type DesiredObject, identityOf } from "../runtime/objects.ts";
import { collectObjects } from "../runtime/collect-objects.ts";
import { hasUnknown, unknown } from "../runtime/registration.ts";
import { evaluateWith, type Session } from "./session.ts";
import { planWaves } from "../runtime/waves.ts";
import { withoutTag } from "../images/image-job.ts";
import { readJsonFile } from "../../system/files.ts";
import { lookupNote, NeedsPulumi, runWithoutPulumi, someNames } from "./without-pulumi.ts";

/** Lists the files of a render, so that the next one knows which it owns. Not .json: kubectl would apply it with the rest. */
export const renderMarker = ".quorum-render";

/** The content of that file. */
export interface RenderMarker {
  readonly stack: string;
  readonly protected?: readonly string[];
  readonly retained?: readonly string[];
  /** Only set in a render for a GitOps tool. */
  readonly layout?: number;
  readonly tool?: string;
  /** Only set in a render for review. */
  readonly files?: readonly string[];
  /** What such a render lacks of the program, and why. */
  readonly note?: string;
  /** Whether it has only the stack file. */
  readonly isPartial?: boolean;
}

export const readRenderMarker = (directory: string) => readJsonFile<RenderMarker>(join(directory, renderMarker));

/**
 * Writes the stack's objects as plain manifests, one per file, numbered in apply order. Needs no cluster, Docker or credentials: values
 * that are only known during `up` are written as the all-zero digest or as `unset:<name>`.
 *
 * @returns the number of objects that contain such a placeholder, and so must not be applied
 * @throws if the directory contains anything that is not from an earlier render
 */
export async function render(session: Pick<Session, "config" | "program" | "log">, out: string): Promise<number> {
  const directory = resolve(out);
  const own = readRenderMarker(directory)?.files ?? [];
  refuseForeignFiles(directory, own);
  const { objects, ...limits } = await renderForReview(session);
  const files = manifestFiles(objects);
  mkdirSync(directory, { recursive: true });
  for (const stale of own) if (!files.has(stale)) rmSync(join(directory, stale), { force: true });
  writeFileSync(
    join(directory, renderMarker),
    `${JSON.stringify({ stack: session.config.stack, files: [...files.keys()], ...keptOf(objects), ...limits }, null, 2)}\n`,
  );
  for (const [name, text] of files) writeFileSync(join(directory, name), text);
  session.log(`${count(objects.length, "object")} rendered to ${out}`);
  return objects.filter(placeholderFinder(session.config.secretKeys)).length;
}

/** The manifests by their file names, which are numbered in the objects' order. */
export function manifestFiles(objects: readonly DesiredObject[]): Map<string, string> {
  const width = Math.max(3, String(objects.length).length);
  return new Map(
    objects.map((desired, index) => [
      fileName(desired, String(index + 1).padStart(width, "0")),
      toManifest(withPlaceholders(desired)),
    ]),
  );
}

/** The objects of the user's program, or of the stack file alone if that program needs Pulumi. They must not be deployed. */
export async function renderForReview(
  session: Pick<Session, "config" | "program" | "log">,
): Promise<{ readonly objects: DesiredObject[] } & Pick<RenderMarker, "note" | "isPartial">> {
  const said = new Set<string>();
  const log = (line: string): void => {
    said.add(line);
    session.log(line);
  };
  const warn = (note: string): string => {
    log(`warning: ${note}`);
    return note;
  };
  try {
    const { result, lookups } = await runWithoutPulumi(session, (skip) => renderObjects({ ...session, log }, skip));
    return { objects: result, ...(lookups.length > 0 && { note: warn(lookupNote(lookups)) }) };
  } catch (error) {
    if (!(error instanceof NeedsPulumi)) throw error;
    const note = warn(
      `only the stack file is rendered, without the program's objects and its arguments of deploy(), as ${error.message}; npx quorum preview runs all of it with the Pulumi CLI`,
    );
    const { deploy } = await import("../../program/deploy.ts");
    const logNew = (line: string): void => (said.has(line) ? undefined : log(line));
    const objects = await renderObjects({ config: asPartial(session.config), program: () => deploy(), log: logNew });
    return { objects, note, isPartial: true };
  }
}

/** Finds objects with placeholders: a user's own string may contain `unset:` too. */
export function placeholderFinder(secretKeys: readonly string[]): (desired: DesiredObject) => boolean {
  const placeholders = [zeroDigest, ...secretKeys.map((key) => `unset:${key.replace(`${sectionPrefix}:`, "")}`)];
  const isIn = (text: string) => placeholders.some((placeholder) => text.includes(placeholder));
  return ({ object }) => {
    const data = object.kind === "Secret" ? Object.values(object["data"] ?? {}) : [];
    return (
      hasUnknown(object) ||
      isIn(JSON.stringify(object)) ||
      data.some((value) => isIn(Buffer.from(String(value), "base64").toString()))
    );
  };
}

/** The objects of a render in apply order, with `unknown` for values that only `up` can determine. Other resources are listed and omitted. */
export async function renderObjects(
  session: Pick<Session, "config" | "program" | "log">,
  onSkip?: Skip,
): Promise<DesiredObject[]> {
  const { stack } = session.config;
  const remaining: string[] = [];
  const skip: Skip = (what, isLookup) => {
    remaining.push(what);
    onSkip?.(what, isLookup);
  };
  const { resources } = await evaluateWith(
    { ...session, config: offline(session.config), skip },
    placeholderProviders,
    true,
  );
  const objects = planWaves(collectObjects(resources, stack, skip)).flatMap((wave) => wave.objects);
  if (remaining.length > 0) session.log(skippedLine(remaining));
  return objects;
}

export const skippedLine = (names: readonly string[]): string =>
  `skipped, as only the Pulumi CLI can create it: ${someNames(names)}`;

/** Outputs for resources that are not created. */
export const placeholderProviders: ResourceProviders = {
  image: ({ name, inputs }) => {
    const baseImageName = withoutTag(String(inputs["imageName"]));
    const repoDigest = `${baseImageName}@${zeroDigest}`;
    // A command returns the reference as its output.
    return Promise.resolve({ id: name, outputs: { baseImageName, repoDigest, stdout: repoDigest } });
  },
  hostStep: ({ name }) => Promise.resolve({ id: name, outputs: { stdout: `unset:${name}`, stderr: "" } }),
};

function withPlaceholders({ object }: DesiredObject): Readonly<Record<string, unknown>> {
  if (!hasUnknown(object)) return object;
  const fill = (value: unknown, path: string): unknown => {
    if (value === unknown) return `unset:${path}`;
    if (Array.isArray(value)) return value.map((item, index) => fill(item, `${path}.${index}`));
    if (typeof value !== "object" || value === null) return value;
    return mapValues(value, (item, key) => fill(item, `${path}.${key}`));
  };
  return fill(object, describe(identityOf(object)).replaceAll(" ", "/")) as Record<string, unknown>;
}

/** Objects that stay in the cluster when they are removed from the program, which manifests do not show. */
function keptOf(objects: readonly DesiredObject[]): { protected: string[]; retained: string[] } {
  const keys = (kept: readonly DesiredObject[]) => kept.map(({ key }) => key);
  return {
    protected: keys(objects.filter(({ protect }) => protect)),
    retained: keys(objects.filter(({ retain }) => retain)),
  };
}

function fileName({ object }: DesiredObject, number: string): string {
  const { namespace, name } = object.metadata;
  const parts = [number, object.kind.toLowerCase(), ...(namespace === undefined ? [] : [namespace]), name];
  return `${parts.join("-").replace(/[^A-Za-z0-9.-]/g, "_")}.yaml`;
}

function refuseForeignFiles(directory: string, earlier: readonly string[]): void {
  if (!existsSync(directory)) return;
  const own = new Set([...earlier, renderMarker]);
  const foreign = readdirSync(directory).filter((name) => !own.has(name));
  if (foreign.length === 0) return;
  throw new Error(
    `--out is ${directory}, which contains other files (${foreign.slice(0, 3).join(", ")}${foreign.length > 3 ? ", …" : ""}); use an empty directory, or one of an earlier render`,
  );
}
