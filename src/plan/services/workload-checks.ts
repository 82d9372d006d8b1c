import type { Call } from "../calls/index.ts";
import { claimName, oneProblem, type Problem, problemsBelow } from "../util/index.ts";
import { planResources } from "./resources.ts";
import { scaleOf } from "./scaling.ts";
import { hostsOf, type PodHost, zonesHold } from "./spread.ts";
import { environmentProblems, type EnvironmentSettings, type GeneratedSecrets } from "./environment-checks.ts";
import { serviceDefaults } from "./service-defaults.ts";
import { callsWithoutPort, type ListeningService, portProblems } from "./port-checks.ts";
import { hasOutsideService } from "./ports.ts";
import { protocolProblems, type ProtocolSettings } from "./protocol-checks.ts";
import { volumeProblems } from "./volume-checks.ts";
import { sharedClaimOf, workloadNames, type WorkloadSettings } from "./workload.ts";

/** Settings of a service that its own checks need. */
export interface CheckedWorkload extends WorkloadSettings, EnvironmentSettings, ProtocolSettings, ListeningService {
  readonly expose?:
    | { readonly port: number; readonly address?: string | undefined; readonly loadBalancerClass?: string | undefined }
    | undefined;
  readonly calls?: readonly Call[] | undefined;
  readonly podManagement?: string | undefined;
  readonly progressSeconds?: number | undefined;
}

/** Context that services are checked against. */
export interface WorkloadContext {
  /** Hosts that run pods; undefined: unknown. */
  readonly hosts: readonly PodHost[] | undefined;
  /** The hosts are processes of this machine, with one load balancer on its loopback address. */
  readonly local: boolean;
  /** Whether the cluster has resource metrics for pods; undefined: unknown, as the stack does not own the cluster. */
  readonly metrics: boolean | undefined;
  /** quorum:storage.retain with its default. */
  readonly retain: boolean;
  /** quorum:security.generatedSecrets. */
  readonly generated: GeneratedSecrets;
}

/** Problems in each service, and conflicts between the names of their objects. */
export function workloadProblems(
  services: Readonly<Record<string, CheckedWorkload>>,
  context: WorkloadContext,
): Problem[] {
  return [
    ...Object.entries(services).flatMap(([name, service]) => {
      const key = `quorum:services.${name}`;
      return [
        ...scaleProblems(key, service, context),
        ...serviceKindProblems(key, service, context),
        ...spreadProblems(key, service, context.hosts),
        ...resourceProblems(key, service),
        ...protocolProblems(key, service),
        ...portProblems(name, service),
        ...callsWithoutPort(key, service, services),
        ...volumeProblems(name, service, context),
        ...environmentProblems(key, service, context.generated, serviceDefaults(service).reservedVariables),
      ];
    }),
    ...nameProblems(services, context.generated),
  ];
}

function scaleProblems(key: string, service: CheckedWorkload, { metrics }: WorkloadContext): Problem[] {
  const { kind = "Deployment", replicas, autoscale, podManagement, progressSeconds, strategy } = service;
  const { minReplicas = 2, maxReplicas = Infinity } = autoscale ?? {};
  const everywhere = "a DaemonSet has one pod on each node; remove it";
  const isDeployment = kind === "Deployment";
  const reason = `the pods of a ${kind} are replaced one at a time`;
  return problemsBelow(key, [
    kind === "DaemonSet" && replicas !== undefined && ["replicas", { value: replicas, rule: everywhere }],
    kind === "DaemonSet" && autoscale !== undefined && ["autoscale", { value: "set", rule: everywhere }],
    kind !== "StatefulSet" &&
      podManagement !== undefined && [
        "podManagement",
        {
          value: `"${podManagement}"`,
          rule: "only the pods of a StatefulSet have an order",
          fix: "remove it or set kind: StatefulSet",
        },
      ],
    !isDeployment &&
      progressSeconds !== undefined && [
        "progressSeconds",
        {
          value: progressSeconds,
          rule: `Kubernetes has no progress deadline for a ${kind}`,
          fix: "remove it, and use --timeout",
        },
      ],
    strategy !== undefined && !isDeployment && ["strategy", { value: `"${strategy}"`, rule: reason, fix: "remove it" }],
    kind !== "DaemonSet" &&
      replicas !== undefined &&
      autoscale !== undefined && [
        "replicas",
        { value: replicas, rule: "autoscale sets the number of pods", fix: "remove it, and set autoscale.minReplicas" },
      ],
    minReplicas > maxReplicas && [
      "autoscale.minReplicas",
      {
        value: minReplicas,
        rule: `maxReplicas is ${maxReplicas}`,
        fix: `set it to ${maxReplicas} or less, or increase maxReplicas`,
      },
    ],
    autoscale !== undefined &&
      metrics === false && [
        "autoscale",
        {
          value: "set",
          rule: "there are no metrics of pods, as quorum:monitoring.metricsServer.enabled is false",
          fix: "set it to true or remove autoscale",
        },
      ],
  ]);
}

function serviceKindProblems(key: string, service: CheckedWorkload, { local }: WorkloadContext): Problem[] {
  const { expose, headless, affinitySeconds, servicePort, port } = service;
  const without = "a headless service has no cluster IP";
  return problemsBelow(key, [
    headless &&
      expose !== undefined && [
        "headless",
        { value: "true", rule: `expose needs an address and ${without}`, fix: "remove one of them" },
      ],
    headless &&
      affinitySeconds !== undefined && [
        "affinitySeconds",
        { value: affinitySeconds, rule: `${without} for session affinity`, fix: "remove one of them" },
      ],
    headless &&
      expose === undefined &&
      servicePort !== undefined &&
      servicePort !== port && [
        "servicePort",
        {
          value: servicePort,
          rule: `${without}: its name resolves to the pods, whose port is ${port}`,
          fix: "remove it",
        },
      ],
    ...(["loadBalancerClass", "address"] as const).map(
      (field) =>
        local &&
        expose?.[field] !== undefined &&
        ([
          `expose.${field}`,
          {
            value: `"${expose[field]}"`,
            rule: "local hosts have one load balancer, on this machine's address",
            fix: "remove it",
          },
        ] as const),
    ),
  ]);
}

function spreadProblems(key: string, service: CheckedWorkload, all: readonly PodHost[] | undefined): Problem[] {
  const { placement = {} } = service;
  const at = `${key}.placement`;
  const scale = scaleOf(service);
  const spreadFields = (["spreadHosts", "spreadZones"] as const).filter((field) => placement[field] !== undefined);
  if (scale === undefined)
    return problemsBelow(
      at,
      spreadFields.map((field) => [
        field,
        { value: `"${placement[field] ?? ""}"`, rule: "a DaemonSet has one pod on each node", fix: "remove it" },
      ]),
    );
  const hosts = hostsOf(placement, all);
  if (hosts === undefined) return [];
  const { maxReplicas } = scale;
  const isHardSpread = placement.spreadHosts === "hard";
  const reason = hosts.some(({ zone }) => zone === undefined)
    ? "not every host that accepts pods has a zone"
    : new Set(hosts.map(({ zone }) => zone)).size < 2
      ? "all hosts that accept pods are in one zone"
      : `the zones do not have enough hosts to spread ${maxReplicas} pods evenly`;
  return problemsBelow(at, [
    isHardSpread &&
      maxReplicas > hosts.length && [
        "spreadHosts",
        {
          value: '"hard"',
          rule: `${maxReplicas} pods cannot run on different hosts, as ${hosts.length} accept pods`,
          fix: "set it to soft or reduce the number of pods",
        },
      ],
    placement.spreadZones === "hard" &&
      !zonesHold(maxReplicas, hosts, isHardSpread && maxReplicas <= hosts.length) && [
        "spreadZones",
        { value: '"hard"', rule: reason, fix: "set it to soft or change quorum:controlPlane.hosts" },
      ],
  ]);
}

function resourceProblems(key: string, { resources = {} }: CheckedWorkload): Problem[] {
  const { cpuMillis, cpuLimitMillis } = planResources(resources);
  return problemsBelow(key, [
    cpuLimitMillis < cpuMillis && [
      "resources.cpuLimitMillis",
      {
        value: cpuLimitMillis,
        rule: `the CPU request is ${cpuMillis}m`,
        fix: "set it to at least that, or remove it",
      },
    ],
  ]);
}

/** Conflicts between objects of the same kind: a name that is derived from one service may be another's name. */
function nameProblems(services: Readonly<Record<string, CheckedWorkload>>, generated: GeneratedSecrets): Problem[] {
  const owners = new Map<string, string>(
    Object.entries(generated)
      .filter(([, { namespace }]) => namespace === "apps")
      .map(([secret]) => [`Secret ${secret}`, `quorum:security.generatedSecrets.${secret}`]),
  );
  for (const name of Object.keys(services)) owners.set(`Service ${name}`, `quorum:services.${name}`);
  return Object.entries(services).flatMap(([name, service]) => {
    const key = `quorum:services.${name}`;
    return derivedObjects(name, service).flatMap((object): Problem[] => {
      const owner = claimName(owners, object, key);
      if (owner === undefined) return [];
      return oneProblem(key, {
        rule: `is a name that is not allowed: its ${object} is that of ${owner} too`,
        fix: "give one of them another name",
      });
    });
  });
}

function derivedObjects(name: string, service: CheckedWorkload): string[] {
  const { kind, headless, secrets, volumes = {} } = service;
  const names = workloadNames(name);
  const has = (strings: Readonly<Record<string, unknown>> | undefined) => Object.keys(strings ?? {}).length > 0;
  return [
    ...(kind === "StatefulSet" && !headless ? [`Service ${names.peers}`] : []),
    ...(hasOutsideService(service) ? [`Service ${names.outside}`] : []),
    ...(has(secrets?.env) ? [`Secret ${names.secretEnv}`] : []),
    ...(has(secrets?.files) ? [`Secret ${names.secretFiles}`] : []),
    ...Object.entries(volumes).map(
      ([volume, item]) => `PersistentVolumeClaim ${sharedClaimOf(name, kind, volume, item) ?? `${volume}-${name}-0`}`,
    ),
  ];
}
