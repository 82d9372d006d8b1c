import { problemAt } from "../../src/plan/util/index.ts";
import { manifestLabel } from "../../src/plan/calls/index.ts";
import { finding, nameOf, objectsOf, type PodAtPath, podsOf, show, unknownNamespace } from "../object-fields.ts";
import type { Finding, PolicyInput, StackRule } from "../rule-types.ts";
import type { GivenFields } from "../user-keys.ts";
import { type PodFinding, podFindings } from "./pod-security.ts";

const label = "pod-security.kubernetes.io/enforce";
/** From the strictest to the one that admits every pod. */
const levels = ["restricted", "baseline", "privileged"] as const;
type Level = (typeof levels)[number];

export const restrictedSecurity: StackRule = {
  name: "restricted-security",
  scope: "object",
  description:
    "Pods comply with Pod Security `restricted`, and their namespaces enforce it, which limits container escapes.",
  check: (input) => [
    ...namespaceFindings(input),
    ...withoutInheritedLevels(
      podsOf(input).flatMap((pod) => findingsOf(pod, input)),
      input,
    ),
  ],
};

/** A level is reported, or excepted, where the stack file sets it, and not again for each worker and job that is `like` that service. */
function withoutInheritedLevels(findings: readonly Finding[], { facts }: PolicyInput): Finding[] {
  const reported = new Set(findings.map(({ key }) => key));
  const inherited = Object.entries(facts.podSecurityFrom ?? {}).flatMap(([heir, service]) =>
    reported.has(`${service}.podSecurity`) ? `${heir}.podSecurity` : [],
  );
  return findings.filter(({ key = "" }) => !inherited.includes(key));
}

function namespaceFindings({ facts, resources }: PolicyInput): Finding[] {
  return objectsOf({ facts, resources }, "Namespace").flatMap((namespace) => {
    const level = namespace.metadata.labels?.[label];
    // Pods that request more privileges by podSecurity are each reported separately.
    const isRequested = facts.given.some(
      (item) => item.namespace === namespace.metadata.name && levelOf(item) !== "restricted" && levelOf(item) === level,
    );
    if (level === "restricted" || isRequested) return [];
    return [
      finding(
        namespace,
        `metadata.labels["${label}"]`,
        `is ${show(level)}, but namespaces must enforce restricted; set it, and set podSecurity for workloads that need more, which moves them to a separate namespace`,
      ),
    ];
  });
}

/** A pod's use of the requested level is one finding; anything beyond that level is one finding for each field. */
function findingsOf(pod: PodAtPath, input: PolicyInput): Finding[] {
  const own = ownerOf(pod, input);
  const level = levels.indexOf(levelOf(own));
  const found = podFindings(pod);
  const beyond = found.filter(({ admittedBy }) => levels.indexOf(admittedBy) > level);
  const needed = beyond.some(({ admittedBy }) => admittedBy === "privileged") ? "privileged" : "baseline";
  return [
    ...(beyond.length < found.length && own !== undefined ? [levelFinding(pod, own)] : []),
    ...beyond.map((item) => withRefusal(item, pod, input, own && `set ${own.key}.podSecurity to ${needed}`)),
  ];
}

const levelOf = (item: GivenFields | undefined): Level => item?.podSecurity ?? "restricted";

/** The user's settings for the pods; undefined for the platform's pods. */
function ownerOf({ object, labels }: PodAtPath, { facts }: PolicyInput): GivenFields | undefined {
  const name = labels[manifestLabel] ?? labels["app"];
  const { namespace } = object.metadata;
  return facts.given.find(
    (item) => item.name === name && (item.namespace === namespace || namespace === unknownNamespace),
  );
}

function levelFinding({ object }: PodAtPath, own: GivenFields): Finding {
  const text = `is ${levelOf(own)}, but pods must comply with restricted; remove it if they do, or add an exception with a reason to quorum:policy.exceptions`;
  return { object: nameOf(object), field: "podSecurity", key: `${own.key}.podSecurity`, text };
}

/**
 * A pod that its namespace does not admit cannot start, so the finding counts regardless of the stack's exceptions.
 *
 * @param fix how the pod can be allowed to have it anyway
 */
function withRefusal(
  { admittedBy, details, ...item }: PodFinding,
  { object }: PodAtPath,
  input: PolicyInput,
  fix: string | undefined,
): Finding {
  const { namespace } = object.metadata;
  const declared = objectsOf(input, "Namespace").find(({ metadata }) => metadata.name === namespace);
  const enforced = levels.findIndex((level) => level === declared?.metadata.labels?.[label]);
  if (enforced === -1 || enforced >= levels.indexOf(admittedBy)) return item;
  const { text } = problemAt(item.field, {
    ...details,
    rule: `${details.rule}, and namespace ${String(namespace)} rejects such pods, as it enforces ${levels[enforced] ?? ""}`,
    fix: fix === undefined ? details.fix : `${details.fix ?? ""}, or ${fix}`,
  });
  return { ...item, text, refused: true };
}
