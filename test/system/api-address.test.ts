import dns from "node:dns/promises";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { Transport } from "../../src/system/kube-api/transport.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

test("kubectl gets an address of the API only if another one does not answer", async () => {
  const server = createServer((socket) => socket.destroy());
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const lookup = vi.spyOn(dns, "lookup");
  onTestFinished(() => lookup.mockRestore());
  const argumentsFor = async (name: string, first: string): Promise<string> => {
    lookup.mockResolvedValue([{ address: first }, { address: "127.0.0.1" }] as never);
    const { root } = temporaryWorkspace({ config: `clusters:\n- cluster:\n    server: https://${name}:${port}\n` });
    const transport = new Transport({ path: "kubectl", access: { kubeconfig: join(root, "config") } });
    await transport.link();
    return transport.flags(true).join(" ");
  };
  expect(await argumentsFor("degraded.test", "127.0.0.2")).toContain(
    `--server https://127.0.0.1:${port} --tls-server-name degraded.test`,
  );
  expect(await argumentsFor("healthy.test", "127.0.0.1")).not.toContain("--server");
});
