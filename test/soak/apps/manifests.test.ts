import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { Members, members } from "../../e2e/support/members.ts";
import { OwnStack } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, succeed, tryKubectl } from "../../e2e/support/quorum.ts";
import { type ResticServer, startResticServer } from "../../e2e/support/restic-server.ts";
import { lonePrometheus } from "../support/small-sections.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";

const directory = mkdtempSync(join(tmpdir(), "quorum-members-"));
const stack = new OwnStack("members");
/** The namespace of one entry. */
const other = "members-team";
let server: ResticServer;
/** Of the service ledger and its migration. */
let version = "1";
const apps = new Members(kubectl, stack.apps);
const team = new Members(kubectl, other);

const node = (script: string) => ["node", "-e", script];
const small = { image: "app", resources: { cpuMillis: 10, memoryMiB: 128 } };
/** The node is shared with other stacks. */
const smallJob = (name: string) => ({
  spec: {
    jobTemplate: { spec: { template: { spec: { containers: [{ name, resources: { requests: { cpu: "10m" } } }] } } } },
  },
});
const role = { "eks.amazonaws.com/role-arn": "arn:aws:iam::111122223333:role/ledger" };

function sections(retain = true) {
  const answers = (text: string) =>
    node(`process.on("SIGTERM", process.exit); http.createServer((_, out) => out.end("${text}")).listen(8080)`);
  const ledger = { ...small, port: 8080, replicas: 2, command: answers(`ledger ${version}`) };
  return {
    images: { ...stack.images, digests: "allowed" },
    storage: { provisioner: "existing", className: "local-path", retain },
    monitoring: { ...lonePrometheus, kubeStateMetrics: { enabled: true, cpuMillis: 10 } },
    backup: { repository: server.repository, password: "correct horse battery staple" },
    services: {
      ledger: { ...ledger, calledFrom: [other], serviceAccount: { annotations: role } },
      auditor: { ...small, port: 8080, replicas: 1, command: answers("auditor"), serviceAccount: { name: "greeter" } },
    },
    jobs: {
      migrate: { ...small, command: node(`setTimeout(() => console.log(${version}), 3000)`), before: ["ledger"] },
    },
    manifests: {
      // Before its operator in the file.
      welcome: `${members}/greeting.yaml`,
      operator: { files: [`${members}/operator`, writeWebhook()], namespace: stack.apps, clusterWide: true },
      store: { files: [`${members}/shop/prod`], calls: ["billing"] },
      data: { files: [`${members}/db.yaml`], backup: true },
      cold: { files: [`${members}/archive.yaml`], namespace: other, backup: true },
    },
    charts: { accounts: { chart: `${members}/billing`, values: { invoices: true } } },
    patches: {
      [`CronJob ${stack.apps}/invoices`]: smallJob("invoices"),
      [`CronJob ${stack.apps}/backup-db-data-0`]: smallJob("restic"),
      [`CronJob ${other}/backup-archive-files`]: smallJob("restic"),
    },
  };
}

/** The operator's certificate, and the webhook that trusts it. @returns their file */
function writeWebhook(): string {
  const encoded = (file: string) => readFileSync(join(directory, file)).toString("base64");
  const data = { "tls.crt": encoded("crt"), "tls.key": encoded("key") };
  const webhook = {
    name: "greetings.members.example.com",
    clientConfig: { service: { namespace: "default", name: "greeter" }, caBundle: encoded("crt") },
    rules: [{ apiGroups: ["members.example.com"], apiVersions: ["v1"], operations: ["CREATE"], resources: ["*"] }],
    admissionReviewVersions: ["v1"],
    sideEffects: "None",
  };
  const items = [
    { apiVersion: "v1", kind: "Secret", metadata: { name: "greeter-tls" }, data },
    {
      apiVersion: "admissionregistration.k8s.io/v1",
      kind: "MutatingWebhookConfiguration",
      metadata: { name: "greeter" },
      webhooks: [webhook],
    },
  ];
  const file = join(directory, "webhook.json");
  writeFileSync(file, JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  return file;
}

const run = (...words: string[]) => succeed([...words, ...stack.flags(sections()), "--timeout", "900"]);
/** Backup commands take no engine. */
const backup = (...words: string[]) =>
  succeed(["backup", ...words, ...stack.flags(sections()).slice(0, -2), "--timeout", "900"]);
const query = async (namespace: string, workload: string, text: string) =>
  (await kubectl(["exec", "-n", namespace, workload, "--", "psql", "-U", "postgres", "-tAc", text])).trim();

beforeAll(async () => {
  const key = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-keyout", "key"];
  const names = ["-subj", "/CN=greeter", "-addext", `subjectAltName=DNS:greeter.${stack.apps}.svc`];
  execFileSync("openssl", ["req", "-x509", ...key, ...names, "-out", "crt"], { cwd: directory, stdio: "ignore" });
  await ensureOfficialImages(["postgres"], console.log);
  await ensureImages(["restic"], console.log);
  server = await startResticServer(18_240);
  await run("up");
});
afterAll(async () => {
  await succeed(["down", "--yes", ...stack.flags(sections(false)), "--timeout", "900"]);
  server.stop();
  rmSync(directory, { recursive: true });
});

it("manifests and a chart run under quota, admission and NetworkPolicies", async () => {
  const running = (await apps.list("pods", "quorum.dev/addition")).filter(
    ({ status }) => status["phase"] === "Running",
  );
  expect(running.map(({ metadata }) => metadata.labels?.["name"])).toEqual(
    expect.arrayContaining(["billing", "db", "greeter", "shop"]),
  );
  expect(Number(await apps.field("resourcequota/quorum", ".status.used.pods"))).toBeGreaterThanOrEqual(7);
  const untrusted = await tryKubectl(["run", "x", "-n", other, "--image=example.com/x:1", "--dry-run=server"]);
  expect(untrusted.stderr).toContain("is not from a trusted registry");
  expect(await apps.endOf("hook=schema")).toBeLessThanOrEqual(await apps.startOf("deployment/billing"));
  expect(await apps.fetch("deployment/shop", "http://billing")).toBe("billing");
  expect(await apps.fetch("deployment/billing", "http://shop")).toBe("none");
});

it("a custom resource passes its operator's webhook from the first up on", async () => {
  expect(await eventually("the operator's work", 120, () => apps.field("configmap/welcome", ".data.text"))).toBe(
    "hello, world",
  );
  const loud = { apiVersion: "members.example.com/v1", kind: "Greeting", metadata: { name: "x" }, spec: { text: "!" } };
  const { stderr } = await tryKubectl(["create", "-n", stack.apps, "-f", "-"], JSON.stringify(loud));
  expect(stderr).toContain("a greeting does not shout");
});

it("another namespace can call only the service that lists it", async () => {
  expect(await team.fetch("deployment/reader", `http://ledger.${stack.apps}:8080`)).toBe("ledger 1");
  expect(await team.fetch("deployment/reader", `http://auditor.${stack.apps}:8080`)).toBe("none");
  expect(await apps.fetch("deployment/shop", "http://ledger:8080")).toBe("none");
});

it("a service has annotations on its ServiceAccount, or uses one of a manifest", async () => {
  expect(JSON.parse(await apps.field("serviceaccount/ledger", ".metadata.annotations"))).toMatchObject(role);
  const files = "/var/run/secrets/kubernetes.io/serviceaccount";
  const script = `const headers = { authorization: "Bearer " + fs.readFileSync("${files}/token") };
    https.get("https://kubernetes.default.svc/apis/members.example.com/v1/namespaces/${stack.apps}/greetings",
      { headers, ca: fs.readFileSync("${files}/ca.crt") }, (answer) => answer.pipe(process.stdout))`;
  expect(await kubectl(["exec", "-n", stack.apps, "deployment/auditor", "--", ...node(script)])).toContain("welcome");
});

it("a migration runs once, and ends before the first pod of the new version starts", async () => {
  version = "2";
  await run("up");
  expect(await apps.list("pods", "app=migrate")).toHaveLength(1);
  const ended = await apps.endOf("app=migrate");
  const pods = await apps.list("pods", "app=ledger");
  expect(pods).toHaveLength(2);
  for (const { metadata } of pods) expect(await apps.startOf(`pod/${metadata.name}`)).toBeGreaterThanOrEqual(ended);
  expect(await team.fetch("deployment/reader", `http://ledger.${stack.apps}:8080`)).toBe("ledger 2");
});

it("a failed CronJob of the chart raises an alert", async () => {
  const alerts = `/api/v1/namespaces/${stack.monitoring}/services/prometheus:9090/proxy/api/v1/alerts`;
  const labels = await eventually("the alert", 600, async () => {
    const { data } = JSON.parse(await kubectl(["get", "--raw", alerts])) as {
      data: { alerts: { state: string; labels: Record<string, string> }[] };
    };
    return data.alerts.find((one) => one.state === "firing" && one.labels["alertname"] === "ScheduledJobFailed")
      ?.labels;
  });
  expect(labels).toMatchObject({ namespace: stack.apps, cronjob: "invoices" });
});

it("the volume of a StatefulSet is restored", async () => {
  await query(stack.apps, "db-0", "CREATE TABLE orders AS SELECT 1 AS id; CHECKPOINT");
  await backup("run", "db/data");
  await query(stack.apps, "db-0", "DROP TABLE orders");
  await backup("restore", "db/data", "--overwrite", "--yes");
  expect(await query(stack.apps, "db-0", "SELECT id FROM orders")).toBe("1");
});

it("a lost claim in an entry's own namespace is restored with the owners of its files", async () => {
  await query(other, "deployment/archive", "CREATE TABLE letters AS SELECT 2 AS id; CHECKPOINT");
  await backup("run", `${other}/archive/files`);
  await kubectl(["delete", "pvc/files", "-n", other, "--wait=false"]);
  const { stdout } = await backup("restore", `${other}/archive/files`, "--yes");
  for (const line of ["stopped deployment archive", "stopped deployment reader", "made claim files"])
    expect(stdout).toContain(line);
  expect(await query(other, "deployment/archive", "SELECT id FROM letters")).toBe("2");
  expect(await team.field("pvc/files", ".metadata.labels.tier")).toBe("cold");
});

it("down keeps the data and lists it, and the next up finds it", async () => {
  const { stdout } = await run("down", "--yes");
  for (const kept of [`Namespace ${stack.apps}`, `Claim ${stack.apps}/data-db-0`, `Claim ${other}/files`])
    expect(stdout).toContain(`${kept} stays`);
  expect(await apps.list("deployments,statefulsets,cronjobs")).toEqual([]);
  const operator = ["crd/greetings.members.example.com", "mutatingwebhookconfiguration/greeter"];
  expect(await kubectl(["get", ...operator, "--ignore-not-found"])).toBe("");
  // Its operator was still there to delete it.
  expect((await tryKubectl(["get", "configmap/welcome", "-n", stack.apps])).stderr).toContain("NotFound");
  await run("up");
  expect(await query(stack.apps, "db-0", "SELECT id FROM orders")).toBe("1");
  expect(await query(other, "deployment/archive", "SELECT id FROM letters")).toBe("2");
});
