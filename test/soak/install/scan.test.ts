import { readFileSync } from "node:fs";
import { expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { dockerForBuilds } from "../../../src/local/tools.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { run } from "../../../src/system/run.ts";
import { kubeconfig } from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { grypeWithDatabase, vulnerableFiles } from "../support/grype-database.ts";

const base = `scan/base-${Date.now()}`;

/** Moves the base's tag in the registry alone, so that Docker keeps the image that it has pulled. */
async function publishBase(repository: UserRepository, version: string): Promise<void> {
  const { path, host } = await dockerForBuilds();
  const options = { cwd: repository.directory, env: { ...(host !== undefined && { DOCKER_HOST: host }) } };
  repository.write({
    "base/Dockerfile": "FROM localhost:5000/library/busybox:1\nCOPY packages /opt/node_modules\n",
    ...vulnerableFiles(version, "base/packages"),
  });
  await run(path, ["build", "--tag", `localhost:5000/${base}:${version}`, "base"], options);
  await run(path, ["push", `localhost:5000/${base}:${version}`], options);
  const registry = new Repository("127.0.0.1:5000", base);
  const manifest = await registry.manifest(version);
  if (manifest === undefined) throw new Error(`the registry lacks ${base}:${version}`);
  await registry.putFound(manifest, "stable");
}

test("a vulnerable package in a built image is reported, and is gone after the advised command", async () => {
  await ensureImages(["busybox"], console.log);
  using grype = await grypeWithDatabase();
  const { host } = await dockerForBuilds();
  const config = {
    "quorum:edition": 4,
    "quorum:controlPlane": { mode: "existing", context: parse(readFileSync(kubeconfig, "utf8"))["current-context"] },
    "quorum:platform": "shared",
    "quorum:namespaces": { apps: "scan", monitoring: "scan-monitoring" },
    "quorum:images": { registry: "localhost:5000/scan", builds: { web: { context: "app" } } },
    "quorum:monitoring": { prometheus: { enabled: false } },
    "quorum:storage": { className: "local-path", retain: false },
    "quorum:services": { web: { image: "web", replicas: 1, strategy: "Recreate", probes: { command: ["true"] } } },
  };
  const repository = new UserRepository("shop", {
    "package.json": "{}",
    "Pulumi.yaml":
      "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\nmain: quorum.cjs\nconfig: { quorum:owner: shop-1 }\n",
    "Pulumi.scan.yaml": stringify({ config }),
    "quorum.cjs": 'module.exports = () => require("quorum/stack").deploy();',
    "app/Dockerfile": `FROM localhost:5000/${base}:stable\nUSER 10001\nCMD ["sh", "-c", "trap exit TERM; sleep 3600 & wait"]\n`,
  });
  repository.env = { ...grype.env, KUBECONFIG: kubeconfig, ...(host !== undefined && { DOCKER_HOST: host }) };
  onTestFinished(async () => {
    await repository.tryShell("npx --no quorum down --yes --stack scan");
    repository.remove();
  });
  await repository.shell(`npm install -D ${await packageArchive()} && npx --no quorum inspect --stack scan`);
  const up = "npx quorum up --stack scan --engine direct";
  const scan = "npx quorum supply-chain scan --stack scan --fail-on high";

  await publishBase(repository, "1.0.0");
  await repository.shown(up);
  await publishBase(repository, "1.0.1");
  expect(await repository.shown(up)).not.toContain("release 2");
  const report = await repository.shown(`${scan} || echo "code $?"`);
  expect(report).toMatch(/^web: localhost:5000\/scan\/[^]*high +QTEST-1 +leaky-bucket +1\.0\.0 +1\.0\.1[^]*^code 2/m);

  const [advised = ""] = /npx quorum up .+$/m.exec(report) ?? [];
  expect(await repository.shown(advised)).toContain("release 2 is deployed");
  expect(await repository.shown(scan)).toContain("0 fixable findings in 1 image");
});
