import { setTimeout as sleep } from "node:timers/promises";
import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { onServer } from "../journey/on-servers.ts";
import { advisedIn } from "../journey/shop.ts";
import { awaitRenewals, issueFor, servedDays, setLifetime } from "../short-certificates.ts";
import type { Story } from "./story.ts";

const images = "ctr -n k8s.io images";
const builtImages = `${images} ls | awk '/^registry.quorum.internal/ { print $3 }'`;

/** The certificates of Kubernetes and etcd expire, and are renewed. */
export function certificateSteps(step: Step, { fixture: { shop, site }, server }: Story): void {
  step(
    "a server that was off past the end of its certificates serves again, with images from its registry",
    async () => {
      await shop.typed("npx quorum credentials create deploy --out .quorum/renewal.kubeconfig");
      await onServer(
        server,
        `${images} rm $(${images} ls | grep -F "$(${builtImages})" | cut -d' ' -f1)
test -z "$(${builtImages})"
systemctl stop quorum-renew
${issueFor("0h0m10s")}
kubeadm kubeconfig user --config $config --org system:nodes --client-name system:node:server-1 --validity-period 10s |
  sed -n 's/^ *client-.*-data: //p' | base64 -d >/var/lib/kubelet/pki/kubelet-client-current.pem
${setLifetime("0h3m0s")}
sync`,
      );
      await sleep(12_000);
      for (const command of ["status", "history", "up"])
        advisedIn(await shop.exits(1, `SSH_AUTH_SOCK= npx quorum ${command}`), "control-plane renew");
      await site.withOutage("site", async () => {
        await server.powerOff();
        await server.powerOn();
      });
      expect(await onServer(server, builtImages)).toContain("sha256:");
    },
  );

  step("certificates that last minutes are renewed in time, without a restart of etcd", async () => {
    const etcd = await onServer(server, "pgrep -x etcd");
    await onServer(server, setLifetime("8760h0m0s"));
    await expect.poll(() => servedDays(server), { timeout: 420_000, interval: 3000 }).toEqual([365, 365, 365]);
    // The first renewal was that of the boot.
    await awaitRenewals(server, 2);
    expect(await onServer(server, "pgrep -x etcd")).toBe(etcd);
  });

  step("CI then deploys without SSH, and backs up the etcd that started with a certificate of minutes", async () => {
    const key = await shop.typed("rm -f ../etcd-backup.key && npx quorum backup keygen ../etcd-backup.key");
    // This stands for network storage.
    await onServer(server, "mkdir -p /mnt/archives && mount -t tmpfs tmpfs /mnt/archives");
    const ci = await shop.quickClone();
    ci.edit({
      "controlPlane/etcd/backup": { recipients: key.match(/age1\w+/)?.slice(0, 1), store: { folder: "/mnt/archives" } },
      "services/worker/env/DEPLOYED_BY": "ci",
    });
    const login = `CI=true SSH_AUTH_SOCK= KUBECONFIG=${shop.directory}/.quorum/renewal.kubeconfig`;
    await ci.shown(`${login} npx quorum up --images-from prod`);
    expect(await onServer(server, "find /mnt/archives -type f -size +100k")).toContain(".tar");
    expect(await shop.typed("npx quorum exec worker -- printenv DEPLOYED_BY")).toBe("ci\n");
  });
}
