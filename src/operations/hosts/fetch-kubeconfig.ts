import { X509Certificate } from "node:crypto";
import { userInfo } from "node:os";
import { resolve } from "node:path";
import { stringify } from "yaml";
import { type HostAddress, HostUnreachable, Ssh } from "../../engine/hosts/ssh.ts";
import { kubeconfigFile, ownKubeconfig } from "../../engine/kubernetes/cluster-access.ts";
import { type Stack, workspace } from "../../engine/stack-file/load-stack.ts";
import { planControlPlane } from "../../plan/control-plane/index.ts";
import {
  adminKubeconfig,
  type PlannedHost,
  printKubeconfig,
  type StepContext,
} from "../../plan/control-plane/layout/index.ts";
import {
  loginScript,
  replaceStateCredentialScript,
  tenantLoginScript,
  unfinishedMarker,
} from "../../plan/control-plane/steps/index.ts";
import { attempt, lines, listOf, mapOf, parseYaml } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";
import { printToStderr } from "../../system/output.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import { authorityOf, loginPlugin, loginPrefix, loginUser, saveLogin, validLogin } from "../../system/ssh-login.ts";
import { addressAt, addressOf, runOn } from "./run-operation.ts";
import { offerOf } from "../../plan/platform/index.ts";

interface Answer {
  /** Undefined if no host has given a kubeconfig. */
  readonly output?: string;
  /** The message of each login that has failed, and of each host that is not the stack's. */
  readonly failures: readonly string[];
  /** Whether a host without a kubeconfig has begun its installation. @default false */
  readonly isUnfinished?: boolean;
}

/** A certificate is replaced this long before its end, as a request may take that long to arrive. */
const marginMilliseconds = 30_000;

/**
 * Writes the stack's kubeconfig as its hosts now have it. Servers give a certificate in the user's name, unless the last one still lasts.
 * The hosts on this machine give that of their administrator.
 */
export async function fetchKubeconfig(stack: Stack): Promise<Answer> {
  const config = stack.config();
  const isLocal = config.controlPlane.mode === "kubeadm" && config.controlPlane.local;
  const file = kubeconfigFile(workspace, stack.name);
  const user = loginPrefix + (await certificateName());
  const known = authorityOf(validLogin(file) ?? "");
  const answer = await askHosts([
    ...onOwnHosts(stack, (context, host) =>
      isLocal
        ? lines(`[ ! -e ${adminKubeconfig} ] || ${printKubeconfig(host.address)}`)
        : loginScript(context, host, user, known),
    ),
    ...tenantLogins(stack, user, known),
  ]);
  if (answer.output === undefined) return answer;
  const [kubeconfig = "", hostSeconds, issued] = answer.output.split(/^---\n/m);
  if (issued !== undefined) saveCertificate(file, issued, Number(hostSeconds));
  writePrivate(file, isLocal ? kubeconfig : withLogin(kubeconfig, file, stack));
  ownKubeconfig(workspace, stack.name, config);
  if (kubeconfig.startsWith("# expired"))
    printToStderr(
      `warning: the certificate of the API server has expired; npx quorum control-plane renew --stack ${offerOf(config)?.stack ?? stack.name} renews it`,
    );
  return answer;
}

/** The kubeconfig for Pulumi's state. @param revokes whether its earlier token ends @throws if no host gives it */
export async function fetchStateCredential(stack: Stack, revokes: boolean): Promise<string> {
  const { output, failures } = await askHosts(
    onOwnHosts(stack, (context, host) => replaceStateCredentialScript(context, host, revokes)),
  );
  if (output === undefined) throw new Error(`the token for Pulumi's state cannot be issued: ${failures.join("\n")}`);
  return output.trimEnd();
}

/** Making an address reads the key, and a missing one counts as a failed login. */
type HostScript = readonly [address: () => HostAddress, script: string];

/** A script for each control-plane host, from the first host on. */
function onOwnHosts(stack: Stack, scriptOf: (context: StepContext, host: PlannedHost) => string): HostScript[] {
  const { controlPlane: settings, owner } = stack.config({ secrets: "available" });
  if (settings.mode !== "kubeadm") return [];
  const plan = planControlPlane(settings);
  const context = { settings, plan, stack: { name: stack.name, owner } };
  const others = plan.hosts.filter(({ name, role }) => role === "control-plane" && name !== plan.first.name);
  return [plan.first, ...others].map((host) => [() => addressOf(settings, host.name), scriptOf(context, host)]);
}

function tenantLogins(stack: Stack, user: string, knownAuthority: string | undefined): HostScript[] {
  const { controlPlane } = stack.config({ secrets: "available" });
  if (controlPlane.mode !== "existing" || controlPlane.login === undefined) return [];
  const { context, login } = controlPlane;
  return Object.values(login.hosts).map((host) => [
    () => ({ ...addressAt(login, host.sshAddress ?? host.address), hostKey: host.hostKey }),
    tenantLoginScript(context, host, user, knownAuthority),
  ]);
}

/** Runs one script after another, until one prints a kubeconfig. */
async function askHosts(scripts: readonly HostScript[]): Promise<Answer> {
  const failures: string[] = [];
  let isUnfinished = false;
  using ssh = new Ssh(workspace);
  for (const [address, script] of scripts) {
    try {
      const { code, stdout, stderr } = await runOn(ssh, address(), script);
      if (code === 0 && stdout.includes("clusters")) return { output: stdout, failures };
      isUnfinished ||= stdout.trim() === unfinishedMarker;
      if (code !== 0) failures.push(...lastLines(stderr, 1));
    } catch (error) {
      if (!(error instanceof HostUnreachable)) throw error;
      failures.push(error.message);
    }
  }
  return { failures, isUnfinished };
}

/** A team often shares its login on the hosts, so the name is that of the user's commits. A certificate has room for 64 characters. */
async function certificateName(): Promise<string> {
  const git = await runProcess("git", ["config", "user.email"], { cwd: workspace.root }).catch(() => undefined);
  return (git?.stdout.trim() || attempt(() => userInfo().username) || "unknown").slice(0, 60);
}

/** The clocks of this machine and of the host may differ, so only the time that is left counts. */
function saveCertificate(file: string, kubeconfig: string, hostSeconds: number): void {
  const [clientCertificateData = "", clientKeyData = ""] = ["certificate", "key"].map((part) =>
    Buffer.from(new RegExp(`client-${part}-data: (\\S+)`).exec(kubeconfig)?.[1] ?? "", "base64").toString(),
  );
  const left = Date.parse(new X509Certificate(clientCertificateData).validTo) - hostSeconds * 1000;
  saveLogin(file, {
    until: Date.now() + left - marginMilliseconds,
    credential: { clientCertificateData, clientKeyData },
  });
}

/** Contexts keep their names, which the user's scripts may have. */
function withLogin(text: string, file: string, { name, options: { fullStack = name, configFile } }: Stack): string {
  const kubeconfig = mapOf(parseYaml(text, "the host's kubeconfig"));
  const flags = ["--stack", fullStack, ...(configFile === undefined ? [] : ["--config-file", resolve(configFile)])];
  const contexts = listOf(kubeconfig["contexts"])
    .map(mapOf)
    .map((each) => ({ ...each, context: { ...mapOf(each["context"]), user: loginUser } }));
  const users = [{ name: loginUser, user: { exec: loginPlugin(file, flags) } }];
  return stringify({ ...kubeconfig, contexts, users }, { lineWidth: 0 });
}
