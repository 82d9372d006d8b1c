import { cpSync, globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Installed, installLibrary, rendered, repositoryWith, root } from "../../tools/package/installed.ts";

let installed: Installed;
beforeAll(async () => {
  installed = await installLibrary();
});
afterAll(() => installed.remove());

/** The end of a program, which writes the URNs that the direct engine's monitor has got to the file in `URNS`. */
const writeUrns = `
import { writeFileSync } from "node:fs";
import { runtime } from "@pulumi/pulumi";
const { resources } = runtime.getMonitor();
process.on("exit", () => writeFileSync(process.env.URNS, [...resources.keys()].sort().join("\\n")));
`;

test.each(["dev", "prod"])(
  "stack %s has the same URNs and objects from the package as from the checkout",
  async (stack) => {
    const copy = await repositoryWith(installed, "quorum", { "package.json": '{ "type": "module" }' });
    for (const path of [...globSync(`{Pulumi,cluster}*.yaml`, { cwd: root }), "app"])
      cpSync(join(root, path), join(copy.directory, path), {
        recursive: true,
        filter: (file) => !file.includes("node_modules"),
      });
    const program = (from: string) =>
      readFileSync(join(root, "index.ts"), "utf8").replace("./src/program/deploy.ts", from) + writeUrns;
    copy.write({
      "Pulumi.yaml": copy.read("Pulumi.yaml").replace("main: main.js", "main: index.js"),
      "index.js": program("quorum/stack"),
    });
    await copy.shell(`URNS=../package.urns node $QUORUM render --stack ${stack} --out ../package`);
    // The checkout itself would render its own project, with its own owner.
    await copy.shell(`mkdir ../source && cp -r ${root}/{src,components,policy,data,docs,package.json} ../source
      ln -s ${root}/node_modules ../source`);
    copy.write({ "index.js": program("../source/src/program/deploy.ts") });
    await copy.shell(
      `URNS=../checkout.urns ${process.execPath} ../source/src/cli/main.ts render --stack ${stack} --out ../checkout`,
    );
    const ofCheckout = rendered(join(copy.directory, "../checkout"));
    expect(Object.keys(ofCheckout).length).toBeGreaterThan(100);
    expect(rendered(join(copy.directory, "../package"))).toEqual(ofCheckout);
    const urns = copy.read("../checkout.urns");
    expect(urns).toContain(`urn:pulumi:${stack}::quorum::`);
    expect(copy.read("../package.urns")).toBe(urns);
  },
);
