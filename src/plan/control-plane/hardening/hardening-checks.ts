import { serviceAccountIssuer } from "./authentication.ts";
import type { KubeadmSettings } from "../layout/index.ts";
import { oneProblem, type Problem, problemAt } from "../../util/index.ts";

const root = "quorum:controlPlane";

/** Hardening settings that are invalid, or that conflict with each other. */
export function hardeningProblems(settings: KubeadmSettings): Problem[] {
  return [
    ...encryptionProblems(settings),
    ...auditProblems(settings),
    ...issuerProblems(settings),
    ...flagProblems(settings),
    ...certificateProblems(settings),
    ...requestProblems(settings),
    ...cloudProblems(settings),
  ];
}

/** Resources that only exist in requests and responses, and are never stored. */
const unstored = new Set([
  "bindings",
  "componentstatuses",
  "tokenreviews.authentication.k8s.io",
  "selfsubjectreviews.authentication.k8s.io",
  "subjectaccessreviews.authorization.k8s.io",
  "selfsubjectaccessreviews.authorization.k8s.io",
  "selfsubjectrulesreviews.authorization.k8s.io",
  "localsubjectaccessreviews.authorization.k8s.io",
  "nodes.metrics.k8s.io",
  "pods.metrics.k8s.io",
]);
/** Kinds that the API server has no API for, and refuses to encrypt. @see k8s.io/apiserver, validation_encryption.go */
const internal = new Set(["apiserveripinfo", "serviceipallocations", "servicenodeportallocations"]);
const coreGroups = new Set(["core", "v1"]);

function encryptionProblems({ encryption: { resources } }: KubeadmSettings): Problem[] {
  return resources.flatMap((resource, index): Problem[] => {
    const problem = (reason: string, fix: string) =>
      oneProblem(`${root}.encryption.resources[${index}]`, { value: resource, rule: reason, fix });
    const dot = resource.indexOf(".");
    const [kind, group] = dot < 0 ? [resource, ""] : [resource.slice(0, dot), resource.slice(dot + 1)];
    if (resources.indexOf(resource) < index) return problem("it is listed twice", "remove one of them");
    if (unstored.has(resource)) return problem("objects of that kind are never stored", "remove it");
    if (internal.has(resource)) return problem("that kind cannot be encrypted", "remove it");
    if (group === "events.k8s.io") return problem("events are stored with their old name", "set it to events");
    if (group === "extensions") return problem("that API group was removed", "set it to a kind that Kubernetes has");
    if (coreGroups.has(group)) return problem("the core group has no name", `set it to ${kind}`);
    return [];
  });
}

/** Maximum total size of the current and the rotated files. */
const maxAuditGiB = 100;

function auditProblems({ audit: { enabled, maxBackups, maxSizeMiB }, hosts }: KubeadmSettings): Problem[] {
  if (!enabled) return [];
  const mebibytes = (maxBackups + 1) * maxSizeMiB;
  const maxGiB = Math.round(mebibytes / 102.4) / 10;
  const fix = "reduce maxBackups or maxSizeMiB";
  if (mebibytes > maxAuditGiB * 1024) {
    const details = {
      rule: `can use ${maxGiB} GiB with maxBackups ${maxBackups} and maxSizeMiB ${maxSizeMiB}, but the maximum is ${maxAuditGiB} GiB`,
      fix,
    };
    return [problemAt(`${root}.audit`, details)];
  }
  return Object.entries(hosts).flatMap(([name, { role, diskGiB }]): Problem[] =>
    role !== "control-plane" || diskGiB === undefined || maxGiB <= diskGiB / 4
      ? []
      : oneProblem(`${root}.audit`, {
          rule: `can use ${maxGiB} GiB, but the maximum is a quarter of the ${diskGiB} GiB of ${name}`,
          fix,
        }),
  );
}

function issuerProblems({ issuers }: KubeadmSettings): Problem[] {
  const seen = new Map<string, string>();
  return Object.entries(issuers).flatMap(([name, { url, audiences, usernamePrefix, groupsPrefix, groupsClaim }]) => {
    const key = `${root}.issuers.${name}`;
    const problems: Problem[] = [];
    const other = seen.get(url);
    seen.set(url, name);
    if (other !== undefined)
      problems.push(
        problemAt(`${key}.url`, { value: url, rule: `that is issuer ${other}`, fix: "remove one of them" }),
      );
    if (url === serviceAccountIssuer)
      problems.push(
        problemAt(`${key}.url`, {
          value: url,
          rule: "that is the cluster's own issuer, whose tokens are always accepted",
          fix: "remove it",
        }),
      );
    if (new Set(audiences).size < audiences.length)
      problems.push(problemAt(`${key}.audiences`, { rule: "has a name twice", fix: "remove one of them" }));
    for (const [part, prefix] of [["usernamePrefix", usernamePrefix] as const, ["groupsPrefix", groupsPrefix] as const])
      if (prefix?.startsWith("system:"))
        problems.push(
          problemAt(`${key}.${part}`, {
            value: `"${prefix}"`,
            rule: "names that start with system: are reserved for Kubernetes",
            fix: `set it to another, for example to "${name}:"`,
          }),
        );
    if (groupsClaim === undefined && groupsPrefix !== "")
      problems.push(
        problemAt(`${key}.groupsPrefix`, {
          rule: "has no effect without groupsClaim",
          fix: "set groupsClaim, or remove it",
        }),
      );
    return problems;
  });
}

const otherKey = (key: string) => `is set by ${root}.${key}; set that`;
const layout = "is set by the plan, as other components depend on it; remove it";

/** Flags that would conflict with another key, or with the plan. */
const refused: Readonly<Record<keyof KubeadmSettings["flags"], readonly (readonly [RegExp, string])[]>> = {
  apiServer: [
    [/^(authentication-config|anonymous-auth|oidc-.*)$/, otherKey("issuers")],
    [/^audit-(log|policy)-/, otherKey("audit")],
    [/^encryption-provider-/, otherKey("encryption")],
    [/^max-(mutating-)?requests-inflight$/, otherKey("apiServer")],
    [/^token-auth-file$/, "enables static tokens, which never expire; remove it, and set issuers"],
    [
      /^(advertise-address|bind-address|secure-port|etcd-.*|service-cluster-ip-range|service-account-(issuer|key-file|signing-key-file)|client-ca-file|tls-(cert|private-key)-file|requestheader-.*|proxy-client-.*|kubelet-(client|certificate)-.*)$/,
      layout,
    ],
  ],
  controllerManager: [
    [/^bind-address$/, otherKey("metrics")],
    [/^cluster-signing-duration$/, otherKey("certificates.days")],
    [
      /^(cluster-cidr|cluster-name|service-cluster-ip-range|kubeconfig|.*-kubeconfig|cluster-signing-.*|root-ca-file|service-account-private-key-file|client-ca-file)$/,
      layout,
    ],
  ],
  scheduler: [
    [/^bind-address$/, otherKey("metrics")],
    [/^(kubeconfig|.*-kubeconfig|client-ca-file)$/, layout],
  ],
  etcd: [
    [/^quota-backend-bytes$/, otherKey("etcd.quotaMiB")],
    [/^(heartbeat-interval|election-timeout)$/, otherKey("etcd.roundTripMillis")],
    [/^listen-metrics-urls$/, otherKey("metrics")],
    [
      /^(name|data-dir|wal-dir|initial-.*|listen-.*|advertise-.*|discovery.*|force-new-cluster|(peer-)?(cert|key|trusted-ca)-file|(peer-)?client-cert-auth|(peer-)?auto-tls)$/,
      layout,
    ],
  ],
};

function flagProblems({ flags }: KubeadmSettings): Problem[] {
  return (Object.keys(refused) as (keyof typeof refused)[]).flatMap((part) =>
    Object.entries(flags[part]).flatMap(([name, value]): Problem[] => {
      const reason = refused[part].find(([pattern]) => pattern.test(name))?.[1];
      if (reason !== undefined) return [problemAt(`${root}.flags.${part}.${name}`, reason)];
      if (name === "authorization-mode" && /AlwaysAllow/.test(value))
        return oneProblem(`${root}.flags.${part}.${name}`, {
          value,
          rule: "that grants all permissions to every user",
          fix: "remove it",
        });
      return [];
    }),
  );
}

function certificateProblems({ certificates: { days, authorityDays } }: KubeadmSettings): Problem[] {
  if (days <= authorityDays) return [];
  return oneProblem(`${root}.certificates.days`, {
    value: days,
    rule: `a certificate cannot expire after its CA, which is valid for ${authorityDays} days`,
    fix: `set it to at most ${authorityDays}`,
  });
}

function requestProblems({
  apiServer: { maxRequestsInFlight, maxMutatingRequestsInFlight },
}: KubeadmSettings): Problem[] {
  if (maxMutatingRequestsInFlight === undefined || maxRequestsInFlight !== undefined) return [];
  return oneProblem(`${root}.apiServer.maxMutatingRequestsInFlight`, {
    value: "set",
    rule: "maxRequestsInFlight is not, and both limits are added",
    fix: "set both",
  });
}

/** A cloud controller manager would not find these machines, and would delete their nodes. */
function cloudProblems({ cloudProvider, local }: KubeadmSettings): Problem[] {
  if (cloudProvider === undefined || !local) return [];
  return oneProblem(`${root}.cloudProvider`, {
    value: cloudProvider,
    rule: "the hosts of local: true are not machines of a cloud",
    fix: "remove it",
  });
}
