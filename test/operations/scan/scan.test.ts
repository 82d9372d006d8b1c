import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fieldManagers } from "../../../src/plan/delivery/index.ts";
import { refusal } from "../../support/authorizer.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry, user } from "../../support/fake-registry.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { type ScannedServer, scannedServer } from "../../support/scanned-server.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { staging, tenantRecord } from "../../support/tenant-files.ts";
import { forAccounts } from "../access/account-answers.ts";

const runInClone = installedCopy();
const scan = "supply-chain scan";

/** The file of an image from which the fake Grype takes its matches. */
const matchesFile = (...findings: (readonly [severity: string, fixedIn?: string, name?: string])[]): string =>
  JSON.stringify(
    findings.map(([severity, fixedIn, name = "leaky"], index) => ({
      vulnerability: { id: `QTEST-${index}`, severity, fix: { versions: fixedIn === undefined ? [] : [fixedIn] } },
      artifact: { name, version: "1", type: "npm", locations: [{ path: "/app/package.json" }] },
    })),
  );

/** It reports the matches that are written in a layer. test/soak/no-cluster/scan.test.ts has the real one. */
function fakeGrype(): void {
  fakeProgram(
    "grype",
    `matches=$(find "\${1#*:}" -type f -exec gzip -dcf {} + | grep -aoP '\\[{"vulnerability".*?}}\\]' | head -1)
output=\${*: -1}
echo '{"matches": '"\${matches:-[]}"', "descriptor": {"db": {"status": {"built": "today"}}}}' > "\${output#json=}"`,
  );
}

/** The cluster and its registry after each kind of first release, which is deployed only once. */
const firstReleases = new Map<string, { objects: StoredObject[] } & Pick<FakeRegistry, "blobs" | "manifests">>();

async function deployed(
  matches = matchesFile(["High", "2"]),
  sections: object = {},
  intercept?: Parameters<typeof scannedServer>[1],
): Promise<ScannedServer> {
  const server = await scannedServer(runInClone, intercept);
  const { cluster, registry } = server;
  fakeGrype();
  server.publishBase({ matches });
  const key = JSON.stringify([matches, sections]);
  const known = firstReleases.get(key);
  if (known === undefined) {
    expectOutput(await server.run("up", { sections }), "release 1 is deployed");
    const [blobs, manifests] = [new Map(registry.blobs), new Map(registry.manifests)];
    firstReleases.set(key, { objects: cluster.objects, blobs, manifests });
    return server;
  }
  cluster.put(...known.objects);
  for (const [name, blob] of known.blobs) registry.blobs.set(name, blob);
  for (const [name, manifest] of known.manifests) registry.manifests.set(name, manifest);
  return server;
}

function expectOutput({ code, text }: CommandRun, output: string | RegExp, exitCode = 0): void {
  expect(text).toMatch(output);
  expect(code, text).toBe(exitCode);
}

function podOf(app: string, image: string, imageID = "", phase = "Running"): StoredObject {
  return {
    kind: "Pod",
    metadata: {
      name: `${app}-${phase}`,
      namespace: "apps",
      labels: { app },
      creationTimestamp: "2026-01-01T00:00:00Z",
    },
    spec: { containers: [{ name: app, image }] },
    status: { phase, containerStatuses: [{ name: app, imageID }] },
  };
}

test("fixable findings are listed by severity, only they can fail, and the advised rebuild removes them", async () => {
  const matches = matchesFile(["Low", "2"], ["Critical"], ["High", "2", "a\u001b[2J\n::error::b"], ["Unknown", "2"]);
  const { run, publishBase } = await deployed(matches);
  const report = await run(scan);
  expectOutput(
    report,
    /^web and worker: .*\n.*\n +high +QTEST-2 +a ::error::b .*\n +low .*\n +unknown .*\n +3 fixable findings, and 1 without/m,
  );
  expectOutput(await run(`${scan} --fail-on critical`), "0 of severity critical or above");
  expectOutput(await run(`${scan} --fail-on high`), "1 of severity high or above", 2);
  expectOutput(await run(`${scan} --fail-on negligible`), "2 of severity negligible or above", 2);

  publishBase({ matches: "" });
  const [, advised = ""] = /run npx quorum (.+)$/m.exec(report.text) ?? [];
  expectOutput(await run(advised), "release 2 is deployed");
  expectOutput(await run(`${scan} --fail-on low`), "0 fixable findings in 1 image");
  await run("rollback");
  // The checkout has another service than the release.
  const sections = { services: { api: { image: "web", port: 8080 } } };
  expectOutput(await run(scan, { sections }), /^web and worker: [^]*3 fixable findings in 1 image/m);
});

test("an unknown severity, and a stack that is not deployed, are refused", async () => {
  const { run } = await scannedServer(runInClone);
  expectOutput(
    await run(`${scan} --fail-on severe`),
    /--fail-on is "severe", but it must be negligible, .* or critical/,
    1,
  );
  expectOutput(await run(scan), "stack live is not deployed", 1);
});

test("without a scanner, its database or its report, nothing is called clean", async () => {
  const { run } = await deployed();
  const expectError = async (message: string | RegExp, env: Record<string, string> = {}): Promise<void> => {
    const result = await run(scan, { env });
    expectOutput(result, message, 1);
    expect(result.text).not.toContain("fixable");
  };
  const withoutGrype = (process.env["PATH"] ?? "").replace(/^[^:]+:/, "");
  fakeProgram("micromamba", "echo offline >&2; exit 1");
  const [conda = ""] = (process.env["PATH"] ?? "").split(":");
  await expectError(/grype was not found on the PATH, .*offline; install it with/, {
    PATH: `${conda}:${withoutGrype}`,
  });
  fakeProgram("grype", String.raw`printf '[0000] ERROR \033[31mdatabase does not exist\033[0m\n' >&2; exit 1`);
  await expectError("so no image was scanned: database does not exist; allow");
  fakeProgram("grype", "exit 0");
  await expectError("so no image was scanned: it wrote no report");
});

test("an image that is missing or damaged fails the scan, and the others are still scanned", async () => {
  const { run, registry, cluster } = await deployed();
  const digest = registry.image("cache", "1", ["whole"]);
  cluster.put(podOf("web", `${registry.host}/cache@${digest}`), podOf("worker", `${registry.host}/gone@${digest}`));
  for (const key of registry.blobs.keys()) if (key.startsWith("cache ")) registry.blobs.set(key, Buffer.from("half"));
  const result = await run(`${scan} --fail-on high`);
  expectOutput(result, "error: 2 images could not be scanned; 1 fixable finding in 1 image", 1);
  expect(result.text).toMatch(/^web: \S+cache@.*\n +not scanned: the registry returned different data/m);
  expect(result.text).toMatch(/^worker: \S+gone@.*\n +not scanned: its registry does not have it/m);
});

test("a private third-party image is scanned as its pods have pulled it, although its tag has moved", async () => {
  const outside = await FakeRegistry.start({ signIn: "token" });
  onTestFinished(() => outside.stop());
  const [image, pulled] = [`${outside.host}/cache:1`, outside.image("cache", "1", [matchesFile(["High", "2"])])];
  const sections = {
    edition: 3,
    images: {
      registry: outside.host,
      digests: "allowed",
      pull: { [outside.host]: { username: user.username, password: { secure: "unset" } } },
    },
    services: { cache: { image, port: 6379 } },
  };
  const { run, cluster } = await scannedServer(runInClone);
  fakeGrype();
  const files = { ".quorum/secrets.live.yaml": `images.pull["${outside.host}"].password: "${user.password}"\n` };
  expectOutput(await run("up", { sections, files }), "release 1 is deployed");
  outside.image("cache", "1", ["fixed"]);
  cluster.put(podOf("cache", image, `${outside.host}/cache@${pulled}`), podOf("cache", `${image}-old`, "", "Failed"));
  // This clone has no password, so it takes the stored one.
  const result = await run(`${scan} --context fake`, { sections });
  expectOutput(result, "1 fixable finding in 1 image");
  expect(result.text).toContain(
    "run npx quorum pull --stack live, and deploy; if the findings stay, set a newer tag in quorum:services.cache.image",
  );
  expect(result.text).not.toContain(user.password);
});

test("the build of a job whose Job was deleted is scanned", async () => {
  const sections = {
    images: { builds: { web: { context: "app" }, tool: { context: "app" } } },
    jobs: { seed: { image: "tool", command: ["seed"] } },
  };
  const { run, cluster } = await deployed(undefined, sections);
  expectOutput(await run(scan, { sections }), /^seed: \S+\/tool/m);
  cluster.remove(...cluster.objects.filter(({ kind }) => kind === "Job"));
  expectOutput(await run(scan, { sections }), /^no workload: \S+\/tool[^]*--rebuild tool/m);
});

test("an image that nodes have loaded without a registry comes from Docker", async () => {
  const { run, cluster } = await deployed();
  const [image, archive] = [`quorum/web:ctx-${"a".repeat(40)}`, join(temporaryDirectory(), "archive")];
  writeFileSync(archive, matchesFile(["High", "2"]));
  fakeProgram("docker", `[ "$1" != save ] || { [ "$4" = ${image} ] && cp ${archive} "$3"; }`);
  cluster.put(podOf("web", image, `docker.io/library/import@sha256:${"b".repeat(64)}`));
  expectOutput(await run(scan), /^web: quorum\/web:ctx-a+\n.*\n +high [^]*--rebuild web/m);
});

test("a stack whose up would refuse a rebuild gets other advice", async () => {
  const { run, cluster } = await deployed();
  const [digest = ""] =
    /sha256:\w+/.exec(JSON.stringify(cluster.objects.find(({ metadata }) => metadata.name === "worker"))) ?? [];
  const pinned = { images: { builds: { web: { context: "app", digest } } } };
  expectOutput(await run(scan, { sections: pinned }), "set its digest in quorum:images.builds.web.digest");

  const marker = cluster.objects.find(({ metadata }) => metadata.name === "allow-dns" && metadata.namespace === "apps");
  const managedFields = [{ manager: fieldManagers.flux, operation: "Apply" }];
  if (marker !== undefined) cluster.put({ ...marker, metadata: { ...marker.metadata, managedFields } });
  expectOutput(await run(scan), "set the base's new digest in the Dockerfile, and render the manifests for Flux");
});

test("a tenant's images are scanned at its own place in the cluster's registry", async () => {
  const { run, cluster, publishBase } = await deployed();
  const files = { "Pulumi.staging.yaml": staging, "cluster.staging.yaml": tenantRecord(cluster) };
  publishBase({ matches: matchesFile(["Low", "2"], ["Low", "3"]) });
  expectOutput(await run("up --stack staging --rebuild web", { files }), "release 1 is deployed");
  const result = await run(`${scan} --stack staging`, { files });
  expectOutput(result, /\/tenants\/staging\/[^]*up --stack staging --rebuild web\n+2 fixable findings in 1 image/);
});

test("promoted images are rebuilt where they came from", async () => {
  const { run, registry, cluster } = await scannedServer(runInClone);
  fakeGrype();
  const digest = registry.image("quorum/web", "1", [matchesFile(["High", "2"])]);
  const images = (pin?: string): object => ({
    registry: registry.host,
    builds: { web: { context: "app", digest: pin } },
  });
  const sections = { images: images(digest) };
  expectOutput(await run("up", { sections }), "release 1 is deployed");
  const files = {
    "Pulumi.staging.yaml": { ...staging, images: { builds: { web: { digest: null } } } },
    "cluster.staging.yaml": tenantRecord(cluster),
  };
  expectOutput(await run("up --stack staging --images-from live", { sections, files }), "release 1 is deployed");
  expectOutput(
    await run(`${scan} --stack staging`, { sections, files }),
    "run npx quorum up --stack live --rebuild web, and npx quorum up --stack staging --images-from live",
  );
});

test("the role developer reads the cluster's registry, and the account for drift is told so", async () => {
  let subject: string | undefined;
  const { run, cluster } = await deployed(
    undefined,
    {},
    (request, stored) =>
      (subject === undefined ? undefined : refusal(stored, subject, request)) ?? forAccounts(request, stored),
  );
  cluster.put({ kind: "Namespace", metadata: { name: "quorum-system" } });
  for (const [role, output, code] of [
    ["developer", "1 fixable finding in 1 image", 0],
    ["preview", "not scanned: this account may not forward a port to the cluster's registry", 1],
  ] as const) {
    subject = undefined;
    expectOutput(await run(`credentials create scan --role ${role} --out scan.kubeconfig`), "scan.kubeconfig");
    subject = "quorum.scan.live--shop-1";
    expectOutput(await run(scan), output, code);
  }
});
