import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import { run } from "../../../src/system/run.ts";
import { goProgram } from "../../../src/local/toolchain/programs.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { kubeconform } from "../../program/conformance/checkers.ts";
import { kubernetesVersions } from "../../program/conformance/schemas.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { isMissing } from "../../support/missing-program.ts";

type Config = Record<string, Record<string, unknown>>;

/** The shipped stack file with what a user sets before a deployment: the digests of images, and how secrets are delivered. */
function deployableStack(stack: string, services: object = {}): string {
  const directory = temporaryDirectory();
  const { config } = parse(readFileSync(join(packageRoot, `Pulumi.${stack}.yaml`), "utf8")) as { config: Config };
  const { builds } = config["quorum:images"] as { builds: Record<string, object> };
  const digest = `sha256:${"a".repeat(64)}`;
  const pinned = Object.fromEntries(Object.entries(builds).map(([name, build]) => [name, { ...build, digest }]));
  const own = {
    "quorum:images": { ...config["quorum:images"], builds: pinned },
    "quorum:services": { ...config["quorum:services"], ...services },
    "quorum:delivery": {
      source: { repository: "https://git.example.com/shop/deploy.git" },
      secrets: { kind: "external" },
    },
  };
  writeFileSync(
    join(directory, `Pulumi.${stack}.yaml`),
    JSON.stringify({ config: { ...config, ...own } }).replaceAll(/sha256:0{64}/g, digest),
  );
  writeFileSync(join(directory, `cluster.${stack}.yaml`), "format: 1\nnodes: 3\npods: 60\n");
  return directory;
}

async function renderFor(tool: string, stack: string, directory: string): Promise<Map<string, string>> {
  const out = join(directory, "out");
  const file = join(directory, `Pulumi.${stack}.yaml`);
  const args = ["render", "--stack", stack, "--config-file", file, "--for", tool, "--out", out];
  const { code, stderr } = await runProcess(process.execPath, [join(packageRoot, "src/cli/main.ts"), ...args], {
    cwd: packageRoot,
  });
  expect(code, stderr).toBe(0);
  const files = readdirSync(out, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return new Map(
    files.map(({ parentPath, name }) => {
      const path = join(parentPath, name);
      return [path.slice(out.length + 1), readFileSync(path, "utf8")];
    }),
  );
}

/** The ExternalSecret CRD from the operator's release. */
async function externalSecretKind(): Promise<KubeObject> {
  const module = "github.com/external-secrets/external-secrets@v0.16.2";
  const { Dir } = JSON.parse(await run(goProgram(), ["mod", "download", "-json", module])) as { Dir: string };
  const file = join(Dir, "config/crds/bases/external-secrets.io_externalsecrets.yaml");
  return parse(readFileSync(file, "utf8")) as KubeObject;
}

/** The checker and the schemas are built from Go modules. */
describe.skipIf(isMissing("go"))("the deployable manifests of", () => {
  test.each([
    ["dev", "argocd"],
    ["mesh", "flux"],
    ["prod", "argocd"],
  ])(
    "%s for %s match the strict schemas of the latest Kubernetes release",
    async (stack, tool) => {
      const files = await renderFor(tool, stack, deployableStack(stack));
      const objects = [...files]
        .filter(([path]) => path.includes("/"))
        .map(([, text]) => parse(text, { version: "1.1" }) as KubeObject);
      expect(objects.length).toBeGreaterThan(100);
      const external = objects.filter(({ kind }) => kind === "ExternalSecret");
      const others = objects.filter((object) => !external.includes(object));
      expect(await kubeconform(others, kubernetesVersions[2])).toEqual([]);
      if (external.length > 0)
        expect(await kubeconform([await externalSecretKind(), ...external], kubernetesVersions[2])).toEqual([]);
      expect([...files.values()].filter((text) => /unset:|sha256:0{64}/.test(text))).toEqual([]);
    },
    600_000,
  );

  test("dev change in 6 files when a service is added", async () => {
    const shop = { image: "app", port: 8080, scrape: false };
    const before = await renderFor("argocd", "dev", deployableStack("dev"));
    const after = await renderFor("argocd", "dev", deployableStack("dev", { shop }));
    expect([...before.keys()].filter((path) => !after.has(path))).toEqual([]);
    const changed = [...after].filter(([path, text]) => before.get(path) !== text).map(([path]) => path);
    expect(changed.sort()).toMatchInlineSnapshot(`
      [
        "apps/apps/deployment-shop.yaml",
        "apps/apps/networkpolicy-service-shop.yaml",
        "apps/apps/service-shop.yaml",
        "apps/apps/serviceaccount-shop.yaml",
        "platform/monitoring/configmap-prometheus-rules.yaml",
        "platform/monitoring/networkpolicy-part-otel-gateway.yaml",
      ]
    `);
  }, 600_000);
});
