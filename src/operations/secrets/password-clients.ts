import { basename } from "node:path";
import { keyAt } from "../../config/encrypted.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { attempt, list, shellQuote, stringsIn } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { secretsOf, staysOnMachine } from "../records/secret-keys.ts";
import { versionOf } from "../records/store.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import type { Run } from "../stack/run.ts";
import { readRunningValues } from "./running-values.ts";
import type { NewValue } from "./secret-input.ts";
import { openStore, type StackStore } from "./stack-store.ts";

/** A string of the stack. */
interface Setting {
  readonly key: string;
  readonly text: string;
  readonly isSecret: boolean;
}

/** A shorter password, such as `postgres`, is also a name, and only counts where a password stands. */
const unmistakableLength = 16;

const isNamedPassword = (key: string): boolean => /(pass|pwd|secret|auth)[^.]*$/i.test(key);
const decoded = (text: string): string =>
  text.replace(/(%[\da-f]{2})+/gi, (escapes) => attempt(() => decodeURIComponent(escapes)) ?? escapes);

/** Whether a setting has a password: as its value, in a URL, in a connection string or in a file, also percent-encoded. */
export function hasPassword({ key, text, isSecret }: Setting, password: string): boolean {
  if (text.trim() === password && (isNamedPassword(key) || (isSecret && !/(user|name|db|database)$/i.test(key))))
    return true;
  return [text, decoded(text), decoded(text.replaceAll("+", " "))].some((form) => {
    if (password.length >= unmistakableLength) return form.includes(password);
    const parts = form.split(password);
    return parts.slice(1).some((after, index) => {
      const before = parts.slice(0, index + 1).join(password);
      if (before.endsWith(":") && after.startsWith("@")) return true;
      return /(pass\w*|pwd)["']?\s*[=:\s]\s*["']?$/i.test(before) && /^($|[\s"';&,])/.test(after);
    });
  });
}

/**
 * Names the settings that still have a replaced password of a database, each with the way to update it.
 *
 * @param changed the keys that have a new password. The store recognizes their earlier values, one of which the database may have had.
 * @param given the values that this command has saved, which no pod has yet
 */
export async function nameClients(
  run: Run,
  passwords: readonly string[],
  changed: readonly Pick<NewValue, "key" | "value">[] = [],
  given: readonly NewValue[] = [],
): Promise<void> {
  if (passwords.length + changed.length === 0) return;
  const { stack, log } = run;
  try {
    const store = (await reachCluster(run)) ? await openStore(stack) : undefined;
    const settings = [...(await secretSettings(run, store, given)), ...plainSettings(run)];
    const wasPassword = (text: string): boolean =>
      changed.every(({ value }) => value !== text) &&
      changed.some(({ key }) => {
        const entry = store?.values.get(key);
        return entry !== undefined && versionOf(key, text, entry) !== undefined;
      });
    const old = [...passwords, ...[...new Set(settings.flatMap(passwordsIn))].filter(wasPassword)];
    const clients = settings.filter((setting) => old.some((password) => hasPassword(setting, password)));
    if (clients.length === 0) return;
    const owners = new Set(clients.map(({ key }) => key.replace(/^(service|job)s\.([\w-]+).*/, "$1 $2")));
    log(`warning: the old password is still in ${list([...owners])}; give the new one to those that log in with it:`);
    const edit = `in ${basename(stack.options.source.file)}, and run npx quorum up --stack ${stack.name}`;
    for (const { key, isSecret } of clients)
      log(isSecret ? `  npx quorum secret set ${shellQuote(key)} --stack ${stack.name}` : `  edit ${key} ${edit}`);
  } catch (error) {
    // The password has changed, and the pods must get it.
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    log(`warning: clients may have the old password, as their settings cannot be read: ${error.message}`);
  }
}

/** What may be a password in a setting. Each costs a slow hash. */
function passwordsIn({ key, text }: Setting): string[] {
  const found = [...text.matchAll(/:\/\/[^\s/:@]*:(\S+)@|(?:password|pwd)=([^\s;&]+)/gi)];
  const parts = found.flatMap(([, inUrl, named = ""]) => [inUrl ?? named, decoded(inUrl ?? named)]);
  return isNamedPassword(key) ? [text.trim(), ...parts] : parts;
}

async function secretSettings(run: Run, store: StackStore | undefined, given: readonly NewValue[]): Promise<Setting[]> {
  const secrets = secretsOf(run.stack).filter((secret) => secret.form !== "plain" && !staysOnMachine(secret));
  // The store may have an earlier value of a secret that Pulumi has encrypted.
  const unstored = secrets.filter(({ key, form }) => form !== "unset" || store?.values.has(key) !== true);
  const running = store && (await readRunningValues(run, store.kubectl, unstored));
  const local = new LocalSecrets(run.stack);
  return secrets.flatMap(({ key }) => {
    const found =
      given.find((each) => each.key === key) ?? running?.get(key) ?? store?.values.get(key) ?? local.find(key);
    return found === undefined ? [] : [{ key, text: found.value, isSecret: true }];
  });
}

function plainSettings({ stack }: Run): Setting[] {
  const sections = stack.sections();
  return ["services", "jobs", "manifests", "charts"]
    .flatMap((section) => stringsIn(sections[`${sectionPrefix}:${section}`]).map((found) => ({ ...found, section })))
    .filter(({ path }) => path.at(-1) !== "secure")
    .map(({ section, path, text }) => ({ key: keyAt([section, ...path]), text, isSecret: false }));
}
