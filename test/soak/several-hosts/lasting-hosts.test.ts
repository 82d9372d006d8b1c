import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { firewallOf } from "../support/host-firewall.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";

/** Events in a year of real hosts: firewalls, network restarts, and renewals of kubelet certificates. */

describe("hosts behind a firewall with the plan's rules, with dedicated etcd hosts", () => {
  const [first, worker, ...members] = ["wall-1", "wall-2", "wall-3", "wall-4", "wall-5"] as const;
  let own: OwnHosts;
  beforeAll(async () => {
    own = await OwnHosts.make(
      {
        name: "wall",
        hosts: Object.fromEntries([first, worker, ...members].map((name, index) => [name, `10.210.0.${181 + index}`])),
        each: { [worker]: { role: "worker" }, ...Object.fromEntries(members.map((name) => [name, { role: "etcd" }])) },
        controlPlane: { endpoint: "10.210.0.181:6443" },
      },
      console.log,
    );
    for (const { name } of own.hosts) await own.ssh(name, firewallOf(own, name));
  });
  afterAll(() => own.remove());

  test("come up, and their certificates are renewed", async () => {
    await own.up();
    await own.operate("renew");
    await own.up();
    expect(await own.kubectl(["get", "--raw", "/readyz"])).toBe("ok");
  });

  test("reject all other connections", async () => {
    const reach = (from: string, to: string, port: number) =>
      own.trySsh(from, `timeout 3 bash -c ': </dev/tcp/${to}/${port}'`).then(({ code }) => code === 0);
    expect(await reach(first, "10.210.0.183", 2379)).toBe(true);
    expect(await reach(worker, "10.210.0.183", 2379)).toBe(false);
    expect(await reach("wall-3", "10.210.0.181", 6443)).toBe(false);
  });

  test("restore the routes to each other's pods when they are deleted", async () => {
    const routes = () => own.ssh(first, "ip route show | grep ' via 10.210.0.182 ' || true");
    const before = await routes();
    // Local hosts have no systemd, which would run this from boot.
    await own.ssh(first, "setsid /etc/kubernetes/quorum/network.sh watch >/dev/null 2>&1 </dev/null & sleep 1");
    // As systemd-networkd does at startup.
    await own.ssh(first, "ip route flush via 10.210.0.182");
    await expect.poll(routes, { timeout: 10_000 }).toBe(before);
  });

  test("get a kubelet's next certificate signed while the last one is valid, and none for a foreign name", async () => {
    const ask = (name: string, names: string) =>
      own.ssh(
        worker,
        `set -e
cd $(mktemp -d)
openssl req -new -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout key -subj /O=system:nodes/CN=system:node:${worker} -addext subjectAltName=${names} -out request 2>/dev/null
kubectl --kubeconfig /etc/kubernetes/kubelet.conf create -f - <<END
{ "apiVersion": "certificates.k8s.io/v1", "kind": "CertificateSigningRequest", "metadata": { "name": "${name}" },
  "spec": { "signerName": "kubernetes.io/kubelet-serving", "usages": ["digital signature", "server auth"], "request": "$(base64 -w0 request)" } }
END`,
      );
    await ask("next", `DNS:${worker},IP:10.210.0.182`);
    await ask("foreign", `DNS:${worker},IP:10.210.0.181`);
    const output = await own.ssh(first, "/etc/kubernetes/quorum/sign-kubelets.sh");
    expect(output).toBe(`${worker} IPAddress:10.210.0.181\n`);
    const conditions = async (name: string) =>
      own.kubectl(["get", "csr", name, "--output", "jsonpath={.status.conditions[*].type}"]);
    expect(await conditions("next")).toBe("Approved");
    expect(await conditions("foreign")).toBe("");
  });
});
