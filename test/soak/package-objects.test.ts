import { cpSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Installed, installLibrary, rendered, repositoryWith, root } from "../tools/package/installed.ts";

let installed: Installed;
beforeAll(async () => {
  installed = await installLibrary();
});
afterAll(() => installed.remove());

/** Prints the URNs of a stack, with the code in a directory. */
const printUrns = `const [code, ending, stack] = process.argv.slice(2);
const load = (name) => import(code + "/" + name + ending);
await load("components/node-20");
const { workspace } = await load("src/engine/stack-file/load-stack");
const config = (await load("src/config/offline")).offline((await load("src/engine/stack-file/read-stack")).readStack(workspace, { stack, secrets: "placeholder" }));
const program = (await load("src/engine/runtime/entry-point")).programFile(workspace);
const { placeholderProviders } = await load("src/engine/runtime/render-program");
const { resources } = await (await load("src/engine/runtime/session")).evaluateWith({ config, program, log() {}, leaveOut() {}, skip() {} }, placeholderProviders, true);
console.log(resources.map(({ urn }) => urn).sort().join("\\n"));
`;

test.each(["dev", "prod"])(
  "stack %s has the same URNs and objects from the package as from the checkout",
  async (stack) => {
    const copy = await repositoryWith(installed, "quorum", {
      "urns.mjs": printUrns,
      "package.json": '{ "type": "module" }',
    });
    for (const path of [...globSync(`{Pulumi,cluster}*.yaml`, { cwd: root }), "app"])
      cpSync(join(root, path), join(copy.directory, path), {
        recursive: true,
        filter: (file) => !file.includes("node_modules"),
      });
    copy.write({
      "Pulumi.yaml": copy.read("Pulumi.yaml").replace("main: index.ts", "main: index.js"),
      "index.js": readFileSync(join(root, "index.ts"), "utf8").replace("./src/program/deploy.ts", "quorum/stack"),
    });
    await copy.shell(`node $QUORUM render --stack ${stack} --out ../package`);
    await copy.shell(`${process.execPath} ${root}/src/cli/main.ts render --stack ${stack} --out ../checkout`);
    const ofCheckout = rendered(join(copy.directory, "../checkout"));
    expect(Object.keys(ofCheckout).length).toBeGreaterThan(100);
    expect(rendered(join(copy.directory, "../package"))).toEqual(ofCheckout);
    const urns = await copy.shell(`${process.execPath} urns.mjs ${root} .ts ${stack}`);
    expect(urns).toContain(`urn:pulumi:${stack}::quorum::`);
    expect(await copy.shell(`node urns.mjs ${installed.library} .js ${stack}`)).toBe(urns);
  },
);
