import { describe, expect, it } from "vitest";
import {
  countOf,
  type DetectedPod,
  detectedTarget,
  knownTargets,
  isSelfSigned,
  withDetected,
} from "../../../src/plan/monitoring/scrape/detected-cluster.ts";

const listed = (count: number) => ({
  metadata: count > 1 ? { remainingItemCount: count - 1 } : {},
  items: count === 0 ? [] : [{ metadata: { name: "a" } }],
});

describe("the size of a cluster", () => {
  it.each([
    [1, 1],
    [3, 3],
    [6, 7],
    [12, 15],
    [48, 50],
    [51, 70],
    [500, 500],
    [1460, 1500],
    [7001, 10_000],
  ])("of %i counts as %i, so that a few more change nothing", (count, rounded) => {
    expect(countOf(listed(count))).toBe(rounded);
  });
});

describe("a kubelet", () => {
  // The /configz response of each.
  it.each([
    ["kind and kubeadm", {}, true],
    ["kubeadm with serverTLSBootstrap, EKS, GKE", { serverTLSBootstrap: true }, false],
    ["k3s", { tlsCertFile: "/var/lib/rancher/k3s/agent/serving-kubelet.crt" }, false],
    ["AKS without rotation of such certificates", { tlsCertFile: "/etc/kubernetes/certs/kubeletserver.crt" }, true],
    ["AKS with it", { tlsCertFile: "/etc/kubernetes/certs/kubeletserver.crt", serverTLSBootstrap: true }, false],
  ])("of %s", (_, kubeletconfig, itself) => {
    expect(isSelfSigned({ kubeletconfig })).toBe(itself);
  });
});

const pod = (name: string, namespace: string, ports: object[], annotations = {}): DetectedPod => ({
  metadata: { namespace, labels: { "app.kubernetes.io/name": name }, annotations },
  spec: { containers: [{ ports: ports as { name: string; containerPort: number }[] }] },
});

describe("common cluster add-ons", () => {
  it("are scraped on their declared port, once per namespace", () => {
    const webhook = { name: "https", containerPort: 10_250 };
    const found = knownTargets(
      [
        pod("cert-manager", "cert-manager", [{ name: "http-metrics", containerPort: 9402 }]),
        pod("cert-manager", "cert-manager", [{ name: "http-metrics", containerPort: 9402 }]),
        pod("ingress-nginx", "ingress", [webhook, { name: "metrics", containerPort: 10_254 }]),
        // One without metrics, one of the stack's, and one that declares its own metrics endpoint.
        pod("ingress-nginx", "other", [webhook]),
        pod("traefik", "doors", [{ name: "metrics", containerPort: 9100 }]),
        pod("contour", "projectcontour", [], {
          "prometheus.io/scrape": "true",
          "prometheus.io/port": "8002",
          "prometheus.io/path": "/stats/prometheus",
        }),
      ],
      ["doors"],
    );
    expect(found.map(({ job, pods, path }) => [job, pods?.namespace, pods?.port, path])).toEqual([
      ["cert-manager", "cert-manager", 9402, "/metrics"],
      ["ingress-nginx", "ingress", 10_254, "/metrics"],
      ["contour", "projectcontour", 8002, "/stats/prometheus"],
    ]);
    expect(found.every(({ found: isFound, honorLabels }) => isFound && honorLabels)).toBe(true);
  });

  it("get distinct job names if there are two", () => {
    const ports = [{ name: "metrics", containerPort: 9100 }];
    const found = knownTargets([pod("traefik", "a", ports), pod("traefik", "b", ports)], []);
    expect(found.map(({ job }) => job)).toEqual(["traefik-a-9100", "traefik-b-9100"]);
  });
});

describe("values found in the cluster", () => {
  const stack = {
    controlPlane: { mode: "existing" as const, context: "x", nodes: undefined as number | undefined },
    monitoring: {
      prometheus: { scrape: [] as ReturnType<typeof detectedTarget>[] },
      metricsServer: { kubeletInsecureTls: false },
    },
  };
  const traefik = detectedTarget("traefik", { namespace: "kube-system", port: 9100 });
  const found = { nodes: 50, pods: 1500, kubeletsSignThemselves: true, scrape: [traefik] };

  it("apply if the stack file does not set them", () => {
    const { controlPlane, monitoring } = withDetected(stack, found, { given: {}, jobs: ["traefik"] });
    expect(controlPlane).toEqual({ mode: "existing", context: "x", nodes: 50, pods: 1500 });
    expect(monitoring.metricsServer.kubeletInsecureTls).toBe(true);
    // The stack has a job of that name.
    expect(monitoring.prometheus.scrape).toEqual([{ ...traefik, job: "traefik-kube-system" }]);
  });

  it("are ignored if it does", () => {
    const own = { ...traefik, job: "door", found: undefined };
    const output = {
      controlPlane: { ...stack.controlPlane, nodes: 20 },
      monitoring: { ...stack.monitoring, prometheus: { scrape: [own] } },
    };
    const given = { metricsServer: ["kubeletInsecureTls"] };
    const { controlPlane, monitoring } = withDetected(output, found, { given, jobs: [] });
    expect(controlPlane).toMatchObject({ nodes: 20 });
    expect(monitoring.metricsServer.kubeletInsecureTls).toBe(false);
    expect(monitoring.prometheus.scrape).toEqual([own]);
  });
});
