import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { stringify } from "yaml";
import { inspect } from "../../../src/cli/commands/inspect.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryFolder } from "../../support/temporary-files.ts";

const cluster = vi.hoisted(() => ({ answers: {} }));
vi.mock("../../../src/program/cluster/cluster-reads.ts", () => ({
  withCluster: (_cluster: unknown, use: (kubectl: object) => unknown) => use({}),
  readPath: (_kubectl: unknown, path: string) => {
    const [, answer] = Object.entries(cluster.answers).find(([known]) => path.startsWith(known)) ?? [];
    return answer === undefined ? Promise.reject(new Error(`you may not read ${path}`)) : Promise.resolve(answer);
  },
}));

const version = { "/version": { gitVersion: "v1.36.2" } };
const classes = (...names: string[]) => ({
  "/apis/storage.k8s.io/v1/storageclasses": { items: names.map((name) => ({ metadata: { name } })) },
});

const groups = { groups: [{ name: "gateway.networking.k8s.io" }] };

/** Writes a stack file for `npm run inspect`. @returns a function that runs it and returns its output */
function stackIn(folder: string) {
  const configFile = join(folder, "Pulumi.test.yaml");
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
      // npm run inspect -- --stack test
      await inspect(["--stack", "test", "--config-file", configFile]);
      return output.mock.calls.join("");
    } finally {
      output.mockRestore();
    }
  };
}

it("records the cluster's responses, and keeps earlier values that it can no longer read", async () => {
  const folder = temporaryFolder();
  const run = stackIn(folder);
  const recorded = () => readFileSync(join(folder, "cluster.test.yaml"), "utf8");
  cluster.answers = { ...version, ...classes("fast", "slow") };
  const said = await run();
  expect(said).toContain("you may not read");
  expect(said).toMatch(
    /the plan uses defaults for them; to set them yourself, use .*quorum:controlPlane\.policyEnforcer/,
  );
  expect(said).toContain("cluster.test.yaml is written");
  expect(recorded()).toContain('kubernetes: "1.36"\nstorageClasses:\n  names:\n    - fast\n    - slow\n');

  cluster.answers = version;
  expect(await run()).toContain("their recorded values stay");
  expect(recorded()).toContain("- slow");

  cluster.answers = { ...version, ...classes("fast") };
  const changed = await run();
  expect(changed).toContain('storageClasses: {"names":["fast","slow"]} → {"names":["fast"]}');
  expect(changed).toContain("npm run preview -- --stack test shows what changes");
});

it("detects the Gateway API without permission to read CRDs", async () => {
  const folder = temporaryFolder();
  cluster.answers = { ...version, "/apis/apiextensions.k8s.io": undefined, "/apis": groups };
  await stackIn(folder)();
  expect(readFileSync(join(folder, "cluster.test.yaml"), "utf8")).toContain("apis:\n  - gateway.networking.k8s.io\n");
});

it("writes nothing if the cluster does not respond", async () => {
  const folder = temporaryFolder();
  cluster.answers = {};
  expect(await failureOf(stackIn(folder))).toContain("you may not read /version");
  expect(() => readFileSync(join(folder, "cluster.test.yaml"))).toThrow("ENOENT");
});
