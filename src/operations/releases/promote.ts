import { existsSync } from "node:fs";
import { basename } from "node:path";
import { Stack } from "../../engine/stack-file/load-stack.ts";
import { pageImage } from "../../plan/catalog/index.ts";
import { isMapping, list, mapOf, mapValues, withoutKeys } from "../../plan/util/index.ts";
import { readJsonFile } from "../../system/files.ts";
import { shortDigest } from "../images/stack-digests.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import type { Run } from "../stack/run.ts";
import { stackImages } from "../supply-chain/stack-images.ts";
import { type BuildSettings, buildSettings, refuseOtherBuilds } from "./build-settings.ts";
import { readReleases } from "../records/release-store.ts";
import { digestsOf, type Sections } from "../records/release.ts";
import { withDigests } from "../records/restore-sections.ts";
import { runningDigests, imageLocation } from "../records/running-release.ts";
import { reachCluster } from "../stack/reach-cluster.ts";
import { openStackCluster } from "../stack/open-cluster.ts";

/** The images of another stack, by the names of their builds. */
interface BuiltImages {
  readonly digests: Readonly<Record<string, string>>;
  /** Undefined if a file does not say how they were built. */
  readonly settings: BuildSettings | undefined;
}

/**
 * Pins each build to the digest that another stack runs, so that nothing is built.
 *
 * @param from the value of `--images-from`
 * @throws before anything changes, if one of them is not there, was built with other settings, or is not in this stack's registry
 */
export async function promoteImages(run: Run, from: string): Promise<Run> {
  // A stack's own images: those that it runs stay, and new ones are built.
  const isOwn = from === run.stack.name;
  const { digests: found, settings } = from.endsWith(".json")
    ? imagesInFile(from)
    : await imagesOfStack(
        isOwn
          ? run
          : {
              ...run,
              options: { ...run.options, fullStack: undefined },
              engine: undefined,
              stack: new Stack({ stack: from }),
            },
        isOwn,
      );
  const { builds } = run.stack.config().images;
  const names = Object.keys(withoutKeys(builds, pageImage));
  const missing = names.filter((name) => !Object.hasOwn(found, name));
  if (missing.length > 0 && !isOwn)
    throw new Error(
      `--images-from is ${from}, but that has no image ${list(missing, "or")} with a digest, so nothing was changed; deploy ${missing.length > 1 ? "them" : "it"} there first, by the same name in quorum:images.builds and with a registry`,
    );
  const own = buildSettings(builds);
  if (settings !== undefined && !isOwn) refuseOtherBuilds({ stack: run.stack.name, own, from, settings });
  if (settings === undefined && Object.values(own).some((build) => Object.keys(build).length > 0))
    run.log(`warning: ${from} does not say how its images were built, so build arguments are not compared`);
  const digests = Object.fromEntries(Object.entries(found).filter(([name]) => Object.hasOwn(builds, name)));
  // Without an image to build, the page of dashboards is no default. It is quorum's own, and only copied into an image.
  const keepsPage = Object.hasOwn(builds, pageImage) && !Object.hasOwn(digests, pageImage);
  const stack = run.stack.changed((sections) => withDigests(keepsPage ? withPage(sections) : sections, digests));
  const { lacksImage } = await import("../images/cluster-images.ts");
  for (const image of stackImages(stack.config({ secrets: "available" }), stack.name)) {
    const digest = digests[image.key];
    if (digest !== undefined && (await lacksImage(stack, image, digest, !isOwn)))
      throw new Error(
        `${image.name}@${digest} of ${from} is not in this stack's registry, so nothing was changed; use one quorum:images.registry for both, or copy the image with its digest`,
      );
  }
  run.log(
    `images from ${from}: ${list(names.filter((name) => !missing.includes(name)).map((name) => `${name} ${shortDigest(digests[name])}`)) || "none"}`,
  );
  return { ...run, stack, ...(!isOwn && { promotedFrom: from.endsWith(".json") ? "another stack" : from }) };
}

function withPage(sections: Sections): Sections {
  const monitoring = mapOf(sections["quorum:monitoring"]);
  return {
    ...sections,
    "quorum:monitoring": { ...monitoring, dashboards: { ...mapOf(monitoring["dashboards"]), enabled: true } },
  };
}

/** What its workloads run; for images that only one-off jobs use, what its last release has. */
async function imagesOfStack(run: Run, isOwn: boolean): Promise<BuiltImages> {
  const { stack } = run;
  const opened = (await reachCluster(run, { mustKnow: true })) ? await openStackCluster(run.stack) : undefined;
  if (opened === undefined) return { digests: {}, settings: {} };
  const { config, kubectl } = opened;
  const [latest] = await readReleases(kubectl, { stack: stack.name, owner: config.owner });
  if (!isOwn && (latest?.result === "failed" || latest?.result === "unfinished"))
    throw new Error(
      `--images-from is ${stack.name}, but its release ${latest.number} ${latest.result === "failed" ? "has failed" : "is unfinished"}, so nothing was changed; deploy or roll back ${stack.name} first`,
    );
  const running = await runningDigests(kubectl, imageLocation(config), stack.name);
  const mixed = [...running].flatMap(([name, digests]) => (digests.size > 1 ? name : []));
  if (mixed.length > 0)
    throw new Error(
      `--images-from is ${stack.name}, but it runs several digests of ${list(mixed)}; deploy all of ${stack.name} first`,
    );
  const live = [...running].flatMap(([name, [digest]]) => (digest === undefined ? [] : [[name, digest] as const]));
  // The stack's file may have changed since its images were built.
  const released = mapOf(latest?.config["quorum:images"])["builds"];
  return {
    digests: { ...(latest && digestsOf(latest)), ...Object.fromEntries(live) },
    settings: buildSettings({ ...config.images.builds, ...mapOf(released) }),
  };
}

/** For a job of CI that cannot reach the other stack's cluster. */
function imagesInFile(path: string): BuiltImages {
  const file = resolveUserPath(path);
  const content = mapOf(existsSync(file) ? readJsonFile<unknown>(file) : undefined);
  const { images } = mapOf(content["outputs"] ?? content);
  const { builds } = content;
  if (isMapping(images))
    return {
      digests: digestsOf({ images: mapValues(images, String) }),
      settings: isMapping(builds) ? mapValues(builds, mapOf) : undefined,
    };
  throw new Error(
    `--images-from is ${path}, but that file ${existsSync(file) ? "has no images" : "does not exist"}; write it with npx quorum output --json --stack STACK > ${basename(file)}`,
  );
}
