import { expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { stackRequests } from "../../src/plan/capacity/index.ts";
import { merge, parseQuantity } from "../../src/plan/objects/index.ts";
import { mapOf, valueAt } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

const base = {
  edition: 5,
  images: { registry: "registry.example.com", digests: "allowed" },
  services: { web: { image: "nginx:1.29", ingress: { hostname: "shop.example.com" } } },
  monitoring: { alertmanager: { unattended: true } },
  ingress: { controller: "traefik" },
  controlPlane: { mode: "existing", context: "site" },
};
const small = { cpus: 2, memoryMiB: 3820, diskGiB: 39 };
const large = { cpus: 64, memoryMiB: 515_000, diskGiB: 900 };

const onHosts = (...sizes: readonly object[]) => ({
  ...base,
  ingress: { controller: "traefik", expose: { hostPorts: true } },
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: Object.fromEntries(
      sizes.map((size, index) => [
        `h${index}`,
        { address: `192.0.2.${11 + index}`, ...(index > 0 && { role: "worker" }), ...size },
      ]),
    ),
  },
});
const withResources = (resources: object, stack: object = onHosts(small)) =>
  merge(stack, { ingress: { resources } }) as Sections;

async function render(stack: object) {
  const objects = objectsOf(await runProgram(stack as Sections));
  const find = (kind: RegExp, name: string, namespace = "ingress") =>
    objects.find(
      (item) => kind.test(item.kind) && item.metadata.name === name && item.metadata.namespace === namespace,
    );
  const podOf = (name: string, namespace?: string) =>
    valueAt(find(/^(Deployment|DaemonSet|StatefulSet)$/, name, namespace), ["spec", "template", "spec"]);
  const container = mapOf(valueAt(podOf("traefik"), ["containers", "0"]));
  return { objects, find, podOf, container, limits: mapOf(valueAt(container, ["resources", "limits"])) };
}

it.each([
  ["a server of 4 GiB", onHosts(small), "1", "1Gi", "921MiB", "2Gi"],
  ["a server of 16 GiB", onHosts({ cpus: 4, memoryMiB: 15_900, diskGiB: 150 }), "2", "4Gi", "3686MiB", "7Gi"],
  ["a large server", onHosts(large), "32", "128768Mi", "115891MiB", "45Gi"],
  [
    "a large server with a tiny worker",
    onHosts(large, { cpus: 1, memoryMiB: 1024, diskGiB: 10 }),
    "1",
    "512Mi",
    "460MiB",
    "2Gi",
  ],
  ["a server of unknown size", onHosts({}), "1", "1Gi", "921MiB", "2Gi"],
  ["an existing cluster, in edition 1", { ...base, edition: 1 }, "1", "1Gi", "921MiB", "2Gi"],
  ["100 replicas", merge(base, { ingress: { replicas: 100 } }), "1", "1Gi", "921MiB", "2Gi"],
  [
    "limits",
    withResources({ limits: { cpu: 6, memory: "6Gi", "ephemeral-storage": "20Gi" } }),
    "6",
    "6Gi",
    "5529MiB",
    "20Gi",
  ],
  ["quorum's keys", withResources({ memoryLimitMiB: 300, ephemeralMiB: 64 }), "1", "300Mi", "270MiB", "64Mi"],
])(
  "with %s, Traefik has limits that its namespace admits, and the same requests",
  async (_, stack, cpu, memory, go, disk) => {
    const { objects, find, podOf, container, limits } = await render(stack as object);
    expect(limits).toEqual({ cpu, memory, "ephemeral-storage": disk });
    expect(container).toMatchObject({
      env: [{ name: "GOMEMLIMIT", value: go }],
      resources: { requests: { cpu: "50m", memory: "128Mi", "ephemeral-storage": "16Mi" } },
    });
    expect(valueAt(podOf("traefik"), ["volumes"])).toContainEqual({ name: "tmp", emptyDir: { sizeLimit: disk } });
    const amount = (value: unknown, ...path: string[]) => parseQuantity(valueAt(value, path)) ?? NaN;
    for (const name of Object.keys(limits))
      expect(amount(find(/LimitRange/, "quorum"), "spec", "limits", "0", "max", name)).toBeGreaterThanOrEqual(
        amount(limits, name),
      );
    const { workloads } = stackRequests(objects, parseConfig(stack as Sections).mesh);
    const { replicas } = workloads.find(({ name }) => name === "ingress/traefik") ?? expect.fail();
    const inRollout = replicas === "each node" ? 2 : replicas * 1.25;
    expect(amount(find(/ResourceQuota/, "quorum"), "spec", "hard", "limits.memory")).toBeGreaterThan(
      inRollout * (amount(limits, "memory") + 2 ** 28),
    );
  },
);

it("a server of the same type restarts no pod", async () => {
  const [one, two] = [await render(onHosts(small)), await render(onHosts(small, { ...small, memoryMiB: 3790 }))];
  expect(two.container).toEqual(one.container);
});

it("a request raises the default limit, and a limit lowers the default request", async () => {
  const { container } = await render(withResources({ requests: { memory: "2Gi" }, limits: { cpu: "20m" } }));
  expect(container["resources"]).toMatchObject({
    requests: { cpu: "20m", memory: "2Gi" },
    limits: { cpu: "20m", memory: "2Gi" },
  });
});

it("a patched memory limit stays, without a GOMEMLIMIT below it", async () => {
  const containers = [{ name: "traefik", resources: { limits: { memory: "3Gi" } } }];
  const patches = { "DaemonSet */traefik": { spec: { template: { spec: { containers } } } } };
  const { container, limits } = await render({ ...onHosts(small), patches });
  expect([limits["memory"], container["env"]]).toEqual(["3Gi", undefined]);
});

it("Traefik is restarted only after two minutes without an answer in ten seconds", async () => {
  const { container } = await render(onHosts(small));
  expect(container["livenessProbe"]).toMatchObject({ timeoutSeconds: 10, periodSeconds: 10, failureThreshold: 12 });
});

it("Grafana collects garbage before its limit", async () => {
  const { podOf } = await render(
    merge(base, { monitoring: { grafana: { enabled: true, memoryMiB: 1000 } } }) as object,
  );
  expect(valueAt(podOf("grafana", "monitoring"), ["containers", "0", "env"])).toContainEqual({
    name: "GOMEMLIMIT",
    value: "900MiB",
  });
});

it.each([
  [withResources({ limits: { memory: "2GB" } }), /quorum:ingress.resources.limits.memory is "2GB".*write 2Gi/],
  [
    withResources({ requests: { memory: "1Gi" }, limits: { memory: "512Mi" } }),
    /resources.limits.memory is 512Mi.*at least the request, 1024Mi/,
  ],
  [
    withResources({ memoryMiB: 256 }, { ...base, ingress: {} }),
    /quorum:ingress.resources is set.*controller is existing/,
  ],
])("wrong resources are refused by their written key", (stack, message) => {
  expect(() => parseConfig(stack)).toThrow(message);
});
