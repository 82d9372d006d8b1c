import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { stringify } from "yaml";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { ApiError } from "../../../src/system/kube-api/api-error.ts";

const cluster = vi.hoisted(() => ({ answers: {} }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({}),
  readPath: (_kubectl: unknown, path: string) => {
    const [, answer] = Object.entries(cluster.answers).find(([known]) => path.startsWith(known)) ?? [];
    const cause = new ApiError({ reason: "Forbidden" });
    return answer === undefined
      ? Promise.reject(new Error(`you may not read ${path}`, { cause }))
      : Promise.resolve(answer);
  },
}));
// An earlier file of this worker may have loaded the command without the mock.
vi.resetModules();
const { inspect } = await import("../../../src/cli/commands/inspect.ts");

const version = { "/version": { gitVersion: "v1.36.2" } };
const classes = (...names: string[]) => ({
  "/apis/storage.k8s.io/v1/storageclasses": { items: names.map((name) => ({ metadata: { name } })) },
});

const groups = { groups: [{ name: "gateway.networking.k8s.io" }] };

/** Writes a stack file for `npx quorum inspect`. @returns a function that runs it and returns its output */
function stackIn(directory: string) {
  const configFile = join(directory, "Pulumi.test.yaml");
  const config = {
    "quorum:controlPlane": { mode: "existing", context: "none" },
    "quorum:images": { registry: "localhost:5001", digests: "allowed" },
    "quorum:monitoring": { alertmanager: { unattended: true } },
    "quorum:services": { web: { image: "nginx:1.29" } },
  };
  writeFileSync(configFile, stringify({ config }));
  return async () => {
    const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
    try {
      // npx quorum inspect --stack test
      await inspect(["--stack", "test", "--config-file", configFile]);
      return output.mock.calls.join("");
    } finally {
      output.mockRestore();
    }
  };
}

it("records the cluster's responses, and keeps earlier values that it can no longer read", async () => {
  const directory = temporaryDirectory();
  const run = stackIn(directory);
  const recorded = () => readFileSync(join(directory, "cluster.test.yaml"), "utf8");
  cluster.answers = { ...version, ...classes("fast", "slow") };
  const output = await run();
  expect(output).toContain("you may not read");
  expect(output).toMatch(
    /the plan uses defaults for them; to set them yourself, use .*quorum:controlPlane\.policyEnforcer/,
  );
  expect(output).toContain("cluster.test.yaml is written");
  expect(recorded()).toContain('kubernetes: "1.36"\nstorageClasses:\n  names:\n    - fast\n    - slow\n');

  cluster.answers = version;
  expect(await run()).toContain("their recorded values stay");
  expect(recorded()).toContain("- slow");

  cluster.answers = { ...version, ...classes("fast") };
  const changed = await run();
  expect(changed).toContain('storageClasses: {"names":["fast","slow"]} → {"names":["fast"]}');
  expect(changed).toContain("npx quorum preview --stack test shows what changes");
});

it("detects the Gateway API without permission to read CRDs", async () => {
  const directory = temporaryDirectory();
  cluster.answers = { ...version, "/apis/apiextensions.k8s.io": undefined, "/apis": groups };
  await stackIn(directory)();
  expect(readFileSync(join(directory, "cluster.test.yaml"), "utf8")).toContain(
    "apis:\n  - gateway.networking.k8s.io\n",
  );
});

it("writes nothing if the cluster does not respond", async () => {
  const directory = temporaryDirectory();
  cluster.answers = {};
  expect(await failureOf(stackIn(directory))).toContain("you may not read /version");
  expect(() => readFileSync(join(directory, "cluster.test.yaml"))).toThrow("ENOENT");
});
