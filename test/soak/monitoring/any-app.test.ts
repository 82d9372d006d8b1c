import { afterAll, beforeAll, expect, it } from "vitest";
import { ensureImages, localImageLocation } from "../../../src/local/local-images.ts";
import { eventually, kubectl } from "../../e2e/support/quorum.ts";
import { AnyApp } from "../support/any-app.ts";
import { ClusterMonitoring, namespace, prometheusPod } from "../support/prometheus-operator.ts";

/** With its own Prometheus, and with the cluster's. Both mostly wait, so they run side by side. */
const [own, observed] = [new AnyApp("any-app"), new AnyApp("observed-app")];
const monitoring = new ClusterMonitoring();
/** Serves a metric with the Content-Type of a web page. */
const counter = {
  image: "busybox",
  command: ["httpd", "-f", "-p", "8080", "-h", "/etc/counter"],
  config: { "metrics.html": "orders_total 3\n" },
  port: 8080,
  replicas: 1,
  scrape: "/metrics.html",
  resources: { cpuMillis: 10, memoryMiB: 16 },
};

beforeAll(async () => {
  await ensureImages(["busybox", "node"], console.log);
  expect(await own.create()).toContain("no one is notified of alerts yet");
  await monitoring.install(`http://visitor.${observed.namespace}.svc:8080/alerts`);
  expect(await observed.create()).toContain("the cluster's Prometheus gets the alerts");
  await monitoring.limitTo([observed.namespace, `${observed.namespace}-monitoring`]);
});
afterAll(() => Promise.all([own.remove(), observed.remove()]).finally(() => monitoring.remove()));

it.concurrent(
  "an app without metrics of its own shows its requests, and pages once while it is down",
  async () => {
    const receivers = { pager: { severities: ["critical"], webhook: { call: "visitor/alerts" } } };
    // Small CPU requests, as the single host runs several stacks.
    const prometheus = { ...(own.monitoring["prometheus"] as object), cpuMillis: 10 };
    const alertmanager = { enabled: true, receivers, groupIntervalSeconds: 60, cpuMillis: 10 };
    await own.up({ monitoring: { prometheus, alertmanager } });

    await own.expectRequests([`${own.namespace}-monitoring`, "prometheus-0"]);
    await own.expectPages();
  },
  3_600_000,
);

it.concurrent(
  "the same with the Prometheus of the cluster's operator, which alone can scrape the stack",
  async () => {
    expect(observed.monitoring["prometheus"]).toEqual({ enabled: false });
    await monitoring.ready();
    await observed.up({ visitor: { calledFrom: [{ namespace }] }, services: { counter } });
    const from = ["--namespace", namespace, "--image", localImageLocation("busybox").reference, "--restart=Never"];
    // The option -T crashes Debian's BusyBox.
    const script = `timeout 20 wget -O - http://counter.${observed.namespace}.svc.cluster.local:8080/metrics.html; echo ended $?`;
    await kubectl(["run", "neighbour", ...from, "--command", "--", "sh", "-c", script]);

    await observed.expectRequests(prometheusPod);
    await observed.expectPages();

    expect(await observed.query(prometheusPod, 'up{job="business-metrics"} * orders_total')).toEqual({ counter: 3 });
    const output = await eventually("the request of another pod next to Prometheus", 120, async () => {
      const log = await kubectl(["logs", "--namespace", namespace, "neighbour"]);
      return log.includes("ended") ? log : undefined;
    });
    // Its name resolves, and the connection hangs until the timeout.
    expect(output).toMatch(/^Connecting to .*\([\d.]+:8080\)$[^]*^ended 143$/m);
  },
  3_600_000,
);
