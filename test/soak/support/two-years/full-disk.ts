import { expect, test } from "vitest";
import { failedVisits } from "../../../e2e/support/rented/from-router.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";

const patiently = { timeout: 600_000, interval: 5000 };

/** A file in the database's volume fills the disk. `fallocate` writes no data, so the server's sparse image does not grow. */
export function fullDisk({ server, shop }: { readonly server: RentedServer; readonly shop: SmallShop }): void {
  const onServer = async (script: string): Promise<string> => {
    const { code, stdout, stderr } = await server.trySsh(`cd /var/lib/quorum/volumes/pvc-*_apps_*db* && ${script}`);
    expect(code, stderr).toBe(0);
    return stdout.trim();
  };
  const status = (): Promise<string> => shop.typed("npx quorum status --stack prod 2>/dev/null || true");
  const hasBallast = async (): Promise<boolean> => (await server.trySsh("test -s /var/lib/quorum/ballast")).code === 0;
  const acknowledged: string[] = [];
  const order = async (): Promise<boolean> => {
    const id = await shop.curl("https://shop.example.com/order").catch(() => undefined);
    if (id !== undefined) acknowledged.push(id);
    return id !== undefined;
  };
  const freeDisk = "npx quorum control-plane free-disk --stack prod";

  test("at 91 % of the disk the site serves, and status says what is due", async () => {
    await expect.poll(hasBallast, patiently).toBe(true);
    const failed = await failedVisits([server], async () => {
      await onServer(`fallocate -l $(df -Pm . | awk 'END { print int($4 - ($3 + $4) * 0.092) }')M export-1`);
      await onServer("touch /var/run/reboot-required");
      // The alert takes over a minute, in which the kubelet checks its thresholds several times.
      await expect.poll(status, patiently).toMatch(/^due: critical alerts are firing: .*NodeFilesystemAlmostFull/m);
      await expect
        .poll(status, patiently)
        .toMatch(/^due: disk \/ .* 9\d % full; largest volumes: apps\/\S*db.*; delete data.*\ndue: .*reboot/);
      expect(await order()).toBe(true);
    });
    await onServer("rm /var/run/reboot-required");
    expect(failed).toEqual([]);
  });

  test("after a disk without a free block, the site returns with every acknowledged row", async () => {
    const before = Number(await shop.sql("SELECT count(*) FROM orders"));
    acknowledged.length = 0;
    expect(await order()).toBe(true);
    // The second file takes all that a pod can, and the third the blocks that are reserved for root, and so for etcd.
    await onServer(`fallocate -l $(df -Pm . | awk 'END { print $4 }')M export-2`);
    const fillAndOrder = async (): Promise<boolean> => {
      await onServer("! fallocate -l 40G export-3");
      return order();
    };
    await expect.poll(fillAndOrder, patiently).toBe(false);
    const file = `${await onServer("pwd")}/export-3`;
    expect(await shop.shown(`${freeDisk} --show`)).toContain(file);
    expect(await shop.shown(`${freeDisk} --delete ${file} --yes`)).toContain("starts pods again");
    await expect.poll(order, patiently).toBe(true);
    await shop.shown("npx quorum exec db --stack prod -- sh -c 'rm -f /var/lib/postgresql/export-*'");
    const count = async (where: string): Promise<number> =>
      Number(await shop.sql(`SELECT count(*) FROM orders WHERE ${where}`));
    expect(await count(`id IN (${acknowledged.join()})`)).toBe(acknowledged.length);
    expect(await count(`id < ${acknowledged[0]}`)).toBe(before);
  });

  test("with room again, the server has its ballast back, and no dead pods", async () => {
    await expect.poll(hasBallast, patiently).toBe(true);
    await expect.poll(status, patiently).not.toMatch(/due: (disk|.*reboot)/);
    const notRunning = "get pods -A -o yaml --field-selector spec.restartPolicy=Always,status.phase!=Running";
    await expect.poll(() => shop.kubectl(notRunning), patiently).not.toMatch(/Pending|DiskPressure|low on resource/);
    expect(await order()).toBe(true);
  });
}
