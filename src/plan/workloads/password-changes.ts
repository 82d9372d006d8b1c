import { isDeepStrictEqual } from "node:util";
import { isInitialPassword } from "../platform/index.ts";
import { listOf, mapOf, type ProblemDetails, valueAt } from "../util/index.ts";
import type { ClaimUser } from "./claim-users.ts";

/** A variable of a container, or a whole Secret that it reads as files or by `envFrom`. */
interface Input {
  readonly variable?: string | undefined;
  /** Undefined for a value in the pod template. */
  readonly secret?: string | undefined;
  readonly key?: string | undefined;
}

/** A container before and after a change. */
export interface ContainerChange {
  readonly from: ClaimUser;
  readonly to: ClaimUser;
  /** Whether it has the same data afterwards. */
  readonly keepsData: boolean;
}

/** A newly generated password that a database would reject. */
export interface PasswordChange<Change> {
  readonly change: Change;
  readonly variable: string | undefined;
  readonly details: ProblemDetails;
}

/** Annotation of a workload: the generated passwords, separated by commas, that the database is known to accept. */
const acceptedPassword = "quorum.dev/accepted-password";

/**
 * The passwords that would come from another generated Secret, or another key of it, than the one that a database has stored in its volume.
 *
 * @param after all containers after the change
 */
export function passwordChanges<Change extends ContainerChange>(
  changes: readonly Change[],
  after: readonly ClaimUser[],
  generatedSecrets: readonly string[],
): PasswordChange<Change>[] {
  const ofDatabases = (users: readonly ClaimUser[]) => users.filter(isDatabase).flatMap(inputsOf);
  const stored = ofDatabases(changes.filter(({ keepsData }) => keepsData).map(({ from }) => from));
  const known = ofDatabases(after);
  return changes.flatMap((change) =>
    replacedInputs(change).flatMap(([old, input]) => {
      const { from, to, keepsData } = change;
      const accepted = String(to.workload.metadata.annotations?.[acceptedPassword]).split(/\s*,\s*/);
      if (!generatedSecrets.includes(input.secret ?? "") || accepted.includes(referenceOf(input))) return [];
      // Apps name their variables as their database does, but only log in with them.
      const isClient = !isDatabase(to) && stored.some((item) => isSameValue(item, old));
      const locksOut = isClient
        ? /pass|pwd/i.test(input.variable ?? "") &&
          !known.some((item) => isSameValue(item, input)) &&
          isDeepStrictEqual(accountVariables(from), accountVariables(to))
        : keepsData && (isDatabase(to) || isInitialPassword(input.variable ?? ""));
      return locksOut ? [{ change, variable: input.variable, details: detailsOf(old, input) }] : [];
    }),
  );
}

function detailsOf(old: Input, input: Input): ProblemDetails {
  const reference = referenceOf(input);
  const [stored, keep] =
    old.secret === undefined
      ? ["the previous one", "keep that"]
      : [`that of ${referenceOf(old)}`, `keep ${referenceOf(old)}`];
  return {
    rule: `would get the generated password ${reference}, but the database has stored ${stored}, so logins would fail`,
    fix: `${keep}, or give the new Secret the stored value and set annotations: { ${acceptedPassword}: ${reference} } (docs/apps/databases.md#move-a-password-to-another-secret)`,
  };
}

const isDatabase = ({ database }: ClaimUser): boolean => database !== undefined;
const referenceOf = ({ secret = "", key }: Input): string => (key === undefined ? secret : `${secret}/${key}`);
const isSameValue = (a: Input, b: Input): boolean =>
  a.secret !== undefined && a.secret === b.secret && (a.key === b.key || a.key === undefined || b.key === undefined);

/** Each input from a Secret with the one that it replaces: that of the same variable, or a password that is no longer read. */
function replacedInputs({ from, to }: ContainerChange): [old: Input, input: Input][] {
  const [before, after] = [inputsOf(from), inputsOf(to)];
  const isAmong = (input: Input, all: readonly Input[]) => all.some((item) => isSameValue(item, input));
  const dropped = before.find(
    (old) =>
      (old.variable === undefined || isInitialPassword(old.variable)) &&
      !isAmong(old, after) &&
      !after.some(({ variable }) => variable !== undefined && variable === old.variable),
  );
  return after.flatMap((input): [Input, Input][] => {
    const same = before.find(({ variable }) => variable !== undefined && variable === input.variable);
    const old = same ?? (isAmong(input, before) ? undefined : dropped);
    return input.secret === undefined || old === undefined || isSameValue(old, input) ? [] : [[old, input]];
  });
}

export const textAt = (value: unknown, path: string): string | undefined =>
  [valueAt(value, path.split("."))].find((item) => typeof item === "string");

export function containerOf({ workload, container }: ClaimUser): Readonly<Record<string, unknown>> {
  const containers = listOf(valueAt(workload, ["spec", "template", "spec", "containers"]));
  return mapOf(containers.find((item) => textAt(item, "name") === container));
}

/** The volumes of its pod that a container mounts. */
export function mountedVolumes(user: ClaimUser): unknown[] {
  const names = listOf(containerOf(user)["volumeMounts"]).map((mount) => textAt(mount, "name"));
  const volumes = listOf(valueAt(user.workload, ["spec", "template", "spec", "volumes"]));
  return volumes.filter((volume) => names.includes(textAt(volume, "name")));
}

function inputsOf(user: ClaimUser): Input[] {
  const { env, envFrom } = containerOf(user);
  const whole = [
    ...listOf(envFrom).map((item) => textAt(item, "secretRef.name")),
    ...mountedVolumes(user).flatMap((volume) => [
      textAt(volume, "secret.secretName"),
      ...listOf(valueAt(volume, ["projected", "sources"])).map((source) => textAt(source, "secret.name")),
    ]),
  ];
  return [
    ...listOf(env).map((item) => ({
      variable: textAt(item, "name"),
      secret: textAt(item, "valueFrom.secretKeyRef.name"),
      key: textAt(item, "valueFrom.secretKeyRef.key"),
    })),
    ...whole.flatMap((secret) => (secret === undefined ? [] : [{ secret }])),
  ];
}

/** A client whose user or host changes too may log in to another account. */
function accountVariables(user: ClaimUser): string[] {
  return listOf(containerOf(user)["env"])
    .filter((item) => /user|host|url|uri|dsn|server|addr/i.test(textAt(item, "name") ?? ""))
    .map((item) => `${textAt(item, "name") ?? ""}=${textAt(item, "value") ?? ""}`)
    .sort();
}
