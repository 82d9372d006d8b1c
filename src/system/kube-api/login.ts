import { spawn } from "node:child_process";
import { text } from "node:stream/consumers";
import { attempt, mapOf, parseYaml } from "../../plan/util/index.ts";
import { endOf } from "../process.ts";
import { rememberSecrets } from "../secret-values.ts";
import { Fault } from "./faults.ts";
import type { Credential, LoginPlugin } from "./kubeconfig.ts";

interface Login extends Credential {
  readonly expires: number;
}

/** The credential of a kubeconfig's login plugin, which runs once for all requests, and again when that expires or is refused. */
export class PluginLogin {
  readonly #plugin: LoginPlugin;
  #running: Promise<Login> | undefined;
  #current: Login | undefined;
  #isRenewed = false;

  constructor(plugin: LoginPlugin) {
    this.#plugin = plugin;
  }

  /** @param signal ends a plugin that waits for the user */
  async credential(signal: AbortSignal): Promise<Credential> {
    if (this.#current !== undefined && Date.now() < this.#current.expires) return this.#current;
    this.#running ??= runPlugin(this.#plugin, signal).finally(() => (this.#running = undefined));
    return (this.#current = await this.#running);
  }

  /** Takes the server's verdict on a credential. A new one that is refused too is kept, so that the user is not asked in a loop. */
  judge(credential: Credential, isAccepted: boolean): void {
    if (credential !== this.#current) return;
    if (!isAccepted && !this.#isRenewed) this.#current = undefined;
    this.#isRenewed = !isAccepted;
  }
}

const logins = new Map<string, PluginLogin>();

/** One login for each plugin, also across the servers of a cluster. @param ca identifies the cluster */
export function loginOf(plugin: LoginPlugin, ca: string | undefined): PluginLogin {
  const key = JSON.stringify([plugin, ca]);
  const login = logins.get(key) ?? new PluginLogin(plugin);
  logins.set(key, login);
  return login;
}

async function runPlugin(plugin: LoginPlugin, signal: AbortSignal): Promise<Login> {
  const { apiVersion, command, interactiveMode, installHint = "" } = plugin;
  const failure = (what: string, output = "") =>
    new Fault("login", `${output}\nthe plugin ${command} ${what}`.trim(), { isUnsent: true });
  const interactive = interactiveMode !== "Never" && process.stdin.isTTY;
  if (interactiveMode === "Always" && !interactive) throw failure("needs a terminal");
  const info = JSON.stringify({ kind: "ExecCredential", apiVersion, spec: { interactive: Boolean(interactive) } });
  const own = Object.fromEntries((plugin.env ?? []).map(({ name, value }) => [name, value]));
  const child = spawn(command, plugin.args ?? [], {
    env: { ...process.env, ...own, KUBERNETES_EXEC_INFO: info },
    stdio: [interactive ? "inherit" : "ignore", "pipe", "pipe"],
    signal,
  });
  // It may show a code to enter in the browser.
  if (interactive) child.stderr.pipe(process.stderr, { end: false });
  const [output, { code, stderr }] = await Promise.all([text(child.stdout), endOf(child)]).catch((error: unknown) => {
    const isMissing = (error as NodeJS.ErrnoException).code === "ENOENT";
    throw isMissing ? failure("was not found", installHint) : failure(`did not end: ${(error as Error).message}`);
  });
  if (code !== 0) throw failure(`failed with exit code ${code}`, stderr.trim());
  const status = mapOf(mapOf(attempt(() => parseYaml(output, "the login")))["status"]) as Record<string, string>;
  const { token, clientCertificateData: cert, clientKeyData: key, expirationTimestamp = "" } = status;
  if (!token && !(cert && key)) throw failure("printed neither a token nor a certificate", stderr.trim());
  if (token) rememberSecrets([token]);
  // If this machine's clock is ahead, a credential seems expired from the start.
  const expires = Math.max(Date.parse(expirationTimestamp) || Infinity, Date.now() + 10_000);
  return { token: token || undefined, cert, key, expires };
}
