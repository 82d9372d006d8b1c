import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { totalmem } from "node:os";
import { expect, onTestFinished, test } from "vitest";
import { describeHost } from "../../../src/operations/hosts/describe-host.ts";
import { sshTarget } from "../../../src/cli/init/ssh-target.ts";
import { Ssh } from "../../../src/engine/hosts/ssh.ts";
import { lines, prelude, shellText } from "../../../src/plan/util/index.ts";
import { runProcess } from "../../../src/system/process.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

test("an alias is resolved by ssh itself", async () => {
  const { root } = temporaryWorkspace({
    config: "Host shop\nHostName 203.0.113.11\nUser debian\nPort 2222\nProxyJump jump@192.0.2.1:23\n",
  });
  fakeProgram("ssh", `PATH=\${PATH#*:} exec ssh -F ${root}/config "$@"`);
  const bastion = { host: "192.0.2.1", port: 23, user: "jump" };
  expect((await sshTarget("shop")).login).toEqual({ host: "203.0.113.11", port: 2222, user: "debian", bastion });
  expect((await sshTarget("root@203.0.113.12:24")).login).toEqual({ host: "203.0.113.12", port: 24, user: "root" });
  await expect(sshTarget("root@2001:db8::1")).rejects.toThrow("[USER@]HOST[:PORT]");
});

test("a machine reports its size, and the address of its default route first", async () => {
  const network =
    "ip link add eth0 up type bridge; ip address add 10.0.0.4/24 dev eth0; ip address add 203.0.113.11/24 dev eth0; ip route add default via 203.0.113.1";
  fakeProgram("ssh", `exec unshare --net sh -ec '${network}; exec bash -s'`);
  using ssh = new Ssh(temporaryWorkspace());
  const { size, addresses } = await describeHost(ssh, { host: "203.0.113.11", port: 22, user: "root" });
  expect([...new Set(addresses)]).toEqual(["203.0.113.11", "10.0.0.4"]);
  expect(size?.memoryMiB).toBe(Math.floor(totalmem() / 2 ** 20));
});

test.each([
  ["0.0.0.0", 0, true, 1, /^a \(192.0.2.1\) has \S+ listening on port \d+, which Traefik needs/],
  ["0.0.0.0", 0, false, 0, /^warning: .* listening on port/],
  ["127.0.0.1", 0, true, 0, /^$/],
  ["127.0.0.1", 1_000_000, true, 1, /has \d+ GiB free/],
])("a listener at %s, and %i GiB needed, refusing: %s", async (at, freeGiB, refuses, code, message) => {
  const server = createServer().listen(0, at);
  await once(server, "listening");
  onTestFinished(() => void server.close());
  const hostFolder = temporaryDirectory();
  const check = shellText("hosts/room-check.sh", {
    ...{ host: "a", address: "192.0.2.1", hostFolder, marker: `${hostFolder}/installed` },
    ...{ ports: (server.address() as AddressInfo).port, freeGiB, refuses: String(refuses) },
  });
  const result = await runProcess("bash", ["-c", lines(prelude, check)]);
  expect(result.stderr).toMatch(message);
  expect(result.code).toBe(code);
});
