import { once } from "node:events";
import { createServer } from "node:net";
import { describe, expect, test } from "vitest";
import { localRelease } from "../../src/local/local-kubernetes.ts";
import { parseReference } from "../../src/oci/reference.ts";
import { Repository } from "../../src/oci/repository.ts";
import { readSbom } from "../../src/operations/supply-chain/stack-images.ts";
import { freePort } from "../support/free-port.ts";
import { appUrl, eventually, kubectl, list, prometheusUrl, query, readStart, succeed } from "./support/quorum.ts";

describe("npm start", () => {
  test("succeeds, and prints all URLs", async () => {
    const { started } = readStart();
    expect(started.code).toBe(0);
    expect(started.stdout).toContain(appUrl);
    expect(started.stdout).toContain(prometheusUrl);
    expect((await succeed(["output", "images.app"])).stdout).toMatch(
      /localhost:5000\/quorum\/app:dev@sha256:[0-9a-f]{64}/,
    );
  });

  test("every component with a URL responds there, or is skipped and listed", async () => {
    const { stdout } = readStart().started;
    const urls = [...stdout.matchAll(/^urls\.(\S+)\s+(\S+)$/gm)].map(([, name = "", url = ""]) => ({ name, url }));
    const skipped = /^skipped: (.+);/m.exec(stdout)?.[1]?.split(/, | and /) ?? [];
    const answering: string[] = [];
    for (const { name, url } of urls) if ((await fetch(url)).ok) answering.push(name);
    const reached = ["app", "prometheus", "alertmanager", "grafana", "victoriaLogs", "zipkin", "headlamp"];
    expect([...answering, ...skipped]).toEqual(expect.arrayContaining(reached));
    expect(answering).toHaveLength(urls.length);
  });

  test("leaves no failed pod", () => {
    const { pods } = readStart();
    expect(pods.filter(({ status }) => status["phase"] === "Failed").map(({ metadata }) => metadata.name)).toEqual([]);
  });

  test("fires no warning and no critical alert", async () => {
    await eventually("every group of rules has been evaluated", 150, () =>
      query("min(prometheus_rule_group_last_evaluation_timestamp_seconds) > 0"),
    );
    const firing = 'ALERTS{alertstate="firing", severity=~"warning|critical"}';
    const answer = await fetch(`${prometheusUrl}/api/v1/query?query=${encodeURIComponent(firing)}`);
    expect(await answer.json()).toMatchObject({ data: { result: [] } });
  });

  test("the URL of each component leads to a page", async () => {
    const urls = readStart().started.stdout.match(/(?<=^urls\.(?!app\s)\S+ +)http\S+/gm) ?? [];
    expect(urls).toContain(prometheusUrl);
    for (const url of urls) expect(await (await fetch(url)).text(), url).toMatch(/<title>[^<]+<\/title>/);
  });

  test("has turned a host without Kubernetes into a real, ready node", async () => {
    const [node] = JSON.parse(await kubectl(["get", "nodes", "--output", "json"])).items;
    expect(node.metadata.name).toBe("local-1");
    expect(node.status.nodeInfo.kubeletVersion).toBe(`v${localRelease()}`);
    expect(node.status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "True" }));
  });

  test("serves the app on the sample's port, from two pods with the pushed digest", async () => {
    expect((await fetch(`${appUrl}/health`)).status).toBe(200);
    const pods = await list("pods", "apps", "app=metricsdemo");
    const images = pods.map((pod) => (pod.spec["containers"] as { image: string }[])[0]?.image);
    expect(images).toHaveLength(2);
    for (const image of images) expect(image).toMatch(/@sha256:[0-9a-f]{64}$/);
  });

  test("has attached an SBOM to the running image", async () => {
    const [pod] = await list("pods", "apps", "app=metricsdemo");
    const [named = "", digest = ""] = (pod?.spec["containers"] as { image: string }[])[0]?.image.split("@") ?? [];
    const { registry, repository } = parseReference(named);
    const sbom = await readSbom(new Repository(registry, repository), digest);
    expect(sbom?.metadata.component).toMatchObject({ type: "container", version: digest });
    const purls = (sbom?.components ?? []).map(({ purl }) => purl?.replace(/@.*$/, ""));
    expect(purls).toEqual(expect.arrayContaining(["pkg:npm/fastify", "pkg:deb/debian/libc6"]));
  });

  test("within 20 s Prometheus has the app's counter, and it grows with calls", async () => {
    await fetch(`${appUrl}/api/job/run/wakeUp`);
    const before = await eventually("sum(application_api) has a value", 20, () => query("sum(application_api)"));
    for (let call = 0; call < 25; call++) expect((await fetch(`${appUrl}/api/job/run/wakeUp`)).status).toBe(200);
    const after = await eventually("the 25 calls are counted", 20, async () => {
      const value = await query("sum(application_api)");
      return value !== undefined && value >= before + 25 ? value : undefined;
    });
    expect(after).toBeGreaterThanOrEqual(before + 25);
  });

  test("gives the Service the sample's labels, which Prometheus selects", async () => {
    const [service] = await list("services", "apps", "apptype=business");
    expect(service?.metadata.labels).toMatchObject({ apptype: "business", instancetype: "web" });
    expect(service?.spec["ports"]).toContainEqual(
      expect.objectContaining({ name: "portapi", port: 9376, protocol: "TCP" }),
    );
  });

  test("a volume is bound by the default StorageClass, and metrics-server responds", async () => {
    const classes = await list("storageclasses", "default");
    expect(classes.map(({ metadata }) => metadata.name)).toContain("local-path");
    const claims = await list("persistentvolumeclaims", "monitoring");
    expect(claims.map(({ status }) => status["phase"])).toEqual(claims.map(() => "Bound"));
    expect(claims.length).toBeGreaterThan(0);
    await eventually("kubectl top nodes", 60, async () =>
      (await kubectl(["top", "nodes"])).includes("local-1") ? true : undefined,
    );
  });

  test("DNS names resolve in the cluster", async () => {
    const [pod] = await list("pods", "apps", "app=metricsdemo");
    const script = "require('dns').promises.lookup('metricsdemo').then(({address}) => console.log(address))";
    const address = await kubectl([
      "exec",
      "--namespace",
      "apps",
      pod?.metadata.name ?? "",
      "--",
      "node",
      "-e",
      script,
    ]);
    const [service] = await list("services", "apps", "apptype=business");
    expect(address.trim()).toBe(service?.spec["clusterIP"]);
  });

  test("a second start changes nothing, reports it, and restarts no pod", async () => {
    // Pods of jobs come and go on their schedules.
    const podIds = async () =>
      (await list("pods", "apps", "!quorum.dev/job")).map(({ metadata }) => metadata.uid).sort();
    const before = await podIds();
    const again = await succeed(["start"]);
    expect(again.stdout).toMatch(/nothing to change: \d+ objects/);
    expect(again.stdout).toMatch(/^stack dev on the local cluster$/m);
    expect((await succeed(["output", "controlPlane.mode"])).stdout).toBe("kubeadm\n");
    expect(await podIds()).toEqual(before);
  });

  test("a new Service gets no address for the loopback port of an older one, or of another process", async () => {
    const create = (name: string, port: number) =>
      kubectl(["create", "service", "loadbalancer", name, "--namespace", "default", `--tcp=${port}`]);
    const addressOf = (name: string) =>
      kubectl([
        "get",
        "service",
        name,
        "--namespace",
        "default",
        "-o",
        "jsonpath={.status.loadBalancer.ingress[0].ip}",
      ]);
    const taken = await freePort();
    const other = createServer().listen(taken, "127.0.0.1");
    await once(other, "listening");
    try {
      await create("same-port", Number(new URL(prometheusUrl).port));
      await create("taken-port", taken);
      await create("unused-port", await freePort());
      await eventually(
        "the later Service has an address",
        60,
        async () => (await addressOf("unused-port")) || undefined,
      );
      expect([await addressOf("same-port"), await addressOf("taken-port")]).toEqual(["", ""]);
      expect(await query("vector(1)")).toBe(1);
    } finally {
      other.close();
      await kubectl([
        "delete",
        "service",
        "same-port",
        "taken-port",
        "unused-port",
        "--namespace",
        "default",
        "--ignore-not-found",
      ]);
    }
  });

  test("status lists every component as running, with its log", async () => {
    const { stdout } = await succeed(["local", "status", "--json"]);
    const parts = JSON.parse(stdout) as { name: string; state: string; log: string }[];
    const running = parts.filter(({ state }) => state === "running").map(({ name }) => name);
    expect(running).toEqual(expect.arrayContaining(["registry", "registry-hosts", "load-balancer", "host-local-1"]));
    for (const { log } of parts) expect(log).toMatch(/\.log$/);
  });
});
