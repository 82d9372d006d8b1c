import { cpSync, readFileSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { notedOwner } from "../../src/config/owner-note.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { runGit } from "../../src/system/run.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { runCommand } from "../support/commands/run-command.ts";

const project = "name: quorum\nruntime: nodejs\nmain: index.ts\n";

function writeStack(root: string, controlPlane: object): void {
  const config = {
    "quorum:controlPlane": controlPlane,
    "quorum:platform": "shared",
    "quorum:images": { registry: "registry.example.com" },
    "quorum:services": {},
    "quorum:monitoring": { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  };
  writeFileSync(join(root, "Pulumi.dev.yaml"), stringify({ config }));
}

async function run(root: string, line: string) {
  const args = [...line.split(" "), "--context=test", "--engine=direct"];
  const { code, stdout, stderr } = await runCommand(args, { root });
  return { code, text: stdout + stderr, project: readFileSync(join(root, "Pulumi.yaml"), "utf8") };
}

/** Prints the owner of a program that Pulumi runs, without and with one in Pulumi.yaml. It never calls its engine. */
const underPulumi = `
const { runtime } = await import("@pulumi/pulumi");
const { preparePlainPulumi } = await import("./src/program/plain-pulumi.ts");
for (const config of [{}, { "quorum:owner": "team-2" }]) {
  runtime.setAllConfig(config);
  preparePlainPulumi("dev");
  console.log(runtime.allConfig()["quorum:owner"]);
}`;

test("a clone of quorum owns its local stack without a change of Pulumi.yaml", async () => {
  const directory = temporaryDirectory();
  const [clone, other] = [join(directory, "clone"), join(directory, "other")];
  for (const name of ["src", "components", "policy", "data", "index.ts", "package.json", ".gitignore"])
    cpSync(join(packageRoot, name), join(clone, name), {
      recursive: true,
      filter: (path) => !path.includes("dashboards-ui"),
    });
  symlinkSync(join(packageRoot, "node_modules"), join(clone, "node_modules"));
  writeFileSync(join(clone, "Pulumi.yaml"), project);
  writeStack(clone, { mode: "kubeadm", local: true });
  await runGit(clone, ["init"]);
  await runGit(clone, ["add", "."]);
  await fakeKubectl();

  const started = await run(clone, "start");
  expect(started, started.text).toMatchObject({ code: 0, project });
  const owner = notedOwner(clone) ?? "none";
  expect(await runGit(clone, ["ls-files", "--modified", "--others", "--exclude-standard"])).toBe("");
  const env = { PULUMI_NODEJS_ENGINE: `unix:${join(directory, "engine.sock")}` };
  const program = await runProcess(process.execPath, ["--input-type=module", "--eval", underPulumi], {
    cwd: clone,
    env,
  });
  expect(program.stdout, program.stderr).toBe(`${owner}\nteam-2\n`);

  // Other clones may deploy a stack that is not local, so they need the same ID.
  writeStack(clone, { mode: "existing", context: "test" });
  const withOwner = `${project}config:\n  quorum:owner: ${owner}\n`;
  expect(await run(clone, "up")).toMatchObject({ code: 0, project: withOwner });

  // Another directory is another clone, even with a copy of .quorum.
  renameSync(clone, other);
  writeFileSync(join(other, "Pulumi.yaml"), project);
  writeStack(other, { mode: "kubeadm", local: true });
  const refused = await run(other, "start");
  expect(refused).toMatchObject({ code: 1, project });
  expect(refused.text).toContain(`if ${owner} is this repository's ID`);

  // The ID in Pulumi.yaml counts, and not the one that the refused run has noted.
  writeFileSync(join(other, "Pulumi.yaml"), withOwner);
  expect(await run(other, "start")).toMatchObject({ code: 0, project: withOwner });
});
