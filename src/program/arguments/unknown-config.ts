import * as pulumi from "@pulumi/pulumi";
import type { ValuePath } from "../../config/encrypted.ts";
import { inProgram, kubeconfigKey, type ProgramRecord, type Sections } from "../../config/program-record.ts";
import { isSecretKey } from "../../config/secret-keys.ts";
import { attempt, list, mapOf, mapValues, refuse, valueAt } from "../../plan/util/index.ts";
import type { StackOutputs } from "../deploy-types.ts";
import type { StackState } from "../project/stack-state.ts";
import { configProblems, mergedSections, withValue } from "./merge-config.ts";
import { argumentName, type ResolvedConfig, withoutPrefix } from "./resolve-config.ts";

/* Plans take plain values, and a preview may not know those of `config` yet. */

/** The start of a message about unknown values. */
export const unknownLine = (paths: readonly ValuePath[]): string =>
  `${list(paths.map(argumentName))} of deploy() ${paths.length === 1 ? "is" : "are"} only known during pulumi up`;

let listener: ((paths: readonly ValuePath[]) => void) | undefined;

/** Until it is disposed, a render calls `listen` in place of its warning about unknown values. */
export function onUnknownConfig(listen: (paths: readonly ValuePath[]) => void): Disposable {
  listener = listen;
  return { [Symbol.dispose]: () => void (listener = undefined) };
}

/** The record for a render, whose command has already merged the values of the last deployment. */
export function fillForRender({ sections, secrets, unknown }: ResolvedConfig): ProgramRecord {
  if (listener !== undefined) listener(unknown);
  else
    void pulumi.log.warn(
      `${unknownLine(unknown)}, so this render has what was last deployed, an example, or nothing there`,
    );
  return { sections: withPlaceholders(sections, unknown), secrets };
}

/** Where a key accepts a secret, it accepts any string, and no plan depends on that. */
const takesPlaceholder = (path: ValuePath): boolean => isSecretKey(withoutPrefix(path));

function withPlaceholders(sections: Sections, unknown: readonly ValuePath[]): Sections {
  const merged = mergedSections(sections);
  return unknown
    .filter((path) => takesPlaceholder(path) && valueAt(merged, path) === undefined)
    .reduce((all, path) => withValue(all, path, { secure: inProgram }), sections);
}

/**
 * The record for the preview of a stack that has no objects yet.
 *
 * @returns undefined if nothing can be planned
 * @throws InputError for mistakes in the known values, so that they show before a server is paid for
 */
export function fillForNewStack({ sections, secrets, unknown }: ResolvedConfig): ProgramRecord | undefined {
  const filled = withPlaceholders(sections, unknown);
  const needed = unknown.filter((path) => !takesPlaceholder(path));
  if (needed.length === 0) {
    void pulumi.log.info(`${unknownLine(unknown)}, so this preview has placeholders there`);
    return { sections: filled, secrets };
  }
  refuseMistakes(filled, needed);
  void pulumi.log.warn(
    `${unknownLine(needed)}, so this preview cannot show the stack's host steps, images and objects; the same pulumi up plans, checks and deploys them`,
  );
  return undefined;
}

function refuseMistakes(sections: Sections, unknown: readonly ValuePath[]): void {
  if (unknown.some((path) => path.length === 0)) return;
  // No key accepts this value, so the checks that depend on its section are skipped.
  const invalid = unknown.reduce((all, path) => withValue(all, path, [[]]), sections);
  const keys = unknown.map((path) => path.join("."));
  if (keys.includes(kubeconfigKey)) keys.push("quorum:controlPlane.context");
  const isOfUnknown = (key: string) =>
    keys.some((other) => `${key}.`.startsWith(`${other}.`) || other.startsWith(`${key}.`));
  refuse(
    "the configuration of this stack",
    configProblems(invalid).filter(({ key, rule }) => !isOfUnknown(key) || rule === "is not a known key"),
  );
}

/**
 * The record for the preview of a running stack: an unknown value stays as it is deployed, and a new part that needs one is left out.
 *
 * @throws if only a plan without something that runs would be valid, as Pulumi would show that as deleted
 */
export function fillForRunningStack(
  { sections, secrets, unknown }: ResolvedConfig,
  { record, urns }: StackState,
): ProgramRecord {
  const recorded = (path: ValuePath): unknown => valueAt(record?.sections, path);
  const kept = unknown.filter((path) => recorded(path) !== undefined);
  const contextPath = ["quorum:controlPlane", "context"];
  const hasOldContext =
    kept.some((path) => path.join(".") === kubeconfigKey) &&
    valueAt(sections, contextPath) === undefined &&
    recorded(contextPath) !== undefined;
  const filled = withPlaceholders(
    [...kept, ...(hasOldContext ? [contextPath] : [])].reduce(
      (all, path) => withValue(all, path, recorded(path)),
      sections,
    ),
    unknown,
  );
  const absent = unknown.filter((path) =>
    path.length === 0 ? record === undefined : valueAt(mergedSections(filled), path) === undefined,
  );
  const runs = (path: ValuePath): boolean => mayRun(path, urns) || recorded(path) !== undefined;
  const planned = absent.some((path) => path.length <= 2 && runs(path))
    ? undefined
    : withoutNewParts(filled, absent, runs);
  if (planned === undefined) {
    refuseMistakes(filled, absent);
    throw new Error(
      `${unknownLine(absent)}, and the running stack cannot be planned without that; keep the present value in the stack file until the program's is deployed, or run pulumi up --skip-preview`,
    );
  }
  void pulumi.log.warn(`${unknownLine(unknown)}, so this preview lacks the changes that follow from that`);
  // A passphrase that was typed for Pulumi is not known here. The preview then shows those secrets as changed.
  return { sections: planned, secrets: { ...(kept.length > 0 && attempt(() => record?.secrets)), ...secrets } };
}

/** Whether the state has resources that are named after a part of the configuration, such as a host, a service or `backup`. */
function mayRun(path: ValuePath, urns: readonly string[]): boolean {
  const name = withoutPrefix(path).at(-1);
  if (name === undefined || (path.length === 1 && name !== "backup")) return true;
  return urns.some((urn) => `-${urn.split("::").at(-1) ?? ""}-`.includes(`-${name}-`));
}

/** Removes the mappings around absent values, from the inside out, until no problem concerns them. Undefined if one of them runs. */
function withoutNewParts(
  sections: Sections,
  absent: readonly ValuePath[],
  runs: (path: ValuePath) => boolean,
): Sections | undefined {
  const problems = absent.length === 0 ? [] : configProblems(sections);
  if (problems.length === 0) return sections;
  const lacking = absent.find((path) =>
    problems.some(({ key }) => `${key}.`.startsWith(`${path.slice(0, -1).join(".")}.`)),
  );
  const around = lacking?.slice(0, -1);
  if (around === undefined || runs(around)) return undefined;
  const others = absent.filter((path) => !around.every((name, index) => name === path[index]));
  return withoutNewParts(withValue(sections, around, null), [...others, around], runs);
}

/** The outputs of a preview that has planned nothing, so that the resources which take them can still be previewed. */
export function unplannedOutputs(program: Sections): StackOutputs {
  const sections = mergedSections(program);
  const later = (): pulumi.Output<string> => pulumi.output(pulumi.unknown as unknown as string);
  const pages = { grafana: {}, prometheus: {}, alertmanager: {}, dashboards: {} };
  const images = mapValues(mapOf(valueAt(sections, ["quorum:images", "builds"])), later);
  return {
    urls: mapValues({ ...mapOf(sections["quorum:services"]), ...pages }, later),
    portForward: {},
    images,
    image: Object.values(images)[0] ?? null,
    controlPlane: { mode: valueAt(sections, ["quorum:controlPlane", "mode"]) === "kubeadm" ? "kubeadm" : "existing" },
    skipped: [],
  };
}
