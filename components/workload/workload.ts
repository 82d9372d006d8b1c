import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import {
  hasOutsideService,
  hasPeers,
  onlyConnects,
  planWorkload,
  portsOf,
  probesOf,
  slugOf,
  versionedName,
  type VersionedWorkload,
  workloadNames,
  workloadsOf,
} from "../../src/plan/services/index.ts";
import type { ConnectablePods } from "../../src/plan/connections/index.ts";
import { createAccount, needsToken } from "./account.ts";
import type { WorkloadArgs } from "./args.ts";
import { type Controller, createController } from "./controller.ts";
import { workloadFiles } from "./workload-files.ts";
import { podTemplate, withoutInlineSecrets } from "./pod-template.ts";
import { createScaling } from "./scaling.ts";
import { outsideServiceArgs, peersArgs, serviceArgs, serviceUrl, versionServiceArgs } from "./service.ts";
import { claimedVolumes } from "./volumes.ts";

export type { MountArgs, PlacementArgs, SecretArgs, TolerationArgs, VersionArgs, WorkloadArgs } from "./args.ts";

/**
 * A service: its workload, Service, ServiceAccount, files, secrets and volumes, autoscaling and PodDisruptionBudget.
 *
 * @example
 * new Workload("shop", { namespace: "apps", image, port: 8080, autoscale: { maxReplicas: 10 } })
 */
export class Workload extends pulumi.ComponentResource {
  /** One for each version, or the only one. */
  readonly controllers: readonly Controller[];
  /** Its pods, for `Connections`. */
  readonly pods: ConnectablePods;
  /** Spec of its pods, for backups of its volumes; with versions, of the first. */
  readonly podSpec: k8s.types.input.core.v1.PodSpec;
  /** Annotations of its pods that change with its files and secrets. */
  readonly fileHashes: Readonly<Record<string, pulumi.Input<string>>>;
  readonly #service: k8s.core.v1.Service | undefined;
  readonly #url: pulumi.Output<string> | undefined;
  readonly #versions = new Map<string, readonly pulumi.Resource[]>();

  constructor(name: string, args: WorkloadArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:workload:Workload", name, {}, opts);
    const parent = { parent: this };
    const after = (dependsOn: pulumi.Resource[]) => (dependsOn.length === 0 ? parent : { ...parent, dependsOn });
    const serviceName = args.serviceName ?? name;
    const names = workloadNames(serviceName);
    this.pods = { app: serviceName, ports: portsOf(args), peers: hasPeers(args), apiServer: needsToken(args) };
    const identity = {
      name: serviceName,
      namespace: args.accountNamespace ?? args.namespace,
      labels: { app: serviceName },
    };
    const account = createAccount(name, identity, args, this);
    const files = workloadFiles(name, serviceName, args, this);
    const { kind = "Deployment" } = args;
    const claimed = claimedVolumes(name, serviceName, args, this);
    const named = kind === "StatefulSet" && !(args.headless ?? false);
    if (named) new k8s.core.v1.Service(`${name}-peers`, peersArgs(names.peers, serviceName, args), parent);
    const governingService = named ? names.peers : serviceName;
    const common = { serviceName, account, files, claimed, governingService };
    const create = ({ version, settings }: VersionedWorkload<WorkloadArgs>, dependsOn: pulumi.Resource[]) => {
      const own = withVersion({ ...settings, pod: args.pod, container: args.container }, version);
      const plan = planWorkload(own, args.hosts, args.scaledBy?.[versionedName(serviceName, version)]);
      const workloadName = version === undefined ? name : `${name}-${slugOf(version)}`;
      const changes = version === undefined ? undefined : args.versions?.[version];
      const hasFiles = Object.keys(changes?.config ?? {}).length > 0;
      const ownFiles = hasFiles ? workloadFiles(workloadName, serviceName, { ...own, version }, this) : files;
      const probes = probesOf(own, [args, changes ?? {}], serviceName);
      const isProbed = probes.readinessProbe !== undefined;
      // Without an old pod that serves meanwhile, a trial would only prolong the outage.
      const keepsOldPod = plan.kind === "Deployment" && plan.rollOut === "one-by-one";
      const isOnTrial = args.trial === true && keepsOldPod && onlyConnects(probes);
      const metadata = { ...identity, name: versionedName(serviceName, version), namespace: args.namespace };
      const { template, hashes } = withoutInlineSecrets(
        podTemplate({ ...common, files: ownFiles, version, changes, isOnTrial }, plan, own),
        ownFiles,
        { resource: workloadName, metadata, parent: this },
      );
      const controller = createController(
        { ...common, name: workloadName, version, template, isProbed, isOnTrial },
        plan,
        own,
        after(dependsOn),
      );
      const scale = () => createScaling(workloadName, controller, plan, { ...own, serviceName, version }, parent);
      return { version, controller, template, hashes, scale };
    };
    // A Service selects a version once that is ready, and other versions start once it no longer selects them.
    const all = workloadsOf(args);
    const isFirst = ({ version = "" }: VersionedWorkload<WorkloadArgs>) =>
      args.firstVersions?.includes(version) ?? true;
    const first = all.filter(isFirst).map((workload) => create(workload, []));
    const started = first.map(({ controller }) => controller);
    const selecting = after(args.selectedVersion === undefined ? [] : started);
    const services: k8s.core.v1.Service[] = [];
    if (portsOf(args).length > 0)
      services.push(new k8s.core.v1.Service(`${name}-service`, serviceArgs(serviceName, args), selecting));
    if (args.expose !== undefined && hasOutsideService(args))
      services.push(
        new k8s.core.v1.Service(`${name}-outside`, outsideServiceArgs(serviceName, args, args.expose), selecting),
      );
    const workloads = all.map(
      (workload) =>
        first.find(({ version }) => version === workload.version) ?? create(workload, [...started, ...services]),
    );
    this.#service = services[0];
    this.#url = this.#service && serviceUrl(serviceName, args);
    this.podSpec = workloads[0]?.template.spec as k8s.types.input.core.v1.PodSpec;
    this.fileHashes = { ...files.annotations, ...workloads[0]?.hashes };
    this.controllers = workloads.map(({ controller }) => controller);
    for (const { version, controller } of workloads) {
      if (version === undefined) continue;
      const own =
        args.versionServices === true
          ? [
              new k8s.core.v1.Service(
                `${name}-${slugOf(version)}-service`,
                versionServiceArgs(serviceName, version, args),
                parent,
              ),
            ]
          : [];
      this.#versions.set(version, [controller, ...own]);
    }
    for (const { scale } of workloads) scale();
    this.registerOutputs({});
  }

  /** What a route to these versions must wait for. Other versions do not delay it, so that it can leave one that fails. */
  resourcesOf(versions: readonly string[]): pulumi.Resource[] {
    return [...new Set(versions)].flatMap((version) => this.#versions.get(version) ?? []);
  }

  /**
   * The main Service; inside the cluster its name is `serviceName`.
   *
   * @throws ResourceError for a workload without a port, which has no Service
   */
  get service(): k8s.core.v1.Service {
    if (this.#service === undefined)
      throw new pulumi.ResourceError("this workload has no port, and so no Service; set a port", this);
    return this.#service;
  }

  /**
   * Address of its main port from any namespace of the cluster, such as `http://shop.apps.svc:8080`. The scheme is `tcp` or `udp` with
   * that `protocol`, and otherwise `http`, which omits port 80. It is known in a preview if the namespace is.
   *
   * @throws ResourceError for a workload without a port, which has no Service
   */
  get url(): pulumi.Output<string> {
    if (this.#url === undefined)
      throw new pulumi.ResourceError("this workload has no port, and so no URL; set a port", this);
    return this.#url;
  }
}

/** The arguments of a service with one version's settings applied. */
function withVersion(args: WorkloadArgs, version: string | undefined): WorkloadArgs {
  const own = version === undefined ? undefined : args.versions?.[version];
  if (own === undefined) return args;
  const envValueFrom = { ...args.envValueFrom, ...own.envValueFrom };
  const { command, args: words, probes, envFrom, writable, user, placement, gracePeriodSeconds, image } = own;
  const replaced = { command, args: words, probes, envFrom, writable, user, placement, gracePeriodSeconds, image };
  return {
    ...args,
    ...Object.fromEntries(Object.entries(replaced).filter(([, value]) => value !== undefined)),
    config: { ...args.config, ...own.config },
    mounts: { ...args.mounts, ...own.mounts },
    labels: { ...args.labels, ...own.labels },
    annotations: { ...args.annotations, ...own.annotations },
    env: { ...without(args.env, own.envValueFrom), ...own.env },
    envValueFrom: without(envValueFrom, own.env),
  };
}

/** Variables without those that others with the same name override. */
function without<Value>(
  variables: Readonly<Record<string, Value>> = {},
  others: Readonly<Record<string, unknown>> = {},
): Record<string, Value> {
  return Object.fromEntries(Object.entries(variables).filter(([name]) => !(name in others)));
}
