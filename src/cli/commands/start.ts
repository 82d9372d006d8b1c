import { appImages } from "../../plan/features/index.ts";
import { exposuresOf } from "../../config/exposures.ts";
import { parts } from "../../plan/catalog/index.ts";
import { type Config, imageCatalog } from "../../config/parse.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { withCluster } from "../options/choose-cluster.ts";
import { loadStack, workspace } from "../../engine/stack-file/load-stack.ts";
import { type Options, readOptions } from "../options/options.ts";
import { releaseLine } from "../../local/local-kubernetes.ts";
import { recordAnswer, recordPhases } from "../../system/phases.ts";
import { interrupt, pause } from "../../system/process.ts";
import { writeUnavailable } from "../../engine/stack-file/unavailable.ts";
import { openStackCluster } from "../open-cluster.ts";
import { accessHints, withBalancedUrls } from "../access-hints.ts";
import { outputLines, say } from "../output.ts";
import { bringObjectsUp, bringUp, proveBackups, type Outputs } from "./up.ts";

/**
 * `npm start`: starts the local cluster with stack dev, or with --context deploys the stack to your own cluster. Waits until it is ready.
 */
export async function start(argv: string[]): Promise<number> {
  recordPhases();
  const options = await withCluster(readOptions("start", argv), say);
  const config = loadStack(options.stack, options);
  const { controlPlane } = config;
  const local = controlPlane.mode === "kubeadm" && controlPlane.local;
  const kubectl = local ? undefined : (await openStackCluster(options)).kubectl;
  const made = await (local ? startHere(config, options) : bringUp(options, say));
  const outputs = kubectl === undefined ? made : await withBalancedUrls(made, config, options.stack, kubectl, say);
  const { dashboards } = (outputs["urls"] ?? {}) as Readonly<Record<string, string>>;
  if (dashboards !== undefined) say(`\ncluster overview: ${dashboards}\n`);
  for (const line of outputLines(outputs)) say(line);
  if (kubectl !== undefined) for (const line of await accessHints(config, kubectl)) say(line);
  await proveBackups(config, options);
  return 0;
}

/**
 * Creates this machine's local hosts and deploys the stack on them. If images still have to be pulled or built, the apps are deployed
 * first, and work in the meantime; otherwise everything is deployed together, and the apps are still ready before their monitoring.
 */
async function startHere(config: Config, options: Options): Promise<Outputs> {
  const { chooseRelease, compileVariable } = await import("../../local/choose-release.ts");
  if (options.compile === true) process.env[compileVariable] = "1";
  await chooseRelease(say);
  say(releaseLine());
  const [local, { localNeeds }, images, { madeHosts }, { announceParts, hostParts }] = await Promise.all([
    import("../../local/cluster.ts"),
    import("../../local/needs.ts"),
    import("../../local/local-images.ts"),
    import("../../local/hosts.ts"),
    import("../../local/toolchain/index.ts"),
  ]);
  const needs = localNeeds(config, options.stack);
  const made = madeHosts();
  const areNew = needs.hosts.every(({ name }) => !made.includes(name));
  const apps = areNew ? appImages(config) : needs.images;
  const awaited = areNew ? imagesAnswersNeed(config) : apps;
  const further = apps.filter((image) => !awaited.includes(image));
  const later = needs.images.filter((image) => !apps.includes(image));
  announceParts([...hostParts, ...images.partsOf(needs.images)]);
  const { unavailable } = await local.ensureLocal({ ...needs, images: awaited }, say);
  const applied = tellOfApps(config, options);
  // Images that decide what the program skips, and those of the stack's own pages, must be available before it runs; pods can wait.
  const catalog = imageCatalog();
  const isEarly = (name: string) =>
    catalog[name]?.recipe === undefined || (parts.dashboards.images as readonly string[]).includes(name);
  const platform = images.ensureImages(further, say);
  const early = platform.then(() => images.ensureImages(later.filter(isEarly), say));
  const ready = early.then(() =>
    images.ensureImages(
      later.filter((name) => !isEarly(name)),
      say,
    ),
  );
  // They are awaited below; until then a failure must not count as an unhandled rejection.
  for (const making of [platform, early, ready]) making.catch(() => undefined);
  try {
    if (!(await images.hasImages(further))) {
      writeUnavailable(workspace, options.stack, [...unavailable, ...further, ...later]);
      await bringObjectsUp(options, say, { applied });
    }
    unavailable.push(...(await platform));
    if (!(await images.hasImages(later))) {
      writeUnavailable(workspace, options.stack, [...unavailable, ...later]);
      await bringObjectsUp(options, say, { applied });
    }
    writeUnavailable(workspace, options.stack, [...unavailable, ...(await early)]);
    const outputs = await bringObjectsUp(options, say, { applied, ready, ranBefore: !areNew });
    await openPorts(config, outputs, options);
    return outputs;
  } catch (error) {
    // Otherwise builds and waits in the background would continue for minutes after the last message.
    interrupt();
    throw error;
  }
}

/**
 * Images that the first app on a new cluster needs. CoreDNS can wait if there is no other service to resolve, and the
 * storage provisioner if there are no volumes.
 */
function imagesAnswersNeed(config: Config): string[] {
  const services = Object.values(config.services);
  const hasVolumes = services.some(({ volumes = {} }) => Object.keys(volumes).length > 0);
  const canWait = [
    "kube-network-policies",
    "headlamp",
    ...(services.length > 1 ? [] : ["coredns"]),
    ...(hasVolumes ? [] : ["local-path-provisioner", "busybox"]),
  ];
  return appImages(config).filter((image) => !canWait.includes(image));
}

/** Reports once, as soon as the apps respond. */
function tellOfApps(config: Config, options: Options): (outputs: unknown) => Promise<void> {
  const ports = exposuresOf(config).map(({ port }) => String(port));
  let said = false;
  return async (outputs) => {
    if (said) return;
    const all = Object.entries((outputs as Outputs)["urls"] ?? {}) as [string, string][];
    const urls = Object.fromEntries(all.filter(([, url]) => ports.includes(new URL(url).port)));
    await openPorts(config, { urls }, options);
    recordAnswer();
    said = true;
    const responding = Object.values(urls).join(", ");
    if (responding !== "") say(`the apps respond: ${responding}; deploying the monitoring`);
  };
}

/** Forwards this machine's ports to the cluster, and waits until they respond. */
async function openPorts({ controlPlane }: Config, outputs: Outputs, options: Options): Promise<void> {
  if (controlPlane.mode !== "kubeadm") return;
  const { stack } = options;
  const { startLoadBalancer } = await import("../../local/cluster.ts");
  const addresses = Object.values(controlPlane.hosts).map(({ address }) => address);
  await startLoadBalancer({ stack, kubeconfig: kubeconfigFile(workspace, stack), addresses }, say);
  await waitForUrls(outputs["urls"], options);
}

/** A Service is ready before its port is forwarded, so poll the URLs until they respond. */
async function waitForUrls(urls: unknown, { timeoutSeconds }: Options): Promise<void> {
  const ends = performance.now() + timeoutSeconds * 1000;
  for (const [name, url] of Object.entries((urls ?? {}) as Record<string, string>)) {
    for (;;) {
      const problem = await callUrl(url);
      if (problem === undefined) break;
      if (performance.now() > ends) {
        throw new Error(
          `${name} does not respond at ${url} after ${timeoutSeconds} s (${problem}); check the load balancer with npm run local -- status`,
        );
      }
      await pause(250);
    }
  }
}

/** Any status below 500 shows that the app is reachable; the content of its pages does not matter. */
async function callUrl(url: string): Promise<string | undefined> {
  try {
    const { status } = await fetch(url, { signal: AbortSignal.timeout(5000), redirect: "manual" });
    return status < 500 ? undefined : `status ${status}`;
  } catch (error) {
    const cause = (error as Error).cause as { code?: string } | undefined;
    return cause?.code ?? (error as Error).message;
  }
}
