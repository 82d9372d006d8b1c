import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, it } from "vitest";
import { parseDocument } from "yaml";
import { readRendered } from "../../src/cli/diff/rendered.ts";
import { inTemporaryDirectory } from "../../src/system/files.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { run } from "../../src/system/run.ts";
import { checkOutRelease } from "./support/first-release.ts";

const page = readFileSync(join(packageRoot, "docs/upgrading.md"), "utf8");

/** The page's sections, the latest release first. Only those of a fork name a commit. */
const allSections = page.split(/^## /m).map((text) => {
  const release = /^From .*`(\w+)`/.exec(text)?.[1];
  const [paragraph = ""] = /^\*\*Restarts:\*\*[^]*?\n\n/m.exec(text) ?? [];
  const restarts = [...paragraph.matchAll(/`([\w-]+)`/g)].map(([, name = ""]) => name);
  return { release: release ?? "", restarts };
});
const sections = allSections.filter(({ release }) => release !== "");

const stackFiles = { dev: "Pulumi.dev.yaml", prod: "Pulumi.prod.yaml", everything: "test/fixtures/everything.yaml" };

/** The pod templates of a render's long-running workloads, by name. */
function podTemplates(directory: string): Map<string, unknown> {
  const workloads = [...readRendered(directory, "--out").objects.values()].filter(({ kind }) =>
    ["Deployment", "StatefulSet", "DaemonSet"].includes(kind),
  );
  return new Map(workloads.map((one) => [one.metadata.name, (one["spec"] as { template: unknown }).template]));
}

/** Renders a stack file of a release with its code and with today's. @returns what restarts, with `services` for the user's own */
async function restartsOf(checkout: string, stack: string, file: string): Promise<string[]> {
  const document = parseDocument(readFileSync(file, "utf8"));
  // Istio's charts would have to be downloaded.
  if (document.getIn(["config", "quorum:mesh", "mode"]) === "install") {
    document.setIn(["config", "quorum:mesh", "mode"], "existing");
    document.deleteIn(["config", "quorum:mesh", "kiali"]);
    document.deleteIn(["config", "quorum:mesh", "external", "bank", "gateway"]);
    writeFileSync(file, document.toString());
  }
  const render = async (cwd: string, name: string): Promise<Map<string, unknown>> => {
    const out = join(checkout, `${stack}-${name}`);
    const main = existsSync(join(cwd, "engine/cli.ts")) ? "engine/cli.ts" : "src/cli/main.ts";
    await run(process.execPath, [main, "render", "--stack", stack, "--config-file", file, "--out", out], { cwd });
    return podTemplates(out);
  };
  const [before, after] = [await render(checkout, "before"), await render(packageRoot, "after")];
  expect(before.size).toBeGreaterThan(5);
  const isService = (name: string): boolean =>
    document.hasIn(["config", "quorum:services", name.replace(/-v\d.*/, "")]);
  return [...before]
    .filter(([name, template]) => !isDeepStrictEqual(template, after.get(name)))
    .map(([name]) => (isService(name) ? "services" : name));
}

it("has a section for each earlier release", () => {
  expect(sections.map(({ release }) => release)).toEqual(["8f6fe22a", "ff2fb6a", "c3725c9"]);
});

it.each(sections)("lists exactly the pod templates that have changed since $release", (section) =>
  inTemporaryDirectory(join(tmpdir(), "quorum-upgrading-"), async (checkout) => {
    checkOutRelease(checkout, section.release);
    const changed = new Set<string>();
    for (const [stack, path] of Object.entries(stackFiles)) {
      const file = join(checkout, path);
      if (existsSync(file)) for (const name of await restartsOf(checkout, stack, file)) changed.add(name);
    }
    // Readers also follow the sections above their own.
    const above = allSections.slice(0, allSections.indexOf(section)).flatMap(({ restarts }) => restarts);
    expect(section.restarts.toSorted()).toEqual([...changed].filter((name) => !above.includes(name)).sort());
  }),
);
