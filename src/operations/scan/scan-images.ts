import { tmpdir } from "node:os";
import { join } from "node:path";
import { readDelivery } from "../../engine/inventory/delivered.ts";
import { grypeProgram } from "../../local/tools.ts";
import { describeFailure, Interrupted } from "../../system/errors.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { listReleases, readableReleases } from "../records/release-store.ts";
import { hasServed } from "../records/release.ts";
import { withPullPasswords } from "../secrets/kept-secrets.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import type { Run } from "../stack/run.ts";
import { stackFlags } from "../stack/sign-in-hint.ts";
import { fetchImage, nodeArchitectures } from "./fetch-image.ts";
import { type Finding, findVulnerabilities, loadDatabase } from "./grype.ts";
import { readRunningImages, type RunningImage } from "./running-images.ts";
import { updateAdvice } from "./update-advice.ts";

/** An image with its findings and the way to update it, or with the reason why it was not scanned. */
export type ImageScan = RunningImage &
  ({ readonly findings: readonly Finding[]; readonly advice: string } | { readonly failure: string });

/**
 * Scans the images that a stack's app runs, one after another. An image that fails does not stop the others.
 *
 * @throws if the stack is not deployed, or without the scanner or its database
 */
export async function* scanImages(run: Run): AsyncGenerator<ImageScan> {
  const { stack, options, log } = run;
  const undeployed = `stack ${stack.name} is not deployed, so it has no image to scan; run npx quorum up ${stackFlags(options)}`;
  if (!(await reachCluster(run, { mustKnow: true }))) throw new Error(undeployed);
  const { config, kubectl } = await openStackCluster(stack, { mustOwn: true });
  const tool = await readDelivery(kubectl, stack.name, config.namespaces.apps);
  // The releases from before a handover say nothing about today's images.
  const stored = tool === undefined ? await listReleases(kubectl, { stack: stack.name, owner: config.owner }) : [];
  const releases = readableReleases(stored);
  const images = await readRunningImages({ config, kubectl }, releases);
  if (images.length === 0 && stored.length === 0 && tool === undefined) throw new Error(undeployed);
  if (images.length === 0) return;

  const grype = await grypeProgram(log);
  log("loading Grype's vulnerability database; a download can take minutes");
  log(`the database was built at ${await loadDatabase(grype, log)}`);
  // An account that may not read the stored passwords still has those of `docker login`.
  const signedIn = await withPullPasswords(run).catch(unlessInterrupted(() => stack));
  const cluster = { kubectl, config: signedIn.onThisMachine().config({ secrets: "available" }) };
  const architectures = await nodeArchitectures(cluster);
  const delivery = { config, options, tool, release: releases.find(hasServed) };
  for (const image of images)
    yield await inTemporaryDirectory(join(tmpdir(), "quorum-scan-"), async (directory): Promise<ImageScan> => {
      const found: Finding[] = [];
      for (const source of await fetchImage(cluster, image.reference, architectures, directory))
        found.push(...(await findVulnerabilities(grype, source, directory, log)));
      // The platforms of an image mostly have the same packages.
      const findings = [...new Map(found.map((finding) => [JSON.stringify(finding), finding])).values()];
      return { ...image, findings, advice: updateAdvice(image, delivery) };
    }).catch(unlessInterrupted((error) => ({ ...image, failure: describeFailure(error, false) })));
}

function unlessInterrupted<Result>(recover: (error: unknown) => Result): (error: unknown) => Result {
  return (error) => {
    if (error instanceof Interrupted) throw error;
    return recover(error);
  };
}
