import { expect, it } from "vitest";
import { valueAt } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

it.each([3, 4])(
  "in edition %i, a single server evicts dashboards and logs before the app, and keeps its alerting",
  async (edition) => {
    const hosts = { a: { address: "192.0.2.11" } };
    const objects = objectsOf(
      await runProgram({
        ...({ edition } as object),
        controlPlane: {
          mode: "kubeadm",
          kubernetesVersion: "1.37.2",
          clusterName: "shop",
          ssh: { agent: true },
          hosts,
        },
        images: { registry: "registry.example.com", digests: "allowed" },
        services: { web: { image: "nginx:1.29" } },
        monitoring: { alertmanager: { unattended: true }, grafana: { enabled: true }, loki: { enabled: true } },
      }),
    );
    const fieldOf = (name: unknown, ...path: string[]): unknown =>
      objects.flatMap((object) => (object.metadata.name === name ? (valueAt(object, path) ?? []) : []))[0];
    const ofPod = (name: string, key: string): unknown => fieldOf(name, "spec", "template", "spec", key);
    const priorityOf = (name: string): number => Number(fieldOf(ofPod(name, "priorityClassName"), "value"));
    for (const name of ["grafana", "loki"]) expect(priorityOf(name)).toBeLessThan(priorityOf("web"));
    for (const name of ["prometheus", "alertmanager", "kube-state-metrics"]) {
      expect(priorityOf(name)).toBeGreaterThan(priorityOf("web"));
      // The kubelet first evicts the pods that use more than they request, whatever their priority.
      expect(ofPod(name, "containers")).toHaveProperty("resources.requests.ephemeral-storage");
    }
    expect(ofPod("local-path-provisioner", "priorityClassName")).toBe("system-cluster-critical");
    expect(ofPod("prometheus", "containers")).toMatchObject({
      livenessProbe: { timeoutSeconds: 30, failureThreshold: 20 },
    });
  },
);
