import { z } from "zod";

/** Defaults that differ between editions of the stack file. */
export interface EditionDefaults {
  /** Which hosts with the network plugin `routed` get a NetworkPolicy enforcer: all of them, or only local ones. */
  readonly enforcePolicies: "always" | "local";
  /** Limits of containers without their own. */
  readonly containerLimits: { readonly memoryMiB: number; readonly ephemeralMiB: number };
  /** Whether `up` writes the digest of an image that has only a tag into the stack file. */
  readonly pinsTags: boolean;
  /** Whether `like` also inherits the identity of the service, and each of its secrets and files. */
  readonly inheritsAccess: boolean;
  /** Whether a limit in `resources.limits` is also the request, if there is none. */
  readonly requestsLimits: boolean;
  /** Whether the clients in `calledFrom` must use mutual TLS, unless they have `mesh: false`. */
  readonly clientsInMesh: boolean;
  /** Whether a mandatory rule `backups` stops `up` for a claim without a backup, or a backup without an alert. */
  readonly enforcesBackups: boolean;
  /** Whether volumes that are backed up as files have restore drills, as databases do. */
  readonly drillsFiles: boolean;
  /** Whether the default of `progressSeconds` grows with `probes.startupSeconds`. */
  readonly waitsForStartup: boolean;
  /** Whether a job with `before` is retried by default, as other jobs are. */
  readonly retriesMigrations: boolean;
  /** Whether a job's call that may have reached its service is repeated only if the job sets `callRetries` or `backoffLimit`. */
  readonly sendsCallsOnce: boolean;
  /** Whether `controlPlane.local` brings the settings of SSH, the kubelet and kube-proxy that hosts on this machine need. */
  readonly completesLocalHosts: boolean;
  /** Whether `up` removes the fields that were added with kubectl. */
  readonly removesKubectlFields: boolean;
  /** Whether only trusted images can run in the namespaces of others too, on a cluster that the stack did not create. */
  readonly restrictsOthers: boolean;
  /** Whether images are built for each platform of the nodes, even if some are linux/amd64. */
  readonly buildsForAllNodes: boolean;
  /** Whether a key without a value is an error in a stack that extends files. Otherwise it removes the inherited value, with a warning. */
  readonly rejectsEmptyKeys: boolean;
  /** Whether `up` refuses every service that stays but loses its claim. Otherwise it does so only if a key without a value is the cause. */
  readonly refusesLostClaims: boolean;
  /** Whether the kubelets of own hosts delete unused images before a disk has alerts, instead of when they begin to evict pods. */
  readonly deletesImagesEarly: boolean;
  /** Whether Pulumi's engine also stops at a replacement that loses no data, and at a policy that is mandatory only by default. */
  readonly isStrictUnderPulumi: boolean;
  /** Whether a job's pod that is stopped at its deadline is kept, with its log. */
  readonly keepsStoppedPods: boolean;
  /** Whether a deployment stops if a local secret differs from the cluster's. Otherwise it warns. */
  readonly refusesOtherSecrets: boolean;
  /** Whether `up` refuses a checkout that is older than the running release, and a build that would replace promoted images. */
  readonly protectsRunningRelease: boolean;
  /** Whether the pods that share a ReadWriteOnce claim run on one node, and its service then has rolling updates. */
  readonly sharesClaims: boolean;
  /** Whether a release fails if it only answers visitors with 5xx, its pods are on trial, and a failed one is rolled back by default. */
  readonly keepsServing: boolean;
  /** Whether a job with `before` also holds back what is `like` its services, has their memory and no deadline, and runs alone. */
  readonly protectsMigrations: boolean;
  /** Whether exporters request the services that have visitors, and log in to known databases. */
  readonly hasExporters: boolean;
  /** CPU request of kube-proxy on own hosts. kubeadm gives it none. */
  readonly kubeProxyCpuMillis: number | undefined;
  /** Whether the platform on own servers requests what it was measured to use, instead of its limits. */
  readonly requestsMeasuredUse: boolean;
  /** Whether `up` waits for no certificate for a hostname that does not point to the own hosts. */
  readonly checksDns: boolean;
  /** Whether own hosts close the cluster's ports to other machines. */
  readonly hasFirewall: boolean;
  /** Whether own hosts delay a shutdown until their pods have ended. */
  readonly shutsDownGracefully: boolean;
  /** Whether Traefik gets the hosts' ports through a Service, so that a new pod can start beside the old one. */
  readonly surgesIngress: boolean;
  /** Whether `up` refuses a stack that does not fit its hosts, and dashboards, logs and traces have a lower priority than the app. */
  readonly fitsHosts: boolean;
  /** Whether a deployment prints only the URLs of its outputs into a pipe, as it does on a terminal. */
  readonly hasShortOutput: boolean;
  /** Whether a database with backups is dumped before a migration, and no dump starts during one. */
  readonly dumpsBeforeMigrations: boolean;
  /** Whether the keys of every mapping are sorted, as Pulumi passes them. Several ports then need `port`, and variables follow their references. */
  readonly ignoresKeyOrder: boolean;
  /** Whether Pulumi's own `up` reverts what was changed in the cluster. Otherwise it only names that. */
  readonly revertsUnderPulumi: boolean;
  /** Whether the stack's Traefik compresses responses. */
  readonly compresses: boolean;
  /** Whether each hostname of a service at quorum's Traefik gets its own certificate. */
  readonly certifiesEachHostname: boolean;
}

const first: EditionDefaults = {
  enforcePolicies: "local",
  containerLimits: { memoryMiB: 256, ephemeralMiB: 256 },
  pinsTags: false,
  inheritsAccess: false,
  requestsLimits: false,
  clientsInMesh: false,
  enforcesBackups: false,
  drillsFiles: false,
  waitsForStartup: false,
  retriesMigrations: true,
  sendsCallsOnce: false,
  completesLocalHosts: false,
  removesKubectlFields: false,
  restrictsOthers: true,
  buildsForAllNodes: false,
  rejectsEmptyKeys: false,
  refusesLostClaims: false,
  deletesImagesEarly: false,
  isStrictUnderPulumi: false,
  keepsStoppedPods: false,
  refusesOtherSecrets: false,
  protectsRunningRelease: false,
  sharesClaims: false,
  keepsServing: false,
  protectsMigrations: false,
  hasExporters: false,
  kubeProxyCpuMillis: undefined,
  requestsMeasuredUse: false,
  checksDns: false,
  hasFirewall: false,
  shutsDownGracefully: false,
  surgesIngress: false,
  fitsHosts: false,
  hasShortOutput: false,
  dumpsBeforeMigrations: false,
  ignoresKeyOrder: false,
  revertsUnderPulumi: false,
  compresses: false,
  certifiesEachHostname: false,
};
const second: EditionDefaults = {
  ...first,
  enforcePolicies: "always",
  containerLimits: { memoryMiB: 1024, ephemeralMiB: 2048 },
  pinsTags: true,
};
const third: EditionDefaults = {
  ...second,
  inheritsAccess: true,
  requestsLimits: true,
  clientsInMesh: true,
  enforcesBackups: true,
  drillsFiles: true,
  waitsForStartup: true,
  retriesMigrations: false,
  completesLocalHosts: true,
  removesKubectlFields: true,
  restrictsOthers: false,
  buildsForAllNodes: true,
};
const fourth: EditionDefaults = {
  ...third,
  rejectsEmptyKeys: true,
  refusesLostClaims: true,
  deletesImagesEarly: true,
  isStrictUnderPulumi: true,
  sendsCallsOnce: true,
  keepsStoppedPods: true,
  refusesOtherSecrets: true,
  protectsRunningRelease: true,
  sharesClaims: true,
  keepsServing: true,
  protectsMigrations: true,
  hasExporters: true,
  kubeProxyCpuMillis: 50,
  requestsMeasuredUse: true,
  checksDns: true,
  hasFirewall: true,
  shutsDownGracefully: true,
  surgesIngress: true,
  fitsHosts: true,
  hasShortOutput: true,
};
const fifth: EditionDefaults = { ...fourth, dumpsBeforeMigrations: true };
const sixth: EditionDefaults = {
  ...fifth,
  ignoresKeyOrder: true,
  revertsUnderPulumi: true,
  compresses: true,
  certifiesEachHostname: true,
};

/** An edition never changes once it is released: a new default needs a new edition. docs/upgrading.md lists them. */
const editions = {
  1: first,
  2: second,
  3: third,
  4: fourth,
  5: fifth,
  6: sixth,
} as const satisfies Readonly<Record<number, EditionDefaults>>;

const numbers = Object.keys(editions).map(Number);

/** The edition of new stack files. */
export const newestEdition = Math.max(...numbers);

export const editionSchema = z
  .literal(numbers, {
    error: `one of ${numbers.join(", ")}; set it to one of them, or use a newer release of quorum`,
  })
  .default(1);

/** @param edition @default the edition of stack files that do not set one */
export function defaultsOf(edition = 1): EditionDefaults {
  return editions[edition as keyof typeof editions];
}

/** The defaults of a stack whose values are still Pulumi's strings. */
export const defaultsOfValues = (values: Readonly<Record<string, string>>): EditionDefaults =>
  defaultsOf(Number(values["quorum:edition"] ?? 1));
