import { trustedReferences } from "../images/index.ts";
import { supportedAnnotations } from "../ingress/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { generatedLabel, previewLabel } from "../platform/index.ts";
import { imagesOf } from "../security/index.ts";
import { exampleStack, type Pool } from "./pool.ts";
import { preemptibleClass } from "../catalog/index.ts";
import { issuerAnnotation, previewStackPattern } from "../enums/index.ts";

interface Policy {
  readonly resources: readonly string[];
  /** @default CREATE and UPDATE */
  readonly operations?: readonly string[];
  /** Whether it also applies to controllers, which create such objects from a stack's templates. @default false */
  readonly isForAll?: boolean;
  /** Each CEL expression that must hold, with the end of the sentence "a preview …". */
  readonly rules: readonly (readonly [expression: string, message: string])[];
}

/** CEL accepts JSON's strings and lists. */
const literal = (value: string | readonly string[]): string => JSON.stringify(value);

const nginx = "nginx.ingress.kubernetes.io/";
/** These annotations claim other hostnames, send requests elsewhere, or read the objects of other namespaces. */
const reachesOthers =
  /^(auth-(url|signin|tls)|canary|custom-h|default-backend|proxy-ssl|server-alias|ssl-passthrough|upstream-vhost)/;

function ingressPolicy({ hostnames }: Pool): Policy {
  const patterns = hostnames.map((name) =>
    name
      .replace(/^www\./, "")
      .replaceAll(/[.*]/g, "[$&]")
      .replaceAll(exampleStack, previewStackPattern),
  );
  const isOwn = (host: string): string =>
    `${literal(patterns.map((pattern) => `^(www[.])?${pattern}$`))}.exists(p, ${host}.matches(p))`;
  const annotations = [
    ...supportedAnnotations.flatMap((name) => (reachesOthers.test(name) ? [] : nginx + name)),
    issuerAnnotation,
    "kubectl.kubernetes.io/last-applied-configuration",
  ];
  const rules = "object.spec.?rules.orValue([])";
  return {
    resources: ["ingresses"],
    rules: [
      [
        `${rules}.all(r, has(r.host) && ${isOwn("r.host")}) && object.spec.?tls.orValue([]).all(t, has(t.hosts) && t.hosts.all(h, ${isOwn("h")}))`,
        `can only have the hostnames of its template (${hostnames.join(", ").replaceAll(exampleStack, "pr-NUMBER") || "none"})`,
      ],
      ["!has(object.spec.defaultBackend)", "cannot have a default backend"],
      // Controllers put paths into their own syntax of rules.
      [
        `${rules}.all(r, r.?http.?paths.orValue([]).all(p, !p.?path.orValue('').matches(${literal('[`"\\s]')})))`,
        "cannot have a quote or a space in a path",
      ],
      [
        `object.metadata.?annotations.orValue({}).all(a, a in ${literal(annotations)} || a.matches('^(quorum[.]dev|pulumi[.]com)/')) && !object.metadata.?annotations[?'${nginx}auth-secret'].orValue('').contains('/')`,
        "can only have annotations that stay within its hostnames and its namespace",
      ],
    ],
  };
}

function podPolicy({ images, yields }: Pool): Policy {
  const { prefixes, exact } = trustedReferences(images);
  // A node starts any image of its cache, also by its ID, without asking a registry.
  const isAllowed = `i in ${literal(exact)} || ${literal(prefixes)}.exists(p, i.startsWith(p))`;
  return {
    resources: ["pods", "pods/ephemeralcontainers"],
    isForAll: true,
    rules: [
      [
        `(${imagesOf("object")}).all(i, ${isAllowed} || (oldObject != null && i in ${imagesOf("oldObject")}))`,
        "can only run its own builds, Docker's official images, and the images that its template had at npx quorum credentials create",
      ],
      // cert-manager's solvers have no class.
      [
        `object.spec.?priorityClassName.orValue('') == ${literal(yields ? preemptibleClass.name : "")} || oldObject != null || request.userInfo.username.startsWith('system:serviceaccount:cert-manager:')`,
        yields ? `must have the PriorityClass ${preemptibleClass.name}` : "cannot have a PriorityClass",
      ],
    ],
  };
}

const fixedPolicies: Readonly<Record<string, Policy>> = {
  services: {
    resources: ["services"],
    rules: [
      [
        "object.spec.type == 'ClusterIP' && !has(object.spec.externalIPs)",
        "can only have Services of type ClusterIP, without externalIPs; use ingress instead of expose",
      ],
    ],
  },
  // Traefik chooses among the certificates of all namespaces by the names in them.
  certificates: {
    resources: ["secrets"],
    rules: [["!has(object.data) || !('tls.crt' in object.data)", "cannot bring its own certificate; use tls.issuer"]],
  },
  volumes: {
    resources: ["persistentvolumeclaims"],
    operations: ["CREATE"],
    isForAll: true,
    rules: [["!has(object.spec.volumeName) && !has(object.spec.selector)", "cannot select an existing volume"]],
  },
  // The controller that binds a claim sets the same field.
  "pending-volumes": {
    resources: ["persistentvolumeclaims"],
    operations: ["UPDATE"],
    rules: [["has(object.spec.volumeName) == has(oldObject.spec.volumeName)", "cannot select an existing volume"]],
  },
  // Commands find a stack's workloads and generated Secrets by these labels, in all namespaces.
  labels: {
    resources: ["*"],
    isForAll: true,
    rules: [
      [
        `${literal(["quorum.dev/stack", generatedLabel])}.all(l, object.metadata.?labels[?l].orValue('${exampleStack}').matches('^${previewStackPattern}$'))`,
        "cannot label an object as that of a lasting stack",
      ],
    ],
  },
  // Any other subject would not be recognized as a preview.
  bindings: {
    resources: ["rolebindings"],
    rules: [
      [
        "object.?subjects.orValue([]).all(s, s.kind == 'ServiceAccount' && s[?'namespace'].orValue('') in ['', request.namespace])",
        "can only give roles to its own ServiceAccounts",
      ],
    ],
  },
  prepared: {
    resources: ["*"],
    operations: ["CREATE", "UPDATE", "DELETE"],
    rules: ["object", "oldObject"].map((version) => [
      `${version} == null || !(${literal(previewLabel)} in ${version}.metadata.?labels.orValue({}))`,
      "cannot change what the administrator has prepared",
    ]),
  },
};

/** The ValidatingAdmissionPolicies for what RBAC cannot express, with their bindings. */
export function admissionObjects(pool: Pool): ChartObject[] {
  const apiVersion = "admissionregistration.k8s.io/v1";
  // The account can get the token of each ServiceAccount in its namespaces.
  const users = `^system:serviceaccount:(${pool.account.namespace}:${pool.account.name}$|${pool.name}-[0-9]+:)`;
  const byPreview = { name: "by-preview", expression: `request.userInfo.username.matches(${literal(users)})` };
  const policies = { ingresses: ingressPolicy(pool), pods: podPolicy(pool), ...fixedPolicies };
  return Object.entries(policies).flatMap(([topic, policy]) => {
    const { resources, operations = ["CREATE", "UPDATE"], isForAll = false, rules } = policy;
    const name = `quorum-${pool.name}-${topic}`;
    const spec = {
      failurePolicy: "Fail",
      matchConstraints: {
        namespaceSelector: { matchLabels: { [previewLabel]: pool.name } },
        resourceRules: [{ apiGroups: ["*"], apiVersions: ["*"], operations, resources, scope: "Namespaced" }],
      },
      matchConditions: isForAll ? [] : [byPreview],
      validations: rules.map(([expression, message]) => ({ expression, message: `a preview ${message}` })),
    };
    const binding = { policyName: name, validationActions: ["Deny"] };
    return [
      { apiVersion, kind: "ValidatingAdmissionPolicy", metadata: { name }, spec },
      { apiVersion, kind: "ValidatingAdmissionPolicyBinding", metadata: { name }, spec: binding },
    ];
  });
}
