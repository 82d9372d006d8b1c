import { randomInt } from "node:crypto";
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { InputError } from "../../../src/plan/util/problems.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { kubeconform } from "../../program/conformance/checkers.ts";
import { kubernetesVersions } from "../../program/conformance/schemas.ts";
import { type Json, type Mutation, mutate, mutation, neighbours, places } from "../support/config-mutations.ts";
import { objectsOf, runDeploy } from "../../support/run-program.ts";
import { runnableSections, type Sections } from "../../support/stack-sections.ts";
import { wholeConfig } from "../../support/whole-config.ts";

const runs = 500;
/** Each run draws other mutations. The seed is in the name of the test, so that a failure can be repeated. */
const seed = Number(process.env["QUORUM_SEED"] ?? randomInt(2 ** 31));
const hour = 3_600_000;

/** Whether a configuration is accepted. Otherwise it must be rejected by key, and nothing must crash. */
function isTaken(sections: Sections): boolean {
  try {
    parseConfig(sections);
    return true;
  } catch (error) {
    expect(error).toBeInstanceOf(InputError);
    const { problems } = error as InputError;
    expect(problems.length).toBeGreaterThan(0);
    for (const { key, text } of problems) {
      // A user's file, such as a dashboard, is reported by its own name.
      expect(key).toMatch(/^(quorum:|\S+\.(json|ya?ml))/);
      expect(text.length).toBeGreaterThan(10);
    }
    return false;
  }
}

/** Validates the objects of many configurations in one call, each identical object only once. */
async function expectToFit(objects: ReadonlyMap<string, KubeObject>): Promise<void> {
  for (const version of kubernetesVersions) expect(await kubeconform([...objects.values()], version)).toEqual([]);
}

describe.each(["dev", "prod"] as const)("mutated configurations of %s", (stack) => {
  test(
    `${runs} with QUORUM_SEED=${seed}: each is rejected by key, or creates objects that match the schemas; none crashes`,
    { timeout: hour },
    async () => {
      const counts = { refused: 0, taken: 0, objects: 0 };
      const distinct = new Map<string, KubeObject>();
      const startedAt = performance.now();
      const draws = await fc.sample(fc.array(mutation, { minLength: 1, maxLength: 4 }), { numRuns: runs, seed });
      for (const mutations of draws) {
        const sections = structuredClone(wholeConfig(runnableSections(stack)));
        for (const one of mutations) mutate(sections, one);
        if (!isTaken(sections)) {
          counts.refused++;
          continue;
        }
        counts.taken++;
        const objects = await made(sections, stack, mutations);
        counts.objects += objects.length;
        for (const object of objects) distinct.set(JSON.stringify(object), object);
      }
      const seconds = Math.round((performance.now() - startedAt) / 1000);
      console.log(
        `${stack}: ${counts.refused} refused, ${counts.taken} taken, ${counts.objects} objects (${distinct.size} distinct), ${seconds} s`,
      );
      expect(counts.refused).toBeGreaterThan(0);
      expect(counts.taken).toBeGreaterThan(runs / 100);
      await expectToFit(distinct);
    },
  );
});

async function made(sections: Sections, stack: string, mutations: readonly Mutation[]): Promise<KubeObject[]> {
  try {
    return objectsOf(await runDeploy(sections, stack), stack);
  } catch (error) {
    throw new Error(`taken, but the program fails on it: ${JSON.stringify(mutations)}`, { cause: error });
  }
}

describe("no key is silently ignored", () => {
  test("changing any leaf that can have another value changes a resource or an output", { timeout: hour }, async () => {
    const whole = wholeConfig(runnableSections("dev"));
    const seen = async (sections: Sections) => {
      const { resources, outputs } = await runDeploy(sections);
      return JSON.stringify([resources, outputs]);
    };
    const before = await seen(whole);
    const dropped: string[] = [];
    let changed = 0;
    for (const path of places(whole)) {
      const value = path.reduce((at: Json, key) => (at as Record<string, Json>)[key], whole);
      for (const other of neighbours(value)) {
        const sections = structuredClone(whole);
        const parent = path.slice(0, -1).reduce((at: Json, key) => (at as Record<string, Json>)[key], sections as Json);
        (parent as Record<string, Json>)[path.at(-1) ?? ""] = other;
        if (!isTaken(sections)) continue;
        if ((await seen(sections)) === before) dropped.push(path.join("."));
        else changed++;
        break;
      }
    }
    console.log(`${changed} leaves change something; ${dropped.length} do not`);
    // Only checks read these: the validation of stacks that are not local, and the policy.
    expect(dropped).toEqual([
      "services.pay.route.fault.inProduction",
      "policy.exceptions.0.object",
      "policy.exceptions.0.reason",
    ]);
    expect(changed).toBeGreaterThan(100);
  });
});
