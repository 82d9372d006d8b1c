import { describe, expect, it } from "vitest";
import { checkouts, hasNamespaces, isolated, module } from "../support/linux-namespaces.ts";

/** Creates a host's network and a registry for it, and then runs the rest. */
const withHost = (rest: string) =>
  module(`
    import { spawnSync } from "node:child_process";
    import { createServer } from "node:net";
    import { ensureBridge, createHostNetwork, refuseFirewall, removeBridge, removeHostNetwork } from "/media/a/src/local/network.ts";
    const shell = (command) => spawnSync("bash", ["-c", command], { encoding: "utf8" });
    const network = { gateway: "10.210.0.1", serviceSubnet: "10.96.0.0/16" };
    await ensureBridge(network);
    await createHostNetwork({ name: "h", address: "10.210.0.11" }, network);
    const registry = createServer((socket) => socket.destroy());
    await new Promise((listening) => registry.listen(5000, network.gateway, listening));
    ${rest}
    registry.close();`);

describe.skipIf(!hasNamespaces)("a machine whose firewall drops all incoming traffic", () => {
  const closed = `${checkouts("a")}\niptables -P INPUT DROP\niptables -P FORWARD DROP`;

  it("lets its hosts pull images, and rejects their DNS queries instead of dropping them", () => {
    const ask = "exec 3<>/dev/udp/10.210.0.1/53; echo name >&3; read -r -t 3 -u 3";
    const asked = withHost(`
      await refuseFirewall("h", network);
      console.log(shell("nsenter --net=/run/netns/quorum-h bash -c '${ask}'").stderr);`);
    expect(isolated(`${closed}\n${asked}`)).toMatch(/Connection refused/);
  });

  it("is unchanged once the bridge is removed", () => {
    const removed = withHost(`await removeHostNetwork("h"); await removeBridge();`);
    const left = isolated(`${closed}
      iptables -S >/media/before
      ${removed}
      iptables -S | diff /media/before -
      [ ! -e /run/netns ]
      ip -brief link | cut -d" " -f1`);
    expect(left).toBe("lo");
  });

  it("is reported if it has rules that quorum's rules cannot override", () => {
    const asked = withHost(`
      shell("iptables -I INPUT -j REJECT");
      console.log(await refuseFirewall("h", network).catch((error) => error.message));`);
    expect(isolated(`${closed}\n${asked}`)).toMatch(
      /^host h cannot connect to the registry at 10\.210\.0\.1:5000: this machine's firewall blocks it; allow TCP port 5000 .* from quorum0/,
    );
  });
});
