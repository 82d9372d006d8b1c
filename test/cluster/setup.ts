import { writeFileSync } from "node:fs";
import { chooseRelease, compileVariable } from "../../local/choose-release.ts";
import { madeHosts, hostState } from "../../local/hosts.ts";
import { ensureImages } from "../../local/local-images.ts";
import { findBrowser } from "../../engine/documents/browser.ts";
import { ensureCheckers, ensurePackages, install } from "../../local/packages.ts";
import { ensureParts, fetchPart } from "../../local/toolchain/programs.ts";
import { ensureEnvoy } from "../real-envoy.ts";
import { kubernetesVersions, schemaLocation } from "../conformance/schemas.ts";
import { quorum, startRecord, type StartRecord } from "./quorum.ts";

/** Set for the projects of a run that deploys stack dev itself. */
export const wholeRun = "QUORUM_TEST_WHOLE_RUN";

const say = (text: string) => process.stderr.write(text);
const sayLine = (line: string) => say(`${line}\n`);

async function installAll(): Promise<void> {
  await ensurePackages(sayLine);
  await ensureCheckers(sayLine);
  // For tests that open web pages.
  await install(() => (findBrowser() === undefined ? ["chromium"] : []), sayLine);
}

/**
 * Builds the cluster binaries; unit tests check generated files with some of them, such as kubeadm and promtool. A
 * first build exceeds a test's timeout.
 */
export async function prepare(): Promise<void> {
  await chooseRelease(sayLine);
  const monitoring = ["prometheus", "alertmanager", "victoria-logs", "opentelemetry-collector"] as const;
  // Compiling needs none of the packages.
  await Promise.all([installAll(), ensureParts(["kubernetes", "registry", "etcd", ...monitoring], sayLine)]);
}

/** Builds the other binaries that check generated files. */
export async function prepareChecks(): Promise<void> {
  const checks = ["kubeconform", "kube-score", "cyclonus", "helm", "actionlint", "gitleaks"] as const;
  await ensureParts(checks, sayLine);
  // Like Kubernetes, it is only compiled on request, as CI does: that takes three minutes.
  if (process.env[compileVariable] === "1") await ensureParts(["istioctl"], sayLine);
  else if (!(await fetchPart("istioctl", sayLine)))
    sayLine("istioctl cannot be downloaded, so its tests are skipped; to compile it: npm run check -- mesh");
  // Without it, the tests that need it are skipped, like others whose binaries are missing.
  await ensureEnvoy().catch((error: unknown) => sayLine(`no Envoy for the unit tests: ${(error as Error).message}`));
  for (const version of kubernetesVersions) await schemaLocation(version);
}

/** Deploys stack dev with the README's command, once for the whole run, and builds additional images for the tests. */
export async function bringUp(): Promise<void> {
  const wasRunning = madeHosts().some((name) => hostState(name) === "running");
  const started = await quorum(["start"], {}, say);
  writeFileSync(startRecord, JSON.stringify({ started, wasRunning } satisfies StartRecord));
  if (started.code !== 0) throw new Error(`npm start ended with ${started.code}\n${started.stdout}\n${started.stderr}`);
  await ensureImages(["restic", "perl", "node", "haproxy", "keepalived"], sayLine);
}

/** If vitest runs this project alone, the stack has not been deployed yet. */
export default async function setup(): Promise<void> {
  if (process.env[wholeRun] === "1") return;
  await prepare();
  await prepareChecks();
  await bringUp();
}
