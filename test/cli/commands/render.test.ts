import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { render } from "../../../src/cli/commands/render.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

test.each([
  ["a secret", "{ image: nginx:1.29, secrets: { env: { API_KEY: { secure: unset } } } }", 1],
  ["an image that the stack builds", "{ image: shop, port: 8080 }", 1],
  ["neither, but a string of the user", '{ image: nginx:1.29, config: { a.txt: "unset:services" } }', 0],
])("render warns against applying its output only if it has placeholders: %s", async (_title, web, objects) => {
  const directory = temporaryDirectory();
  const file = join(directory, "stack.yaml");
  writeFileSync(
    file,
    `config:
  quorum:controlPlane: { mode: existing, context: my-eks }
  quorum:platform: shared
  quorum:images: { registry: registry.example.com, digests: allowed, builds: { shop: { context: app } } }
  quorum:services: { web: ${web} }
`,
  );
  const written = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    vi.spyOn(process[stream], "write").mockImplementation((text) => Boolean((written[stream] += String(text))));
  await render(["--stack", "x", "--config-file", file, "--out", join(directory, "out")]).finally(() =>
    vi.restoreAllMocks(),
  );
  expect(written.stdout).toMatch(/rendered to/);
  expect(written.stdout).not.toContain("placeholder");
  const warning = `warning: do not apply these manifests: ${objects} object with placeholders (unset:… or sha256:000…) for secrets or image digests; deploy with npx quorum up, or render with --for\n`;
  expect(written.stderr).toBe(`stack x on context my-eks\n${objects === 0 ? "" : warning}`);
});

/** Renders a stack with these sections. @returns the directory of its files */
async function rendered(images: object = {}, sections: object = {}): Promise<string> {
  const directory = temporaryDirectory();
  const [file, out] = [join(directory, "stack.yaml"), join(directory, "out")];
  const config = {
    "quorum:controlPlane": { mode: "existing", context: "my-eks" },
    "quorum:platform": "shared",
    "quorum:images": { registry: "registry.example.com", ...images },
    ...sections,
  };
  writeFileSync(file, JSON.stringify({ config }));
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  await render(["--stack", "x", "--config-file", file, "--out", out]).finally(() => vi.restoreAllMocks());
  return out;
}

test("a render for review has numbered files in one directory, and an index", async () => {
  const out = await rendered();
  const [marker = "", ...files] = readdirSync(out).sort();
  expect(marker).toBe(".quorum-render");
  expect(files.slice(0, 2)).toEqual(["001-namespace-apps.yaml", "002-namespace-monitoring.yaml"]);
  const kept = ["/Namespace||monitoring"];
  const text = readFileSync(join(out, marker), "utf8");
  expect(text).toBe(`${JSON.stringify({ stack: "x", files, protected: kept, retained: kept }, null, 2)}\n`);
});

test("an image that a command builds has the same placeholder as any other", async () => {
  const builds = { shop: { context: "app", append: ["USER 7"] } };
  const out = await rendered({ builds }, { "quorum:services": { web: { image: "shop" } } });
  const deployment = readdirSync(out).find((name) => name.endsWith("deployment-apps-web.yaml")) ?? "";
  expect(readFileSync(join(out, deployment), "utf8")).toMatch(
    /image: "?registry.example.com\/quorum\/shop\S*@sha256:0{64}/,
  );
});
