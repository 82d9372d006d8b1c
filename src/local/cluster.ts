import { existsSync, readdirSync, rmSync } from "node:fs";
import { createServer } from "node:net";
import { extname, join } from "node:path";
import { attempt } from "../plan/util/index.ts";
import { thisMachine, unsupportedReasons } from "../system/machine-facts.ts";
import { timed } from "../system/phases.ts";
import { KubectlClient } from "../system/kubectl.ts";
import { pause } from "../system/process.ts";
import { chooseRelease } from "./choose-release.ts";
import { balancerOf, loadBalancer } from "./cluster-project.ts";
import { removeDocker } from "./docker.ts";
import {
  gatewayOf,
  existingHosts,
  noteOwner,
  ownerOf,
  releaseOf,
  removeHost,
  startHost,
  stopHost,
  type HostNetwork,
  type LocalHost,
} from "./hosts.ts";
import { ensureImages, ensureLayers } from "./local-images.ts";
import { raiseLimits, restoreLimits } from "./kernel-limits.ts";
import { ensureBridge, otherCheckout, refuseFirewall, refuseForeignBridge, removeBridge } from "./network.ts";
import { ensurePackages, findProgram } from "./packages.ts";
import { stateDir } from "../system/paths.ts";
import { reachDirectly } from "../system/proxy.ts";
import { registryPort, startRegistry } from "./local-registry.ts";
import { registryProgram } from "./registry-program.ts";
import {
  logFile,
  logTail,
  serviceListens,
  serviceNames,
  servicePid,
  serviceState,
  startService,
  stopService,
  type ServiceState,
} from "./background-service.ts";
import { binaryPath, ensureParts, hasParts, hostParts } from "./toolchain/index.ts";

export interface LocalRequirements {
  readonly stack: string;
  readonly hosts: readonly LocalHost[];
  readonly serviceSubnet: string;
  /** Third-party images, by their names in data/images.yaml. */
  readonly images: readonly string[];
  /** Loopback ports that the stack's Services will be forwarded from. */
  readonly ports: readonly number[];
}

type Log = (line: string) => void;
const bootSeconds = 120;
const balancers = () => serviceNames().filter((name) => name === loadBalancer || name.startsWith(`${loadBalancer}-`));
const ownCluster = "or use your own cluster: npx quorum start --context NAME";

function refuseUnfitMachine(): void {
  const reasons = unsupportedReasons(thisMachine());
  if (reasons.length > 0)
    throw new Error(`this machine cannot run the local cluster: ${reasons.join("; ")}; fix that, ${ownCluster}`);
}

function portIsFree(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(false));
    server.listen(port, "127.0.0.1", () => server.close(() => resolve(true)));
  });
}

async function refusePortsInUse({ stack, ports }: LocalRequirements): Promise<void> {
  const taken: number[] = [];
  for (const port of new Set([registryPort, ...ports])) {
    const holder = port === registryPort ? "registry" : balancerOf(stack);
    if (!serviceListens(holder, port) && !(await portIsFree(port))) taken.push(port);
  }
  if (taken.length > 0) {
    throw new Error(
      `loopback port ${taken.join(" and ")} ${taken.length > 1 ? "are" : "is"} in use by another process, but the local cluster needs ${taken.length > 1 ? "them" : "it"}; stop that process (ss -ltnp shows it)${
        taken.every((port) => port === registryPort) ? "" : ", or change expose.port of the service"
      }`,
    );
  }
}

/** Prepares this machine for a stack: packages, components, registry, images and hosts. Running parts are not changed. */
export async function ensureLocal(needs: LocalRequirements, log: Log): Promise<{ unavailable: string[] }> {
  refuseUnfitMachine();
  // First, as the hosts of another checkout use the same ports. Without `ip` there cannot be any.
  if (findProgram("ip") !== undefined) await refuseForeignBridge();
  await refusePortsInUse(needs);
  await chooseRelease(log);
  const network = { gateway: gatewayOf(needs.hosts), serviceSubnet: needs.serviceSubnet };
  reachDirectly([network.gateway, ...needs.hosts.map(({ address }) => address)]);
  // Compiling needs none of the packages, and few images need what is compiled.
  const [unavailable] = await Promise.all([
    provideImages(needs.images, network, log),
    hasParts(hostParts) ? undefined : timed("toolchain", () => ensureParts(hostParts, log)),
  ]);
  raiseLimits();
  await timed("hosts", async () => {
    let booted = false;
    for (const host of needs.hosts) {
      const started = await startHost(host, needs.hosts, network);
      noteOwner(host, needs.stack);
      if (started) log(`host ${host.name} (${host.address}) is up`);
      await refuseFirewall(host.name, network);
      booted ||= started;
    }
    if (booted) await waitForApi(needs.stack, log);
  });
  return { unavailable };
}

/**
 * After a boot, the API server of an existing cluster first refuses connections, then denies even its administrator until it has
 * read its roles. A timeout is no failure, as `up` may repair the cluster.
 */
async function waitForApi(stack: string, log: Log): Promise<void> {
  const kubeconfig = join(stateDir, `${stack}.kubeconfig`);
  if (!existsSync(kubeconfig)) return;
  const kubectl = new KubectlClient({
    path: binaryPath("kubernetes", "kubectl"),
    access: { kubeconfig },
    timeoutSeconds: 5,
  });
  const isReady = () =>
    kubectl.read("/readyz", { idempotent: false }).then(
      () => true,
      () => false,
    );
  const ends = performance.now() + bootSeconds * 1000;
  while (!(await isReady())) {
    if (performance.now() > ends) return log(`the API server of stack ${stack} is not ready after ${bootSeconds} s`);
    await pause(500);
  }
}

/** Starts the local registry, and fills it. @returns the unavailable images */
export async function provideImages(images: readonly string[], network: HostNetwork, log: Log): Promise<string[]> {
  await timed("packages", () => ensurePackages(log));
  const [program] = await Promise.all([
    registryProgram(log),
    hasParts(hostParts) ? undefined : ensureLayers(images, log),
  ]);
  await timed("registry", async () => {
    await ensureBridge(network);
    await startRegistry(program, network.gateway);
  });
  return timed("images", () => ensureImages(images, log));
}

/** Restarts a host, like a reboot. */
export async function restartLocalHost(
  name: string,
  inputs: Pick<LocalRequirements, "hosts" | "serviceSubnet">,
): Promise<void> {
  const host = inputs.hosts.find((item) => item.name === name);
  if (host === undefined) throw new Error(`this machine has no host ${name}`);
  await stopHost(name);
  await startHost(host, inputs.hosts, { gateway: gatewayOf(inputs.hosts), serviceSubnet: inputs.serviceSubnet });
}

/** Forwards the loopback ports of the LoadBalancer Services of a stack's cluster. */
export async function startLoadBalancer(
  target: { stack: string; kubeconfig: string; addresses: readonly string[] },
  log: Log,
): Promise<void> {
  const started = await startService({
    name: balancerOf(target.stack),
    command: process.execPath,
    args: [
      join(import.meta.dirname, `load-balancer${extname(import.meta.filename)}`),
      target.kubeconfig,
      ...target.addresses,
    ],
    ready: () => Promise.resolve(true),
  });
  if (started) log("started the load balancer for the cluster's loopback ports");
}

export interface PartStatus {
  readonly name: string;
  readonly state: ServiceState;
  readonly pid?: number;
  readonly log: string;
  /** The host's Kubernetes version, without the leading v. */
  readonly kubernetes?: string;
  /** The last log lines, if the component crashed. */
  readonly lastWords?: string;
}

/** The state of every component of the local cluster. */
export async function status(): Promise<PartStatus[]> {
  const releases = new Map<string, string | undefined>();
  for (const name of existingHosts()) releases.set(`host-${name}`, await releaseOf(name));
  const hosts = [...releases.keys()];
  const services = ["registry", "registry-hosts", "docker", ...new Set([loadBalancer, ...balancers()]), ...hosts];
  return services.map((name) => {
    const state = serviceState(name);
    const pid = servicePid(name);
    const kubernetes = releases.get(name);
    const base = { name, state, ...(kubernetes && { kubernetes }), log: logFile(name) };
    if (pid !== undefined) return { ...base, pid };
    return state === "died" ? { ...base, lastWords: logTail(name, 5) } : base;
  });
}

/** Stops every process that this checkout's local cluster started; keeps disks, networks and images. */
export async function stopLocal(): Promise<void> {
  for (const name of balancers()) await stopService(name);
  for (const name of existingHosts()) await stopHost(name);
  for (const name of ["docker", "registry-hosts", "registry"]) await stopService(name);
}

/**
 * Stops everything and removes what the local run created on this machine, except for the cache.
 *
 * @param stack owner of the hosts that have no recorded one
 */
export async function resetLocal(stack: string): Promise<void> {
  const stacks = new Set([stack, ...existingHosts().flatMap((name) => ownerOf(name)?.stack ?? [])]);
  await stopLocal();
  // First, while the hosts can still be removed again: an interrupted reset must not leave records of hosts that no longer exist.
  stacks.forEach(forgetStack);
  for (const name of existingHosts()) await removeHost(name);
  await removeBridge();
  // The limits are the machine's, not the checkout's: the last checkout that removes its hosts restores them.
  if ((await otherCheckout()) === undefined) restoreLimits();
  await removeDocker();
  for (const name of [
    "hosts",
    "registry",
    "build",
    "services",
    "logs",
    "ssh",
    "phases.json",
    "kube-cache",
    "packaged-kubernetes",
  ]) {
    rmSync(join(stateDir, name), { recursive: true, force: true });
  }
}

/** Removes one stack's hosts; keeps everything that other stacks' hosts need. @returns the removed hosts */
export async function removeStackHosts(stack: string): Promise<LocalHost[]> {
  const owned = existingHosts().flatMap((name) => {
    const owner = ownerOf(name);
    return owner?.stack === stack ? [{ name, address: owner.address }] : [];
  });
  if (owned.length === 0) return [];
  await stopService(balancerOf(stack));
  forgetStack(stack);
  for (const { name } of owned) await removeHost(name);
  return owned;
}

/** Deletes a stack's records with its hosts: stale state would treat the hosts' steps as done. */
function forgetStack(stack: string): void {
  const states = join("state", ".pulumi", "stacks");
  const projects = attempt(() => readdirSync(join(stateDir, states))) ?? [];
  const notes = [
    `${stack}.kubeconfig`,
    `${stack}.unavailable.json`,
    ...projects.map((project) => join(states, project, `${stack}.json`)),
  ];
  for (const name of notes) rmSync(join(stateDir, name), { force: true });
}
