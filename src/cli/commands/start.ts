import { appImages } from "../../plan/features/index.ts";
import { exposuresOf } from "../../config/exposures.ts";
import { parts } from "../../plan/catalog/index.ts";
import { type Config, imageCatalog } from "../../config/parse.ts";
import { kubeconfigFile } from "../../engine/kubernetes/cluster-access.ts";
import { statusOf } from "../../engine/kubernetes/live-fields.ts";
import type { Outputs } from "../../engine/engine.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";
import { writeUnavailable } from "../../local/unavailable-images.ts";
import { releaseLine } from "../../local/local-kubernetes.ts";
import { allowCompiling, announceParts, hasParts, hostParts } from "../../local/toolchain/index.ts";
import { recordFirstResponse, recordPhases } from "../../system/phases.ts";
import { interrupt, pause } from "../../system/process.ts";
import { deployStack } from "../../operations/deploy/deploy-stack.ts";
import { openStackCluster } from "../../operations/stack/open-cluster.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import { type Options, readOptions } from "../options/options.ts";
import { printLine } from "../../system/output.ts";
import { showProgress } from "../progress/show-progress.ts";
import type { Run } from "../../operations/stack/run.ts";
import { signInHint, stackFlags } from "../../operations/stack/sign-in-hint.ts";
import { hasLocalHosts } from "../../operations/deploy/access-hints.ts";
import { forStart, onLocalHosts } from "../../operations/deploy/deployments.ts";
import { createRun } from "../create-run.ts";
import type { Deployment, DeployRun } from "../../operations/deploy/deployment.ts";
import { withCheckoutConfig } from "../../operations/deploy/checkout-config.ts";

/**
 * `npx quorum start`: starts the local cluster with stack dev, or with --context deploys the stack to your own cluster. Waits until it is ready.
 */
export async function start(argv: string[]): Promise<number> {
  recordPhases();
  allowCompiling();
  const options = readOptions("start", argv);
  using _progress = showProgress(options);
  return await withCheckoutConfig(createRun(options, printLine, printLine), "up", startStack);
}

async function startStack(run: Run<Options>): Promise<void> {
  const { options } = run;
  // Tags are only pinned by the deployment.
  const isLocal = () => hasLocalHosts({ ...run, stack: run.stack.with({ allowsTags: true }) });
  if (isLocal()) run = await chooseCluster(run);
  printNextSteps(isLocal() ? await startLocalCluster(run, options) : await deployStack(run, forStart));
}

/** How to sign in to the components, and where the overview is: on kind and minikube, Services get no address. */
function printNextSteps({ outputs = {}, options, stack, log }: DeployRun): void {
  const { urls = {}, portForward = {} } = outputs as Readonly<Record<string, Readonly<Record<string, string>>>>;
  const flags = stackFlags({ stack: options.stack, context: stack.options.context });
  const { services } = stack.config();
  const lines = Object.keys({ ...urls, ...portForward }).flatMap((name) => {
    const hint = Object.hasOwn(services, name) ? undefined : signInHint(name, flags);
    return hint === undefined ? [] : [`${name}: ${hint}`];
  });
  const overview = urls["dashboards"] ?? (portForward["dashboards"] && `npx quorum open dashboards ${flags}`);
  if (overview !== undefined) lines.push(`cluster overview: ${overview}`);
  if (lines.length > 0) log(`\n${lines.join("\n")}`);
}

/** Images of the components from which the overview reads its services and alerts. */
const overviewSources: readonly string[] = [parts.prometheus, parts.alertmanager, parts.kubeStateMetrics].flatMap(
  ({ images }) => images,
);

/**
 * Creates this machine's local hosts and deploys the stack on them. If images still have to be pulled or built, the apps are deployed
 * first, and work in the meantime, and the dashboards follow before the last programs are compiled. Otherwise everything is deployed
 * together, and the apps are still ready before their monitoring.
 */
async function startLocalCluster(run: Run, options: Options): Promise<Run> {
  const config = run.stack.config();
  const { chooseRelease, compileVariable } = await import("../../local/choose-release.ts");
  if (options.compile === true) process.env[compileVariable] = "1";
  await chooseRelease(printLine);
  printLine(releaseLine());
  const [local, { localRequirements }, images, { existingHosts }] = await Promise.all([
    import("../../local/cluster.ts"),
    import("../../local/requirements.ts"),
    import("../../local/local-images.ts"),
    import("../../local/hosts.ts"),
  ]);
  const needs = localRequirements(config, options.stack);
  const existing = existingHosts();
  const areNew = needs.hosts.every(({ name }) => !existing.includes(name));
  const apps = areNew ? appImages(config) : needs.images;
  const awaited = areNew ? imagesOfFirstApp(config) : apps;
  const remaining = apps.filter((image) => !awaited.includes(image));
  const later = needs.images.filter((image) => !apps.includes(image));
  announceParts([...hostParts, ...images.partsOf(needs.images)]);
  const { unavailable } = await local.ensureLocal({ ...needs, images: awaited }, printLine);
  const onApplied = announceApps(config, options);
  const deploy = (own: Partial<Deployment>, resumes = false): Promise<DeployRun> =>
    deployStack(run, { ...onLocalHosts(resumes), onApplied, ...own });
  // Images that decide what the program skips, and those of the stack's own pages, must be available before it runs; pods can wait.
  const catalog = imageCatalog();
  const isEarly = (name: string) =>
    catalog[name]?.recipe === undefined || (parts.dashboards.images as readonly string[]).includes(name);
  const platform = images.ensureImages(remaining, printLine);
  const early = platform.then(() => images.ensureImages(later.filter(isEarly), printLine));
  const withRecipes = later.filter((name) => !isEarly(name));
  const sources = withRecipes.filter((name) => overviewSources.includes(name));
  const last = withRecipes.filter((name) => !sources.includes(name));
  const overview = early.then(() => images.ensureImages(sources, printLine));
  const ready = overview.then(() => images.ensureImages(last, printLine));
  // They are awaited below; until then a failure must not count as an unhandled rejection.
  for (const promise of [platform, early, overview, ready]) promise.catch(() => undefined);
  try {
    const isStaged = !(await images.hasImages(remaining));
    if (isStaged) {
      writeUnavailable(workspace, options.stack, [...unavailable, ...remaining, ...later]);
      run = await deploy({ isStage: true });
    }
    unavailable.push(...(await platform));
    if (isStaged && remaining.includes("coredns")) await restartDns(run);
    if (!(await images.hasImages(later))) {
      writeUnavailable(workspace, options.stack, [...unavailable, ...later]);
      run = await deploy({ isStage: true });
    }
    unavailable.push(...(await early));
    // Only the compiler takes long enough to be worth another deployment.
    const isCompiling = async () =>
      !(await images.hasImages(last)) && !hasParts(images.partsOf(await images.imagesToBuild(last)));
    if (sources.length > 0 && (await isCompiling())) {
      await overview;
      writeUnavailable(workspace, options.stack, [...unavailable, ...last]);
      run = await deploy({ isStage: true });
      await announceOverview(run, options);
    }
    writeUnavailable(workspace, options.stack, unavailable);
    const beforeVerify = ({ outputs = {} }: DeployRun) => openPorts(config, outputs, options);
    return await deploy({ beforeWrite: () => ready, beforeVerify }, !areNew);
  } catch (error) {
    // Otherwise builds and waits in the background would continue for minutes after the last message.
    interrupt();
    throw error;
  }
}

/** CoreDNS's pods began before their image existed, and would wait up to five minutes for the next pull, while jobs fail without it. */
async function restartDns({ stack, options }: Run): Promise<void> {
  const { kubectl } = await openStackCluster(stack);
  const namespace = "kube-system";
  await kubectl.deleteAll("pods", { namespace, labels: "k8s-app=kube-dns", fields: "status.phase=Pending" });
  const { timeoutSeconds } = options;
  for (const ends = performance.now() + timeoutSeconds * 1000; ; await pause(250)) {
    const deployment = await kubectl.find("deployments", { namespace, name: "coredns" });
    if (deployment === undefined) throw new Error(`Deployment ${namespace}/coredns does not exist`);
    if ((statusOf(deployment).readyReplicas ?? 0) > 0) return;
    if (performance.now() > ends)
      throw new Error(
        `no pod of Deployment ${namespace}/coredns is ready after ${timeoutSeconds} s; increase --timeout`,
      );
  }
}

/**
 * Images that the first app on a new cluster needs. CoreDNS can wait if there is no other service to resolve, and the
 * storage provisioner if there are no volumes.
 */
function imagesOfFirstApp(config: Config): string[] {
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
function announceApps(config: Config, options: Options): (outputs: unknown) => Promise<void> {
  const ports = exposuresOf(config).map(({ port }) => String(port));
  let announced = false;
  return async (outputs) => {
    if (announced) return;
    const all = Object.entries((outputs as Outputs)["urls"] ?? {}) as [string, string][];
    const urls = Object.fromEntries(all.filter(([, url]) => ports.includes(new URL(url).port)));
    await openPorts(config, { urls }, options);
    recordFirstResponse();
    announced = true;
    const responding = Object.values(urls).join(", ");
    if (responding !== "") printLine(`the apps respond: ${responding}; deploying the monitoring`);
  };
}

/** Reports the dashboards once they respond, if the stack has any. */
async function announceOverview({ stack, outputs = {} }: DeployRun, options: Options): Promise<void> {
  const { dashboards } = (outputs["urls"] ?? {}) as Readonly<Record<string, string>>;
  if (dashboards === undefined) return;
  await openPorts(stack.config(), { urls: { dashboards } }, options);
  printLine(`the dashboards respond: ${dashboards}; the rest of the monitoring is still being compiled`);
}

/** Forwards this machine's ports to the cluster, and waits until they respond. */
async function openPorts({ controlPlane }: Config, outputs: Outputs, options: Options): Promise<void> {
  if (controlPlane.mode !== "kubeadm") return;
  const { stack } = options;
  const { startLoadBalancer } = await import("../../local/cluster.ts");
  const addresses = Object.values(controlPlane.hosts).map(({ address }) => address);
  await startLoadBalancer({ stack, kubeconfig: kubeconfigFile(workspace, stack), addresses }, printLine);
  await waitForUrls(outputs["urls"], options);
}

/** A Service is ready before its port is forwarded, so poll the URLs until they respond. */
async function waitForUrls(urls: unknown, { timeoutSeconds }: Options): Promise<void> {
  const deadline = performance.now() + timeoutSeconds * 1000;
  for (const [name, url] of Object.entries((urls ?? {}) as Record<string, string>)) {
    for (;;) {
      const problem = await callUrl(url);
      if (problem === undefined) break;
      if (performance.now() > deadline) {
        throw new Error(
          `${name} does not respond at ${url} after ${timeoutSeconds} s (${problem}); check the load balancer with npx quorum local status`,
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
