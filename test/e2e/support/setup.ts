import { globSync, readFileSync, writeFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { chooseRelease } from "../../../src/local/choose-release.ts";
import { existingHosts, hostState } from "../../../src/local/hosts.ts";
import { ensureLayers, imagesToBuild, partsOf } from "../../../src/local/local-images.ts";
import { localRequirements } from "../../../src/local/requirements.ts";
import { findBrowser } from "../../../tools/docs/browser.ts";
import { ensurePackages, install } from "../../../src/local/packages.ts";
import { allowCompiling } from "../../../src/local/toolchain/compiling.ts";
import { ensureParts, hostParts } from "../../../src/local/toolchain/programs.ts";
import { toolPath } from "../../../src/local/tools.ts";
import { stateDir } from "../../../src/system/paths.ts";
import { installTestTools } from "../../support/test-tools.ts";
import { ensureRestic } from "../../support/real-restic.ts";
import { kubernetesVersions, schemaLocation } from "../../program/conformance/schemas.ts";
import { asTyped, kubectl, type KubernetesObject, startRecord, type StartRecord } from "./quorum.ts";
import { serverImages } from "./rented/server-images.ts";
import { serverImage } from "./rented/servers.ts";
import { packageArchive } from "../../support/package-archive.ts";

/** Set for the projects of a run that deploys stack dev itself. */
export const wholeRun = "QUORUM_TEST_WHOLE_RUN";

const write = (text: string) => process.stderr.write(text);
const log = (line: string) => write(`${line}\n`);

async function installAll(): Promise<void> {
  await ensurePackages(log);
  await installTestTools(log);
  // For tests that open web pages.
  await install(() => (findBrowser() === undefined ? ["chromium"] : []), log);
}

/** Adds the helm that users get to the PATH, where the tests look for it. */
async function provideHelm(): Promise<void> {
  process.env["PATH"] = `${process.env["PATH"] ?? ""}${delimiter}${dirname(await toolPath("helm"))}`;
}

/**
 * Builds every binary of the run: a first build exceeds a test's timeout, and a cluster that waits for the compiler
 * takes CPU time from it.
 */
export async function prepare(): Promise<void> {
  // Also for the commands that the tests run: they deploy stacks with images that stack dev does not have.
  allowCompiling();
  await chooseRelease(log);
  await provideHelm();
  const { images } = localRequirements(loadStack("dev"), "dev");
  const parts = new Set([
    ...hostParts,
    // Integration tests check generated files with these.
    ...(["opentelemetry-collector", "prometheus", "alertmanager", "victoria-logs"] as const),
    ...partsOf(await imagesToBuild([...images, ...serverImages()])),
    ...(["gitleaks", "kubeconform", "actionlint", "pebble", "versitygw", "containerd"] as const),
  ]);
  // Compiling needs none of the packages.
  await Promise.all([
    installAll()
      .then(() => ensureLayers(images, log))
      .then(fetchForChecks)
      .then(serverImage)
      .then(packageArchive)
      // Only this build needs packages: a C compiler and headers.
      .then(() => ensureParts(["runc"], log)),
    ensureParts([...parts], log),
  ]);
}

async function fetchForChecks(): Promise<void> {
  await ensureRestic(log);
  for (const version of kubernetesVersions) await schemaLocation(version);
}

/** Deploys stack dev with the README's command, once for the whole run. */
export async function startDevStack(): Promise<void> {
  // The tests' own stacks keep their records, but the cluster may have been created again.
  for (const name of globSync("cluster.*.yaml", { cwd: stateDir })) {
    const file = join(stateDir, name);
    writeFileSync(file, readFileSync(file, "utf8").replace(/^id: .*\n/m, ""));
  }
  const wasRunning = existingHosts().some((name) => hostState(name) === "running");
  const began = Date.now();
  const started = await asTyped(["start"], {}, write);
  const pods = started.code === 0 ? await podsSince(began) : [];
  writeFileSync(startRecord, JSON.stringify({ started, pods, wasRunning } satisfies StartRecord));
  if (started.code !== 0) throw new Error(`npm start ended with ${started.code}\n${started.stdout}\n${started.stderr}`);
}

async function podsSince(time: number): Promise<KubernetesObject[]> {
  const answer = await kubectl(["get", "pods", "--all-namespaces", "--output", "json"]);
  const { items } = JSON.parse(answer) as { items: KubernetesObject[] };
  return items.filter(({ metadata }) => Date.parse(metadata.creationTimestamp) >= time);
}

/** If vitest runs this project alone, the stack has not been deployed yet. */
export default async function setup(): Promise<void> {
  if (process.env[wholeRun] === "1") return;
  await prepare();
  await startDevStack();
}
