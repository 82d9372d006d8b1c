import { monitoringSecretNames } from "../monitoring/index.ts";
import { type GeneratedSecretSettings, pullSecretName } from "../platform/index.ts";
import type { NamespaceRole } from "../calls/index.ts";
import { list, oneProblem, type Problem, problemAt } from "../util/index.ts";
import type { Slice, StackKeys } from "../../config/schema/slice.ts";
import { needOf, type Quota, type QuotaInputs } from "./quota.ts";
import { startsWithHost } from "../images/index.ts";

/** Settings that the security checks read. */
export interface SecurityInputs extends QuotaInputs {
  readonly images: Slice<StackKeys["images"], "registry" | "mirror?" | "trusted?" | "unavailable"> & {
    readonly builds: Readonly<Record<string, unknown>>;
  };
  readonly namespaces: Readonly<Record<NamespaceRole, string>>;
  readonly security: QuotaInputs["security"] & {
    readonly access: Readonly<Record<string, readonly string[]>>;
    readonly exemptNamespaces: readonly string[];
    readonly signatures?: { readonly publicKey: string } | undefined;
    readonly generatedSecrets: Readonly<Record<string, GeneratedSecretSettings>>;
  };
}

/** All problems in quorum:security, and in the trusted images. */
export function securityProblems(inputs: SecurityInputs): Problem[] {
  return [
    ...hostProblems(inputs.images),
    ...quotaProblems(inputs),
    ...accessProblems(inputs.security.access),
    ...exemptProblems(inputs),
    ...signatureProblems(inputs.security.signatures),
    ...generatedProblems(inputs),
  ];
}

/** Container runtimes resolve `registry/app` to an image on Docker Hub, so such a name would trust a stranger's account there. */
function hostProblems({ registry, mirror, trusted = [] }: SecurityInputs["images"]): Problem[] {
  const entries: [string, string | undefined][] = [
    ["registry", registry],
    ["mirror", mirror],
    ...trusted.map((entry, index): [string, string] => [`trusted.${index}`, entry]),
  ];
  return entries.flatMap(([key, value]) =>
    value === undefined || value === "" || startsWithHost(value)
      ? []
      : oneProblem(`quorum:images.${key}`, {
          value: `"${value}"`,
          rule: "it must start with a host that has a dot or a port, or is localhost, since others are repositories of Docker Hub",
          fix: "write the full name",
        }),
  );
}

const units: Readonly<Record<keyof Quota, string>> = {
  pods: "pods",
  cpuMillis: "millicores",
  memoryMiB: "MiB",
  storageGiB: "GiB",
  loadBalancers: "exposed services",
};

function quotaProblems(inputs: SecurityInputs): Problem[] {
  return (["apps", "monitoring"] as const).flatMap((namespaceRole) => {
    const need = needOf(namespaceRole, inputs);
    return Object.entries(inputs.security.quota[namespaceRole] ?? {}).flatMap(([key, given]) => {
      const required = need[key as keyof Quota];
      if (given === undefined || given >= required) return [];
      return oneProblem(`quorum:security.quota.${namespaceRole}.${key}`, {
        value: given,
        rule: `the stack's own pods there need up to ${required} ${units[key as keyof Quota]}, including rollouts and jobs`,
        fix: `set it to at least ${required}, or remove it`,
      });
    });
  });
}

function accessProblems(access: Readonly<Record<string, readonly string[]>>): Problem[] {
  return Object.entries(access).flatMap(([role, groups]) =>
    groups.flatMap((group, index) => {
      const key = `quorum:security.access.${role}.${index}`;
      if (group.startsWith("system:")) {
        return oneProblem(key, {
          value: `"${group}"`,
          rule: "that is a built-in group of Kubernetes",
          fix: "use one of your identity provider",
        });
      }
      return groups.indexOf(group) === index ? [] : [problemAt(key, { rule: `is "${group}" again`, fix: "remove it" })];
    }),
  );
}

function exemptProblems({ mesh, namespaces, security }: SecurityInputs): Problem[] {
  return security.exemptNamespaces.flatMap((name, index) => {
    const key = `quorum:security.exemptNamespaces.${index}`;
    const [own] =
      Object.entries(namespaces).find(([namespaceRole, each]) => each === name && isOwn(namespaceRole, mesh?.mode)) ??
      [];
    if (own !== undefined) {
      return oneProblem(key, {
        value: `"${name}"`,
        rule: `the admission policies are for this stack's own namespaces (namespaces.${own})`,
        fix: "remove it",
      });
    }
    return name === "kube-system"
      ? [problemAt(key, { rule: `is "${name}", which is already exempt`, fix: "remove it" })]
      : [];
  });
}

function signatureProblems(signatures: { readonly publicKey: string } | undefined): Problem[] {
  if (signatures === undefined || /-----END PUBLIC KEY-----\s*$/.test(signatures.publicKey)) return [];
  return oneProblem("quorum:security.signatures.publicKey", {
    rule: 'has no end, but a key in PEM form ends with "-----END PUBLIC KEY-----"',
    fix: "copy all of its lines",
  });
}

function generatedProblems({ images, security }: SecurityInputs): Problem[] {
  const names = Object.keys(security.generatedSecrets);
  const section = "quorum:security.generatedSecrets";
  const problems: Problem[] = names.flatMap((name) => {
    const keys = security.generatedSecrets[name]?.keys ?? [];
    const key = `${section}.${name}`;
    if (name === pullSecretName) {
      return [problemAt(key, { rule: "has the name of the image pull Secret", fix: "rename it" })];
    }
    if (monitoringSecretNames.includes(name)) {
      return [problemAt(key, { rule: "has the name of a Secret of the monitoring", fix: "rename it" })];
    }
    if (keys.length === 0) {
      return [
        problemAt(`${key}.keys`, {
          value: "empty",
          rule: "a Secret needs at least one key",
          fix: "add one, such as password",
        }),
      ];
    }
    const twice = keys.find((each, index) => keys.indexOf(each) !== index);
    return twice === undefined
      ? []
      : [problemAt(`${key}.keys`, { rule: `has "${twice}" twice`, fix: "remove one of them" })];
  });
  if (names.length > 0 && images.unavailable.includes("node")) {
    problems.push(
      problemAt(section, {
        rule: `has ${list(names)}, but the image node, which generates them, is in images.unavailable`,
        fix: "create them manually, or provide the image",
      }),
    );
  }
  return problems;
}

/** An Istio that the stack does not install has namespaces of its own. */
function isOwn(namespaceRole: string, mesh: string | undefined): boolean {
  return mesh === "install" || (namespaceRole !== "mesh" && namespaceRole !== "meshAgents");
}
