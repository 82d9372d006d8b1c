import { readFileSync } from "node:fs";
import { join } from "node:path";
import { runInNewContext } from "node:vm";
import ts from "typescript";
import { expect, it } from "vitest";
import { packageRoot } from "../../src/system/paths.ts";
import { blockWith } from "../support/code-blocks.ts";

/** What a program passes to Hetzner's resources and to `deploy()`. The example itself runs with the real SDK in a soak test. */
function argumentsOf(program: string): Record<string, unknown> {
  const passed: Record<string, unknown> = {};
  const resource = (type: string) =>
    function (name: string, inputs: object, options?: object) {
      passed[type] = { name, inputs, options };
      return { type, ipv4Address: `the address of the ${type}`, id: { apply: () => 1 } };
    };
  const settings: Record<string, string> = { zone: "example.com", sshKey: "laptop" };
  const modules: Record<string, object> = {
    "@pulumi/hcloud": Object.fromEntries(["Server", "Firewall", "ZoneRrset"].map((type) => [type, resource(type)])),
    "@pulumi/pulumi": {
      Config: class {
        require = (key: string) => settings[key];
      },
    },
    "quorum/stack": { deploy: (options: object) => (passed["deploy"] = options) },
  };
  const code = ts.transpile(program, { module: ts.ModuleKind.CommonJS });
  runInNewContext(`${code}\nmodule.exports();`, { module: {}, exports: {}, require: (name: string) => modules[name] });
  return JSON.parse(JSON.stringify(passed)) as Record<string, unknown>;
}

it.each(["README.md", "docs/guides/pulumi-program.md"])(
  "the program in %s is a part of examples/hetzner, and deploys to its protected server",
  (page) => {
    const shown = argumentsOf(blockWith(page, "hcloud.Server", ["ts"]));
    expect(argumentsOf(readFileSync(join(packageRoot, "examples/hetzner/index.ts"), "utf8"))).toMatchObject(shown);
    expect(shown).toMatchObject({
      Server: { options: { protect: true, ignoreChanges: ["image", "userData", "sshKeys"] } },
      deploy: { config: { controlPlane: { hosts: { "server-1": { address: "the address of the Server" } } } } },
    });
  },
);
