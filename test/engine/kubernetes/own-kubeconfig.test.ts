import { execSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import type { Config } from "../../../src/config/parse.ts";
import { kubeconfigFile, ownKubeconfig } from "../../../src/engine/kubernetes/cluster-access.ts";
import { adminKubeconfig, internalEndpoint, printKubeconfig } from "../../../src/plan/control-plane/layout/index.ts";
import { writePrivate } from "../../../src/system/files.ts";
import { Transport } from "../../../src/system/kube-api/transport.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

/** The kubeconfig of a clone that has fetched it from the host 127.0.0.2, once the stack file has these hosts. */
function kubeconfigWith(addresses: readonly string[], port = 6443): string {
  const workspace = temporaryWorkspace({});
  const input = `clusters:\n- cluster:\n    server: https://${internalEndpoint}\n`;
  const fetched = execSync(printKubeconfig("127.0.0.2").replace(adminKubeconfig, ""), { input, encoding: "utf8" });
  writePrivate(kubeconfigFile(workspace, "prod"), fetched.replace("6443", String(port)));
  const hosts = Object.fromEntries(addresses.map((address) => [address, { address, role: "control-plane" }]));
  return ownKubeconfig(workspace, "prod", { controlPlane: { mode: "kubeadm", hosts } } as unknown as Config);
}

test("other machines get an address for the internal name", () => {
  expect(parse(readFileSync(kubeconfigWith(["127.0.0.2"]), "utf8"))).toEqual({
    clusters: [{ cluster: { server: "https://127.0.0.2:6443", "tls-server-name": "api.quorum.internal" } }],
  });
});

test("a clone uses a host that was added later, if the first one does not answer", async () => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const kubeconfig = kubeconfigWith(["127.0.0.2", "127.0.0.1"], port);
  const transport = new Transport({ path: "kubectl", access: { kubeconfig } });
  await transport.link();
  expect(transport.flags(true).join(" ")).toContain(
    `--server https://127.0.0.1:${port} --tls-server-name api.quorum.internal`,
  );
});

test("the kubeconfig of an only server that was replaced is no longer used", () => {
  const file = kubeconfigWith(["127.0.0.3"]);
  expect([existsSync(file), existsSync(`${file}.old`)]).toEqual([false, true]);
});
