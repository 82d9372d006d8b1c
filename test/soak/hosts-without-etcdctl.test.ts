import { afterAll, beforeAll, expect, test } from "vitest";
import { breakLog } from "./support/broken-etcd.ts";
import { createConfigMaps, missingObjects } from "./support/many-objects.ts";
import { OwnHosts } from "../e2e/support/own-hosts.ts";

/**
 * Hosts as kubeadm's own packages leave them: etcd's binaries are only in its container and image. These tests run in
 * order.
 */
const [a, b, c] = ["n-52", "n-53", "n-54"] as const;
const objects = 50;
let own: OwnHosts;

beforeAll(async () => {
  own = await OwnHosts.make(
    {
      name: "n-three",
      hosts: { [a]: "10.210.0.52", [b]: "10.210.0.53", [c]: "10.210.0.54" },
      controlPlane: { endpoint: "10.210.0.52:6443" },
    },
    console.log,
  );
  await own.up();
  await createConfigMaps(own, "keep", objects);
  for (const host of [a, b, c]) {
    await own.ssh(host, `rm "$(command -v etcdctl)" "$(command -v etcdutl)"`);
    expect((await own.trySsh(host, "command -v etcdctl || command -v etcdutl")).code).not.toBe(0);
  }
});

afterAll(async () => own.remove());

test("a renewal completes on every host: API servers have new certificates too", async () => {
  const serials = () =>
    Promise.all(
      [a, b, c].map((host) =>
        own.ssh(host, "openssl s_client -connect 127.0.0.1:6443 </dev/null 2>/dev/null | openssl x509 -noout -serial"),
      ),
    );
  const before = await serials();
  const { stdout } = await own.operate("renew");
  expect(stdout.match(/3 of 3 etcd members are healthy/g)).toHaveLength(3);
  const after = await serials();
  for (const [index, serial] of after.entries()) expect(serial).not.toBe(before[index]);
});

test("a broken member gets its data from the others", async () => {
  await own.ssh(b, breakLog);
  expect((await own.operate("recover", "--member", b)).stdout).toContain("3 of 3 etcd members are healthy");
});

test("a lost quorum is restored from the survivor", async () => {
  await own.kill(b);
  await own.kill(c);
  expect((await own.operate("recover")).stdout).toContain("1 of 1 etcd members are healthy");
  expect(await missingObjects(own, "keep", objects)).toEqual([]);
});
