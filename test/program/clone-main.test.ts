import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { hasOwnCode, programFile, readProjectFile } from "../../src/program/project/entry-point.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

const clone = { root: packageRoot, stateDir: "" };
const main = String(readProjectFile(clone).main);

/** What Pulumi's SDK makes of `main` in a clone with this index.ts: its outputs, or the line of a RunError. */
async function load(version: string, index: string): Promise<string> {
  const files = { [main]: readFileSync(join(packageRoot, main), "utf8"), "index.ts": index };
  const { root } = temporaryWorkspace({ ...files, "package.json": '{ "type": "module" }' });
  symlinkSync(join(packageRoot, "node_modules"), join(root, "node_modules"));
  const script = `const { RunError } = await import("@pulumi/pulumi");
Object.defineProperty(process.versions, "node", { value: "${version}" });
console.log(await import("./${main}").then((all) => JSON.stringify(all.default), (error) => RunError.isInstance(error) && error.message));`;
  return (await runProcess(process.execPath, ["--input-type=module", "-e", script], { cwd: root })).stdout;
}

it.each(["20.19.0", "24.21.0"])(
  "on Node %s, Pulumi gets one line with the Node that a clone needs",
  async (version) => {
    expect(await load(version, "export const urls = {};")).toMatch(
      /^node is 2.*need 26 or newer.*npx -c "pulumi up"\n$/,
    );
  },
);

it.each(['export const urls: object = { web: "u" };', 'export default { urls: { web: "u" } };'])(
  "on Node 26, Pulumi gets the outputs of %s",
  async (index) => {
    expect(await load("26.0.0", index)).toBe('{"urls":{"web":"u"}}\n');
  },
);

it("index.ts stays the clone's program, and the main.js of another project is its own", () => {
  expect([programFile(clone), hasOwnCode(clone)]).toEqual([join(packageRoot, "index.ts"), false]);
  const other = temporaryWorkspace({ "Pulumi.yaml": "name: shop\nmain: main.js\n", "main.js": "", "index.ts": "" });
  expect(programFile(other)).toMatch(/main\.js$/);
});
