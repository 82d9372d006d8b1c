// Pulumi passes a stack file with sorted keys, and the direct engine as it is written.
import { globSync, readFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { newestEdition } from "../../src/config/schema/editions.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy, stackText } from "../support/installed-copy.ts";
import { examplesOf } from "./examples/blocks.ts";
import type { Reordered } from "./examples/render-reordered.ts";

const runInClone = installedCopy();
const read = (path: string): string => readFileSync(join(packageRoot, path), "utf8");
const find = (...patterns: string[]): string[] => globSync(patterns, { cwd: packageRoot }).sort();

/** The objects that depend on the order of keys, and the stacks that cannot be rendered. */
async function differences(stacks: Omit<Reordered, "edition">[], files: object, edition = newestEdition) {
  expect(stacks.length).toBeGreaterThan(0);
  fakeProgram("helm", read("test/docs/examples/helm.sh"));
  const input = {
    ...parse(read("test/docs/examples/files.yaml")),
    ...files,
    "stacks.json": JSON.stringify(stacks.map((stack) => ({ ...stack, edition }))),
  };
  const script = join(import.meta.dirname, "examples/render-reordered.ts");
  const { code, text, root } = await runInClone("stacks.json problems.json", input, {}, script);
  expect(code, text).toBe(0);
  return JSON.parse(readFileSync(join(root, "problems.json"), "utf8")) as string[];
}

it("the order of keys changes no object of an example of the manual", async () => {
  const examples = find("README.md", "docs/**/*.md").flatMap((page) => examplesOf(page, read(page)).examples);
  const stacks = examples.map(({ location, files, sections }) => ({
    ...{ location, files, file: "example.yaml" },
    stack: "quorum:ephemeral" in sections ? "pr-12" : "dev",
  }));
  expect(await differences(stacks, {})).toEqual([]);
});

const ofPrograms: Readonly<Record<string, Reordered["added"]>> = {
  "examples/eks": { "quorum:controlPlane": { context: "eks" }, "quorum:images": { registry: "images.example.org" } },
  "examples/hetzner": {
    "quorum:controlPlane": { hosts: { "server-1": { address: "203.0.113.11" } } },
    "quorum:services": { web: { ingress: { hostname: "shop.example.com" } } },
    "quorum:images": { builds: { web: { context: "web" } } },
  },
};
const manifest = "{ apiVersion: v1, kind: ConfigMap, metadata: { name: aws } }";
const standIns = Object.fromEntries([
  ...["dev", "staging", "prod"].map((stack) => [`k8s/${stack}/aws.yaml`, manifest]),
  ...["base", "istiod", "cni", "gateway"].map((chart) => [
    `${chart}/Chart.yaml`,
    `{ name: ${chart}, version: 1.31.0 }`,
  ]),
]);

it.each([".", ...find("examples/{eks,environments,hetzner}", "test/fixtures/companies/*")])(
  "nor of a stack file in %s",
  async (directory) => {
    const paths = find(directory === "." ? "Pulumi.*.yaml" : `${directory}/**/*.yaml`);
    const files = paths
      .filter((path) => basename(path) !== "Pulumi.yaml")
      .map((path) => [relative(directory, path), read(path)]);
    const stacks = files.flatMap(([file = ""]) => {
      const stack = /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1];
      return stack === undefined ? [] : { location: file, file, stack, added: ofPrograms[directory] };
    });
    expect(await differences(stacks, { ...standIns, ...Object.fromEntries(files) })).toEqual([]);
  },
);

it("up to edition 5 it does, as each engine keeps its objects", async () => {
  const volumes = { log: { mountPath: "/log", storageGiB: 1 }, data: { mountPath: "/data", storageGiB: 1 } };
  const image = { image: "images.example.org/shop:1", user: 1000 };
  const text = stackText({
    ...{ controlPlane: { mode: "existing", context: "qa" }, images: { digests: "allowed" } },
    monitoring: { prometheus: { enabled: false } },
    services: {
      shop: { ...image, env: { HOST: "db", DATABASE_URL: "postgres://$(HOST)/shop" } },
      queue: { ...image, kind: "StatefulSet", volumes },
    },
  });
  const stacks = [{ location: "qa", stack: "qa", file: "Pulumi.qa.yaml" }];
  const inEdition = (edition: number) => differences(stacks, { "Pulumi.qa.yaml": text }, edition);
  expect([(await inEdition(5)).sort(), await inEdition(6)]).toEqual([
    ["qa: Deployment shop", "qa: StatefulSet queue"],
    [],
  ]);
});
