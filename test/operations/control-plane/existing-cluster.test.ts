import { describe, expect, it } from "vitest";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { queryExistingCluster } from "../../../src/operations/control-plane/existing-cluster.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, ok, refuse } from "../../support/fake-api/requests.ts";

const metrics = [
  "etcd_server_has_leader 1",
  "etcd_mvcc_db_total_size_in_bytes 2.097152e+07",
  "etcd_server_quota_backend_bytes 2.147483648e+09",
].join("\n");
const ready = [{ type: "Ready", status: "True" }];

type Answer = readonly [path: string, answer: string | ApiAnswer | Error];

/** A cluster that responds according to the path; an Error is thrown. */
function kubectlWith(answers: readonly Answer[]): { kubectl: Kubectl; asked: string[] } {
  const asked: string[] = [];
  const kubectl = fakeClient(({ verb, path }) => {
    asked.push(`${verb} ${path}`);
    const answer = answers.find(([known]) => known === path)?.[1];
    if (answer instanceof Error) throw answer;
    return typeof answer === "string" ? ok(answer) : answer;
  });
  kubectl.program.call = (args) => {
    asked.push(args.join(" "));
    return Promise.reject(new Error("there is no kubeconfig"));
  };
  return { kubectl, asked };
}

const answers: Answer[] = [
  ["/version", '{"gitVersion": "v1.37.2"}'],
  [
    "/api/v1/nodes",
    JSON.stringify({
      items: [{ metadata: { name: "a" }, status: { nodeInfo: { kubeletVersion: "v1.36.3" }, conditions: ready } }],
    }),
  ],
  [
    "/api/v1/namespaces/kube-system/pods",
    JSON.stringify({ items: [{ metadata: { name: "etcd-a" }, status: { conditions: ready } }] }),
  ],
  ["/api/v1/namespaces/kube-system/pods/etcd-a:2381/proxy/metrics", metrics],
  ["/readyz", { code: 500, body: "[+]ping ok\n[-]etcd failed: reason withheld\nreadyz check failed\n" }],
  [
    "/apis/batch/v1/cronjobs",
    JSON.stringify({
      items: [
        {
          metadata: { name: "etcd-backup", namespace: "agents" },
          status: { lastSuccessfulTime: "2026-11-23T06:00:00Z" },
        },
        { metadata: { name: "report", namespace: "apps" } },
      ],
    }),
  ],
  [
    "/apis/apps/v1/deployments",
    JSON.stringify({
      items: [
        {
          metadata: { namespace: "calico-system" },
          spec: { template: { spec: { containers: [{ image: "quay.io/calico/node:v3.31.0" }] } } },
        },
      ],
    }),
  ],
  ["/api/v1/nodes/a/proxy/metrics", "kubelet_certificate_manager_client_ttl_seconds 86400\n"],
];

describe("an existing cluster", () => {
  it("is queried with read-only calls", async () => {
    const { kubectl, asked } = kubectlWith(answers);
    const found = await queryExistingCluster(kubectl);
    expect(found).toMatchObject({
      version: { value: "1.37.2" },
      nodes: { value: [{ name: "a", kubelet: "1.36.3", ready: true }] },
      etcd: {
        value: [
          { pod: "etcd-a", ready: true, metrics: { value: { leader: true, bytes: 20_971_520, quota: 2_147_483_648 } } },
        ],
      },
      failing: { value: ["etcd"] },
      images: { value: [{ namespace: "calico-system", image: "quay.io/calico/node:v3.31.0" }] },
      backups: { value: [{ name: "agents/etcd-backup", last: new Date("2026-11-23T06:00:00Z") }] },
    });
    const kubelet = found.certificates.find(({ what }) => what === "kubelet of a")?.ends;
    expect(kubelet && "value" in kubelet && Math.round((kubelet.value.getTime() - Date.now()) / 3_600_000)).toBe(24);
    for (const words of asked) expect(words).toMatch(/^(list|read|config view) /);
  });

  it("reports why a part cannot be read, and continues with the rest", async () => {
    const forbidden = refuse("Forbidden", 'pods is forbidden: User "viewer" cannot list resource "pods"');
    const { kubectl } = kubectlWith([["/api/v1/namespaces/kube-system/pods", forbidden], ...answers]);
    const { etcd, nodes } = await queryExistingCluster(kubectl);
    expect(etcd).toEqual({ reason: '(Forbidden): pods is forbidden: User "viewer" cannot list resource "pods"' });
    expect(nodes).toMatchObject({ value: [{ name: "a" }] });
  });

  it("names a failing check in a report whose end is cut off", async () => {
    const hooks = "[+]poststarthook/start-apiextensions-controllers ok\n".repeat(45);
    const body = `[+]ping ok\n[-]etcd failed: reason withheld\n${hooks}readyz check failed\n`;
    const { failing } = await queryExistingCluster(kubectlWith([["/readyz", { code: 500, body }], ...answers]).kubectl);
    expect(failing).toEqual({ value: ["etcd"] });
  });

  it("reports an external etcd", async () => {
    const { etcd } = await queryExistingCluster(
      kubectlWith([["/api/v1/namespaces/kube-system/pods", '{"items": []}'], ...answers]).kubectl,
    );
    expect(etcd).toEqual({
      reason: "no pod in kube-system has the label component=etcd: etcd runs outside the cluster",
    });
  });

  it("that is unreachable gets only one request", async () => {
    const { kubectl, asked } = kubectlWith([["/version", new Error("connection refused")]]);
    expect((await queryExistingCluster(kubectl)).version).toEqual({ reason: "connection refused" });
    expect(asked).toHaveLength(1);
  });
});
