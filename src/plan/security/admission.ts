import { digestsLabel } from "./namespaces.ts";
import { trustedReferences } from "../images/index.ts";
import { tenantLabel } from "../platform/index.ts";

/** Stack settings that the admission policies depend on. */
export interface AdmissionInputs {
  /** The stack's name, which is part of the policies' names. */
  readonly stack: string;
  /** Id of the repository that the stack comes from. @default its namespaces have no such label */
  readonly owner?: string | undefined;
  /** Trusted registries, with a path if only a part of one is trusted. */
  readonly trusted: readonly string[];
  /** Full references that need no digest: third-party images by their pinned tags, whose builds differ between a mirror and upstream. */
  readonly withoutDigest: readonly string[];
  /**
   * Repositories whose images may run with any tag and without a digest: pods that others create in the stack's namespaces. @default none
   */
  readonly anyTag?: readonly string[];
  /** Where only trusted images can run: in all namespaces, or in those with the stack's labels. @default cluster */
  readonly scope?: "cluster" | "stack" | undefined;
  /** Whether tenants choose their own registries. @default false */
  readonly exemptsTenants?: boolean | undefined;
  /** Exempt namespaces in addition to kube-system. */
  readonly exemptNamespaces: readonly string[];
  /** Namespaces of manifests and charts, where operators may create pods that use the ServiceAccount `default`. @default none */
  readonly addedNamespaces?: readonly string[] | undefined;
}

/** The fields that differ between the ValidatingAdmissionPolicies. */
export interface AdmissionPolicyPlan {
  /** Role of the resource in the Pulumi program. */
  readonly role: "images" | "digests" | "tokens";
  /** Name of the object in the cluster. */
  readonly name: string;
  readonly spec: AdmissionPolicySpec;
}

/** The fields of a policy's spec that are used here. */
export interface AdmissionPolicySpec {
  readonly matchConstraints: {
    readonly namespaceSelector: object;
    readonly resourceRules: readonly {
      readonly apiGroups: readonly string[];
      readonly apiVersions: readonly string[];
      readonly operations: readonly string[];
      readonly resources: readonly string[];
    }[];
  };
  readonly matchConditions?: readonly { readonly name: string; readonly expression: string }[];
  readonly variables: readonly { readonly name: string; readonly expression: string }[];
  readonly validations: readonly {
    readonly expression: string;
    readonly messageExpression?: string;
    readonly message?: string;
    readonly reason: "Forbidden" | "Invalid";
  }[];
}

/**
 * Namespaces that are exempt from every generated policy: the control plane's own pods must start regardless of any
 * policy, including the pods that would repair it. The cluster administrator decides on their images.
 */
export const alwaysExempt: readonly string[] = ["kube-system"];

/**
 * Mirror pods, which represent a node's static pods: the kubelet has already started them when it creates these. Only
 * requests from nodes qualify; a user's pod with the annotation is checked like any other.
 */
const mirrorPod =
  "has(object.metadata.annotations) && 'kubernetes.io/config.mirror' in object.metadata.annotations && 'system:nodes' in request.userInfo.groups";

const pods = (operations: readonly string[], resources: readonly string[] = ["pods"]) => [
  { apiGroups: [""], apiVersions: ["v1"], operations, resources },
];
const imageRules = pods(["CREATE", "UPDATE"], ["pods", "pods/ephemeralcontainers"]);

/** Every image of a pod, those of volumes included. */
export function imagesOf(pod: "object" | "oldObject"): string {
  const containers = ["containers", "initContainers", "ephemeralContainers"].map(
    (field) => `(has(${pod}.spec.${field}) ? ${pod}.spec.${field}.filter(c, has(c.image)).map(c, c.image) : [])`,
  );
  const volumes = `(has(${pod}.spec.volumes) ? ${pod}.spec.volumes.filter(v, has(v.image) && has(v.image.reference)).map(v, v.image.reference) : [])`;
  return [...containers, volumes].join(" + ");
}

/** The images that a change adds. A pod that existed before a policy can still be labelled, finished and removed. */
const newImages = [
  { name: "before", expression: `request.operation == 'UPDATE' ? (${imagesOf("oldObject")}) : []` },
  { name: "images", expression: `(${imagesOf("object")}).filter(i, !(i in variables.before))` },
];

/** The policies of a stack that owns its cluster. */
export function admissionPolicies(inputs: AdmissionInputs): AdmissionPolicyPlan[] {
  return [trustedImages(inputs), imageDigests(inputs), accountTokens(inputs)];
}

function stackLabels(stack: string, owner: string | undefined): Record<string, string> {
  return { "quorum.dev/stack": stack, ...(owner !== undefined && { "quorum.dev/owner": owner }) };
}

/** Pods in the non-exempt namespaces of the scope can only run images of trusted registries. */
function trustedImages({
  stack,
  owner,
  scope,
  trusted,
  exemptNamespaces,
  exemptsTenants = false,
}: AdmissionInputs): AdmissionPolicyPlan {
  const { prefixes, exact } = trustedReferences(trusted);
  const list = trusted.join(", ");
  return {
    role: "images",
    name: clusterWideName(stack, "trusted-images"),
    spec: {
      matchConstraints: {
        namespaceSelector: {
          ...(scope === "stack" && { matchLabels: stackLabels(stack, owner) }),
          matchExpressions: [
            {
              key: "kubernetes.io/metadata.name",
              operator: "NotIn",
              values: [...new Set([...alwaysExempt, ...exemptNamespaces])],
            },
            ...(exemptsTenants ? [{ key: tenantLabel, operator: "DoesNotExist" }] : []),
          ],
        },
        resourceRules: imageRules,
      },
      matchConditions: [{ name: "no-mirror-pod", expression: `!(${mirrorPod})` }],
      variables: [
        ...newImages,
        { name: "prefixes", expression: strings(prefixes) },
        { name: "exact", expression: strings(exact) },
        {
          name: "untrusted",
          expression:
            "variables.images.filter(i, !(i in variables.exact) && !variables.prefixes.exists(p, i.startsWith(p)))",
        },
      ],
      validations: [
        {
          expression: "size(variables.untrusted) == 0",
          messageExpression: `'image ' + variables.untrusted.join(', ') + ${text(
            ` is not from a trusted registry (${list}); push it to one of them and use its full name, or add its registry to quorum:images.trusted of stack ${stack}`,
          )}`,
          reason: "Forbidden",
        },
      ],
    },
  };
}

/** Pods in labelled namespaces must reference their images by digest, so that the tested image is the one that runs. */
function imageDigests({ stack, withoutDigest, anyTag = [] }: AdmissionInputs): AdmissionPolicyPlan {
  const tagged = anyTag.map((repository) => ` && !i.startsWith(${text(`${repository}:`)})`).join("");
  return {
    role: "digests",
    name: clusterWideName(stack, "image-digests"),
    spec: {
      matchConstraints: {
        namespaceSelector: { matchLabels: { [digestsLabel]: "required" } },
        resourceRules: imageRules,
      },
      matchConditions: [{ name: "no-mirror-pod", expression: `!(${mirrorPod})` }],
      variables: [
        ...newImages,
        { name: "pinned", expression: strings(withoutDigest) },
        {
          name: "undigested",
          expression: `variables.images.filter(i, !(i in variables.pinned)${tagged} && !i.matches('@sha256:[0-9a-f]{64}$'))`,
        },
      ],
      validations: [
        {
          expression: "size(variables.undigested) == 0",
          messageExpression: `'image ' + variables.undigested.join(', ') + ${text(
            ` has no digest, but this namespace has ${digestsLabel}=required; use name:tag@sha256:…, as in RepoDigests of docker image inspect`,
          )}`,
          reason: "Forbidden",
        },
      ],
    },
  };
}

/**
 * Pods in the stack's namespaces get no token by accident. Kubernetes creates the ServiceAccount `default` in each
 * namespace, and mounts its token by default; the stack's pods have their own ServiceAccounts, with a token only where
 * one is needed.
 */
function accountTokens({ stack, owner, addedNamespaces = [] }: AdmissionInputs): AdmissionPolicyPlan {
  return {
    role: "tokens",
    name: clusterWideName(stack, "account-tokens"),
    spec: {
      matchConstraints: {
        namespaceSelector: {
          matchLabels: stackLabels(stack, owner),
          ...(addedNamespaces.length > 0 && {
            matchExpressions: [{ key: "kubernetes.io/metadata.name", operator: "NotIn", values: addedNamespaces }],
          }),
        },
        resourceRules: pods(["CREATE"]),
      },
      matchConditions: [{ name: "no-mirror-pod", expression: `!(${mirrorPod})` }],
      variables: [
        {
          name: "isDefault",
          expression: "!has(object.spec.serviceAccountName) || object.spec.serviceAccountName in ['', 'default']",
        },
      ],
      validations: [
        {
          expression:
            "!variables.isDefault || (has(object.spec.automountServiceAccountToken) && !object.spec.automountServiceAccountToken)",
          message:
            "the pod would get the token of the service account default; set automountServiceAccountToken: false, or name an account made for it",
          reason: "Forbidden",
        },
      ],
    },
  };
}

/** A name for an object outside the stack's namespaces. */
export function clusterWideName(stack: string, what: string): string {
  return `quorum-${stack.toLowerCase().replaceAll("_", "-")}-${what}`;
}

/** A CEL string literal: CEL accepts JSON's string syntax. */
function text(value: string): string {
  return JSON.stringify(value);
}

function strings(values: readonly string[]): string {
  return `[${values.map(text).join(", ")}]`;
}
