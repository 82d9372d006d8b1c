import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { request } from "node:https";
import { connect } from "node:tls";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { gatewayOf } from "../../../src/local/hosts.ts";
import { Browser } from "../support/browser.ts";
import { receivedRequests, webhookService } from "../../support/webhook-receiver.ts";
import { type IdentityProvider, signInAt, startProvider } from "../support/identity-provider.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { eventually, kubeconfig, kubectl, only, pods } from "../../e2e/support/quorum.ts";
import {
  Authority,
  certificatesOf,
  defineCertificates,
  forgetCertificates,
  playIssuer,
} from "../support/test-issuer.ts";

const stack = new OwnStack("secure");
const [hookPort, shopPort] = [9489, 9490];
const issuer = "authority-of-the-test";
const hostname = "prometheus.example.com";
const client = { id: "quorum", secret: "of the test", redirectUrl: `https://${hostname}/oauth2/callback` };
const stopped = new AbortController();

let authority: Authority;
let stranger: Authority;
let issuing: Promise<void>;
let provider: IdentityProvider;
const forwards: ChildProcess[] = [];

const sections = (): Sections => ({
  services: {
    shop: {
      image: "app",
      role: "web",
      replicas: 1,
      expose: { port: shopPort },
      resources: { cpuMillis: 20, memoryMiB: 96 },
    },
    hook: webhookService(hookPort),
  },
  monitoring: {
    tls: { issuer },
    prometheus: {
      enabled: true,
      scrapeIntervalSeconds: 5,
      retentionDays: 1,
      cpuMillis: 50,
      ingress: { hostname, tls: {} },
    },
    metricsServer: { enabled: false },
    alertmanager: {
      enabled: true,
      replicas: 2,
      receivers: { hook: { webhook: { call: "hook/alerts" } } },
      deadMansSwitch: { call: "hook/heartbeat", intervalSeconds: 10 },
    },
    victoriaLogs: { enabled: true, storageGiB: 1, retentionDays: 1, cpuMillis: 50, memoryMiB: 256 },
    zipkin: { enabled: true, maxSpans: 10_000, cpuMillis: 50, memoryMiB: 384 },
    collector: { gateway: { cpuMillis: 20 } },
    signIn: {
      issuerUrl: provider.issuerUrl,
      clientId: client.id,
      clientSecret: client.secret,
      caCertificate: provider.certificate,
    },
  },
});

const proxied = (service: string, path: string) => [
  "get",
  "--raw",
  `/api/v1/namespaces/${stack.monitoring}/services/${service}/proxy/${path}`,
];
const ask = async <T>(service: string, path: string) => JSON.parse(await kubectl(proxied(service, path))) as T;

interface Target {
  readonly labels: Readonly<Record<string, string>>;
  readonly scrapeUrl: string;
  readonly health: string;
  readonly lastError: string;
}
async function targets(): Promise<Target[]> {
  const { data } = await ask<{ data: { activeTargets: Target[] } }>("https:prometheus:9090", "api/v1/targets");
  return data.activeTargets;
}
async function value(expression: string): Promise<string | undefined> {
  const path = `api/v1/query?query=${encodeURIComponent(expression)}`;
  const answer = await ask<{ data: { result: { value: [number, string] }[] } }>("https:prometheus:9090", path);
  return answer.data.result[0]?.value[1];
}
async function linesOf(query: string): Promise<string[]> {
  const path = `select/logsql/query?query=${encodeURIComponent(`_time:1h ${query}`)}`;
  const answer = await kubectl(proxied("https:victoria-logs:9428", path));
  return answer.split("\n").flatMap((line) => (line === "" ? [] : [(JSON.parse(line) as { _msg: string })._msg]));
}

/** Forwards a local port to a monitoring component. */
function forward(target: string, port: number): Promise<number> {
  const args = ["--kubeconfig", kubeconfig, "port-forward", "--namespace", stack.monitoring, target, `:${port}`];
  const process = spawn(binaryPath("kubernetes", "kubectl"), args, { stdio: ["ignore", "pipe", "pipe"] });
  forwards.push(process);
  return new Promise((resolve, reject) => {
    let output = "";
    const read = (chunk: Buffer) => {
      output += chunk.toString();
      const found = /127\.0\.0\.1:(\d+)/.exec(output)?.[1];
      if (found !== undefined) resolve(Number(found));
    };
    process.stdout.on("data", read);
    process.stderr.on("data", read);
    process.on("exit", (code) => reject(new Error(`kubectl port-forward exited with ${code}: ${output}`)));
  });
}

/** Sends a log line as an application would. */
function sendLine(port: number, text: string, ca: string): Promise<number | undefined> {
  const attribute = (key: string, stringValue: string) => ({ key, value: { stringValue } });
  const body = JSON.stringify({
    resourceLogs: [
      {
        resource: { attributes: [attribute("service.name", "shop"), attribute("k8s.namespace.name", stack.apps)] },
        scopeLogs: [{ logRecords: [{ timeUnixNano: `${Date.now()}000000`, body: { stringValue: text } }] }],
      },
    ],
  });
  const options = { port, ca, path: "/v1/logs", method: "POST", headers: { "content-type": "application/json" } };
  return new Promise((resolve, reject) => {
    const call = request({ ...options, host: "localhost", agent: false }, (response) => {
      response.resume().on("end", () => resolve(response.statusCode));
    });
    call.on("error", reject).end(body);
  });
}

const logStore = "victoria-logs";
const logTarget = async () => (await targets()).find(({ labels }) => labels["job"] === logStore);
const issueForLogs = async (by: Authority) => {
  const found = (await certificatesOf([stack.monitoring])).find(
    ({ spec }) => spec.secretName === `${logStore}-server-tls`,
  );
  if (found === undefined) throw new Error("there is no Certificate of VictoriaLogs");
  await by.issue(found, authority.certificate);
};

beforeAll(async () => {
  await ensureImages(
    ["node", "oauth2-proxy", "prometheus", "alertmanager", "victoria-logs", "opentelemetry-collector", "zipkin"],
    console.log,
  );
  [authority, stranger] = await Promise.all([Authority.make("authority"), Authority.make("stranger")]);
  provider = await startProvider(gatewayOf([]), client, { anna: [] });
  await defineCertificates();
  issuing = playIssuer(authority, [stack.apps, stack.monitoring], stopped.signal);
  await stack.up(sections());
}, 600_000);
afterAll(async () => {
  for (const process of forwards) process.kill();
  stopped.abort();
  provider.stop();
  await issuing;
  await stack.down();
  await forgetCertificates();
  for (const one of [authority, stranger]) one.forget();
}, 180_000);

describe("monitoring with certificates", () => {
  test("requests a certificate for each server, and the CA where there are only clients", async () => {
    const all = await certificatesOf([stack.apps, stack.monitoring]);
    expect(all.map(({ metadata, spec }) => `${metadata.namespace}/${spec.secretName}`).sort()).toEqual([
      `${stack.apps}/monitoring-authority`,
      `${stack.monitoring}/alertmanager-server-tls`,
      `${stack.monitoring}/kube-state-metrics-server-tls`,
      `${stack.monitoring}/monitoring-authority`,
      `${stack.monitoring}/otel-gateway-server-tls`,
      `${stack.monitoring}/prometheus-server-tls`,
      `${stack.monitoring}/victoria-logs-server-tls`,
    ]);
    expect(new Set(all.map(({ spec }) => spec.issuerRef.name))).toEqual(new Set([issuer]));
  });

  test("scrapes every component, over HTTPS if it supports that", async () => {
    const all = await eventually("every target to be up", 120, async () => {
      const found = await targets();
      return found.length > 0 && found.every(({ health }) => health === "up") ? found : undefined;
    });
    const schemes = new Map(all.map(({ labels, scrapeUrl }) => [labels["job"], new URL(scrapeUrl).protocol]));
    expect(Object.fromEntries(schemes)).toEqual({
      prometheus: "https:",
      alertmanager: "https:",
      "kube-state-metrics": "https:",
      "victoria-logs": "https:",
      "otel-gateway": "http:",
      zipkin: "http:",
      "business-metrics": "http:",
    });
  });

  test.each([
    ["prometheus", 9090],
    ["alertmanager", 9093],
    [logStore, 9428],
    ["otel-gateway", 4318],
  ])("rejects plain HTTP at %s", async (service, inside) => {
    const answer = await fetch(`http://localhost:${await forward(`service/${service}`, inside)}/`);
    expect(answer.status).toBe(400);
    expect(await answer.text()).toContain("Client sent an HTTP request to an HTTPS server");
  });

  test("can be queried from inside its pods with the CA, as the runbooks do", async () => {
    const inPod = (pod: string, ...command: string[]) =>
      kubectl(["exec", "--namespace", stack.monitoring, pod, "--", ...command]);
    const file = (program: string) => `--http.config.file=/etc/${program}/client.yml`;
    const promtool = ["promtool", "query", "instant", file("prometheus"), "https://localhost:9090", "vector(7)"];
    expect(await inPod("prometheus-0", ...promtool)).toContain("=> 7 @");
    const amtool = ["amtool", "cluster", "show", file("alertmanager"), "--alertmanager.url=https://localhost:9093"];
    expect(await inPod("alertmanager-0", ...amtool)).toMatch(/ready/);
  });

  test("has its Alertmanagers form a cluster, and rejects peers without a certificate", async () => {
    expect(
      await eventually("two members", 60, async () =>
        (await value("min(alertmanager_cluster_members)")) === "2" ? 2 : undefined,
      ),
    ).toBe(2);
    const port = await forward("pod/alertmanager-0", 9094);
    const end = await new Promise<string>((resolve) => {
      const socket = connect({ port, host: "localhost", servername: "alertmanager", ca: authority.certificate });
      socket.on("secureConnect", () => socket.write("x"));
      socket.on("error", (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
      socket.on("close", () => resolve("closed"));
      socket.resume();
    });
    expect(end).toBe("ERR_SSL_TLSV13_ALERT_CERTIFICATE_REQUIRED");
  });

  test("serves users through a sign-in proxy, which verifies the certificate", async () => {
    const browser = new Browser(
      { [hostname]: { port: await forward("service/prometheus-sign-in", 4180) } },
      provider.certificate,
    );
    const page = await signInAt(provider, browser, "anna", `https://${hostname}/-/healthy`);
    expect([page.status, page.body.trim()]).toEqual([200, "Prometheus Server is Healthy."]);
  });

  test("sends alert notifications", async () => {
    const beats = await eventually("a heartbeat", 240, async () => {
      const all = (await receivedRequests(hookPort)).filter(({ path }) => path === "/heartbeat");
      return all.length > 0 ? all : undefined;
    });
    expect(beats[0]?.body.alerts.map(({ labels }) => labels["alertname"])).toEqual(["Watchdog"]);
  }, 260_000);

  test("accepts an application's traces", async () => {
    const traceId = randomBytes(16).toString("hex");
    const answer = await fetch(`http://localhost:${shopPort}/api/job/run/wakeUp`, {
      headers: { traceparent: `00-${traceId}-${randomBytes(8).toString("hex")}-01` },
    });
    expect(answer.status).toBe(200);
    const spans = await eventually(`trace ${traceId} in Zipkin`, 30, () =>
      ask<{ localEndpoint: { serviceName: string } }[]>("zipkin:9411", `api/v2/trace/${traceId}`),
    );
    expect(spans.map(({ localEndpoint }) => localEndpoint.serviceName)).toEqual(["shop"]);
  });

  test("gives applications the CA, and no key", async () => {
    const pod = await only("pods", stack.apps, "app=shop");
    const inShop = (...command: string[]) =>
      kubectl(["exec", "--namespace", stack.apps, pod.metadata.name, "--", ...command]);
    const list = `console.log(JSON.stringify(fs.readdirSync("/etc/monitoring-authority").filter((name) => !name.startsWith("."))))`;
    expect(JSON.parse(await inShop("node", "-e", list))).toEqual(["ca.crt"]);
  });

  test("accepts logs only from clients that trust its CA, and buffers them while the log store's certificate is untrusted", async () => {
    const port = await forward("service/otel-gateway", 4318);
    const [first, second] = [`first ${randomBytes(8).toString("hex")}`, `second ${randomBytes(8).toString("hex")}`];
    await expect(sendLine(port, first, stranger.certificate)).rejects.toThrow(/certificate/);
    expect(await sendLine(port, first, authority.certificate)).toBe(200);
    const arrived = (text: string) =>
      eventually(`"${text}" in the logs`, 240, async () => {
        const lines = await linesOf(`{source="apps"} "${text}"`);
        return lines.length > 0 ? lines : undefined;
      });
    expect(await arrived(first)).toEqual([first]);

    await issueForLogs(stranger);
    await kubectl(["delete", "pod", `${logStore}-0`, "--namespace", stack.monitoring]);
    const refused = await eventually("VictoriaLogs to be refused", 180, async () => {
      const target = await logTarget();
      return target?.lastError.includes("x509") === true ? target : undefined;
    });
    expect(refused.lastError).toContain("certificate signed by unknown authority");
    expect(await sendLine(port, second, authority.certificate)).toBe(200);
    const [{ uid } = { uid: "" }] = await pods(logStore, stack.monitoring);
    await eventually("the gateway to be refused", 60, async () => {
      const log = await kubectl(["logs", "--namespace", stack.monitoring, "deployment/otel-gateway", "--tail=-1"]);
      return log.includes("certificate signed by unknown authority") ? true : undefined;
    });

    // A renewed certificate is loaded without a restart.
    await issueForLogs(authority);
    expect(await arrived(second)).toEqual([second]);
    expect((await pods(logStore, stack.monitoring)).map((pod) => [pod.uid, pod.restarts])).toEqual([[uid, 0]]);
    await eventually("VictoriaLogs to be scraped again", 60, async () =>
      (await logTarget())?.health === "up" ? true : undefined,
    );
  }, 600_000);
});
