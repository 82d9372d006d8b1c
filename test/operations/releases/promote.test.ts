import { join } from "node:path";
import { expect, test } from "vitest";
import { readOptions } from "../../../src/cli/options/options.ts";
import { buildSettings } from "../../../src/operations/releases/build-settings.ts";
import { promoteImages } from "../../../src/operations/releases/promote.ts";
import { Stack } from "../../../src/engine/stack-file/load-stack.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const digest = `sha256:${"a".repeat(64)}`;

/** Promotes an image that has the settings `theirs` to a stack that builds it with `ours`. @returns what is printed */
async function promote(theirs: object | undefined, ours: object): Promise<string> {
  const config = {
    "quorum:platform": "shared",
    "quorum:controlPlane": { mode: "existing", context: "none" },
    // An image in a registry that this machine cannot reach is accepted.
    "quorum:images": { registry: "localhost:1", digests: "allowed", builds: { web: { context: "app", ...ours } } },
    "quorum:monitoring": { prometheus: { enabled: false } },
  };
  const builds = theirs && buildSettings({ web: { context: "app", ...theirs } });
  const { root } = temporaryWorkspace({
    "stack.yaml": JSON.stringify({ config }),
    "dev.json": JSON.stringify({ images: { web: `localhost:1/quorum/web@${digest}` }, builds }),
  });
  const options = readOptions("up", ["--stack", "live", "--images-from", join(root, "dev.json")]);
  const stack = new Stack({ stack: "live", configFile: join(root, "stack.yaml") });
  const lines: string[] = [];
  const run = await promoteImages(
    { options, stack, log: (line) => void lines.push(line) },
    options["images-from"] ?? "",
  );
  expect(run.stack.config().images.builds["web"]?.digest).toBe(digest);
  return lines.join("\n");
}

const url = (stack: string) => ({ args: { API_URL: `https://${stack}.example.com` } });

test.each<[object, object, RegExp]>([
  [url("dev"), url("live"), /args\.API_URL is "https:..live.*built with "https:..dev.*npx quorum up --stack live/],
  [{}, url("live"), /args\.API_URL is .*, but the image of \S+ is built without it/],
  [url("dev"), {}, /args\.API_URL is missing/],
  [{ target: "development" }, {}, /web\.target is missing/],
  [{}, { dockerfile: "app/Dockerfile.live" }, /web\.dockerfile is/],
  [{ append: ["COPY . /app"] }, {}, /web\.append is missing/],
])("an image that is built with %j does not replace one with %j", async (theirs, ours, message) => {
  await expect(promote(theirs, ours)).rejects.toThrow(message);
});

test.each<[object, object]>([
  [{ args: { A: 1, B: "b" } }, { args: { B: "b", A: "1" } }],
  [{ dockerfile: "./app/Dockerfile", cacheFrom: ["a"] }, {}],
  [{ args: { NPM_TOKEN: "one" } }, { args: { NPM_TOKEN: "two" } }],
  [{ args: { LICENSE: "one" } }, { args: { LICENSE: { secure: "unset" } } }],
])("an image that is built with %j replaces one with %j", async (theirs, ours) => {
  expect(await promote(theirs, ours)).not.toContain("warning");
});

test("the settings have no secret", () => {
  const args = { NPM_TOKEN: "hidden", INDEX: "https://ci:hidden@pypi.example.com" };
  expect(JSON.stringify(buildSettings({ web: { context: "app", args } }))).not.toContain("hidden");
});

test("a file of an earlier release has no settings, and is accepted with a warning", async () => {
  expect(await promote(undefined, url("live"))).toContain("build arguments are not compared");
});
