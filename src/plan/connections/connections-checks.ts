import {
  calledService,
  calleeOf,
  callProblems,
  clusterNetwork,
  isAppNamespaceRole,
  isLimited,
  type OutboundSettings,
  type Peer,
  undeclared,
  within,
} from "../calls/index.ts";
import { type Client, clientProblems } from "./client-connections.ts";
import { type ConnectionSettings, exposedTo, type JobConnections, type ServiceConnections } from "./connections.ts";
import { workloadEntries } from "../workloads/index.ts";
import { platformConnections } from "./platform-connections.ts";
import { oneProblem, type Problem, problemAt } from "../util/index.ts";

/** Context that declared connections are checked against. */
export interface ConnectionContext {
  /** Services in the configuration, including invalid ones. */
  readonly declared: readonly string[];
  /** The same for quorum:mesh.external. @default none */
  readonly external?: readonly string[];
  /** The user's own manifests and charts, whose objects are read later. @default none */
  readonly additions?: readonly ManifestCaller[];
}

interface ManifestCaller extends JobConnections {
  readonly name: string;
  /** The user's key, such as `quorum:charts.redis`. */
  readonly key: string;
  readonly calledFrom?: readonly Client[] | undefined;
}

type CheckedService = ServiceConnections & { readonly kind: "Deployment" | "StatefulSet" | "DaemonSet" };
type CheckedSettings = Omit<ConnectionSettings, "services"> & {
  readonly services: Readonly<Record<string, CheckedService>>;
};

/** All contradictions in a configuration's network access settings. Types are already checked. */
export function connectionProblems(
  settings: CheckedSettings,
  { declared, external = [], additions = [] }: ConnectionContext,
): Problem[] {
  const callable = { declared, external, namespaces: settings.namespaces, unread: additions.length > 0 };
  const network = clusterNetwork(settings.controlPlane);
  const { parties } = platformConnections(settings, network);
  return [
    ...[...workloadEntries(settings), ...additions].flatMap((item) => [
      ...callProblems(item.key, item.calls, callable),
      ...clientProblems(item.key, "calledFrom" in item ? item.calledFrom : undefined, settings.namespaces),
      ...outboundProblems(item.key, item.outbound, network.inside),
    ]),
    ...Object.entries(settings.services).flatMap(([name, item]) => [
      ...selfProblems(name, item),
      ...namespaceProblems(name, item, settings.ingress.controller),
    ]),
    ...Object.entries(settings.jobs).flatMap(([name, item]) => jobCallProblems(name, item, declared)),
    ...repositoryProblems(settings.backup?.outbound.subnet, network.inside),
    ...nameProblems(Object.keys(settings.jobs), declared, parties),
    ...manifestNameProblems(additions, [...declared, ...Object.keys(settings.jobs), ...external], parties),
  ];
}

function jobCallProblems(name: string, { call, calls }: JobConnections, declared: readonly string[]): Problem[] {
  if (call === undefined) return [];
  const key = `quorum:jobs.${name}`;
  const callee = calledService(call);
  const again = calls.map(calleeOf).indexOf(callee);
  return [
    ...(declared.includes(callee) ? [] : [undeclared(`${key}.call`, call, callee, { declared })]),
    ...(again < 0
      ? []
      : [
          problemAt(`${key}.calls.${again}`, {
            value: `"${callee}"`,
            rule: "call already includes it",
            fix: "remove it",
          }),
        ]),
  ];
}

function selfProblems(name: string, { calls, kind }: CheckedService): Problem[] {
  const index = calls.findIndex((call) => calleeOf(call) === name && isLimited(call));
  if (index < 0 || kind === "StatefulSet") return [];
  return oneProblem(`quorum:services.${name}.calls.${index}`, {
    value: `"${name}"`,
    rule: "requests between the pods of one service cannot be limited",
    fix: "write only its name",
  });
}

function namespaceProblems(
  name: string,
  item: ServiceConnections,
  controller: ConnectionSettings["ingress"]["controller"],
): Problem[] {
  const key = `quorum:services.${name}.exposedTo`;
  const exposures = exposedTo(item);
  const shown = exposures.length === 0 ? "empty" : `[${exposures.join(", ")}]`;
  const problems: Problem[] = exposures.flatMap((exposure, index) =>
    exposures.indexOf(exposure) < index
      ? [problemAt(`${key}.${index}`, { value: `"${exposure}"`, rule: "it is already listed", fix: "remove it" })]
      : [],
  );
  const isExposed = (item.expose ?? item.hostPorts) !== undefined;
  if (isExposed && !exposures.includes("outside")) {
    problems.push(
      problemAt(key, {
        value: shown,
        rule: "expose makes the service available externally",
        fix: "add outside, or remove expose or exposedTo",
      }),
    );
  }
  if (item.ingress !== undefined && !exposures.includes("ingress")) {
    problems.push(
      problemAt(key, {
        value: shown,
        rule: "the service has an ingress",
        fix: "add ingress, or remove the section ingress or exposedTo",
      }),
    );
  }
  // Only an existing controller can be outside the pod network.
  const comesFromOutside = item.ingress !== undefined && controller === "existing";
  if (!isExposed && !comesFromOutside && exposures.includes("outside")) {
    problems.push(
      problemAt(key, {
        value: shown,
        rule: "without expose external clients cannot connect to the service",
        fix: "set expose, or remove outside",
      }),
    );
  }
  return problems;
}

function outboundProblems(key: string, outbound: readonly OutboundSettings[], inside: readonly string[]): Problem[] {
  const shown = outbound.map(
    ({ subnet, port, endPort, protocol }) =>
      `${subnet} ${port}${endPort === undefined ? "" : `-${endPort}`}/${protocol}`,
  );
  return outbound.flatMap(({ subnet, port, endPort = port }, index): Problem[] => {
    const at = `${key}.outbound.${index}`;
    if (endPort < port)
      return oneProblem(`${at}.endPort`, {
        value: String(endPort),
        rule: `it must be at least port, ${port}`,
        fix: "swap them",
      });
    const own = inside.find((item) => within(subnet, item));
    if (own !== undefined) {
      return oneProblem(`${at}.subnet`, {
        value: `"${subnet}"`,
        rule: `that is within the cluster's own ${own}`,
        fix: `add the service to calls instead, as NAME.NAMESPACE:${port} for another namespace`,
      });
    }
    return shown.indexOf(shown[index] ?? "") < index
      ? [problemAt(at, { value: shown[index] ?? "", rule: "it is already listed", fix: "remove it" })]
      : [];
  });
}

function repositoryProblems(subnet: string | undefined, inside: readonly string[]): Problem[] {
  const own = subnet === undefined ? undefined : inside.find((item) => within(subnet, item));
  if (own === undefined) return [];
  return oneProblem("quorum:backup.outbound.subnet", {
    value: `"${subnet ?? ""}"`,
    rule: `that is within the cluster's own ${own}, and backups must be stored outside the cluster`,
    fix: "set the subnet of an external repository",
  });
}

/** Pods are distinguished only by their label `app`. */
function nameProblems(jobs: readonly string[], services: readonly string[], peers: readonly Peer[]): Problem[] {
  const parts = peers.filter(({ place }) => isAppNamespaceRole(place)).map(({ app }) => app);
  const taken = (key: string, name: string, by: string): Problem =>
    problemAt(`${key}.${name}`, {
      rule: "is a name that is not allowed",
      fix: `it must differ from that of ${by}, as NetworkPolicies select pods by it`,
    });
  return [
    ...jobs.filter((name) => services.includes(name)).map((name) => taken("quorum:jobs", name, "a service")),
    ...jobs
      .filter((name) => parts.includes(name))
      .map((name) => taken("quorum:jobs", name, "a component of the platform")),
    ...services
      .filter((name) => parts.includes(name))
      .map((name) => taken("quorum:services", name, "a component of the platform")),
  ];
}

/** A call can refer to all Services of a manifest or chart by the entry's name. */
function manifestNameProblems(
  sources: readonly ManifestCaller[],
  others: readonly string[],
  peers: readonly Peer[],
): Problem[] {
  const parts = peers.filter(({ place }) => isAppNamespaceRole(place)).map(({ app }) => app);
  const names = sources.map(({ name }) => name);
  return sources.flatMap(({ name, key }, index): Problem[] => {
    if (![...others, ...parts].includes(name) && names.indexOf(name) === index) return [];
    const details = {
      rule: "is a name that is not allowed",
      fix: "it must be another than that of a service, a job, an external host or a component of the platform, and one of quorum:manifests and quorum:charts together",
    };
    return [problemAt(key, details)];
  });
}
