import { afterEach, describe, expect, it, vi } from "vitest";
import { parse, stringify } from "yaml";
import { unknown } from "../../../src/engine/runtime/registration.ts";
import { record } from "../../support/recorder.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const cluster = vi.hoisted(() => ({ answers: {}, failure: "", failing: "", asked: [] as string[] }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({ path: "kubectl", args: [] }),
  readPath: (_kubectl: unknown, path: string) => {
    cluster.asked.push(path);
    if (cluster.failure !== "" && path.startsWith(cluster.failing)) return Promise.reject(new Error(cluster.failure));
    return Promise.resolve(Object.entries(cluster.answers).find(([known]) => path.startsWith(known))?.[1]);
  },
  readKinds: () => Promise.resolve([]),
  readAll: () => Promise.resolve([]),
}));

// Modules cached by an earlier test file would query another cluster.
vi.resetModules();
afterEach(() => void Object.assign(cluster, { answers: {}, failure: "", failing: "", asked: [] }));

let runs = 0;
const run = (monitoring: object = {}, controlPlane: object = {}, preview = false) => {
  const sections = runnableSections("dev");
  return record(() => import(/* @vite-ignore */ `../../../index.ts?found=${++runs}`), {
    stack: "dev",
    preview,
    config: {
      ...sections,
      monitoring: { alertmanager: { unattended: true }, ...monitoring },
      controlPlane: { mode: "existing", context: "none", ...controlPlane },
    },
  });
};
type Made = Awaited<ReturnType<typeof run>>;

interface Configuration {
  readonly scrape_configs: { readonly job_name: string; readonly tls_config?: object }[];
}
const configOf = (made: Made) =>
  parse(
    (made.get("prometheus-config").inputs["data"] as Record<string, string>)["prometheus.yml"] ?? "",
  ) as Configuration;
const kubeletTls = (made: Made) =>
  configOf(made).scrape_configs.find(({ job_name }) => job_name === "kubelet")?.tls_config;
const unchecked = { insecure_skip_verify: true };
const memoryOf = (made: Made) => {
  const { template } = made.get("prometheus-server").inputs["spec"] as {
    template: { spec: { containers: { resources: { limits: { memory: string } } }[] } };
  };
  return template.spec.containers[0]?.resources.limits.memory;
};

const large = {
  "/api/v1/nodes?limit=1": { metadata: { remainingItemCount: 199 }, items: [{ metadata: { name: "n1" } }] },
  "/api/v1/pods?limit=1": { metadata: { remainingItemCount: 5999 }, items: [{ metadata: { name: "p" } }] },
  "/api/v1/nodes/n1/proxy/configz": { kubeletconfig: {} },
  "/api/v1/pods?labelSelector": {
    items: [
      {
        metadata: { namespace: "cert-manager", labels: { "app.kubernetes.io/name": "cert-manager" } },
        spec: { containers: [{ ports: [{ name: "http-metrics", containerPort: 9402 }] }] },
      },
    ],
  },
};

describe("an existing cluster", () => {
  it("reports its size, how to verify its kubelets, and what can be scraped", async () => {
    cluster.answers = large;
    const made = await run();
    const { scrape_configs: jobs } = configOf(made);
    expect(jobs.map(({ job_name }) => job_name)).toContain("cert-manager");
    expect(kubeletTls(made)).toEqual(unchecked);
    expect(memoryOf(made)).toBe("8Gi");
  });

  it("does not override the stack file", async () => {
    cluster.answers = large;
    const made = await run({ metricsServer: { kubeletInsecureTls: false } }, { nodes: 3, pods: 60 });
    expect(memoryOf(made)).toBe("1Gi");
    expect(kubeletTls(made)).toHaveProperty("ca_file");
  });

  it("causes no warning if the stack file sets everything", async () => {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    Object.assign(cluster, { failing: "/api/v1/nodes", failure: "forbidden" });
    await run({ metricsServer: { kubeletInsecureTls: false } }, { nodes: 3 });
    expect(warn.mock.calls.flat().join("\n")).not.toContain("forbidden");
  });

  it("that is unreachable does not block planning", async () => {
    cluster.failure = "no route to host";
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    expect(memoryOf(await run())).toBe("1Gi");
    expect(warn.mock.calls.flat().join("\n")).toContain("is unknown: no route to host");
  });

  it("provides load balancer addresses, and commands for components without one", async () => {
    const at = "/api/v1/namespaces/monitoring/services";
    const ingress = [{ ip: "192.0.2.7" }];
    cluster.answers = {
      ...large,
      [`${at}/prometheus-public`]: { metadata: {}, status: { loadBalancer: { ingress } } },
    };
    const expose = { port: 3000 };
    const { outputs } = await run({ prometheus: { expose }, zipkin: { expose } });
    expect(outputs["urls"]).toMatchObject({ prometheus: "http://192.0.2.7:3000" });
    expect(outputs["urls"]).not.toHaveProperty("zipkin");
    expect(outputs["portForward"]).toMatchObject({
      zipkin: "kubectl --context none port-forward -n monitoring service/zipkin 9411",
      alertmanager: "kubectl --context none port-forward -n monitoring service/alertmanager 9093",
    });
    expect(outputs["portForward"]).not.toHaveProperty("prometheus");
  });

  it("has unknown addresses before the first `up`", async () => {
    const { outputs } = await run({ prometheus: { expose: { port: 3000 } } }, {}, true);
    expect(outputs["urls"]).toMatchObject({ prometheus: unknown });
  });

  describe("when one query fails", () => {
    const live = "/api/v1/namespaces/monitoring/configmaps/prometheus-config";
    const inputsOf = (made: Made) => made.resources.map(({ urn, inputs }) => [urn, inputs]);

    it.each([
      ["the kubelet of the first node", "/api/v1/nodes/n1/"],
      ["its nodes", "/api/v1/nodes"],
      ["its pod count", "/api/v1/pods?limit"],
      ["its running pods", "/api/v1/pods?labelSelector"],
    ])("is planned as in the last `up`: %s", async (_, failing) => {
      vi.spyOn(console, "warn").mockImplementation(() => undefined);
      cluster.answers = large;
      const before = await run();
      const answers = { ...large, [live]: before.get("prometheus-config").inputs };
      Object.assign(cluster, { answers, failing, failure: "forbidden" });
      expect(inputsOf(await run())).toEqual(inputsOf(before));
    });

    it("keeps kubelet verification as an earlier release deployed it", async () => {
      const scrape_configs = [{ job_name: "kubelet", tls_config: unchecked }];
      const answers = { ...large, [live]: { data: { "prometheus.yml": stringify({ scrape_configs }) } } };
      Object.assign(cluster, { answers, failing: "/api/v1/nodes/n1/", failure: "no route to host" });
      expect(kubeletTls(await run())).toEqual(unchecked);
    });

    it("falls back to other kubelets before the first `up`", async () => {
      const items = ["n1", "n2"].map((name) => ({ metadata: { name } }));
      const answers = {
        ...large,
        "/api/v1/nodes?limit=1": { metadata: {}, items },
        "/api/v1/nodes/n2/proxy/configz": { kubeletconfig: {} },
      };
      Object.assign(cluster, { answers, failing: "/api/v1/nodes/n1/", failure: "no route to host" });
      expect(kubeletTls(await run())).toEqual(unchecked);
    });

    it("is planned with defaults as a last resort, and the warning lists the keys to set", async () => {
      const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
      Object.assign(cluster, { answers: large, failing: "/api/v1/nodes/n1/", failure: "forbidden" });
      expect(kubeletTls(await run())).toHaveProperty("ca_file");
      expect(warn.mock.calls.flat().join("\n")).toContain(
        "is unknown: forbidden; the monitoring uses defaults; if they do not fit, set quorum:monitoring.metricsServer.kubeletInsecureTls",
      );
    });
  });
});
