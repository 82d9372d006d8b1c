import { stackLabel } from "../../../components/platform/stack-labels.ts";
import { refusedExitCode } from "../../engine/inventory/data-guards.ts";
import { mayHaveStarted, setPasswords, tryPasswords } from "../../engine/kubernetes/database-logins.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getMany } from "../../engine/kubernetes/read-objects.ts";
import { byHandPage, filesOf } from "../../engine/planner/rejected-passwords.ts";
import { type KubeObject, keyOfObject } from "../../engine/runtime/objects.ts";
import { list, stringsIn, valueAt } from "../../plan/util/index.ts";
import {
  type DatabasePassword,
  databasePasswords,
  deployedPassword,
  isPasswordName,
} from "../../plan/workloads/index.ts";
import { ExitError, Interrupted } from "../../system/errors.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { placeholdersFor, secretsOf, withValues } from "../records/secret-keys.ts";
import { nameClients } from "../secrets/password-clients.ts";
import { render } from "../secrets/running-values.ts";
import type { NewValue } from "../secrets/secret-input.ts";
import { openStore } from "../secrets/stack-store.ts";
import type { Flags, Run } from "../stack/run.ts";

type SetRun = Run<Flags<"stage">>;

/** A new value that the stack file gives to a server as its password. */
interface DeclaredPassword extends DatabasePassword<KubeObject> {
  readonly key: string;
  readonly value: string;
}

interface NewPassword extends DeclaredPassword {
  /** The value of the server's variable, or the stored one if the server is not deployed. */
  readonly old: string | undefined;
  /** `added`: the deployed server lacks the variable. */
  readonly state: "deployed" | "added" | "not deployed";
}

/** The new passwords of one server. They change together, as one account may log in to change the other. */
type Server = readonly [NewPassword, ...NewPassword[]];

const otherwise = "if it already has this password, add --secret-only";

interface Steps<Result> {
  /** Throws if the values could not be saved or deployed. It only runs if a database is about to change. */
  readonly check?: () => Promise<void>;
  readonly save: () => Result | Promise<Result>;
}

/**
 * Changes those of the values that are passwords in their databases, saves the values, and names the clients that have an old one. A
 * database is asked also if its variable has the value, so that the same command repairs one that has kept an earlier password.
 *
 * @throws before anything is saved, if a database would not have its new password
 */
export async function changingPasswords<Result>(
  run: SetRun,
  values: readonly NewValue[],
  { check, save }: Steps<Result>,
): Promise<{ readonly saved: Result; readonly hasPassword: boolean }> {
  const desired = await declaredPasswords(run, values);
  if (desired.length === 0) return { saved: await save(), hasPassword: false };
  const isSecretOnly = run.options["secret-only"] === true;
  const found = await findServers(run, desired).catch((error: unknown) => {
    if (!isFailedRequest(error)) throw error;
    if (isSecretOnly) return undefined;
    (error as Error).message +=
      `\nnothing was stored, as a database may keep ${list(desired.map(({ key }) => key))} in its data; ${otherwise}`;
    throw error;
  });
  if (found === undefined) return { saved: await save(), hasPassword: true };
  const { kubectl, passwords } = found;
  const byServer = Map.groupBy(passwords, ({ workload, container }) => `${keyOfObject(workload)} ${container}`);
  const due: Server[] = [];
  if (!isSecretOnly)
    for (const all of byServer.values()) due.push(...(await toChange(run, kubectl, all as unknown as Server)));
  if (due.length > 0) await check?.();
  const changed: string[] = [];
  let saved: Result;
  try {
    for (const server of due) {
      await change(run, kubectl, server);
      changed.push(nameOf(server[0]));
      run.log(`${nameOf(server[0])}: the database has the new password`);
    }
    saved = await save();
  } catch (error) {
    if (changed.length > 0 && error instanceof Error)
      error.message += `\n${list(changed)} already has the new password, which is not stored; run the command again with the same value`;
    throw error;
  }
  await nameClients(
    run,
    passwords.filter(isNew).flatMap(({ old }) => old ?? []),
    passwords,
    values,
  );
  return { saved, hasPassword: true };
}

/** Saves the values of a stack without a cluster, and names the clients whose local values have a password that they replace. */
export async function replacingLocalPasswords(run: Run, values: readonly NewValue[], save: () => void): Promise<void> {
  const local = new LocalSecrets(run.stack);
  const old = (await declaredPasswords(run, values)).flatMap(({ key, value }) =>
    [local.find(key)?.value ?? value].filter((text) => text.trim() !== value.trim()),
  );
  save();
  await nameClients(run, old, [], values);
}

const isNew = ({ old, value }: NewPassword): boolean => old !== value;
const nameOf = ({ workload: { metadata } }: NewPassword): string => `${metadata.namespace ?? ""}/${metadata.name}`;

/** A render with placeholders shows which key a server reads as its password, whether as a variable or as a file. */
async function declaredPasswords(run: Run, values: readonly NewValue[]): Promise<DeclaredPassword[]> {
  const { stack } = run;
  const candidates = values.filter((value) => mayBePassword(run, value));
  if (candidates.length === 0) return [];
  const marked = withValues(stack, placeholdersFor(secretsOf(stack).filter(({ form }) => form !== "plain")));
  const all = databasePasswords(await render(run, marked));
  return candidates.flatMap(({ key, value }) =>
    all
      .filter((password) => password.value === `unset:${key}`)
      .map((each) => ({ ...each, key, value: each.variable.endsWith("_FILE") ? value.replace(/\n+$/, "") : value })),
  );
}

/** Most secrets are those of an app without data, for which nothing is rendered. */
function mayBePassword({ stack }: Run, { path: [section, name = ""] }: NewValue): boolean {
  if (section !== "services") return section === "manifests" || section === "charts";
  const strings = stringsIn(valueAt(stack.config({ secrets: "available" }).services, [name]));
  const words = strings.flatMap(({ path, text }) => [...path, text]);
  return words.includes("mountPath") && words.some(isPasswordName);
}

/** The same passwords as the cluster has them. */
async function findServers(
  { stack }: Run,
  desired: readonly DeclaredPassword[],
): Promise<{ kubectl: Kubectl; passwords: NewPassword[] }> {
  const { kubectl, values: stored } = await openStore(stack);
  const passwords: NewPassword[] = [];
  for (const next of desired) {
    const { key, value, container } = next;
    const { name, namespace = "default" } = next.workload.metadata;
    const workloads = await getMany(kubectl, ["deployments", "statefulsets"], namespace, `${stackLabel}=${stack.name}`);
    const isNamed = ({ metadata }: KubeObject): boolean => metadata.name === name;
    const servers = [...databasePasswords(workloads).map(({ workload }) => workload), ...workloads.filter(isNamed)];
    const files = await kubectl.get([...new Set(servers)].flatMap(filesOf));
    const objects = [...workloads, ...files];
    // The checkout may give the server another volume than it has now.
    const named = databasePasswords(objects).find((each) => isNamed(each.workload) && each.container === container);
    const live = deployedPassword({ ...next, locations: [...next.locations, ...(named?.locations ?? [])] }, objects);
    if (live !== undefined)
      passwords.push({ ...live, key, value, old: live.value, state: live.isMissing ? "added" : "deployed" });
    else if (!workloads.some(isNamed)) {
      const old = (stored.get(key) ?? new LocalSecrets(stack).find(key))?.value;
      passwords.push({ ...next, old, state: "not deployed" });
    }
  }
  return { kubectl, passwords };
}

/** @returns the server if its passwords must be changed @throws if they cannot be */
async function toChange({ options, stack, log }: SetRun, kubectl: Kubectl, all: Server): Promise<Server[]> {
  const refuse = async (password: NewPassword | undefined, rule: string, fix: string): Promise<void> => {
    if (password === undefined || !(await mayHaveStarted(kubectl, password))) return;
    throw new ExitError(
      `${password.key} is a password that ${nameOf(password)} keeps in its data, ${rule}, so nothing was stored; ${fix}`,
      refusedExitCode,
    );
  };
  const replaces = (each: NewPassword): boolean => isNew(each) && each.state !== "added";
  const fixed = all.find((each) => each.engine === undefined && replaces(each));
  await refuse(fixed, "where quorum cannot change it", "change it in the server, and then add --secret-only");
  const [first, ...others] = all.filter(({ engine }) => engine !== undefined);
  if (first?.engine === undefined) return [];
  const server: Server = [first, ...others];
  const changed = server.find(isNew);
  if (first.state === "not deployed") {
    const up = `deploy it with its present password (npx quorum up --stack ${stack.name}), and set the new one then`;
    await refuse(changed, "and the database is not deployed", `${up}; ${otherwise}`);
    return [];
  }
  const broken = server.find((each) => isNew(each) && /[\r\n]/.test(each.value));
  if (broken !== undefined)
    throw new Error(`the value of ${broken.key} has a line break, but a database's password is one line; remove it`);
  const login = await tryPasswords(kubectl, { ...first, engine: first.engine }, valuesOf(server));
  if (typeof login === "object") {
    await refuse(server.find(replaces), `and the database cannot be asked (${login.unknown})`, otherwise);
    if (changed === undefined)
      log(`warning: ${nameOf(first)} may have another password, but cannot be asked (${login.unknown})`);
  } else if (options.stage !== true) return login === "rejected" || changed !== undefined ? [server] : [];
  else if (login === "rejected")
    await refuse(changed, "and --stage does not change it there", "run the command without --stage");
  return [];
}

const valuesOf = (server: Server): Record<string, string> =>
  Object.fromEntries(server.map(({ account, value }) => [account, value]));

/** A server that has the passwords needs no change, even if it refuses one, as a replica does. */
async function change({ stack }: Run, kubectl: Kubectl, server: Server): Promise<void> {
  const [{ engine, ...first }] = server;
  if (engine === undefined) return;
  const database = { ...first, engine };
  const failure = await setPasswords(kubectl, database, valuesOf(server)).catch((error: unknown) => {
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    return error.message.split("\n")[0];
  });
  const login = await tryPasswords(kubectl, database, valuesOf(server));
  if (login === "accepted") return;
  const keys = list(server.map(({ key }) => key));
  if (login !== "rejected")
    throw new Error(
      `${nameOf(server[0])} may have the new value of ${keys}, but no longer answers (${login.unknown}), so nothing was stored; run the command again with the same value`,
    );
  throw new ExitError(
    `${nameOf(server[0])} has not taken the new value of ${keys} (${failure ?? "it rejects the login"}), so nothing was stored; if its administrator has another password than its variable, as after an earlier change, first set that one with npx quorum secret set --stack ${stack.name}, or else change it by hand (${byHandPage})`,
    refusedExitCode,
  );
}
