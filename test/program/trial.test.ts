import { expect, test } from "vitest";
import { deployTimeoutSeconds } from "../../src/operations/stack/deploy-timeout.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { specOf, templateOf } from "../../src/engine/kubernetes/live-fields.ts";
import { withShortGracePeriod } from "../../src/engine/kubernetes/termination.ts";
import type { DesiredObject, KubeObject } from "../../src/engine/runtime/objects.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const inner = { image: "registry.example.com/shop:1", port: 8000 };
const exposed = { ...inner, expose: { port: 80 } };
const sectionsOf = (edition: number, services: object) =>
  ({
    edition,
    platform: "shared",
    controlPlane: { mode: "existing", context: "own" },
    images: { registry: "registry.example.com", digests: "allowed" },
    monitoring: { prometheus: { enabled: false } },
    services,
  }) as unknown as Sections;

const workloadsOf = async (edition: number, services: object): Promise<KubeObject[]> =>
  objectsOf(await runProgram(sectionsOf(edition, services))).filter(({ kind }) =>
    /^(Deployment|StatefulSet)$/.test(kind),
  );

/** For each workload that has any, the seconds until a new pod gets requests, and from then until it replaces an old one. */
function waitsOf(workloads: readonly KubeObject[]): Record<string, (number | undefined)[]> {
  const entries = workloads.map((workload) => {
    const probe = templateOf(workload).spec?.containers[0]?.startupProbe;
    return [workload.metadata.name, [probe?.initialDelaySeconds, specOf(workload).minReadySeconds]] as const;
  });
  return Object.fromEntries(entries.flatMap(([name, waits]) => (waits.some(Boolean) ? [[name, [...waits]]] : [])));
}

test("only the pods that visitors reach with HTTP, and that have no health check, are on trial beside an old one", async () => {
  const workloads = await workloadsOf(4, {
    exposed,
    routed: { ...inner, ingress: { host: "shop.example.com" } },
    inner,
    checked: { ...exposed, probes: { path: "/health" } },
    field: { ...exposed, container: { readinessProbe: { tcpSocket: null, exec: { command: ["true"] } } } },
    tcp: { ...exposed, protocol: "tcp" },
    recreated: { ...exposed, strategy: "Recreate" },
    stateful: { ...exposed, kind: "StatefulSet" },
  });
  expect(workloads).toHaveLength(8);
  expect(waitsOf(workloads)).toEqual({ exposed: [5, 10], routed: [5, 10] });
});

test("edition 3 has no trial", async () => {
  expect(waitsOf(await workloadsOf(3, { exposed }))).toEqual({});
});

test("dev skips the trial", async () => {
  const image = `registry.example.com/shop:1@sha256:${"a".repeat(64)}`;
  const objects = (await workloadsOf(4, { exposed: { ...exposed, image } })).map(
    (object) => ({ object }) as DesiredObject,
  );
  expect(waitsOf(withShortGracePeriod(objects, [{ reference: image }]).map(({ object }) => object))).toEqual({});
});

test.each([
  [4, exposed, 750],
  [4, inner, 300],
  [3, exposed, 300],
])("in edition %i, the rollout of 30 pods of %j may take %i s", (edition, service, seconds) => {
  const config = parseConfig(sectionsOf(edition, { web: { ...service, replicas: 30 } }));
  expect(deployTimeoutSeconds({ timeoutSeconds: 300 }, config)).toBe(seconds);
});
