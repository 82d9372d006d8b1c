import { expect, it } from "vitest";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const image = "ghcr.io/example/shop:1.0.0";
const sectionsOf = (service: object): Sections => ({
  images: { registry: "registry.example.com/team", digests: "allowed" },
  services: { shop: { image, port: 8080, ...service } },
  monitoring: { prometheus: { enabled: false } },
  mesh: { mode: "existing" },
  controlPlane: { mode: "existing", context: "my-cluster" },
});

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */
it("a version can override any pod setting that can differ between versions", async () => {
  const made = objectsOf(
    await runProgram(
      sectionsOf({
        args: ["serve"],
        config: { "app.yaml": "colour: blue", "other.yaml": "x" },
        container: { lifecycle: null },
        versions: {
          v1: { weight: 100 },
          v2: {
            image: "ghcr.io/example/shop:2.0.0",
            args: ["serve", "--new"],
            probes: "/ready",
            config: { "app.yaml": "colour: green" },
            volumes: { cache: { mountPath: "/cache", emptyDir: {} } },
            labels: { team: "shop" },
            container: { livenessProbe: null },
            pod: { initContainers: [{ name: "migrate", args: ["migrate"] }] },
          },
        },
      }),
    ),
  );
  const named = (kind: string, name: string): any =>
    made.find((object) => object.kind === kind && object.metadata.name === name);
  const [first, second] = ["shop-v1", "shop-v2"].map((name) => named("Deployment", name).spec.template);
  expect(first.spec.containers[0]).toMatchObject({ args: ["serve"], readinessProbe: { tcpSocket: {} } });
  expect(first.spec).not.toHaveProperty("initContainers");
  const [container] = second.spec.containers;
  expect(container).toMatchObject({
    image: "ghcr.io/example/shop:2.0.0",
    args: ["serve", "--new"],
    readinessProbe: { httpGet: { path: "/ready" } },
  });
  // Fields that the service removes stay removed, as do those that the version removes.
  for (const field of ["lifecycle", "livenessProbe"]) expect(container).not.toHaveProperty(field);
  expect(second.metadata.labels).toMatchObject({ app: "shop", version: "v2", team: "shop" });
  expect(second.spec.initContainers[0]).toMatchObject({ name: "migrate", image: "ghcr.io/example/shop:2.0.0" });
  expect(container.volumeMounts).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ mountPath: "/cache" }),
      expect.objectContaining({ mountPath: "/etc/shop" }),
    ]),
  );
  expect(named("ConfigMap", "shop-config").data).toEqual({ "app.yaml": "colour: blue", "other.yaml": "x" });
  expect(named("ConfigMap", "shop-v2-config").data).toEqual({ "app.yaml": "colour: green", "other.yaml": "x" });
});

it("a setting that cannot differ is rejected with the reason", async () => {
  const volumes = { data: { mountPath: "/data", storageGiB: 1 } };
  const output = await runProgram(
    sectionsOf({ versions: { v2: { port: 9090, volumes, podSecurity: "baseline" } } }),
  ).then(
    () => "",
    (error: unknown) => (error as Error).message,
  );
  const key = "quorum:services.shop";
  expect(output).toContain(
    `${key}.versions.v2.port is the same for all versions, as all versions have the same Service with one port; set ${key}.port`,
  );
  expect(output).toContain(
    `${key}.versions.v2.volumes is the same for all versions, as a claim with storageGiB can only be used by one pod`,
  );
  expect(output).toContain(
    `${key}.versions.v2.podSecurity is the same for all versions, as NetworkPolicies and the mesh treat`,
  );
});
