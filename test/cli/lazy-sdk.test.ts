import { execFileSync } from "node:child_process";
import { expect, test } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";

test("the SDK's function serialization and Automation API are loaded on first use, and work", () => {
  const program = `
    import { createRequire } from "node:module";
    await import("./src/cli/lazy-sdk.ts");
    const { automation, runtime } = await import("@pulumi/pulumi");
    const { cache } = createRequire(process.cwd() + "/");
    const loaded = () => ["normalize-package-data", "typescript", "execa"].map((name) => Object.keys(cache).some((file) => file.includes("/" + name + "/")));
    const before = loaded();
    const { text } = await runtime.serializeFunction(() => "from afar");
    const paths = await runtime.computeCodePaths({ extraExcludePackages: [] });
    if (typeof automation.LocalWorkspace.create !== "function") process.exit(1);
    console.log(JSON.stringify({ before, after: loaded(), text, paths: paths.size > 0 }));`;
  const output = execFileSync(process.execPath, ["--input-type=module", "--eval", program], {
    cwd: packageRoot,
    stdio: "pipe",
  });
  const { text, ...rest } = JSON.parse(output.toString()) as { text: string };
  expect(rest).toEqual({ before: [false, false, false], after: [true, true, true], paths: true });
  expect(text).toContain("from afar");
});
