import { spawn } from "node:child_process";
import { generateKeyPairSync, randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { binaryPath, ensureParts } from "../../../src/local/toolchain/programs.ts";
import { runProcess } from "../../../src/system/process.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { freePort } from "../../support/free-port.ts";

export interface LoneApiServer {
  /** @throws with its output if it fails */
  kubectl(args: readonly string[], input?: string): Promise<string>;
  /** The content of a kubeconfig with one context of this name. */
  kubeconfig(context: string): string;
  stop(): Promise<void>;
}

/** etcd and an API server on loopback, without controllers or nodes: for cluster-scoped objects that must not get into a shared cluster. */
export async function startApiServer(directory: string): Promise<LoneApiServer> {
  await ensureParts(["etcd", "control-plane", "kubernetes"], console.log);
  const [client, peer] = [`http://127.0.0.1:${await freePort()}`, `http://127.0.0.1:${await freePort()}`];
  const [port, token, key, tokens] = [
    await freePort(),
    randomUUID(),
    join(directory, "sa.key"),
    join(directory, "tokens"),
  ];
  const { privateKey } = generateKeyPairSync("rsa", { modulusLength: 2048 });
  writeFileSync(key, privateKey.export({ type: "pkcs1", format: "pem" }));
  writeFileSync(tokens, `${token},admin,admin,system:masters\n`);
  const etcd = [
    ...[`--data-dir=${join(directory, "etcd")}`, `--listen-peer-urls=${peer}`],
    ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
  ];
  const server = [
    ...[`--etcd-servers=${client}`, `--cert-dir=${directory}`, "--bind-address=127.0.0.1", `--secure-port=${port}`],
    ...["--advertise-address=127.0.0.1", "--endpoint-reconciler-type=none", "--service-cluster-ip-range=10.96.0.0/16"],
    ...[`--service-account-key-file=${key}`, `--service-account-signing-key-file=${key}`],
    ...["--service-account-issuer=https://kubernetes.default.svc", `--token-auth-file=${tokens}`],
    ...["--authorization-mode=RBAC", "--allow-privileged"],
  ];
  const children = [
    spawn(binaryPath("etcd", "etcd"), etcd, { stdio: "ignore" }),
    spawn(binaryPath("control-plane", "kube-apiserver"), server, { stdio: "ignore" }),
  ];
  const ended = children.map((child) => once(child, "exit"));
  const access = [
    ...["--kubeconfig=/dev/null", `--cache-dir=${join(directory, "cache")}`, `--server=https://127.0.0.1:${port}`],
    ...[`--certificate-authority=${join(directory, "apiserver.crt")}`, `--token=${token}`],
  ];
  const kubectl = async (args: readonly string[], input = "") => {
    const { code, stdout, stderr } = await runProcess(binaryPath("kubernetes", "kubectl"), [...access, ...args], {
      input,
    });
    if (code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with ${code}\n${stderr}`);
    return stdout;
  };
  const kubeconfig = (name: string) => {
    const cluster = { server: `https://127.0.0.1:${port}`, "certificate-authority": join(directory, "apiserver.crt") };
    return JSON.stringify({
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name, cluster }],
      users: [{ name, user: { token } }],
      contexts: [{ name, context: { cluster: name, user: name } }],
    });
  };
  const stop = async () => {
    for (const child of children) child.kill("SIGKILL");
    await Promise.all(ended);
  };
  try {
    await eventually("a ready API server", 180, () => kubectl(["get", "--raw", "/readyz"]));
  } catch (error) {
    await stop();
    throw error;
  }
  return { kubectl, kubeconfig, stop };
}
