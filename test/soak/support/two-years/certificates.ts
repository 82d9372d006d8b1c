import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { failedVisits } from "../../../e2e/support/rented/from-router.ts";
import type { RentedServer } from "../../../e2e/support/rented/servers.ts";
import type { SmallShop } from "../../../e2e/support/rented/small-shop.ts";
import { awaitRenewals, issueFor, onServer, servedDays, setLifetime } from "./short-certificates.ts";

export function certificates({ server, shop }: { server: RentedServer; shop: SmallShop }): void {
  const orders = async () => parseInt(await shop.curl("https://shop.example.com/orders"));

  test("expired certificates are named, and a server that was off past their end serves again after its boot", async () => {
    await shop.typed("npx quorum credentials create deploy --stack prod --out .quorum/renewal.kubeconfig");
    const before = await orders();
    await onServer(
      server,
      `systemctl stop quorum-renew
${issueFor("0h0m10s")}
kubeadm kubeconfig user --config $config --org system:nodes --client-name system:node:server-1 --validity-period 10s |
  sed -n 's/^ *client-.*-data: //p' | base64 -d >/var/lib/kubelet/pki/kubelet-client-current.pem
${setLifetime("0h3m0s")}
sync`,
    );
    await sleep(12_000);
    for (const command of ["status", "history", "up"])
      expect(await shop.shown(`! SSH_AUTH_SOCK= npx quorum ${command} --stack prod`)).toMatch(
        /has expired.*npx quorum control-plane renew --stack prod/,
      );
    await server.powerOff();
    await server.powerOn();
    await expect.poll(orders, { timeout: 400_000, interval: 3000 }).toBe(before);
  });

  test("certificates that last minutes are renewed twice, and no request fails", async () => {
    const etcd = await onServer(server, "pgrep -x etcd");
    const failed = await failedVisits([server], async () => {
      // The first renewal was that of the boot.
      await awaitRenewals(server, 3);
      await onServer(server, setLifetime("8760h0m0s"));
      await awaitRenewals(server, 4);
    });
    expect(failed).toEqual([]);
    expect(await servedDays(server)).toEqual([365, 365, 365]);
    expect(await onServer(server, "pgrep -x etcd")).toBe(etcd);
  });

  test("CI then deploys without SSH, and backs up the etcd that started with a certificate that has expired", async () => {
    const key = await shop.typed("npx quorum backup keygen ../etcd-backup.key");
    // This stands for network storage.
    await onServer(server, "mkdir -p /mnt/archives && mount -t tmpfs tmpfs /mnt/archives");
    const ci = await shop.quickClone();
    onTestFinished(() => ci.remove());
    ci.edit({
      "controlPlane/etcd/backup": { recipients: key.match(/age1\w+/)?.slice(0, 1), store: { folder: "/mnt/archives" } },
      "services/worker/env/DEPLOYED_BY": "ci",
    });
    const output = await ci.shown(
      `CI=true SSH_AUTH_SOCK= KUBECONFIG=${shop.directory}/.quorum/renewal.kubeconfig npx quorum up --images-from prod --stack prod`,
    );
    expect(output).toMatch(/^etcd: stored /m);
    expect(await shop.typed("npx quorum exec worker --stack prod -- printenv DEPLOYED_BY")).toBe("ci\n");
  });
}
