import { expect } from "vitest";
import { localRelease } from "../../../../src/local/local-kubernetes.ts";
import { runcVersion } from "../../../../src/plan/control-plane/steps/index.ts";
import { openPorts } from "../../../e2e/support/rented/from-router.ts";
import { fromGuide } from "../../../e2e/support/rented/small-shop.ts";
import { warningsIn } from "../../../e2e/support/rented/warnings.ts";
import type { Step } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import { platformUse, podUse } from "../pod-use.ts";
import { patiently, type Story } from "./story.ts";

const up = "npx quorum up";

/** From the last release to this checkout, and the server's state after that. */
export function upgradeSteps(step: Step, { fixture: { shop, site }, server }: Story): void {
  const due = async () => ((await shop.status()).due ?? []).join("\n");

  step("one up of this release upgrades the stack, and a second has nothing to change", async () => {
    const [stackFile, database] = [shop.read("Pulumi.prod.yaml"), await onServer(server, "pgrep -ox postgres")];
    await shop.upgrade();
    await shop.shown(up);
    await shop.commit();
    expect(await shop.json("up")).toMatchObject({ summary: { created: 0, changed: 0, deleted: 0 } });
    expect([shop.read("Pulumi.prod.yaml"), await onServer(server, "pgrep -ox postgres")]).toEqual([
      stackFile,
      database,
    ]);
  });

  step("the advised upgrade replaces runc under the running pods, whose containers can then restart", async () => {
    await expect.poll(due, patiently).toContain("runc");
    // With cgroup v1, runc may not list the processes of the first static pods, and containerd then restarts those.
    const processes = () => onServer(server, "pgrep -ox postgres; pidof kubelet");
    const before = await processes();
    await shop.shown(`npx quorum control-plane upgrade ${localRelease()}`);
    expect(await processes()).toBe(before);
    expect(await onServer(server, "runc --version")).toContain(`runc version ${runcVersion}\n`);
    const restarts = async () => (await shop.status()).workloads.find(({ name }) => name === "worker");
    await onServer(server, "pkill -f '^node worker.cjs'");
    await expect.poll(restarts, patiently).toMatchObject({ restarts: 1, ready: 1 });
    // `status` fails for a pod that has just crashed.
    await shop.shown("npx quorum restart worker");
  });

  step("after part 2 of the guide, its commands print no warning", async () => {
    shop.edit({ policy: undefined });
    await shop.addDeadMansSwitch();
    await shop.commit();
    for (const command of ["quorum up", "quorum status", "alert test"].map(fromGuide))
      expect(warningsIn(await shop.shown(command)), command).toEqual([]);
  });

  step("a changed line is deployed from a colleague's clone, and an old image is deleted", async () => {
    await shop.release("second");
    const clone = await shop.quickClone();
    expect(await clone.shown("npx quorum logs web")).toContain("the shop is open");
    await clone.shown(up);
    site.expectRelease("second");
    const old = (await shop.history()).filter(({ images }, _, [latest]) => images["web"] !== latest?.images["web"]);
    const names = (await shop.kubectl("get configmaps -n quorum-system -o name")).split("\n");
    const isOld = (name: string) => old.some(({ number }) => name.includes("-release-") && name.endsWith(`.${number}`));
    await shop.kubectl(`delete -n quorum-system ${names.filter(isOld).join(" ")}`);
    const blobs = async () =>
      (await onServer(server, "find /var/lib/quorum/volumes -path '*/v2/blobs/*' -type f")).match(/\w{64}/g) ?? [];
    const before = await blobs();
    const terminating = () => shop.kubectl("get pods -n apps");
    await expect.poll(terminating, patiently).not.toContain("Terminating");
    await shop.shown(up);
    const after = new Set(await blobs());
    const deleted = before.filter((digest) => !after.has(digest));
    const [serving] = await shop.history();
    expect(deleted).toContain(old[0]?.images["web"]?.slice(-64));
    expect(after).toContain(serving?.images["web"]?.slice(-64));
    // Its manifest, its configuration, and the layer with the code.
    expect(deleted.length).toBeGreaterThanOrEqual(3);
  });

  step("strangers reach no registry, the platform is small, and security updates are on", async () => {
    expect(await openPorts(server)).toEqual({ ipv4: [22, 80, 443, 6443], ipv6: [22, 6443] });
    const ask = "timeout 2 bash -c '</dev/tcp/10.96.0.5/5000'; echo $?";
    expect((await server.trySsh(ask)).stdout).toBe("0\n");
    expect(await shop.typed(`set +e; ip route replace 10.96.0.5 via ${server.address}; ${ask}`)).toBe("124\n");
    expect(await shop.typed(`set +e; npx quorum exec web -- ${ask}`)).toBe("124\n");

    const platform = platformUse(await podUse(shop, 1));
    expect(platform.requestedMillis).toBeLessThanOrEqual(1000);
    expect(platform.requestedMiB).toBeLessThanOrEqual(1536);
    expect(await shop.kubectl("get pods,events -A -o yaml")).not.toMatch(/OOMKilled|Evicted|Preempted|Insufficient/);
    await expect.poll(() => shop.query("up == 0"), patiently).toMatch(/^\s*$/);
    expect(await onServer(server, "systemctl is-active apt-daily-upgrade.timer")).toBe("active\n");
    await expect.poll(due, patiently).not.toContain("runc");
  });
}
