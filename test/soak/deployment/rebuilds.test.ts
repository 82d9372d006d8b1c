import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { dockerForBuilds } from "../../../src/local/tools.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { run } from "../../../src/system/run.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";

/** Releases that change no code: a fresh base image, a volume and a secret. */
const repository = new UserRepository("shop");
const cli = new RealCli("packaged");
const base = `rebuilds/base-${Date.now()}`;

/** Moves the base's tag in the registry alone, so that Docker keeps the image that it has pulled. */
async function publishBase(version: string): Promise<void> {
  const { path, host } = await dockerForBuilds();
  const options = { cwd: repository.directory, env: { ...(host !== undefined && { DOCKER_HOST: host }) } };
  repository.write({ "base/Dockerfile": `FROM localhost:5000/library/busybox:1\nENV BASE_VERSION=${version}\n` });
  await run(path, ["build", "--tag", `localhost:5000/${base}:${version}`, "base"], options);
  await run(path, ["push", `localhost:5000/${base}:${version}`], options);
  const registry = new Repository("127.0.0.1:5000", base);
  const manifest = await registry.manifest(version);
  if (manifest !== undefined) await registry.putFound(manifest, "stable");
  if (version === "old") await run(path, ["pull", `localhost:5000/${base}:stable`], options);
}

beforeAll(async () => {
  await Promise.all([cli.start("stand-in"), ensureImages(["busybox"], console.log)]);
  const { host } = await dockerForBuilds();
  const backend = { PULUMI_BACKEND_URL: `file://${repository.directory}/..` };
  repository.env = { ...cli.env, ...backend, KUBECONFIG: kubeconfig, ...(host !== undefined && { DOCKER_HOST: host }) };
  repository.write({
    "package.json": "{}",
    "Pulumi.yaml":
      "name: shop\nruntime: { name: nodejs, options: { typescript: false } }\nmain: quorum.cjs\nconfig: { quorum:owner: shop-1 }\n",
    "quorum.cjs": 'module.exports = () => require("quorum/stack").deploy();',
    "app/Dockerfile": `FROM localhost:5000/${base}:stable\nUSER 10001\nCMD ["sh", "-c", "trap exit TERM; sleep 3600 & wait"]\n`,
  });
  await repository.shell(`npm install -D ${await packageArchive()}`);
});

afterAll(() => {
  cli.stop();
  repository.remove();
});

describe.each(["direct", "cli"])("with the engine %s", (engine) => {
  const stack = `rebuilds-${engine}`;
  const file = `Pulumi.${stack}.yaml`;
  /** Without the state directory, each command runs as in a new clone. */
  const quorum = (line: string, input = ""): Promise<string> =>
    repository.shell(
      `rm -rf .quorum; echo ${input} | npx --no quorum ${line} --stack ${stack} --engine ${engine} 2>&1`,
    );
  const up = (): Promise<string> =>
    engine === "cli" ? repository.shell(`pulumi up --yes --skip-preview --stack ${stack}`) : quorum("up");
  const inPod = async (script: string): Promise<string> =>
    (await kubectl(["exec", "-n", stack, "deployment/web", "--", "sh", "-c", script])).trim();

  beforeAll(async () => {
    const web = {
      image: "web",
      replicas: 1,
      strategy: "Recreate",
      probes: { command: ["true"] },
      secrets: { env: { KEY: { secure: "unset" } } },
    };
    const config = {
      "quorum:edition": 4,
      "quorum:controlPlane": { mode: "existing", context: parse(readFileSync(kubeconfig, "utf8"))["current-context"] },
      "quorum:platform": "shared",
      "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
      // A registry with a path gives each stack its own images.
      "quorum:images": { registry: `localhost:5000/${stack}`, builds: { web: { context: "app" } } },
      "quorum:monitoring": { prometheus: { enabled: false } },
      "quorum:storage": { className: "local-path", retain: false },
      "quorum:services": { web },
    };
    repository.write({ [file]: stringify({ config }) });
    await repository.shell(`npx --no quorum inspect --stack ${stack}`);
    await publishBase("old");
    await quorum("secret set KEY", "first-key");
    await quorum("up");
  });
  afterAll(() => quorum("down --yes"));

  test("a rebuild gets the new base, later runs keep it, and a rollback returns to the old one", async () => {
    await publishBase("fixed");
    expect(await quorum("up --rebuild web")).toContain("release 2 is deployed");
    expect(await up()).not.toContain("release 3");
    expect(await inPod("echo $BASE_VERSION")).toBe("fixed");
    await quorum("rollback");
    expect(await inPod("echo $BASE_VERSION")).toBe("old");
  });

  test("an added claim outlasts a rollback and a new secret, and the next up mounts it again", async () => {
    const written = parse(repository.read(file));
    written.config["quorum:services"].web.volumes = { files: { mountPath: "/files", storageGiB: 1 } };
    repository.write({ [file]: stringify(written) });
    await up();
    await inPod("echo upload >/files/a");
    expect(await quorum("rollback")).toContain("claim web-files of web stays with its data");
    await quorum("secret set KEY", "second-key");
    expect(await inPod("test ! -e /files && echo $KEY")).toBe("second-key");
    await up();
    expect(await inPod("echo $KEY $(cat /files/a)")).toBe("second-key upload");
  });
});
