import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { temporaryDirectory } from "../../support/temporary-files.ts";

vi.mock(import("../../../src/cli/ci/run-quorum.ts"), { spy: true });
// An earlier file of this worker may have loaded the command without the mock.
vi.resetModules();
const commands = await import("../../../src/cli/ci/run-quorum.ts");
const { deliver } = await import("../../../src/cli/ci/deliver.ts");

const images = { web: `registry.example.com/quorum/web:1@sha256:${"a".repeat(64)}` };
const builds = { app: {} };

/** @returns each command with its stack, and the images that it was given */
function recordCommands(failing = "none"): string[] {
  const calls: string[] = [];
  vi.mocked(commands.runQuorum).mockImplementation((args) => {
    const flag = (name: string) => args.find((arg) => arg.startsWith(`--${name}=`))?.split("=")[1];
    const from = flag("images-from");
    const call = `${args[0]} ${flag("stack")}`;
    calls.push(from === undefined ? call : `${call} ${JSON.stringify(JSON.parse(readFileSync(from, "utf8")))}`);
    return Promise.resolve({
      code: call === failing ? 3 : 0,
      stdout: JSON.stringify({ outputs: { images } }),
      stderr: "",
    });
  });
  return calls;
}

const promoted = (stack: string) =>
  ["supply-chain", "up"].map((command) => `${command} ${stack} ${JSON.stringify({ images, builds })}`);

test("the first stack builds, and the others get its images once they are verified", async () => {
  const calls = recordCommands();
  const out = join(temporaryDirectory(), "images.json");
  await deliver(["dev mesh", "prod", "--out", out]);
  expect(calls).toEqual(["up dev", ...promoted("mesh"), ...promoted("prod")]);
  expect(JSON.parse(readFileSync(out, "utf8"))).toEqual({ images, builds });
});

test.each(["up mesh", "supply-chain mesh"])("after a failure of %s no later stack starts", async (failing) => {
  const calls = recordCommands(failing);
  await expect(deliver(["dev", "mesh", "prod", "kind"])).rejects.toMatchObject({
    code: 3,
    message: "the delivery stopped at stack mesh, whose error is above; deployed: dev; not started: prod and kind",
  });
  expect(calls.at(-1)).toContain(failing);
});

test("a mistake in the last stack's file stops it before the first", async () => {
  const calls = recordCommands();
  await expect(deliver(["dev", "prdo"])).rejects.toThrow("did you mean prod?");
  expect(calls).toEqual([]);
});
