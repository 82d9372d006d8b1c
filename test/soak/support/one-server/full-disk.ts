import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import { patiently, type Story } from "./story.ts";

const freeDisk = "npx quorum control-plane free-disk";

/** A file in the database's volume fills the disk. `fallocate` writes no data, so the server's sparse image does not grow. */
export function fullDiskSteps(step: Step, { fixture: { shop, site, internet }, server }: Story): void {
  const inVolume = async (script: string) =>
    (await onServer(server, `cd /var/lib/quorum/volumes/pvc-*_apps_*db*\n${script}`)).trim();
  const due = async () => ((await shop.status()).due ?? []).join("\n");
  const hasBallast = async () => (await server.trySsh("test -s /var/lib/quorum/ballast")).code === 0;

  step("at 91 % of the disk the site serves, status says what is due, and someone is notified", async () => {
    await expect.poll(hasBallast, patiently).toBe(true);
    await inVolume(
      `rm -f export-*; fallocate -l $(df -Pm . | awk 'END { print int($4 - ($3 + $4) * 0.092) }')M export-1`,
    );
    await inVolume("touch /var/run/reboot-required");
    // The alert takes over a minute, in which the kubelet checks its thresholds several times.
    for (const subject of ["NodeFilesystemAlmostFull", "apps/db-data", "control-plane restart"])
      await expect.poll(due, patiently).toContain(subject);
    await expect.poll(() => internet.notifications.join("\n"), patiently).toContain("NodeFilesystemAlmostFull");
    await inVolume("rm /var/run/reboot-required");
  });

  step("after a disk without a free block, the site returns with every acknowledged row", () =>
    site.withOutage("site", async () => {
      // The second file takes all that a pod can, and the third the blocks that are reserved for root, and so for etcd.
      await inVolume(`fallocate -l $(df -Pm . | awk 'END { print $4 }')M export-2`);
      const fillAndOrder = async (): Promise<string> => {
        await inVolume("! fallocate -l 40G export-3");
        return site.page("/order?probe").catch(() => "fails");
      };
      await expect.poll(fillAndOrder, patiently).toBe("fails");
      const file = `${await inVolume("pwd")}/export-3`;
      expect(await shop.shown(`${freeDisk} --show`)).toContain(file);
      await shop.shown(`${freeDisk} --delete ${file} --yes`);
      await expect.poll(() => site.page("/order?probe"), { ...patiently, timeout: 600_000 }).toBe("probe");
      await shop.shown("npx quorum exec db -- sh -c 'rm -f /var/lib/postgresql/export-*'");
    }),
  );

  step("with room again, the server has its ballast back, and no dead pods", async () => {
    await expect.poll(hasBallast, patiently).toBe(true);
    await expect.poll(due, patiently).not.toMatch(/free-disk|apps\/db-data|control-plane restart/);
    const notRunning = "get pods -A -o yaml --field-selector spec.restartPolicy=Always,status.phase!=Running";
    await expect.poll(() => shop.kubectl(notRunning), patiently).not.toMatch(/Pending|DiskPressure|low on resource/);
  });
}
