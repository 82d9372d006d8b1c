import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { meshedObjects } from "../../support/meshed-stack.ts";

const istioctl = binaryPath("istioctl", "istioctl");
const directory = mkdtempSync(join(tmpdir(), "mesh-analysis-"));
afterAll(() => rmSync(directory, { recursive: true }));

function analyze(objects: readonly KubeObject[]): string {
  const file = join(directory, "objects.yaml");
  writeFileSync(file, objects.map((object) => stringify(object)).join("---\n"));
  try {
    const found = execFileSync(
      istioctl,
      ["analyze", "--use-kube=false", "--all-namespaces", "--failure-threshold", "Info", file],
      {
        encoding: "utf8",
        stdio: "pipe",
      },
    );
    return found.trim();
  } catch (error) {
    return (error as { stdout: string }).stdout.trim();
  }
}

describe.each(["dev", "prod"] as const)("istioctl, on stack %s with a mesh", (stack) => {
  let objects: KubeObject[];
  beforeAll(async () => {
    objects = await meshedObjects(stack);
  });

  it("finds nothing", () => {
    const kinds = new Set(objects.map(({ kind }) => kind));
    for (const kind of ["VirtualService", "DestinationRule", "ServiceEntry", "Sidecar", "Gateway", "Telemetry"])
      expect(kinds).toContain(kind);
    expect(analyze(objects)).toBe("");
  });

  it("finds a route to a subset that does not exist", () => {
    const broken = objects.filter(({ kind }) => kind !== "DestinationRule");
    expect(analyze(broken)).toMatch(/IST0101|Referenced host\+subset/);
  });
});
