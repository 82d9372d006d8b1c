import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { formatProblem, problemAt, type ProblemDetails, shellQuote } from "../../plan/util/index.ts";
import { type Workspace, writeAtomically } from "../../system/files.ts";
import { knownAs } from "../../system/host-keys.ts";
import { removeLeftovers } from "../../system/lock.ts";
import { lastLines, type ProcessResult, runProcess } from "../../system/process.ts";
import { sharingOptions } from "./shared-logins.ts";
import { findRoutes, knownRoutes, rememberRoutes, type SshRoute } from "./ssh-routes.ts";

/** SSH connection settings of a host; `name` is for messages. */
export interface HostAddress {
  readonly host: string;
  readonly port: number;
  readonly user: string;
  /** Content of the private key; without it, ssh uses the user's own keys. */
  readonly privateKey?: string | undefined;
  /** Public host key, as in known_hosts; without it, the first one seen is trusted and kept. */
  readonly hostKey?: string | undefined;
  /** Jump host, which uses the same key. */
  readonly bastion?: Pick<HostAddress, "host" | "port" | "user" | "hostKey"> | undefined;
}

/** The host denied the login, or is unreachable. */
export class HostUnreachable extends Error {}

interface LoginDetails extends ProblemDetails {
  /** The fix for a host of `--host`, which is in no stack file yet. */
  readonly optionFix?: string;
  /** Whether the machine answers, but its sshd takes no logins. */
  readonly mayBeBooting?: boolean;
}

/** No script could start on a host. */
export class SshLoginError extends HostUnreachable {
  /** The message after the host and its port. */
  readonly details: LoginDetails;

  constructor({ host, port }: HostAddress, details: LoginDetails) {
    super(formatProblem(problemAt(`host ${host}, port ${port},`, details)));
    this.details = details;
  }
}

export interface ScriptOutput {
  readonly onStdout?: (text: string) => void;
  readonly onStderr?: (text: string) => void;
  /** Closes the connection. */
  readonly signal?: AbortSignal | undefined;
  /** Whether the script gets a connection of its own, which ends with the client. @default false */
  readonly isUnshared?: boolean;
}

const connectTimeoutSeconds = 10;
/** The shell that reads its script from standard input. */
const standardInput = "bash -s";
let keyFiles = 0;

/** Runs scripts on hosts with the ssh client; uses its own known_hosts file and never changes the user's. */
export class Ssh {
  readonly #workspace: Workspace;
  readonly #folder: string;
  readonly #keys = new Map<string, string>();

  constructor(workspace: Workspace) {
    this.#workspace = workspace;
    this.#folder = join(workspace.stateDir, "ssh");
  }

  /**
   * Runs a bash script on a host. The script is passed on standard input, so it does not appear in a process list.
   * It must first print `marker` on its own line, which distinguishes its exit codes from ssh's and its output from a login message. The
   * result's standard output is everything after the marker.
   *
   * @throws SshLoginError with the host and the fix
   */
  async run(address: HostAddress, script: string, marker: string, output: ScriptOutput = {}): Promise<ProcessResult> {
    if (address.privateKey?.startsWith("unset:") === true) {
      throw new SshLoginError(address, { rule: "is not accessible yet: its private key does not exist" });
    }
    const { onStdout, onStderr, signal, isUnshared = false } = output;
    const { host, port, user, privateKey, hostKey, bastion } = address;
    const login = JSON.stringify([host, port, user, privateKey, hostKey, bastion?.host, bastion?.hostKey]);
    const sharing = isUnshared ? [] : sharingOptions(login);
    const failures: LoginDetails[] = [];
    for await (const route of this.#routes(address)) {
      const result = await runProcess("ssh", [...sharing, ...this.#arguments(address, route, standardInput)], {
        input: script,
        signal,
        ...(onStdout === undefined ? {} : { onStdout: (text) => onStdout(text.replace(`${marker}\n`, "")) }),
        ...(onStderr === undefined ? {} : { onStderr }),
      });
      const start = result.stdout.indexOf(`${marker}\n`);
      if (start !== -1) {
        const others = knownRoutes(this.#workspace, host).filter((known) => !isDeepStrictEqual(known, route));
        if (failures.length > 0) rememberRoutes(this.#workspace, host, [route, ...others]);
        return { ...result, stdout: result.stdout.slice(start + marker.length + 1) };
      }
      const failure = explainFailure(address, result, this.#folder);
      // With any other exit code, ssh has logged in.
      if (result.code !== 255 || signal?.aborted === true) throw new SshLoginError(address, failure);
      failures.push(failure);
    }
    throw new SshLoginError(address, failures[0] ?? { rule: "is not accessible" });
  }

  /** The user's configuration is only searched once the known routes have failed. */
  async *#routes({ host, hostKey, bastion }: HostAddress): AsyncGenerator<SshRoute> {
    const tried = [...knownRoutes(this.#workspace, host)];
    yield* tried;
    for (const route of await findRoutes(host, bastion?.host, hostKey !== undefined)) {
      if (tried.some((known) => isDeepStrictEqual(known, route))) continue;
      tried.push(route);
      yield route;
    }
  }

  /** Whether the login works with the keys of the agent alone, and without the user's configuration. */
  async acceptsAgent(address: HostAddress): Promise<boolean> {
    const args = this.#arguments(address, { alias: address.host }, "true", ["-F", "none", "-o", "IdentityFile=none"]);
    return (await runProcess("ssh", args, { input: "" })).code === 0;
  }

  /** Removes the private key files that this run wrote. */
  [Symbol.dispose](): void {
    for (const file of this.#keys.values()) rmSync(file, { force: true });
    this.#keys.clear();
  }

  /**
   * The ssh client's arguments; also for a command whose input or output is too large to buffer.
   *
   * @param command runs as root, even if the login is another user's
   */
  commandLine(address: HostAddress, command = standardInput): string[] {
    const [route = { alias: address.host }] = knownRoutes(this.#workspace, address.host);
    return this.#arguments(address, route, command);
  }

  /** @param flags for the connections to the host and to its bastion */
  #arguments(address: HostAddress, route: SshRoute, command: string, flags: readonly string[] = []): string[] {
    const { user, privateKey, bastion } = address;
    const remoteCommand = command === standardInput ? command : `bash -c ${shellQuote(command)}`;
    const hasOwnProxy = route.hostName !== undefined && bastion?.hostKey === undefined;
    const proxy =
      bastion === undefined || hasOwnProxy
        ? []
        : ["-o", `ProxyCommand=${this.#proxyCommand({ ...bastion, privateKey }, route.bastionAlias, flags)}`];
    return [
      "-T",
      ...flags,
      ...proxy,
      ...this.#options(address, route),
      ...destination(address, route),
      user === "root" ? command : `sudo -n ${remoteCommand}`,
    ];
  }

  /** Not ssh's ProxyJump, which would use neither this key nor this known_hosts file. */
  #proxyCommand(bastion: HostAddress, alias: string | undefined, flags: readonly string[]): string {
    const route = { alias: alias ?? bastion.host };
    const options = this.#options(bastion, route).map((option) => option.replaceAll("%", "%%"));
    return ["ssh", ...flags, ...options, "-W", "%h:%p", ...destination(bastion, route)].map(shellQuote).join(" ");
  }

  /** An alias only selects entries of the configuration, so editing it leads to no other machine. */
  #options(address: HostAddress, { alias, hostName = address.host }: SshRoute): string[] {
    const known = address.hostKey === undefined ? this.#knownHosts() : this.#pinnedHost(address, address.hostKey);
    const options = {
      BatchMode: "yes",
      ConnectTimeout: connectTimeoutSeconds,
      ServerAliveInterval: 15,
      ServerAliveCountMax: 8,
      StrictHostKeyChecking: address.hostKey === undefined ? "accept-new" : "yes",
      UserKnownHostsFile: `"${known}"`,
      LogLevel: "ERROR",
      // The entry of a host may be meant for a terminal.
      RemoteCommand: "none",
      PermitLocalCommand: "no",
      ClearAllForwardings: "yes",
      HostKeyAlias: knownAs(address.host, address.port),
      ...((alias !== address.host || hostName !== address.host) && { HostName: hostName }),
      ...(address.privateKey === undefined ? {} : { IdentitiesOnly: "yes", IdentityAgent: "none" }),
    };
    return [
      ...(address.privateKey === undefined ? [] : ["-i", this.#keyFile(address.privateKey)]),
      ...Object.entries(options).flatMap(([key, value]) => ["-o", `${key}=${value}`]),
    ];
  }

  #knownHosts(): string {
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    return join(this.#folder, "known_hosts");
  }

  #pinnedHost(address: HostAddress, hostKey: string): string {
    const file = `${this.#knownHosts()}.${address.host}`;
    // Another connection to this host may be reading the file.
    writeAtomically(file, `${knownAs(address.host, address.port)} ${hostKey}\n`);
    return file;
  }

  #keyFile(privateKey: string): string {
    const present = this.#keys.get(privateKey);
    if (present !== undefined) return present;
    mkdirSync(this.#folder, { recursive: true, mode: 0o700 });
    removeLeftovers(this.#folder, "key");
    const file = join(this.#folder, `key-${process.pid}-${keyFiles++}`);
    writeFileSync(file, privateKey.endsWith("\n") ? privateKey : `${privateKey}\n`, { mode: 0o600 });
    this.#keys.set(privateKey, file);
    return file;
  }
}

function destination({ port, user }: HostAddress, { alias }: SshRoute): string[] {
  return ["-p", String(port), "-l", user, "--", alias];
}

function explainFailure(address: HostAddress, result: ProcessResult, directory: string): LoginDetails {
  const { host, port, user } = address;
  const reason = lastLines(result.stderr, 1).join("") || `ssh exited with code ${result.code}`;
  const where = `is not accessible as ${user}`;
  if (/host key.*changed|host key verification failed/i.test(result.stderr)) {
    if (address.hostKey !== undefined || address.bastion?.hostKey !== undefined)
      return {
        rule: `${where}: its host key is not the hostKey in quorum:controlPlane`,
        fix: "if the machine or the bastion was re-created, set the new key there",
      };
    return {
      rule: `${where}: its host key has changed`,
      fix: `if the machine was re-created, run: ssh-keygen -R "${knownAs(host, port)}" -f ${join(directory, "known_hosts")}`,
    };
  }
  // Cloud images accept root's key, but only to print this sentence.
  const [, other] = /Please log ?in as the user \\?"([\w.-]+)/i.exec(result.stdout + result.stderr) ?? [];
  if (other !== undefined)
    return {
      rule: `${where}: its image only lets another user log in`,
      fix: `set quorum:controlPlane.ssh.user to ${other === "NONE" ? "the user that your provider names" : other}`,
      optionFix: other === "NONE" ? "name the user that your provider names" : `name the user ${other}`,
    };
  if (/too many authentication failures/i.test(result.stderr)) {
    const fix = `in ~/.ssh/config, give a Host with the HostName ${host} its IdentityFile, and IdentitiesOnly yes`;
    return { rule: `${where}: it has ended the login after too many wrong keys`, fix, optionFix: fix };
  }
  if (/permission denied/i.test(result.stderr))
    return {
      rule: `${where}: ${reason}`,
      fix: `${address.privateKey === undefined ? "name your key in ~/.ssh/config, add it to your agent with ssh-add, or " : ""}set quorum:controlPlane.ssh to a user and key that the host accepts`,
      optionFix:
        "use the name with which ssh logs in; quorum cannot ask for a password, so add a key with a passphrase to your agent with ssh-add FILE",
    };
  if (/sudo/.test(result.stderr))
    return {
      rule: `${where}: ${reason}`,
      fix: `let ${user} use sudo without a password there, or set quorum:controlPlane.ssh.user to root`,
      optionFix: `let ${user} use sudo without a password there, or name the user root`,
    };
  return {
    rule: `${where}: ${reason}`,
    fix: "start the host and its sshd, or correct its address in quorum:controlPlane.hosts",
    mayBeBooting: /connection (refused|reset)/i.test(result.stderr),
  };
}
