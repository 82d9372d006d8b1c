import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "../../config/parse.ts";
import { wrongRecords } from "../../engine/diagnosis/dns-records.ts";
import { describeLoop, type TraefikAddress, TraefikClient } from "../../engine/diagnosis/redirect-loops.ts";
import { type PublicRoute, readRoutes, type RouteState } from "../../engine/diagnosis/routes.ts";
import { traefikAddress } from "../../engine/diagnosis/visitor-requests.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { overrideOf } from "../../engine/kubernetes/overrides.ts";
import { partsBehindSignIn, partsWithIngress, serviceOf, signInProxy } from "../../plan/catalog/index.ts";
import { acmeHostnames } from "../../plan/ingress/index.ts";
import { ingressUrl } from "../../plan/urls/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { publicRouteOf } from "../records/public-routes.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { DeployRun } from "./deployment.ts";
import { readDnsTarget } from "./dns-target.ts";
import { probeUrl } from "./probe-url.ts";

/** A controller gets this time to accept a new route. */
const acceptSeconds = 15;

/** Warns of each URL with a hostname that is not served, has no valid certificate, or redirects in a loop. */
export async function checkUrls({ stack, options, summary, log }: DeployRun): Promise<void> {
  if (options.targets !== undefined || routesOf(stack.config()).length === 0) return;
  const { config, kubectl } = await openStackCluster(stack);
  const hasChanged = summary === undefined || summary.created + summary.changed + summary.deleted > 0;
  try {
    const states = await readAccepted(kubectl, routesOf(config), hasChanged ? acceptSeconds : 0);
    const traefik = traefikAddress(config);
    const answers = hasChanged && traefik ? await probeTraefik(kubectl, traefik, config, states) : [];
    // The wait for the certificates has named their DNS records.
    const faults = states.flatMap((state) => (state.awaitsDns === true ? [] : state.faults));
    for (const fault of new Set([...faults, ...answers])) log(`warning: ${fault}`);
  } catch (error) {
    if (!isFailedRequest(error)) throw error;
    log(`warning: the URLs are not checked: ${(error as Error).message}`);
  }
}

function routesOf(config: Config): PublicRoute[] {
  const { services, monitoring, namespaces, ingress } = config;
  const proxied: readonly string[] = monitoring.signIn === undefined ? [] : partsBehindSignIn(monitoring);
  const ofMonitoring = partsWithIngress(monitoring).flatMap((part) => {
    const address = monitoring[part].ingress;
    if (address === undefined || ingress.controller === "istio") return [];
    const [namespace, url] = [namespaces.monitoring, ingressUrl(address, ingress)];
    const name = proxied.includes(part) ? signInProxy(part).app : serviceOf(part);
    return { apiVersion: "networking.k8s.io/v1", kind: "Ingress", namespace, name, url };
  });
  return [...Object.keys(services).flatMap((name) => publicRouteOf(name, config) ?? []), ...ofMonitoring];
}

async function readAccepted(kubectl: Kubectl, routes: readonly PublicRoute[], seconds: number): Promise<RouteState[]> {
  for (let waited = 0; ; waited++) {
    const states = await readRoutes(kubectl, routes);
    const isPending = states.some(({ pendingSince = 0 }) => Date.now() - pendingSince < seconds * 1000);
    if (!isPending || waited >= seconds) return states;
    await sleep(1000);
  }
}

/** Sends the requests through the API server, so they depend neither on this machine's DNS nor on a proxy or a firewall before Traefik. */
async function probeTraefik(
  kubectl: Kubectl,
  traefik: TraefikAddress,
  config: Config,
  routes: readonly RouteState[],
): Promise<string[]> {
  const first = await probeAll(kubectl, traefik, routes);
  const suspects = [...first].flatMap(([route, faults]) => (faults.length === 0 ? [] : route));
  // Traefik reloads at most every two seconds.
  if (suspects.length > 0) await sleep(3000);
  const lasting = await probeAll(kubectl, traefik, suspects);
  const served = [...first.keys()].flatMap(({ url, faults }) => (faults.length === 0 ? url : []));
  return [...[...lasting.values()].flat(), ...(served.length === 0 ? [] : await recordFaults(kubectl, config, served))];
}

/** What is wrong with each route's answer. Empty if the account may not forward ports to Traefik, as that of a tenant's CI. */
async function probeAll(
  kubectl: Kubectl,
  traefik: TraefikAddress,
  routes: readonly RouteState[],
): Promise<Map<RouteState, string[]>> {
  await using client = new TraefikClient(kubectl, traefik);
  const probed = await mapLimited(routes, 12, async (route): Promise<[RouteState, string[]][]> => {
    const { url, faults, object } = route;
    // It answers with the maintenance page.
    if (overrideOf(object) !== undefined) return [];
    const port = await client.localPort(url);
    if (port === undefined) return [];
    const unanswered = `${url} has not answered a request through the API server; check it yourself`;
    const fault = faults.length === 0 ? await probeUrl(url, port).catch(() => unanswered) : undefined;
    // A site that still lacks its certificate can have a loop too.
    const loop = await client.findLoop(url);
    return [[route, [fault ?? [], loop === undefined ? [] : describeLoop(loop)].flat()]];
  });
  return new Map(probed.flat());
}

/** The records of the issuer's hostnames have been checked with their certificates. */
async function recordFaults(kubectl: Kubectl, config: Config, urls: readonly string[]): Promise<string[]> {
  if (config.controlPlane.mode === "kubeadm" && config.controlPlane.local) return [];
  const checked = acmeHostnames(config);
  const hostnames = urls
    .map((url) => new URL(url).hostname)
    .filter((name) => !name.startsWith("*") && !checked.includes(name));
  if (hostnames.length === 0) return [];
  return (await wrongRecords(await readDnsTarget(kubectl, config), hostnames)).map(({ text }) => text);
}
