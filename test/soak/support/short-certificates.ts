import { expect } from "vitest";
import type { RentedServer } from "../../e2e/support/rented/servers.ts";
import { onServer } from "./journey/on-servers.ts";

/** A stack file cannot ask for less than a day, so this edits kubeadm's configuration on the host. */
export const setLifetime = (
  period: string,
): string => `config=$(ls /etc/kubernetes/quorum/*.yaml | grep -E '/(init|member)\\.')
sed -i 's/^certificateValidityPeriod.*/certificateValidityPeriod: ${period}/' $config`;

export const issueFor = (period: string): string => `${setLifetime(period)}\nkubeadm certs renew all --config $config`;

/** Waits until the host has renewed this often since its boot, and has restarted what reads its certificates. */
export async function awaitRenewals(server: RentedServer, count: number): Promise<void> {
  const script = `done=$(journalctl --boot --unit quorum-renew | grep -c 'are renewed$' || true)
[ -e /etc/kubernetes/quorum/renewal.outdated ] || echo $done`;
  await expect
    .poll(async () => Number(await onServer(server, script)), { timeout: 720_000, interval: 5000 })
    .toBeGreaterThanOrEqual(count);
}

/** The days that are left of the certificates with which the API server and etcd answer. */
export async function servedDays(server: RentedServer): Promise<number[]> {
  const ends = await onServer(
    server,
    `for port in 6443 2379 2380; do openssl s_client -connect ${server.address}:$port </dev/null 2>/dev/null | openssl x509 -noout -enddate; done`,
  );
  return [...ends.matchAll(/=(.*)/g)].map(([, end = ""]) => Math.round((Date.parse(end) - Date.now()) / 86_400_000));
}
