import { expect, test } from "vitest";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import { failedVisits } from "../../../e2e/support/rented/from-router.ts";
import { localRelease } from "../../../../src/local/local-kubernetes.ts";
import { containerdVersion, runcVersion } from "../../../../src/plan/control-plane/steps/index.ts";

/** A server with the distribution's containerd gets quorum's, and security updates. */
export function updates({ server, shop }: { readonly server: RentedServer; readonly shop: SmallShop }): void {
  const onServer = async (script: string): Promise<string> => (await server.trySsh(script)).stdout;
  const runtime = (): Promise<string> => shop.kubectl("get nodes -o 'jsonpath={..containerRuntimeVersion}'");
  const orders = (): Promise<string> => shop.sql("SELECT count(*) FROM orders");

  test("upgrade replaces containerd and runc, which up has not, and the app keeps running with its rows", async () => {
    expect(await runtime()).toMatch(/^containerd:\/\/1\./);
    const status = (): Promise<string> => shop.typed("npx quorum status --stack prod || true");
    await expect.poll(status, { timeout: 120_000, interval: 5000 }).toContain("can escape from runc 1.1.");
    await shop.curl("https://shop.example.com/order");
    // With cgroup v1, runc may not list the processes of the first static pods, and containerd then restarts those.
    const state = () => Promise.all([orders(), onServer("pgrep -ox postgres; pidof kubelet traefik")]);
    const before = await state();
    const upgrade = `npx quorum control-plane upgrade ${localRelease()} --stack prod`;
    expect(await failedVisits([server], () => shop.shown(upgrade))).toEqual([]);
    await expect.poll(runtime, { timeout: 60_000, interval: 2000 }).toBe(`containerd://${containerdVersion}`);
    expect(await state()).toEqual(before);
    expect(await shop.shown(`${upgrade} --show`)).not.toMatch(/containerd|runc/);
    expect(await onServer("runc --version")).toContain(`runc version ${runcVersion}\n`);
    await expect.poll(status, { timeout: 120_000, interval: 5000 }).not.toContain("runc");
  });

  test("it restarts a container of a pod that the old one has started", async () => {
    const before = await orders();
    await onServer("kill -INT $(pgrep -ox postgres)");
    await expect.poll(orders, { timeout: 180_000, interval: 3000 }).toBe(before);
    // For ten minutes, `status` would report that exit to the tests that follow.
    await shop.typed("npx quorum restart db --stack prod");
  });

  test("it pulls the next release, which also turns on security updates", async () => {
    shop.edit({ "controlPlane/securityUpdates": true });
    await shop.release("updated");
    expect(await failedVisits([server], () => shop.shown("npx quorum up --stack prod"))).toEqual([]);
    await expect.poll(() => shop.curl("https://shop.example.com"), { timeout: 20_000 }).toBe("updated");
    expect(await onServer("systemctl is-active apt-daily-upgrade.timer")).toBe("active\n");
    expect(await onServer("apt-config dump")).toContain('Unattended-Upgrade::Automatic-Reboot "false"');
    const log = "systemctl start apt-daily-upgrade && cat /var/log/unattended-upgrades/unattended-upgrades.log";
    expect(await onServer(log)).toMatch(/Allowed origins are: .*Debian-Security/);
  });
}
