import { randomUUID } from "node:crypto";
import { existsSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { readOptions } from "../../src/cli/options/options.ts";
import { toolPath } from "../../src/local/tools.ts";
import { attempt, shellQuote } from "../../src/plan/util/index.ts";
import { findPulumi } from "../../src/program/project/find-pulumi.ts";
import { printLine, printToStderr } from "../../src/system/output.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { refuseIfInterrupted, runProcess } from "../../src/system/process.ts";
import { canPrompt, confirm } from "../../src/system/prompt.ts";
import { run } from "../../src/system/run.ts";
import {
  type Proof,
  proofKubectl,
  proofNamespaces,
  proofVariable,
  withFileBackend,
} from "../../test/e2e/support/proof.ts";
import { repeatDuring } from "../../test/e2e/support/repeat-during.ts";
import { maintainerCommands } from "../command-table.ts";
import { type Report, runProject } from "../run-project.ts";
import { Observer } from "./observer.ts";
import { containerCheck, type Findings, hasPassed, type Phase, proofPage } from "./page.ts";
import { changesOf, checkTarget, readTarget, remainingNamespaces, untestedBy } from "./target.ts";

const sampleMilliseconds = 10_000;

/** `npm run prove`: runs one of CI's two stories on the caller's cluster or server, and prints a page about it. */
export async function main(argv: string[]): Promise<number> {
  const options = readOptions("prove", argv, maintainerCommands.prove);
  const target = readTarget(options);
  const proof = { ...target, directory: realpathSync(mkdtempSync(join(tmpdir(), "quorum-proof-"))) };
  let isRemoved = true;
  try {
    await checkTarget(proof);
    const versions = await readVersions();
    for (const line of changesOf(proof)) printToStderr(line);
    if (!options.yes && !canPrompt()) throw new Error("not confirmed, so nothing was changed; add --yes");
    if (!options.yes) await confirm();
    writeFileSync(join(proof.directory, "passphrase"), randomUUID());
    const namespaces = proof.host === undefined ? Object.values(proofNamespaces) : undefined;
    const observer = new Observer((args) => proofKubectl(proof, args), namespaces);
    isRemoved = false;
    const story = await repeatDuring(
      () => runStory(proof),
      sampleMilliseconds,
      () => observer.sample(),
    );
    const phases = [...story, containerCheck(observer.containers)];
    if (proof.host === undefined) {
      isRemoved = await removeStack(proof);
      phases.push({ title: "the stack is removed", result: isRemoved ? "passed" : "FAILED" });
    } else printToStderr(`${proof.directory} has the server's project and secrets; delete it with the server`);
    refuseIfInterrupted();
    const findings: Findings = {
      target: proof.host === undefined ? "a context" : "a new server",
      versions: { ...versions, nodes: observer.nodeVersions.join("; ") },
      phases,
      containers: observer.containers,
      untested: untestedBy(proof),
    };
    const page = proofPage(findings, new Date());
    printLine(`\n${page}`);
    if (options.out !== undefined) writeFileSync(options.out, page);
    return hasPassed(findings) ? 0 : 1;
  } finally {
    if (isRemoved) rmSync(proof.directory, { recursive: true, force: true });
  }
}

async function readVersions(): Promise<Record<string, string>> {
  const firstLine = async (program: string, ...args: string[]): Promise<string> =>
    (await run(program, args, { cwd: packageRoot })).trim().split("\n", 1).join("");
  const { version } = JSON.parse(readFileSync(join(packageRoot, "package.json"), "utf8")) as { version: string };
  return {
    quorum: `${version}, at ${await firstLine("git", "describe", "--always", "--dirty", "--exclude=*")}`,
    Node: `${process.version}, ${process.platform}, ${process.arch}`,
    Pulumi: await firstLine(findPulumi() ?? "pulumi", "version"),
    Docker: await firstLine(await toolPath("docker"), "--version"),
  };
}

/** @returns a phase for each test of the story, and one more if the story has failed outside of them */
async function runStory(proof: Proof): Promise<Phase[]> {
  const [project, story] = ["changes", proof.host === undefined ? "readme" : "server"];
  const variables = { [proofVariable]: JSON.stringify(proof) };
  const { failed } = await runProject(project, proof.directory, [`test/e2e/${story}.test.ts`], false, variables);
  const report = attempt(() => JSON.parse(readFileSync(join(proof.directory, `${project}.json`), "utf8")) as Report);
  const phases = (report?.testResults[0]?.assertionResults ?? []).map(({ fullName, status, duration }): Phase => {
    if (status !== "passed" && status !== "failed") return { title: fullName, result: "not run" };
    return { title: fullName, result: status === "passed" ? status : "FAILED", seconds: (duration ?? 0) / 1000 };
  });
  const isExplained = phases.length > 0 && (failed === 0 || phases.some(({ result }) => result === "FAILED"));
  return isExplained ? phases : [{ title: "quorum is built and installed", result: "FAILED" }, ...phases];
}

/** Removes what the story has deployed to a context, also after Ctrl-C. @returns whether nothing of it is left */
async function removeStack(proof: Proof): Promise<boolean> {
  const cwd = join(proof.directory, "hello/deploy");
  const [env, command] = [withFileBackend(proof), ["--no", "quorum", "down", "--yes", "--delete-data"]];
  if (!existsSync(join(cwd, "Pulumi.dev.yaml"))) return true;
  const { code } = await runProcess("npx", command, { cwd, env, inherit: true, evenIfInterrupted: true });
  const remaining = await remainingNamespaces(proof).catch(() => undefined);
  if (code === 0 && remaining?.length === 0) return true;
  const login = ["PULUMI_BACKEND_URL", "PULUMI_CONFIG_PASSPHRASE_FILE"].map(
    (name) => `${name}=${shellQuote(env[name] ?? "")}`,
  );
  printToStderr(
    `the stack may still run; remove it: cd ${shellQuote(cwd)} && ${login.join(" ")} npx ${command.join(" ")}`,
  );
  return false;
}
