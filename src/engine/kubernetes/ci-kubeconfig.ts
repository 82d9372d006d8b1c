import { existsSync, readFileSync } from "node:fs";
import { delimiter, dirname, resolve } from "node:path";
import { stringify } from "yaml";
import { fromHome } from "../../config/home-path.ts";
import { attempt, listOf, mapOf, mapValues, parseYaml } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { hasLoginFailed } from "../../system/ssh-login.ts";
import { preparedPool } from "../../config/prepared-namespace.ts";

type Fields = Readonly<Record<string, unknown>>;

/** The accounts of CI, which have the roles of the same names. */
export const ciHolders: readonly string[] = ["deploy", "preview"];
/** Stands for a user of `issuers` in the stack's kubeconfig. */
export const issuerHolder = "issuer";

/**
 * The name of the ServiceAccount that `quorum credentials` creates, and of the user in its kubeconfig. A holder has no dots, so these
 * separate it from any stack's name.
 */
export const accountName = (holder: string, stack: string, owner: string): string =>
  `quorum${ciHolders.includes(holder) ? `-${holder}-` : `.${holder}.`}${stack}--${owner}`
    .toLowerCase()
    .replaceAll("_", "-");

/** The holder of an account; undefined if it is not one of this stack. */
export const holderOf = (account: string, stack: string, owner: string): string | undefined =>
  [...ciHolders, account.split(".")[1] ?? ""].find((holder) => accountName(holder, stack, owner) === account);

/** A context of a kubeconfig, with its cluster and its user. */
interface Login {
  readonly name: unknown;
  readonly context: Fields;
  readonly cluster: Fields;
  readonly user: Fields;
}

/** The contexts of a kubeconfig, the current one first. */
function readLogins(file: string): Login[] {
  const all = mapOf(attempt(() => parseYaml(readFileSync(file, "utf8"), file)));
  const entries = (key: string): Fields[] => listOf(all[`${key}s`]).map(mapOf);
  const logins = entries("context").map((entry) => {
    const context = mapOf(entry["context"]);
    const named = (key: string): Fields =>
      withAbsolutePaths(mapOf(entries(key).find(({ name }) => name === context[key])?.[key]), dirname(file));
    return { name: entry["name"], context, cluster: named("cluster"), user: named("user") };
  });
  return logins.sort((a, b) => Number(b.name === all["current-context"]) - Number(a.name === all["current-context"]));
}

/** The paths in a kubeconfig are relative to its directory. */
function withAbsolutePaths(fields: Fields, directory: string): Fields {
  return mapValues(fields, (value, key) => {
    if (key === "exec") return withAbsolutePaths(mapOf(value), directory);
    const isPath =
      key === "command" ? /[/\\]/.test(String(value)) : ["certificate-authority", "tokenFile"].includes(key);
    return isPath ? resolve(directory, String(value)) : value;
  });
}

const textOf = ({ name, context, cluster, user }: Login, account = context["user"]): string =>
  stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: [{ name: context["cluster"], cluster }],
    users: [{ name: account, user }],
    contexts: [{ name, context: { ...context, user: account } }],
    "current-context": name,
  });

function findAccount(file: string, stack: string, owner: string): Login | undefined {
  // The stacks in prepared namespaces have the account of their template, and their pool is TEMPLATE-OWNER.
  const name = preparedPool()?.slice(0, -owner.length - 1) ?? stack;
  return readLogins(file).find(({ context }) => holderOf(String(context["user"]), name, owner) !== undefined);
}

/** The part of a kubeconfig that is for an account of the stack, whether CI or a person holds it; undefined if it has none. */
export function readCiKubeconfig(file: string, stack: string, owner = ""): string | undefined {
  const login = findAccount(file, stack, owner);
  return login && textOf(login);
}

/**
 * Takes the kubeconfig of a stack with its own hosts from KUBECONFIG, if that has an account of this stack, or a newer token of the user of
 * `issuers`. An administrator's kubeconfig is only replaced once its login has failed.
 */
export function adoptCiKubeconfig(file: string, stack: string, owner = ""): void {
  const present = findAccount(file, stack, owner);
  if (present === undefined && existsSync(file) && !hasLoginFailed(file)) return;
  const [given] = (process.env["KUBECONFIG"]?.split(delimiter) ?? []).flatMap(
    (each) => readCiKubeconfig(each, stack, owner) ?? [],
  );
  const account = accountName(issuerHolder, stack, owner);
  const text =
    given ?? (present?.context["user"] === account ? issuerKubeconfig([hostOf(present)], account) : undefined);
  if (text !== undefined && text !== (present && textOf(present))) writePrivate(file, text);
}

/** The kubeconfig in a file, if it is of a person's account. The credential of Pulumi's state must not replace it, and outlive its revocation. */
export function personalKubeconfig(file: string): string | undefined {
  const [login] = readLogins(file);
  return login !== undefined && /^quorum\..+--/.test(String(login.context["user"])) ? textOf(login) : undefined;
}

const hostOf = ({ cluster }: Login): string => attempt(() => new URL(String(cluster["server"])).hostname) ?? "";

/** The user's own context that logs in to one of these hosts with a token, under the name of an account; undefined without one. */
export function issuerKubeconfig(hosts: readonly string[], account: string): string | undefined {
  const login = (process.env["KUBECONFIG"] || "~/.kube/config")
    .split(delimiter)
    .flatMap((file) => readLogins(fromHome(file)))
    .find((each) => hosts.includes(hostOf(each)) && ["exec", "token", "tokenFile"].some((key) => key in each.user));
  return login && textOf(login, account);
}
