import { delimiter, dirname } from "node:path";
import { loadStack } from "../../src/engine/stack-file/load-stack.ts";
import { chooseRelease, compileVariable } from "../../src/local/choose-release.ts";
import { provideImages, stopLocal } from "../../src/local/cluster.ts";
import { existingHosts, gatewayOf } from "../../src/local/hosts.ts";
import { raiseLimits } from "../../src/local/kernel-limits.ts";
import { refuseForeignBridge } from "../../src/local/network.ts";
import { install } from "../../src/local/packages.ts";
import { localRequirements } from "../../src/local/requirements.ts";
import { allowCompiling, ensureParts, hostParts, runsPackaged } from "../../src/local/toolchain/index.ts";
import { toolPath } from "../../src/local/tools.ts";
import { requiredImages } from "../../src/plan/features/index.ts";
import { controlPlaneImages } from "../../src/plan/images/index.ts";
import { ensureOfficialImages } from "../../test/e2e/support/official-images/build.ts";
import { startDevStack } from "../../test/e2e/support/setup.ts";
import { kubernetesVersions, schemaLocation } from "../../test/program/conformance/schemas.ts";
import { ensureEnvoy } from "../../test/support/real-envoy.ts";
import { installTestTools } from "../../test/support/test-tools.ts";
import { findBrowser } from "../docs/browser.ts";
import type { Fixture, Needs } from "./groups.ts";

const log = (line: string): void => console.error(line);

export const fixtureNeeds: Readonly<Record<Fixture, Needs>> = {
  none: {},
  dev: { programs: hostParts, imagesOf: "dev", tools: ["test tools"] },
  registry: { programs: hostParts, images: [...controlPlaneImages, "busybox", "node"], tools: ["test tools"] },
};

/** Starts the local registry, and adds the images that it lacks. */
async function serveImages(images: readonly string[]): Promise<void> {
  const { hosts, serviceSubnet } = localRequirements(loadStack("dev"), "dev");
  await refuseForeignBridge();
  await provideImages(images, { gateway: gatewayOf(hosts), serviceSubnet }, log);
}

/** Installs, downloads or builds what is missing. */
export async function provide({ programs = [], images = [], imagesOf, tools = [] }: Needs): Promise<void> {
  if (existingHosts().length === 0) await chooseRelease(log);
  else if (programs.includes("kubernetes") && process.env[compileVariable] === "1" && runsPackaged())
    throw new Error(
      `the local hosts run conda-forge's Kubernetes, but soak tests use the shipped one; delete the hosts with all their volumes (npx quorum local reset), or set ${compileVariable}=0`,
    );
  // The commands that the tests run inherit this, and build the images of their own stacks.
  allowCompiling();
  if (tools.includes("test tools")) await installTestTools(log);
  if (tools.includes("chromium")) await install(() => (findBrowser() === undefined ? ["chromium"] : []), log);
  if (tools.includes("envoy")) await ensureEnvoy();
  // Earlier releases and some tests look for helm only on the PATH.
  if (tools.includes("helm")) process.env["PATH"] += delimiter + dirname(await toolPath("helm"));
  if (tools.includes("schemas")) for (const version of kubernetesVersions) await schemaLocation(version);
  await ensureParts(programs, log);
  const all = [...images, ...(imagesOf === undefined ? [] : requiredImages(loadStack(imagesOf)))];
  if (all.length > 0) await serveImages(all);
  if (tools.includes("postgres image")) await ensureOfficialImages(["postgres"], log);
}

export async function startFixture(fixture: Fixture): Promise<void> {
  if (fixture === "dev") await startDevStack();
  if (fixture !== "registry") return;
  // On two cores, stack dev would starve the etcd of other hosts.
  await stopLocal();
  await serveImages([]);
  raiseLimits();
}
