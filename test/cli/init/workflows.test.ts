import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { parse, stringify } from "yaml";
import { writeWorkflows } from "../../../src/cli/init/workflows.ts";
import { UserRepository } from "../../support/user-repository.ts";

interface Caller {
  readonly on: { readonly push: { readonly branches: string[] } };
  readonly jobs: Record<string, { readonly with: Record<string, string> }>;
}

const registry = "registry.example.com";

function onServer(images: object = {}, architecture = "amd64"): object {
  return {
    "quorum:edition": 4,
    "quorum:controlPlane": {
      ...{ mode: "kubeadm", install: true, kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
      hosts: { a: { address: "192.0.2.11", architecture } },
    },
    "quorum:images": { builds: { web: { context: ".." } }, ...images },
    "quorum:monitoring": { alertmanager: { unattended: true } },
    "quorum:services": { web: { image: "web", port: 8080 } },
  };
}

async function generate(stacks: Record<string, object>, setup = "true") {
  const user = new UserRepository("shop", { "deploy/Pulumi.yaml": "name: shop\nruntime: nodejs\n" });
  onTestFinished(() => user.remove());
  for (const [name, config] of Object.entries(stacks))
    user.write({ [`deploy/Pulumi.${name}.yaml`]: stringify({ config }) });
  await user.shell(`git init --quiet -b master && ${setup}`);
  const text = (await writeWorkflows(join(user.directory, "deploy"))).join("\n");
  const read = (name: string) => user.read(`.github/workflows/${name}.yml`);
  const { on, jobs } = parse(read("quorum-deliver")) as Caller;
  return { text, read, branches: on.push.branches, inputs: Object.values(jobs).map((job) => job.with) };
}

test.each([
  ["no registry", onServer(), onServer()],
  ["a registry only for one", onServer(), onServer({ registry })],
  ["two registries", onServer({ registry }), onServer({ registry: "other.example.com" })],
  ["two architectures", onServer({ registry }), onServer({ registry }, "arm64")],
  [
    "other arguments",
    onServer({ registry }),
    onServer({ registry, builds: { web: { context: "..", args: { A: "1" } } } }),
  ],
])("with %s, production builds its own images", async (_, staging, prod) => {
  const { inputs, text } = await generate({ staging, prod });
  expect(inputs.map((each) => each["images-from"])).toEqual([undefined, undefined]);
  expect(text).toContain("prod builds its own images");
  expect(text).not.toContain("warning");
});

test.each([
  ["shop", "staging"],
  ["other", undefined],
])("with a tenant in the cluster %s, production gets the images of %s", async (cluster, from) => {
  const staging = {
    "quorum:extends": "Pulumi.prod.yaml",
    "quorum:platform": "shared",
    "quorum:namespaces": { apps: "staging", monitoring: "staging-monitoring" },
    "quorum:controlPlane": { mode: "existing", context: `kubernetes-admin@${cluster}` },
  };
  const { inputs, text } = await generate({ staging, prod: onServer() });
  expect(inputs.map((each) => each["images-from"])).toEqual([undefined, from]);
  expect(text).not.toContain("warning");
});

test("a stack gets the images of the last earlier one that has them", async () => {
  const { inputs } = await generate({ dev: onServer({ registry }), staging: onServer(), prod: onServer({ registry }) });
  expect(inputs.map((each) => each["images-from"])).toEqual([undefined, undefined, "dev"]);
});

test("many stacks share a job only if they share their images", async () => {
  const shared = onServer({ registry });
  const { inputs } = await generate({ a: shared, b: shared, c: shared, d: onServer(), e: onServer(), f: onServer() });
  expect(inputs.map((each) => each["stacks"])).toEqual(["a", "b c", "d", "e", "f"]);
});

test("each wave is scanned weekly, with the account for drift unless its registry is in the cluster", async () => {
  const { read, text } = await generate({ staging: onServer({ registry }), prod: onServer() });
  const { on, jobs } = parse(read("quorum-scan")) as Caller;
  expect(on).toMatchObject({ schedule: [{ cron: expect.stringMatching(/^\d+ \d+ \* \* \d$/) }] });
  expect(Object.values(jobs).map((job) => job.with)).toMatchObject([
    { stacks: "staging", environment: "staging-drift" },
    { stacks: "prod", environment: "prod-scan" },
  ]);
  expect(read("reusable-scan")).toContain("supply-chain scan");
  expect(text.match(/environment \S+ needs a KUBECONFIG/g)).toEqual(["environment prod-scan needs a KUBECONFIG"]);
});

test("images for ARM are built on an ARM runner", async () => {
  const preview = {
    "quorum:edition": 4,
    "quorum:ephemeral": true,
    "quorum:controlPlane": { mode: "existing", context: "shared" },
    "quorum:monitoring": { prometheus: { enabled: false } },
    "quorum:platform": "shared",
    "quorum:namespaces": { apps: "shop-${stack}", monitoring: "shop-${stack}-monitoring" },
    "quorum:images": { registry, builds: { web: { context: "..", platform: "linux/arm64/v8" } } },
  };
  const { inputs, read, text } = await generate({ staging: onServer(), prod: onServer({}, "arm64"), preview });
  expect(inputs.map((each) => each["runner"])).toEqual([undefined, "ubuntu-24.04-arm"]);
  expect(read("quorum-ephemeral"), text).toContain("runner: ubuntu-24.04-arm");
  for (const name of ["deploy", "ephemeral"])
    expect(read(`reusable-${name}`)).toContain("runs-on: ${{ inputs.runner }}");
});

test("says what the workflows cannot do as they are written", async () => {
  const builds = { web: { context: "..", platforms: ["linux/amd64", "linux/arm64"] } };
  const { text } = await generate(
    { prod: onServer({ registry, builds }), staging: onServer({ registry: 1 }) },
    "mkdir -p .github/workflows && echo old > .github/workflows/reusable-deploy.yml",
  );
  expect(text).toMatch(/warning: stack prod .* linux.amd64 and linux.arm64.*setup-qemu-action/);
  expect(text).toContain("warning: stack staging is invalid");
  expect(text).toContain("warning: .github/workflows/reusable-deploy.yml differs");
  expect(text).toContain("Free plan");
});

test.each([
  ["pnpm-lock.yaml deploy/package-lock.json", undefined],
  ["pnpm-lock.yaml", "corepack enable && pnpm install --frozen-lockfile"],
  ["pnpm-lock.yaml deploy/yarn.lock", "corepack enable && yarn install --frozen-lockfile"],
])("the nearest of %s selects the package manager", async (files, install) => {
  expect((await generate({ prod: onServer() }, `touch ${files}`)).inputs[0]?.["install"]).toBe(install);
});

const commit = "git commit --quiet --allow-empty -m first";

test.each([
  ["true", "master"],
  ["git switch -c live", "live"],
  [`${commit} && git switch -c add-quorum`, "master"],
  [`${commit} && git switch --detach`, "master"],
  [`${commit} && git update-ref refs/remotes/origin/main HEAD`, "main"],
  ["git symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/develop", "develop"],
])("after %s, merges into %s are delivered", async (setup, branch) => {
  const { branches, text } = await generate({ prod: onServer() }, setup);
  expect(branches).toEqual([branch]);
  expect(text).toContain(`each push to ${branch}`);
});
