import { digestsLabel, signaturesLabel } from "../../plan/security/index.ts";
import { groupOf, type KubeObject } from "../../engine/runtime/objects.ts";
import { listOf, mapOf } from "../../plan/util/index.ts";
import { at, canonical, containersOf, podSpec, text, strings, type Tree } from "./tree-values.ts";

/** How a change widens permissions or exposure; empty if it does not. `before` is undefined for a new object. */
export function widening(before: KubeObject | undefined, after: KubeObject): string[] {
  const kind = `${groupOf(after.apiVersion)}/${after.kind}`;
  switch (kind) {
    case "rbac.authorization.k8s.io/Role":
    case "rbac.authorization.k8s.io/ClusterRole":
      return roleWidening(before, after);
    case "rbac.authorization.k8s.io/RoleBinding":
    case "rbac.authorization.k8s.io/ClusterRoleBinding":
      return bindingWidening(before, after);
    case "networking.k8s.io/NetworkPolicy":
      return policyWidening(before, after);
    case "/Namespace":
      return namespaceWidening(before, after);
    case "security.istio.io/AuthorizationPolicy":
    case "security.istio.io/PeerAuthentication":
    case "security.istio.io/RequestAuthentication":
      return meshWidening(before, after);
    case "/Service":
      return serviceWidening(before, after);
    case "networking.k8s.io/Ingress":
    case "gateway.networking.k8s.io/HTTPRoute":
    case "gateway.networking.k8s.io/Gateway":
    case "networking.istio.io/Gateway":
    case "networking.istio.io/ServiceEntry":
      return hostWidening(before, after);
    default:
      if (groupOf(after.apiVersion) === "admissionregistration.k8s.io" && before !== undefined)
        return ["the admission rules of the cluster change"];
      return podWidening(before, after);
  }
}

interface Grant {
  readonly text: string;
  readonly parts: readonly (readonly string[])[];
}

/** Each verb on each resource of a role. */
function grantsOf(role: KubeObject | undefined): Grant[] {
  return listOf(role?.["rules"]).flatMap((rule) => {
    const names = strings(at(rule, "resourceNames"));
    const urls = strings(at(rule, "nonResourceURLs"));
    const groups = urls.length > 0 ? [""] : strings(at(rule, "apiGroups"));
    const resources = urls.length > 0 ? urls : strings(at(rule, "resources"));
    return groups.flatMap((group) =>
      resources.flatMap((resource) =>
        strings(at(rule, "verbs")).flatMap((verb) =>
          (names.length === 0 ? ["*"] : names).map((name) => ({
            text: `${verb} ${resource}${group === "" ? "" : `.${group}`}${name === "*" ? "" : ` ${name}`}`,
            parts: [[group], [resource], [verb], [name]],
          })),
        ),
      ),
    );
  });
}

function roleWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const had = grantsOf(before);
  const covered = (grant: Grant) =>
    had.some(({ parts }) => parts.every(([part], index) => part === "*" || part === grant.parts[index]?.[0]));
  const more = grantsOf(after).filter((grant) => !covered(grant));
  // A new role has no effect before a binding refers to it, but wildcards are always shown.
  const shown = before === undefined ? more.filter(({ text }) => text.includes("*")) : more;
  if (shown.length > 0) return [`may also: ${enumerate(shown.map(({ text }) => text))}`];
  if (before !== undefined && canonical(before["aggregationRule"]) !== canonical(after["aggregationRule"]))
    return ["it aggregates other roles"];
  return [];
}

function bindingWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const subject = (value: unknown) => {
    const { kind, namespace, name } = mapOf(value);
    return `${text(kind)} ${namespace === undefined ? "" : `${text(namespace)}/`}${text(name)}`;
  };
  const had = listOf(before?.["subjects"]).map(subject);
  const roleChanges = before !== undefined && canonical(before["roleRef"]) !== canonical(after["roleRef"]);
  const more = listOf(after["subjects"])
    .map(subject)
    .filter((name) => roleChanges || !had.includes(name));
  const role = `${text(at(after, "roleRef", "kind"))} ${text(at(after, "roleRef", "name"))}`;
  return more.length === 0 ? [] : [`${enumerate(more)} may do what ${role} allows`];
}

interface Opening {
  readonly direction: string;
  readonly peer: string;
  readonly port: string;
}
const any = "any";

function openingsOf(policy: KubeObject | undefined): Opening[] {
  return [
    ["ingress", "from"],
    ["egress", "to"],
  ].flatMap(([direction = "", peers = ""]) =>
    listOf(at(policy, "spec", direction)).flatMap((rule) => {
      const of = (key: string) => (listOf(at(rule, key)).length === 0 ? [any] : listOf(at(rule, key)).map(canonical));
      return of(peers).flatMap((peer) => of("ports").map((port) => ({ direction, peer, port })));
    }),
  );
}

function policyTypes(policy: KubeObject): readonly string[] {
  const given = strings(at(policy, "spec", "policyTypes"));
  if (given.length > 0) return given;
  return at(policy, "spec", "egress") === undefined ? ["Ingress"] : ["Ingress", "Egress"];
}

function policyWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const reasons: string[] = [];
  const had = openingsOf(before);
  const more = openingsOf(after).filter(
    (next) =>
      !had.some(
        ({ direction, peer, port }) =>
          direction === next.direction && [any, next.peer].includes(peer) && [any, next.port].includes(port),
      ),
  );
  if (more.length > 0)
    reasons.push(
      `allows more connections: ${enumerate(more.map(({ direction, peer, port }) => `${direction} ${direction === "ingress" ? "from" : "to"} ${peer}${port === any ? "" : ` at ${port}`}`))}`,
    );
  if (before === undefined) return reasons;
  const lost = policyTypes(before).filter((type) => !policyTypes(after).includes(type));
  if (lost.length > 0) reasons.push(`no longer restricts ${lost.join(" and ")}`);
  if (canonical(at(before, "spec", "podSelector")) !== canonical(at(after, "spec", "podSelector")))
    reasons.push("selects other pods; the previous ones may accept all connections");
  return reasons;
}

const levels = ["privileged", "baseline", "restricted"];
const enforce = "pod-security.kubernetes.io/enforce";

/** Labels with which controllers select a namespace's pods, and what is missing without them. */
const watchedBy: Readonly<Record<string, string>> = {
  [digestsLabel]: "its images no longer need a digest",
  [signaturesLabel]: "its image signatures are no longer verified",
  "istio-injection": "its pods leave the mesh",
  "istio.io/rev": "its pods leave the mesh, or join another one",
};

function namespaceWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const label = (object: KubeObject | undefined, name: string) => object?.metadata.labels?.[name];
  const level = (object: KubeObject) => label(object, enforce) ?? "privileged";
  const [from, to] = [before === undefined ? "restricted" : level(before), level(after)];
  const unwatched = Object.entries(watchedBy).flatMap(([name, missed]) =>
    ![undefined, "disabled", label(after, name)].includes(label(before, name)) ? [missed] : [],
  );
  return [...(levels.indexOf(to) < levels.indexOf(from) ? [`Pod Security ${from} → ${to}`] : []), ...unwatched];
}

function meshWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  if (after.kind === "PeerAuthentication") {
    const mode = (object: KubeObject | undefined) => text(at(object, "spec", "mtls", "mode"), "UNSET");
    const weak = mode(after) !== "STRICT" && (before === undefined || mode(before) === "STRICT");
    const portModes = (object: KubeObject | undefined) => mapOf(at(object, "spec", "portLevelMtls"));
    const had = portModes(before);
    const ports = Object.entries(portModes(after)).flatMap(([port, settings]) => {
      const [from, to] = [text(at(had[port], "mode"), "UNSET"), text(at(settings, "mode"), "UNSET")];
      return to === "STRICT" || to === "UNSET" || to === from ? [] : [`port ${port}: ${to}`];
    });
    const less = [...(weak ? [mode(after)] : []), ...ports];
    return less.length === 0 ? [] : [`mTLS is no longer required: ${enumerate(less)}`];
  }
  if (after.kind === "RequestAuthentication") return before === undefined ? [] : ["the accepted token issuers change"];
  const rules = (object: KubeObject | undefined) => listOf(at(object, "spec", "rules")).map(canonical);
  const action = (object: KubeObject) => text(at(object, "spec", "action"), "ALLOW");
  const denies = action(after) === "DENY";
  if (before !== undefined && action(before) !== action(after))
    return [`its rules were those of ${action(before)}, and are those of ${action(after)} now`];
  const [had, has] = [rules(before), rules(after)];
  const more = denies ? had.filter((rule) => !has.includes(rule)) : has.filter((rule) => !had.includes(rule));
  const reasons = more.length === 0 ? [] : [`${denies ? "no longer denies" : "allows"} ${enumerate(more)}`];
  if (before !== undefined && canonical(at(before, "spec", "selector")) !== canonical(at(after, "spec", "selector")))
    reasons.push("applies to other pods");
  return reasons;
}

function serviceWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const open = (object: KubeObject | undefined) => {
    const type = text(at(object, "spec", "type"), "ClusterIP");
    const ports =
      type === "ClusterIP"
        ? []
        : listOf(at(object, "spec", "ports")).map((port) => `${type} ${text(mapOf(port)["port"])}`);
    return [...ports, ...strings(at(object, "spec", "externalIPs"))];
  };
  const had = open(before);
  const more = open(after).filter((each) => !had.includes(each));
  return more.length === 0 ? [] : [`is available outside the cluster: ${enumerate(more)}`];
}

/** Label for an ingress without a hostname, which matches every request. */
const anyName = "any name";

function hostWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const hosts = (object: KubeObject | undefined) => [
    ...strings(at(object, "spec", "hostnames")),
    ...strings(at(object, "spec", "hosts")),
    // A rule without a host, and the default backend of an Ingress, match every hostname.
    ...(object?.kind === "Ingress"
      ? [
          ...listOf(at(object, "spec", "rules")),
          ...(at(object, "spec", "defaultBackend") === undefined ? [] : [{}]),
        ].map((rule) => text(at(rule, "host"), anyName))
      : []),
    ...(object?.kind === "HTTPRoute" && listOf(at(object, "spec", "hostnames")).length === 0 ? [anyName] : []),
    ...listOf(at(object, "spec", "listeners")).map(
      (item) => `${text(at(item, "hostname"), "*")}:${text(at(item, "port"))}`,
    ),
    ...listOf(at(object, "spec", "servers")).flatMap((server) => strings(at(server, "hosts"))),
  ];
  const had = hosts(before);
  const more = hosts(after).filter((host) => !had.includes(host) && !had.includes(anyName));
  if (more.length === 0) return [];
  return [
    `${after.kind === "ServiceEntry" ? "allows egress to" : "is available outside the cluster as"} ${enumerate(more)}`,
  ];
}

/** Description of a pod's privileges on its node and in the cluster, the most dangerous first. */
function powersOf(spec: Tree | undefined): string[] {
  if (spec === undefined) return [];
  const host = ["hostNetwork", "hostPID", "hostIPC"].filter((key) => spec[key] === true);
  const paths = listOf(spec["volumes"])
    .map((volume) => at(volume, "hostPath", "path"))
    .filter((path) => path !== undefined)
    // Paths closer to the root expose more.
    .sort((a, b) => text(a).length - text(b).length)
    .map((path) => `hostPath ${text(path)}`);
  const token = spec["automountServiceAccountToken"] === false ? [] : ["a ServiceAccount token"];
  const privileged = containersOf(spec)
    .filter((container) => at(container, "securityContext", "privileged") === true)
    .map((container) => `privileged (${text(container["name"])})`);
  const contexts = containersOf(spec).flatMap((container) => {
    const own = mapOf(container["securityContext"]);
    const setting = (key: string) => own[key] ?? at(spec, "securityContext", key);
    const seccomp = at(setting("seccompProfile"), "type");
    const found = [
      ...strings(at(own, "capabilities", "add")).map((name) => `capability ${name}`),
      ...listOf(container["ports"]).flatMap((port) => {
        const number = at(port, "hostPort");
        return number === undefined ? [] : [`port ${text(number)} of its node`];
      }),
      ...(setting("runAsNonRoot") === true ? [] : ["can run as root"]),
      ...(own["allowPrivilegeEscalation"] === false ? [] : ["allowPrivilegeEscalation"]),
      ...(own["readOnlyRootFilesystem"] === true ? [] : ["a writable root file system"]),
      ...(seccomp === "RuntimeDefault" || seccomp === "Localhost" ? [] : ["no seccomp profile"]),
      ...(strings(at(own, "capabilities", "drop")).includes("ALL") ? [] : ["capabilities that are not dropped"]),
    ];
    return found.map((power) => `${power} (${text(container["name"])})`);
  });
  return [...privileged, ...paths, ...host, ...token, ...contexts];
}

function podWidening(before: KubeObject | undefined, after: KubeObject): string[] {
  const had = powersOf(podSpec(before));
  const more = powersOf(podSpec(after)).filter((power) => !had.includes(power));
  // For a new pod, only report what the Pod Security level `restricted` would reject.
  const news = before === undefined ? more.filter((power) => !/^a (ServiceAccount token|writable)/.test(power)) : more;
  const [from, to] = [before, after].map((object) => text(podSpec(object)?.["serviceAccountName"], "default"));
  return [
    // The fields of a new object are not listed, so everything that is omitted here would go unnoticed.
    ...(news.length === 0 ? [] : [`its pods get: ${enumerate(news, before === undefined ? Infinity : undefined)}`]),
    ...(before === undefined || podSpec(after) === undefined || from === to
      ? []
      : [`its pods use ServiceAccount ${to} instead of ${from}`]),
  ];
}

function enumerate(items: readonly string[], max = 4): string {
  const more = items.length - max;
  return `${items.slice(0, max).join("; ")}${more > 0 ? `; and ${more} more` : ""}`;
}
