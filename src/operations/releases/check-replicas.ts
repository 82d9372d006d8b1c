import { count, InputError, mapOf, mapValues, withoutKeys } from "../../plan/util/index.ts";
import { readWholeReleases } from "../records/release-store.ts";
import { hasServed, type Sections } from "../records/release.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { Run } from "../stack/run.ts";
import { releasedSections } from "./serving-app.ts";

/** @throws what `up` would refuse if the release that serves gave each version of a service this number of pods */
export async function checkReplicas(run: Run, name: string, replicas: number): Promise<void> {
  const stack = run.stack.with({ allowsTags: true });
  const { kubectl, config } = await openStackCluster(stack);
  const releases = await readWholeReleases(kubectl, { stack: stack.name, owner: config.owner });
  const having = releases.filter((release) => Object.hasOwn(mapOf(release.config["quorum:services"]), name));
  const release = having.find(hasServed) ?? having[0];
  const unscaled = (settings: unknown): Sections => withoutKeys(mapOf(settings), "autoscale", "replicas");
  const rewrite = (file: Sections): Sections => {
    const sections = release === undefined ? file : releasedSections(file, release, release);
    const services = mapOf(sections["quorum:services"]);
    const { versions } = mapOf(services[name]);
    const own = versions === undefined ? {} : { versions: mapValues(mapOf(versions), unscaled) };
    return {
      ...sections,
      "quorum:services": { ...services, [name]: { ...unscaled(services[name]), ...own, replicas } },
    };
  };
  try {
    stack.with({ rewrite }).config({ secrets: "available" });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const problems = error.problems.map((problem) => ({ ...problem, place: `scale ${name} ${replicas}` }));
    throw new InputError(`nothing was changed, as the stack with ${count(replicas, "pod")} of ${name}`, problems);
  }
}
