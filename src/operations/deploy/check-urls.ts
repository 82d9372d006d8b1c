import { setTimeout as sleep } from "node:timers/promises";
import type { Config } from "../../config/parse.ts";
import { wrongRecords } from "../../engine/diagnosis/dns-records.ts";
import { type PublicRoute, readRoutes, type RouteState } from "../../engine/diagnosis/routes.ts";
import { isFailedRequest, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import {
  partsBehindSignIn,
  partsWithIngress,
  platformParts,
  serviceOf,
  signInProxy,
} from "../../plan/catalog/index.ts";
import { acmeHostnames, usesTraefik } from "../../plan/ingress/index.ts";
import { ingressUrl } from "../../plan/urls/index.ts";
import { mapLimited } from "../../system/concurrency.ts";
import { forwardPort } from "../../system/port-forward.ts";
import { publicRouteOf } from "../records/public-routes.ts";
import { openStackCluster } from "../stack/open-cluster.ts";
import type { DeployRun } from "./deployment.ts";
import { readDnsTarget } from "./dns-target.ts";
import { probeUrl } from "./probe-url.ts";

/** A controller gets this time to accept a new route. */
const acceptSeconds = 15;

/** Warns of each URL with a hostname that is not served, or not with a valid certificate. */
export async function checkUrls({ stack, options, summary, log }: DeployRun): Promise<void> {
  if (options.targets !== undefined || routesOf(stack.config()).length === 0) return;
  const { config, kubectl } = await openStackCluster(stack);
  const hasChanged = summary === undefined || summary.created + summary.changed + summary.deleted > 0;
  try {
    const states = await readAccepted(kubectl, routesOf(config), hasChanged ? acceptSeconds : 0);
    const urls = states.flatMap(({ url, faults }) => (faults.length === 0 ? url : []));
    const answers = hasChanged && usesTraefik(config.ingress) ? await probeTraefik(kubectl, config, urls) : [];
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
async function probeTraefik(kubectl: Kubectl, config: Config, all: readonly string[]): Promise<string[]> {
  const { offered, expose } = config.ingress;
  const traefik = {
    namespace: offered?.namespace ?? config.namespaces.ingress,
    service: platformParts.traefik.pods.app,
  };
  const faults: string[] = [];
  for (const [port, urls] of Map.groupBy(all, (url) =>
    url.startsWith("https:") ? expose.httpsPort : expose.httpPort,
  )) {
    // The account of a tenant's CI may not forward ports there.
    using forward = await forwardPort(kubectl, { ...traefik, port }).catch(() => undefined);
    if (forward === undefined) break;
    const probe = (url: string) =>
      probeUrl(url, forward.port).catch(
        () => `${url} has not answered a request through the API server; check it yourself`,
      );
    // Traefik reloads at most every two seconds.
    const found = await mapLimited(urls, 12, async (url) => (await probe(url)) && sleep(3000).then(() => probe(url)));
    faults.push(...found.flatMap((fault) => fault ?? []), ...(await recordFaults(kubectl, config, urls)));
  }
  return faults;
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
