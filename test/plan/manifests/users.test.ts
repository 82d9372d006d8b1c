import { describe, expect, it } from "vitest";
import type { Container } from "../../../src/plan/calls/manifest-source.ts";
import { readManifests } from "../../../src/plan/manifests/manifests.ts";
import { settled } from "../../../src/plan/manifests/settle.ts";
import type { Patches } from "../../../src/plan/objects/patches.ts";
import { knownImages } from "../../../src/config/read-known-images.ts";

interface Pod {
  readonly securityContext: Readonly<Record<string, unknown>>;
  readonly containers: readonly Container[];
  readonly initContainers?: readonly Container[];
  readonly volumes?: readonly object[];
}

/** The pods of a Deployment in a stack with a mirror. */
function podOf(spec: object, { podSecurity, patches = {} }: { podSecurity?: "baseline"; patches?: Patches } = {}): Pod {
  const made = { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "db" }, spec: { template: { spec } } };
  const { plan } = readManifests("key", [{ path: "db.yaml", text: JSON.stringify(made) }], "apps");
  const source = { key: "key", namespace: "apps", objects: plan, calls: [], outbound: [], podSecurity };
  const setting = { ingress: { controller: "existing" }, mesh: { mode: "off" } as const, patches };
  const places = { builds: [], catalog: {}, registry: "registry.example.com", mirror: "mirror.example.com" };
  const [object] = settled("own", source, setting, places, knownImages()).objects.rest;
  return (object as unknown as { spec: { template: { spec: Pod } } }).spec.template.spec;
}
const container = (image: string, more: object = {}) => ({ name: image.replace(/\W.*/, ""), image, ...more });
const userOf = ({ securityContext: { runAsUser, runAsGroup, fsGroup } }: Pod) => [runAsUser, runAsGroup, fsGroup];
const unset = [undefined, undefined, undefined];

describe("the user of a manifest's pod", () => {
  it.each([
    ["postgres:18", [999, 999, 999]],
    ["postgres:18-alpine", [70, 70, 70]],
    ["redis:8-alpine", [999, 1000, 1000]],
    ["memcached:1.6", [11211, 11211, 11211]],
    // These set a numeric user, so their pods might already be running.
    ["elasticsearch:9.1.0", unset],
    ["clickhouse/clickhouse-server:26.1-distroless", unset],
    ["timescale/timescaledb:2.21.0-pg17-bitnami", unset],
    ["ghcr.io/example/reports:1", unset],
  ])("of %s is %j", (image, user) => {
    expect(userOf(podOf({ containers: [container(image)] }))).toEqual(user);
  });

  it.each([
    ["the pod", { securityContext: { runAsUser: 1000 } }, {}],
    ["the pod, without a number", { securityContext: { runAsNonRoot: true } }, {}],
    ["the container", {}, { securityContext: { runAsUser: 1000 } }],
    ["the container, without a number", {}, { securityContext: { runAsNonRoot: true } }],
  ])("is unchanged if %s sets it", (_, pod, more) => {
    const { securityContext } = podOf({ ...pod, containers: [container("postgres:18", more)] });
    expect(securityContext).toEqual({
      runAsNonRoot: true,
      seccompProfile: { type: "RuntimeDefault" },
      ...("securityContext" in pod && pod.securityContext),
    });
  });

  it.each([
    { securityContext: { runAsUser: 1000 } },
    { containers: [{ name: "postgres", securityContext: { runAsUser: 1000 } }] },
    { containers: [{ name: "postgres", image: "ghcr.io/example/postgres:18" }] },
  ])("follows a patch (%j)", (spec) => {
    const patches = { "Deployment apps/db": { spec: { template: { spec } } } };
    expect(userOf(podOf({ containers: [container("postgres:18")] }, { patches }))).toEqual(unset);
    expect(userOf(podOf({ containers: [container("postgres:18")] }, { patches: { "Job *": { spec } } }))[0]).toBe(999);
  });

  it("is the image's own with a different podSecurity", () => {
    const pod = podOf({ containers: [container("postgres:18")] }, { podSecurity: "baseline" });
    expect(pod.securityContext).toBeUndefined();
  });

  it("is set per container if they differ, and not set for unknown images", () => {
    const pod = podOf({
      containers: [container("wordpress:6"), container("ghcr.io/example/exporter:1")],
      initContainers: [container("mysql:8.4")],
    });
    expect(userOf(pod)).toEqual([undefined, undefined, 33]);
    const users = [...pod.containers, ...(pod.initContainers ?? [])].map((one) => one.securityContext?.["runAsUser"]);
    expect(users).toEqual([33, undefined, 999]);
  });

  it("can write and listen where the image's process does, which otherwise needs root", () => {
    const cache = { name: "cache", mountPath: "/var/cache/nginx" };
    const pod = podOf({
      containers: [container("nginx:1.29", { volumeMounts: [cache] })],
      volumes: [{ name: "cache" }],
    });
    expect(pod.securityContext).toMatchObject({
      sysctls: [{ name: "net.ipv4.ip_unprivileged_port_start", value: "80" }],
    });
    expect(pod.containers[0]?.volumeMounts).toEqual([
      cache,
      { name: "quorum-writable", mountPath: "/run", subPath: "nginx/run" },
    ]);
    expect(pod.volumes).toEqual([{ name: "cache" }, { name: "quorum-writable", emptyDir: {} }]);
  });
});
