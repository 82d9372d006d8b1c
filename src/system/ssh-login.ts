import { X509Certificate } from "node:crypto";
import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { attempt, listOf, mapOf, parseJson, parseYaml, valueAt } from "../plan/util/index.ts";
import { writePrivate } from "./files.ts";
import { isCi } from "./machine-facts.ts";
import { packageRoot, projectRoot } from "./paths.ts";
import { runProcess } from "./process.ts";
import { stateAccount } from "../plan/enums/index.ts";

/** The result of the last login over SSH, in a file beside the kubeconfig. `login-plugin.mjs` reads it too. */
interface Login {
  /** This machine's time, in milliseconds, after which the hosts are asked again. */
  readonly until: number;
  readonly credential?: { readonly clientCertificateData: string; readonly clientKeyData: string };
  readonly failure?: string;
}

/** The entry of a kubeconfig's users that logs in over SSH. */
export const loginUser = "quorum-ssh-login";
/** The start of a person's name at the API server, so that no name is one of Kubernetes' own. */
export const loginPrefix = "ssh:";

const format = 1;
const plugin = join(packageRoot, "components/programs/login-plugin.mjs");
/** A kubeconfig has these paths, so it is written again if the checkout or the package has moved. */
const paths = `${projectRoot} ${packageRoot}`;
const day = 86_400_000;

const cacheOf = (kubeconfig: string): string => `${kubeconfig}.login.json`;
const textOf = (file: string): string => attempt(() => readFileSync(file, "utf8")) ?? "";

const hasUser = (text: string, name: string): boolean => new RegExp(` user: ${name}$`, "m").test(text);

export const isLogin = (text: string): boolean => text.includes(`user: ${loginUser}\n`);

/** The CA in a kubeconfig's text, which identifies a cluster of quorum. */
export const authorityOf = (text: string): string | undefined => /certificate-authority-data: (\S+)/.exec(text)?.[1];

/** The credential plugin of a kubeconfig. @param flags select its stack */
export const loginPlugin = (kubeconfig: string, flags: readonly string[]): object => ({
  apiVersion: "client.authentication.k8s.io/v1",
  command: "node",
  args: [plugin, cacheOf(kubeconfig), projectRoot, join(packageRoot, "src/cli/launch.js"), "ssh-login", ...flags],
  interactiveMode: "Never",
});

export function saveLogin(kubeconfig: string, login: Login): void {
  writePrivate(cacheOf(kubeconfig), JSON.stringify({ format, paths, ...login }));
}

function readLogin(kubeconfig: string): Login {
  const stored = mapOf(attempt(() => parseJson(textOf(cacheOf(kubeconfig)), "the login")));
  return stored["format"] === format && stored["paths"] === paths ? (stored as unknown as Login) : { until: 0 };
}

/** The text of a kubeconfig file, if it logs in over SSH and its certificate still lasts. */
export function validLogin(kubeconfig: string): string | undefined {
  const [text, { credential, until }] = [textOf(kubeconfig), readLogin(kubeconfig)];
  return isLogin(text) && credential !== undefined && Date.now() < until ? text : undefined;
}

export const hasLoginFailed = (kubeconfig: string): boolean =>
  isLogin(textOf(kubeconfig)) && readLogin(kubeconfig).failure !== undefined;

/**
 * Whether the hosts are to be asked for a login, although a kubeconfig file exists. A shared credential, of an earlier release or of
 * Pulumi's state, is replaced by one. Anyone who has no SSH keeps that credential, and waits for the hosts only once a day.
 */
export function isLoginDue(kubeconfig: string): boolean {
  const text = textOf(kubeconfig);
  if (isLogin(text)) return validLogin(kubeconfig) === undefined;
  if (!hasUser(text, "kubernetes-admin") && !hasUser(text, stateAccount)) return false;
  const [, data = ""] = /client-certificate-data: (\S+)/.exec(text) ?? [];
  const end = attempt(() => Date.parse(new X509Certificate(Buffer.from(data, "base64")).validTo)) ?? Infinity;
  const { failure, until } = readLogin(kubeconfig);
  return end < Date.now() || (!isCi() && (failure === undefined || until + day < Date.now()));
}

/** Replaces a login that has been refused, as after the cluster was created again. @returns whether there is a new one */
export async function repeatLogin(kubeconfig: string): Promise<boolean> {
  const text = validLogin(kubeconfig);
  // After a shared credential is refused, the next command asks the hosts, or Pulumi's state for its new token.
  if (hasUser(textOf(kubeconfig), stateAccount)) rmSync(kubeconfig, { force: true });
  rmSync(cacheOf(kubeconfig), { force: true });
  if (text === undefined) return false;
  const [user] = listOf(mapOf(parseYaml(text, kubeconfig))["users"]);
  return (await runProcess(process.execPath, listOf(valueAt(user, ["user", "exec", "args"])).map(String))).code === 0;
}
