import type { Config } from "../../config/parse.ts";
import { unreachableReason } from "../../oci/reach.ts";
import { parseReference } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import { appImages } from "../../plan/features/index.ts";
import { lacksKubeconfig } from "../stack/open-engine.ts";
import type { Run } from "../stack/run.ts";
import { credentialsFor, ownParts } from "./mirror-images.ts";

const timeoutMilliseconds = 10_000;

/**
 * Before hosts become a cluster, asks the publishers' registries for the images of the stack's components. `mirrorImages` asks for those of
 * the app and of charts, and for all images of a stack with a mirror.
 *
 * @throws with each image that does not exist
 */
export async function checkPublished(run: Run): Promise<void> {
  if (!lacksKubeconfig(run)) return;
  const config = run.stack.config({ secrets: "available" });
  const { controlPlane, images } = config;
  if (controlPlane.mode !== "kubeadm" || controlPlane.local || images.mirror !== undefined) return;
  const { kubernetesVersion } = controlPlane;
  const describe = (name: string, reference: string): string => {
    const absent = `image ${reference} does not exist`;
    if (name.startsWith("kube-") && reference.endsWith(`:v${kubernetesVersion}`))
      return `quorum:controlPlane.kubernetesVersion is ${kubernetesVersion}, but ${absent}; use a released version`;
    return appImages(config).includes(name)
      ? `${absent}; upgrade quorum, or set quorum:images.mirror to a registry that has it`
      : `${absent}; upgrade quorum, or add ${name} to quorum:images.unavailable to deploy without it`;
  };
  const answers = await Promise.all(
    ownParts(config, run.log).map(async ({ written, reference }) =>
      (await isAbsent(reference, config).catch(() => false)) ? [describe(written, reference)] : [],
    ),
  );
  const problems = answers.flat();
  if (problems.length > 0)
    throw new Error(["no host was changed, as the registries lack images of the stack:", ...problems].join("\n  "));
}

/** Only a registry's own 404 counts: the hosts may have access that this machine lacks, and a proxy may answer every request alike. */
async function isAbsent(reference: string, config: Config): Promise<boolean> {
  const { registry, repository, tag } = parseReference(reference);
  if ((await unreachableReason(registry)) !== undefined) return false;
  const limits = { tries: 1, signal: AbortSignal.timeout(timeoutMilliseconds) };
  return (
    (await new Repository(registry, repository, credentialsFor(registry, config), limits).find(tag)).state === "absent"
  );
}
