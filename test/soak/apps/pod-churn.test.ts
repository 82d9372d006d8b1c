import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import { kubectl } from "../../e2e/support/quorum.ts";

/** Milliseconds until a connection is established; a second more each time that its first packet is lost. */
async function connecting(host: string, port: number): Promise<number> {
  const startedAt = performance.now();
  const socket = connect({ host, port });
  await once(socket, "connect");
  socket.destroy();
  return performance.now() - startedAt;
}

test("new connections are accepted while other pods change", async () => {
  const ask = (...args: string[]) => kubectl(["get", ...args]);
  const address = await ask("nodes", "-o", "jsonpath={.items[0].status.addresses[0].address}");
  const service = ["--namespace", "monitoring", "service", "dashboards-public"];
  const port = Number(await ask(...service, "-o", "jsonpath={.spec.ports[0].nodePort}"));
  const [pod = ""] = (await ask("--namespace", "apps", "pods", "-o", "name")).split("\n");
  const pods = ["--namespace", "apps"];
  const connections: Record<"changing" | "still", Promise<number>[]> = { changing: [], still: [] };
  for (let call = 0; call < 120; call++) {
    // Alternate every ten calls, so that a busy machine delays both cases equally.
    const turn = call % 20 < 10 ? "changing" : "still";
    const change = [...pods, "annotate", "--overwrite", pod, `quorum.dev/test=${call}`];
    const called = kubectl(turn === "changing" ? change : [...pods, "get", pod]);
    for (let each = 0; each < 10; each++) {
      connections[turn].push(connecting(address, port));
      await sleep(10);
    }
    await called;
  }
  // TCP retransmits a lost SYN after a second.
  const late = async (turn: "changing" | "still") =>
    (await Promise.all(connections[turn])).filter((milliseconds) => milliseconds > 950).length;
  // An enforcer that replaces its rules at each change loses 18 of 600.
  expect(await late("changing")).toBeLessThan((await late("still")) + 9);
});
