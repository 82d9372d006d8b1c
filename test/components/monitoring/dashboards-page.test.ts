import { describe, expect, it } from "vitest";
import { stringify } from "yaml";
import { shippedRules } from "../../../components/monitoring/alert-rules.ts";
import { shippedDashboards, shippedRunbooks } from "../../../components/monitoring/dashboards.ts";
import { DashboardsPage, type DashboardsPageArgs } from "../../../components/monitoring/dashboards-page.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { record } from "../../support/recorder.ts";
import { runProgram } from "../../support/run-program.ts";
import { runnableSections, type Sections } from "../../support/stack-sections.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

const args: DashboardsPageArgs = {
  namespace: "watch",
  image: "page:1",
  dashboards: shippedDashboards(),
  prometheus: "http://prometheus:9090",
  links: { traces: "https://traces.example.com" },
};
const make = (more: Partial<DashboardsPageArgs> = {}, preview = false) =>
  record(() => void new DashboardsPage("dashboards", { ...args, ...more }), { preview });
const podOf = async (more: Partial<DashboardsPageArgs> = {}) =>
  ((await make(more)).get("dashboards-deployment").inputs as any).spec.template;

describe("DashboardsPage", () => {
  it.each([true, false])("creates only a server and its files (preview %s)", async (preview) => {
    const types = (await make({}, preview)).names().map((name) => name.replace(/^.*:([^:]+)::/, "$1 "));
    expect(types.filter((name) => !name.includes("-folder-")).sort()).toEqual(
      [
        "ConfigMap dashboards-config",
        "ConfigMap dashboards-site",
        "Deployment dashboards-deployment",
        "DashboardsPage dashboards",
        "Service dashboards-service",
        "ServiceAccount dashboards-account",
        "Stack quorum-test",
      ].sort(),
    );
    expect(types.filter((name) => name.includes("-folder-"))).toContain("ConfigMap dashboards-folder-cluster");
  });

  it("runs without permissions or privileges", async () => {
    const { spec } = await podOf({ memoryMiB: 100 });
    expect(spec.automountServiceAccountToken).toBe(false);
    expect(spec.securityContext).toMatchObject({ runAsNonRoot: true, seccompProfile: { type: "RuntimeDefault" } });
    const [container] = spec.containers;
    expect(container.securityContext).toMatchObject({
      readOnlyRootFilesystem: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"] },
    });
    expect(container.resources.limits.memory).toBe("100Mi");
  });

  it("lists the dashboards by folder and title", async () => {
    const { "site.json": text } = ((await make()).get("dashboards-site").inputs as any).data;
    const site = JSON.parse(text);
    expect(site).toMatchObject({ scrapeIntervalSeconds: 15, links: { traces: "https://traces.example.com" } });
    const titles = site.dashboards.map(({ folder, title }: any) => `${folder}/${title}`);
    expect(titles).toContain("Cluster/etcd");
    expect(titles).toEqual([...titles].sort());
  });

  it("serves the runbooks that alerts link to, if given", async () => {
    const runbooks = shippedRunbooks();
    const recording = await make({ runbooks });
    expect((recording.get("dashboards-runbooks").inputs as any).data).toEqual(runbooks);
    expect(JSON.parse((recording.get("dashboards-site").inputs as any).data["site.json"]).hasRunbooks).toBe(true);
    const linked = shippedRules().files.flatMap(({ text }) => [...text.matchAll(/docs\/runbooks\/([\w-]+\.md)/g)]);
    expect(linked.length).toBeGreaterThan(100);
    for (const [, page = ""] of linked) expect(runbooks).toHaveProperty([page]);
  });

  it("verifies Prometheus' certificate if TLS is on", async () => {
    const tls = { secretName: "monitoring-authority", serves: false };
    const recording = await make({ tls, prometheus: "https://prometheus:9090" });
    const { "caddy.json": text } = (recording.get("dashboards-config").inputs as any).data;
    expect(text).toContain('"/etc/tls/ca.crt"');
    expect((await podOf({ tls })).spec.containers[0].volumeMounts).toContainEqual(
      expect.objectContaining({ mountPath: "/etc/tls" }),
    );
  });

  it("restarts when its server configuration changes, but not when dashboards change", async () => {
    const hash = async (more: Partial<DashboardsPageArgs>) => (await podOf(more)).metadata.annotations;
    expect(await hash({ dashboards: args.dashboards.slice(0, 3) })).toEqual(await hash({}));
    expect(await hash({ prometheus: "http://other:9090" })).not.toEqual(await hash({}));
  });

  it("serves a map from the same pod, unless it is too large for a ConfigMap's annotation", async () => {
    const mapOf = (length: number) => {
      const nodes = Array.from({ length }, (_, index) => ({
        id: `${index}`,
        kind: "host" as const,
        name: "a",
        workloads: [],
      }));
      return { nodes, edges: [], upstreams: {}, isUnenforced: false };
    };
    const served = async (length: number) =>
      JSON.parse(((await make({ map: mapOf(length) })).get("dashboards-site").inputs as any).data["map.json"]);
    expect(await served(3)).toEqual(mapOf(3));
    expect(await served(5000)).toBeNull();
    expect(await podOf({ map: mapOf(3) })).toEqual(await podOf());
  });
});

describe("a stack", () => {
  const parsed = (change: (sections: Sections) => void) => {
    const sections = structuredClone(runnableSections("dev"));
    // The sample enables the page itself.
    delete sections["monitoring"]?.["dashboards"];
    change(sections);
    return parseConfig(sections);
  };
  const images = (more: object) => (sections: Sections) => {
    sections["images"] = { ...sections["images"], ...more };
  };
  const hasPage = (change: (sections: Sections) => void) => parsed(change).monitoring.dashboards.enabled;

  it("has the page if Grafana is unavailable", () => {
    expect(hasPage(() => undefined)).toBe(false);
    expect(hasPage(images({ unavailable: ["grafana"] }))).toBe(true);
    expect(hasPage((sections) => (sections["monitoring"] = { grafana: { enabled: false } }))).toBe(true);
    expect(hasPage((sections) => (sections["monitoring"] = { dashboards: { enabled: true } }))).toBe(true);
  });

  it("has no page by default if it builds no images", () => {
    const digest = `sha256:${"1".repeat(64)}`;
    const built = { app: { context: "app", digest } };
    expect(hasPage(images({ unavailable: ["grafana"], builds: built }))).toBe(false);
    const page = { context: "src/dashboards-ui", digest };
    expect(hasPage(images({ unavailable: ["grafana"], builds: { ...built, "quorum-dashboards": page } }))).toBe(true);
  });

  it("finds the page where a stack file names its directory of earlier releases", () => {
    const page = { context: "pages/dashboards", dockerfile: "./pages/dashboards/Dockerfile" };
    const { builds } = parsed(
      images({ unavailable: ["grafana"], builds: { app: { context: "app" }, "quorum-dashboards": page } }),
    ).images;
    expect(builds["quorum-dashboards"]).toMatchObject({
      context: "src/dashboards-ui",
      dockerfile: "src/dashboards-ui/Dockerfile",
    });
  });

  it("builds the page like its other images", () => {
    const { builds } = parsed(images({ unavailable: ["grafana"] })).images;
    expect(builds["quorum-dashboards"]).toEqual({
      context: "src/dashboards-ui",
      network: "host",
      platform: "linux/amd64",
      args: { SERVER: expect.stringMatching(/^localhost:5000\/library\/caddy:/) },
    });
  });

  it("shows the stack on its home page, and allows only traffic to the page and from it to Prometheus", async () => {
    const sections = structuredClone(runnableSections("dev"));
    images({ unavailable: ["grafana"] })(sections);
    const recording = await runProgram(sections);
    expect(recording.outputs["urls"]).toMatchObject({ dashboards: "http://localhost:3001" });
    const site = recording.get("dashboards-site").inputs as any;
    expect(JSON.parse(site.data["site.json"]).stack).toMatchObject({
      name: "dev",
      urls: { app: "http://localhost:9376", prometheus: "http://localhost:9090" },
      skipped: [{ name: "grafana", reason: "image grafana is unavailable here" }],
    });
    expect(JSON.parse(site.data["map.json"]).edges).toEqual([
      { from: "visitors", to: "services.metricsdemo" },
      { from: "jobs.run-api-job", to: "services.metricsdemo" },
    ]);
    const policy = recording
      .ofType("NetworkPolicy")
      .find(({ inputs }) => (inputs as any).metadata.name === "part-dashboards");
    const { ingress, egress } = (policy?.inputs as any).spec;
    expect(stringify(egress)).toMatch(/app: prometheus-server/);
    expect(stringify(egress)).not.toMatch(/ipBlock/);
    expect(ingress.flatMap(({ ports }: any) => ports.map(({ port }: any) => port)).sort()).toEqual([8080, 8081]);
  });
});
