import { keyAt } from "../../config/encrypted.ts";
import { parseValue } from "../../config/parse.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { type Problem, problemAt, shellQuote, stringsIn } from "../../plan/util/index.ts";
import {
  type DatabasePassword,
  databasePasswords,
  type DeployedPassword,
  deployedPassword,
} from "../../plan/workloads/index.ts";
import { refuseChanges } from "../inventory/data-guards.ts";
import { mayHaveStarted, tryPasswords } from "../kubernetes/database-logins.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { referredFiles } from "../kubernetes/last-good.ts";
import { annotationsOf, templateOf } from "../kubernetes/live-fields.ts";
import { describe, identityOf, keyOf, keyOfObject, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import type { Wave } from "../runtime/waves.ts";
import type { Session } from "../session/session.ts";
import type { ChangePlan } from "./changes.ts";

type Password = DatabasePassword<KubeObject>;

/** Annotation of a workload. A deployment that gives it a new text confirms that the server has the new passwords. */
const changedAnnotation = "quorum.dev/password-changed";
export const byHandPage = "docs/apps/databases.md#change-a-password-by-hand";

export const filesOf = (workload: KubeObject): ObjectIdentity[] =>
  referredFiles(templateOf(workload), workload.metadata.namespace);

/**
 * Checks that each database accepts the passwords that a deployment gives to its variables. A deployment does not change them in the
 * database, as its automatic rollback would return to the old ones. Changes nothing.
 *
 * @throws ExitError with each password that is rejected, or that cannot be tried
 */
export async function refuseRejectedPasswords(
  session: Session,
  kubectl: Kubectl,
  waves: readonly Wave[],
  { changes, replaced = [] }: ChangePlan,
): Promise<void> {
  if (session.isSecretOnly === true) return;
  const program = waves.flatMap(({ objects }) => objects.map(({ object }) => object));
  const changed = changes.filter(({ action }) => action !== "same").map(({ object }) => object);
  const changedKeys = new Set(changed.map(keyOfObject));
  const servers = [...new Set(databasePasswords(program).map(({ workload }) => workload))].filter((workload) =>
    [identityOf(workload), ...filesOf(workload)].some((identity) => changedKeys.has(keyOf(identity))),
  );
  if (servers.length === 0) return;
  const running = [...(await kubectl.get(servers.map(identityOf))), ...replaced];
  if (running.length === 0) return;
  const live = [...running, ...(await kubectl.get([...running, ...servers].flatMap(filesOf)))];
  const after = databasePasswords([...live.filter((object) => !changedKeys.has(keyOfObject(object))), ...changed]);
  const problems: Problem[] = [];
  for (const next of after) {
    const old = deployedPassword(next, live);
    // A preview has placeholders for the secrets that it may not read.
    if (old === undefined || next.value === undefined || next.value.includes("unset:")) continue;
    if ((old.value === undefined && !old.isMissing) || old.value === next.value || isConfirmed(session, old, next))
      continue;
    const problem = await problemOf(session, kubectl, old, next);
    if (problem !== undefined) problems.push(problem);
  }
  refuseChanges(problems.map((problem) => ({ ...problem, isPassword: true })));
}

/** An earlier release may have an earlier text, which has confirmed another change. */
function isConfirmed({ config }: Session, old: Password, next: Password): boolean {
  const [was, is] = [old, next].map(({ workload }) => annotationsOf(workload)[changedAnnotation]);
  return is !== undefined && is !== was && !isRollback(config.values);
}

async function problemOf(
  session: Session,
  kubectl: Kubectl,
  old: DeployedPassword<KubeObject>,
  next: Password,
): Promise<Problem | undefined> {
  const { engine, account } = old;
  const login = engine && (await tryPasswords(kubectl, { ...old, engine }, { [account]: next.value ?? "" }));
  if (login === "accepted") return undefined;
  if (login !== "rejected" && (old.isMissing || !(await mayHaveStarted(kubectl, old)))) return undefined;
  const subject = describe(identityOf(next.workload));
  const statement = `would get another ${next.variable}`;
  const confirm = `confirm that with a new text in annotations: { ${changedAnnotation}: "${new Date().toISOString().slice(0, 16)}" }`;
  if (login === undefined)
    return problemAt(subject, {
      rule: `${statement}, but may keep the old one in its data, where quorum cannot change it`,
      fix: `keep the old value, or change it in the server, and ${confirm}`,
    });
  if (login !== "rejected")
    return problemAt(subject, {
      rule: `${statement}, but the database keeps its password in its data, and cannot be asked (${login.unknown})`,
      fix: `keep the old value until it can, or if the database has the new one, ${confirm}`,
    });
  const key = isRollback(session.config.values) ? undefined : keyOfValue(session, next);
  const set =
    key &&
    `write { secure: unset } if the value is plain, and run npx quorum secret set ${key} --stack ${session.config.stack}, or `;
  return problemAt(subject, {
    rule: `${statement}, which the database rejects, as it keeps its password in its data`,
    fix: `keep the old value, or first change it there: ${set ?? ""}do it by hand (${byHandPage})`,
  });
}

/** The key that has a password in the stack file, for a shell. A placeholder may also be the user's name. */
function keyOfValue({ config }: Session, { workload, value }: Password): string | undefined {
  const paths = ["services", "manifests", "charts"]
    .flatMap((section) => stringsIn(parseValue(config.values[`quorum:${section}`] ?? "{}"), [section]))
    .filter(({ text }) => text.replace(/\n+$/, "") === value)
    .map(({ path }) => path)
    .filter(([section, name]) => section !== "services" || name === workload.metadata.name);
  const path = paths.find((each) => /pass/i.test(each.at(-1) ?? "")) ?? paths[0];
  return path && shellQuote(keyAt(path));
}
