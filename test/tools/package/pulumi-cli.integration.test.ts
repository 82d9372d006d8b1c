import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { pathToFileURL } from "node:url";
import { LocalWorkspace, PulumiCommand } from "@pulumi/pulumi/automation/index.js";
import { afterAll, beforeAll, expect, test } from "vitest";
import { findProgram } from "../../../src/local/packages.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { type Installed, installLibrary } from "./installed.ts";

/** Installed, or built by an end-to-end test: that takes ten minutes. */
const pulumi = [findProgram("pulumi"), binaryPath("pulumi", "pulumi")].find(
  (path) => path !== undefined && existsSync(path),
);
if (pulumi === undefined) console.log("the examples do not run with the Pulumi CLI, which is not installed");

let installed: Installed;
let provider: ChildProcess;
let port: string;
const home = mkdtempSync(join(tmpdir(), "pulumi-home-"));

beforeAll(async () => {
  if (pulumi === undefined) return;
  installed = await installLibrary();
  // Where the automation API expects it.
  mkdirSync(join(home, "bin"));
  symlinkSync(pulumi, join(home, "bin", "pulumi"));
  const child = spawn(process.execPath, [join(import.meta.dirname, "fake-provider.ts")], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  provider = child;
  for await (const line of createInterface({ input: child.stdout })) {
    port = line;
    break;
  }
});
afterAll(() => {
  rmSync(home, { recursive: true, force: true });
  if (pulumi === undefined) return;
  provider.kill();
  installed.remove();
});

test.skipIf(pulumi === undefined).each(["service", "shop", "control-plane"])(
  "%s runs with the Pulumi CLI, and changes nothing the second time",
  async (name) => {
    let runs = 0;
    const program = async () => {
      const url = pathToFileURL(join(installed.directory, name, "index.ts"));
      return { ...((await import(/* @vite-ignore */ `${url.href}?run=${runs++}`)) as object) };
    };
    const stack = await LocalWorkspace.createStack(
      { projectName: name, stackName: "test", program },
      {
        pulumiCommand: await PulumiCommand.get({ root: home }),
        projectSettings: { name, runtime: "nodejs", backend: { url: pathToFileURL(home).href } },
        envVars: {
          PULUMI_HOME: home,
          PULUMI_CONFIG_PASSPHRASE: "test",
          PULUMI_SKIP_UPDATE_CHECK: "true",
          PULUMI_DEBUG_PROVIDERS: `kubernetes:${port},command:${port}`,
        },
      },
    );
    await stack.setAllConfig({ password: { value: "p", secret: true }, sshKey: { value: "k", secret: true } });
    const { create = 0 } = (await stack.preview()).changeSummary;
    expect((await stack.up()).summary.resourceChanges).toEqual({ create });
    expect((await stack.up()).summary.resourceChanges).toEqual({ same: create });
  },
);
