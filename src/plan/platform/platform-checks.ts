import type { NamespaceRole } from "../calls/index.ts";
import { claimName, type Explanation, type Problem, problemAt } from "../util/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";

/** Settings that can require objects outside the stack's own namespaces. */
export interface PlatformInputs extends Slice<
  StackKeys,
  "platform" | "namespaces.*" | "storage.provisioner?" | "ingress.controller"
> {
  readonly security: {
    readonly signatures?: unknown;
    readonly admissionScope?: string | undefined;
    readonly exemptNamespaces: readonly string[];
  };
  readonly monitoring: Slice<
    StackKeys["monitoring"],
    "fromOwner?" | "metricsServer.enabled?" | "nodeExporter.enabled?" | "collector.agent.enabled?"
  >;
  readonly controlPlane: { readonly mode: "existing" | "kubeadm" };
  readonly mesh?: { readonly mode: string } | undefined;
}

/** Namespaces that a stack must not create or delete. */
const reservedNamespaces = [
  "default",
  "kube-node-lease",
  "kube-public",
  "kube-system",
  "local-path-storage",
  "quorum-system",
];

/** All settings that are not available on a cluster that another stack owns. */
export function platformProblems(inputs: PlatformInputs): Problem[] {
  if (inputs.platform === "owned") {
    const details = {
      value: "true",
      rule: "this stack owns its cluster",
      fix: "remove it, or set quorum:platform to shared",
    };
    return inputs.monitoring.fromOwner === true ? [problemAt("quorum:monitoring.fromOwner", details)] : [];
  }
  const { controlPlane, ingress, monitoring, security, storage } = inputs;
  const owner = "on a shared platform (quorum:platform)";
  const problems: Problem[] = [];
  const refuse = (isNeeded: boolean, key: string, details: Explanation) => {
    if (isNeeded) problems.push(problemAt(`quorum:${key}`, details));
  };
  refuse(controlPlane.mode === "kubeadm", "controlPlane.mode", {
    value: '"kubeadm"',
    rule: `${owner} the cluster belongs to another stack`,
    fix: "set it to existing, with the context of that cluster",
  });
  refuse(storage.provisioner === "local-path", "storage.provisioner", {
    value: '"local-path"',
    rule: `${owner} only the owner can create a StorageClass`,
    fix: "set it to existing",
  });
  refuse(monitoring.metricsServer.enabled === true, "monitoring.metricsServer.enabled", {
    value: "true",
    rule: `${owner} only the owner can install an API`,
    fix: "set it to false",
  });
  refuse(monitoring.nodeExporter.enabled === true, "monitoring.nodeExporter.enabled", {
    value: "true",
    rule: `${owner} only the owner can monitor the hosts`,
    fix: "set it to false",
  });
  refuse(monitoring.collector.agent.enabled === true, "monitoring.collector.agent.enabled", {
    value: "true",
    rule: `${owner} only the owner can read the logs of the hosts`,
    fix: "set it to false",
  });
  refuse(ingress.controller !== "existing", "ingress.controller", {
    value: `"${ingress.controller}"`,
    rule: `${owner} only the owner can create an IngressClass`,
    fix: "set it to existing",
  });
  refuse(inputs.mesh?.mode === "install", "mesh.mode", {
    value: '"install"',
    rule: `${owner} only the owner can install Istio`,
    fix: "set it to existing, or to off",
  });
  refuse(security.signatures !== undefined, "security.signatures", {
    value: "set",
    rule: `${owner} only the owner can create a policy for the cluster's images`,
    fix: "remove it",
  });
  refuse(security.admissionScope !== undefined, "security.admissionScope", {
    value: "set",
    rule: `${owner} the owner manages the admission policies`,
    fix: "remove it",
  });
  refuse(security.exemptNamespaces.length > 0, "security.exemptNamespaces", {
    value: security.exemptNamespaces.join(", "),
    rule: `${owner} the owner manages the admission policies`,
    fix: "configure them there",
  });
  return problems;
}

/** Names that are not allowed for a stack's namespace, or that are used twice. */
export function namespaceProblems(namespaces: Readonly<Record<NamespaceRole, string>>): Problem[] {
  const problems: Problem[] = [];
  const taken = new Map<string, string>();
  for (const [key, name] of Object.entries(namespaces)) {
    if (reservedNamespaces.includes(name)) {
      problems.push(
        problemAt(`quorum:namespaces.${key}`, {
          value: `"${name}"`,
          rule: "it must be a namespace of this stack's own, as down deletes it",
          fix: "set another name",
        }),
      );
    }
    const other = claimName(taken, name, key);
    if (other !== undefined) {
      problems.push(
        problemAt(`quorum:namespaces.${key}`, {
          value: `"${name}"`,
          rule: `${other} already has that name`,
          fix: "set another name",
        }),
      );
    }
  }
  return problems;
}
