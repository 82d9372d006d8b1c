import { readFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { imageCatalog } from "../../src/config/catalog.ts";
import { istioRelease } from "../../src/local/toolchain/index.ts";
import { harborChart } from "../../src/plan/platform/index.ts";
import { run } from "../../src/system/run.ts";
import { startCompanyProxy } from "../support/company-proxy.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { helm } from "../support/helm.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { isMissing } from "../support/missing-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../support/temporary-files.ts";
import { UserRepository } from "../support/user-repository.ts";

const runInClone = installedCopy();

const chartFiles = (path: string): Record<string, string> => ({
  [`${path}/Chart.yaml`]: "apiVersion: v2\nname: any\nversion: 1.0.0\n",
  [`${path}/templates/all.yaml`]: "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: of-chart-{{ .Release.Name }}\n",
});

/** The publishers' sites, behind a proxy on loopback. @returns the variables that lead there */
async function startSites(): Promise<Record<string, string>> {
  const { root } = temporaryWorkspace(chartFiles("any"));
  await run("tar", ["-czf", "any.tgz", "any"], { cwd: root });
  const versions = ["1.0.0", istioRelease, harborChart.version, imageCatalog()["cert-manager-controller"]?.tag];
  const entries = ["redis", "cert-manager", "harbor", "base", "istiod", "cni", "gateway"].map((name) => [
    name,
    versions.map((version) => ({ name, version, apiVersion: "v2", urls: ["any.tgz"] })),
  ]);
  const index = JSON.stringify({ apiVersion: "v1", entries: Object.fromEntries(entries) });
  const serve: RequestListener = ({ url = "" }, response) =>
    void response.end(url.endsWith(".tgz") ? readFileSync(join(root, "any.tgz")) : index);
  const hosts = ["charts.example.com", "charts.jetstack.io", "helm.goharbor.io", "blob.istio.io"];
  const { url, caFile } = await startCompanyProxy(Object.fromEntries(hosts.map((host) => [host, serve])));
  return { HTTPS_PROXY: url, SSL_CERT_FILE: caFile };
}

const withAcme = {
  controlPlane: { mode: "existing", context: "none" },
  platform: "owned",
  ingress: { controller: "traefik", acme: {} },
  monitoring: { alertmanager: { unattended: true } },
};

/** Renders on a machine with an empty cache, which reaches no site unless the variables lead to one. */
function render(stack: Record<string, unknown>, env: Record<string, string> = {}) {
  fakeProgram("helm", `exec '${helm}' "$@"`);
  return runInClone(
    "render --stack live --out out",
    { "Pulumi.live.yaml": stack, ".gitignore": "*.tgz\n.quorum\nout\n" },
    { XDG_CACHE_HOME: temporaryDirectory(), ...env },
  );
}

/** Commits a project, and expects the same objects from a clone that has neither a chart site nor Go. */
async function expectSameInClone(root: string): Promise<void> {
  const colleague = new UserRepository("shop");
  onTestFinished(() => colleague.remove());
  await colleague.shell(
    `(cd '${root}' && git init -q && git add -A && git commit -qm first) && git clone -q '${root}' .`,
  );
  fakeProgram("go", "exit 1");
  const clone = await render({}, { PULUMI_NODEJS_ROOT_DIRECTORY: colleague.directory });
  expect(clone.code, clone.text).toBe(0);
  expect(clone.text).not.toContain("commit");
  await run("diff", ["-r", join(root, "out"), join(clone.root, "out")]);
}

describe.skipIf(isMissing(helm))("pinned charts", () => {
  it("are downloaded once, and a new clone needs none of their sites", async () => {
    fakeProgram("go", "exit 1");
    const stack = {
      ...withAcme,
      charts: { redis: { chart: "redis", repository: "https://charts.example.com", version: "1.0.0" } },
      mesh: { mode: "install", build: "official" },
      registry: { kind: "harbor", hostname: "registry.example.com", internalSecret: { secure: "unset" } },
    };
    const { code, text, root } = await render(stack, await startSites());
    expect(code, text).toBe(0);
    await expectSameInClone(root);
    expect(text.match(/^saved chart .* commit /gm)).toHaveLength(7);
  });

  it("are also saved if they come from a Go module", async () => {
    const module = temporaryWorkspace(chartFiles("deploy/charts/cert-manager"));
    fakeProgram("go", `echo '${JSON.stringify({ Dir: module.root })}'`);
    const { code, text, root } = await render(withAcme);
    expect(code, text).toBe(0);
    await expectSameInClone(root);
  });

  it("are reported with their site if that is down, and no one is asked to install Go", async () => {
    fakeProgram("go", "exit 1");
    const { code, text } = await render(withAcme);
    expect(code).toBe(1);
    expect(text).toMatch(/quorum:ingress.acme .*cannot be downloaded.*charts.jetstack.io.*try again/);
    expect(text).not.toMatch(/\bGo\b/);
  });
});
