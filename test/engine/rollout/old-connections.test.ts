import { beforeEach, expect, test } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { closeConnections, findCopies, keepConnections } from "../../../src/engine/rollout/old-connections.ts";
import { identityOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { shortenPauses } from "../../support/short-pauses.ts";
import { broken } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

beforeEach(shortenPauses);

const run = installedCopy();
const namespace = "apps";
const podSelector = { matchLabels: { app: "web" } };
const peer = (app: string) => ({ podSelector: { matchLabels: { app } } });
const on = (port: number, ...callers: string[]) => ({ ingress: [{ ports: [{ port }], from: callers.map(peer) }] });
const policy = (spec: object, name = "web") =>
  object("NetworkPolicy", name, {
    ...{ apiVersion: "networking.k8s.io/v1", namespace, metadata: { uid: name } },
    spec: { podSelector, policyTypes: ["Ingress", "Egress"], ...spec },
  });
const authorization = (action: string, port: string) =>
  object("AuthorizationPolicy", "web", {
    ...{ apiVersion: "security.istio.io/v1", namespace },
    spec: { selector: podSelector, action, rules: [{ to: [{ operation: { ports: [port] } }] }] },
  });
const pod = (metadata: object = {}) =>
  object("Pod", "web-1", { namespace, metadata: { labels: { app: "web", "pod-template-hash": "a" }, ...metadata } });

async function open(...objects: KubeObject[]) {
  const { cluster, path } = await fakeKubectl();
  cluster.kinds.push({ apiVersion: "security.istio.io/v1", kind: "AuthorizationPolicy" });
  cluster.put(...objects);
  const kubectl = new Kubectl({ path, access: { context: "team" }, cacheDir: temporaryDirectory() });
  return { cluster, kubectl, copies: () => cluster.objects.filter(({ metadata }) => metadata.name.includes("-old-")) };
}

const egress = [{ to: [peer("api")] }];
const oldPods = { ...podSelector, matchExpressions: [{ key: "pod-template-hash", operator: "In", values: ["a"] }] };

test.each([
  ["another port", policy(on(80)), policy(on(81)), [{ podSelector, policyTypes: ["Ingress"], ...on(80) }]],
  ["a removed call", policy({ egress }), policy({}), [{ podSelector: oldPods, policyTypes: ["Egress"], egress }]],
  ["a further caller", policy(on(80, "a")), policy(on(80, "a", "b")), []],
  ["a direction that is opened", policy({ egress }), policy({ policyTypes: ["Ingress"] }), []],
  ["pods that are no longer isolated", policy(on(80)), policy({ ...on(80), ...peer("api") }), []],
  ["Istio's ALLOW", authorization("ALLOW", "80"), authorization("ALLOW", "81"), [authorization("ALLOW", "80")["spec"]]],
  ["Istio's DENY", authorization("DENY", "80"), authorization("DENY", "81"), []],
])("the rules that are kept for %s", async (_, live, desired, specs) => {
  const { kubectl, copies } = await open(pod());
  await keepConnections(kubectl, [{ live, object: desired }]);
  expect(copies().map(({ spec }) => spec)).toEqual(specs);
});

test("the copy of a deleted policy belongs to the one that still isolates its pods", async () => {
  const [removed, deny] = [policy(on(80)), policy({ podSelector: {} }, "deny")];
  const { kubectl, copies } = await open(removed);
  await keepConnections(kubectl, [{ live: deny, object: deny }], [identityOf(removed)]);
  expect(copies()).toMatchObject([{ metadata: { ownerReferences: [{ uid: "deny" }] }, spec: on(80) }]);
});

test("the copies of several runs stay while a pod terminates, and for a run that omits their policy", async () => {
  const stopping = pod({ deletionTimestamp: new Date(Date.now() + 3_600_000).toISOString() });
  const { cluster, kubectl, copies } = await open(stopping);
  for (const port of [80, 81]) await keepConnections(kubectl, [{ live: policy(on(port)), object: policy(on(82)) }]);
  const lines: string[] = [];
  await closeConnections(await findCopies(kubectl, [policy({})]), {
    kubectl,
    timeoutSeconds: 0,
    log: (line) => lines.push(line),
  });
  expect(lines.at(-1)).toContain("warning: pod web-1 has not stopped");
  const settings = { kubectl, timeoutSeconds: 600, log: () => cluster.remove(stopping) };
  await closeConnections(await findCopies(kubectl, [policy({}, "api")]), settings);
  expect(copies()).toHaveLength(2);
  await closeConnections(await findCopies(kubectl, [policy({})]), settings);
  expect(copies()).toEqual([]);
});

test("a failed up keeps the old port open, and the next one closes it, also without a change", async () => {
  const { cluster, copies } = await open();
  const up = (port: number, V: string) =>
    run("up --stack staging --timeout 1", {
      "Pulumi.staging.yaml": {
        ...{ edition: 3, platform: "shared", controlPlane: { mode: "existing", context: "team" } },
        monitoring: { prometheus: { enabled: false } },
        services: {
          web: { image: `busybox@sha256:${"a".repeat(64)}`, user: 1000, port, expose: { port: 80 }, env: { V } },
        },
      },
    });
  expect(await up(8080, "1")).toMatchObject({ code: 0 });
  expect(await up(3000, broken)).toMatchObject({ code: 1 });
  const left = copies();
  expect(JSON.stringify(left)).toContain('"port":8080');
  for (const earlier of [[], left]) {
    cluster.put(...earlier);
    expect(await up(3000, "2")).toMatchObject({ code: 0 });
    expect(copies()).toEqual([]);
  }
}, 120_000);
