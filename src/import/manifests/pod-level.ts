import { podFindings } from "../../../policy/rules/pod-security.ts";
import { type Container, type PodSecurityLevel, podsOf, type PodTemplate } from "../../plan/calls/index.ts";
import { imageInNeedOfUser, knownImage, type KnownImages } from "../../plan/images/index.ts";
import { settledPods } from "../../plan/manifests/index.ts";
import type { ChartObject } from "../../plan/objects/index.ts";

/** The strictest level that admits the pods, and at which images start that set no user. */
export function neededLevel(objects: readonly ChartObject[], known: KnownImages): PodSecurityLevel {
  const levels = objects.flatMap((object): PodSecurityLevel[] => {
    const pods = podsOf(object);
    if (pods === undefined) return [];
    const { spec = {} } = settledPods(pods, {});
    const findings = podFindings({ object, spec, path: "spec", labels: {}, isAdded: true, serves: true });
    return [...findings.map(({ admittedBy }) => admittedBy), mayStartAsRoot(pods, known) ? "baseline" : "restricted"];
  });
  return (["privileged", "baseline"] as const).find((level) => levels.includes(level)) ?? "restricted";
}

function mayStartAsRoot({ spec = {} }: PodTemplate, known: KnownImages): boolean {
  const { containers = [], initContainers = [], securityContext: ofPod } = spec;
  const startsAsUser = ({ image = "", securityContext }: Container) => {
    const { runAsUser, runAsNonRoot } = { ...ofPod, ...securityContext };
    if (runAsUser !== undefined) return runAsUser !== 0;
    return (
      runAsNonRoot === true ||
      imageInNeedOfUser(image, known) !== undefined ||
      knownImage(image, known)?.numeric === true
    );
  };
  return ![...containers, ...initContainers].every(startsAsUser);
}
