import * as pulumi from "@pulumi/pulumi";
import { ControlPlane } from "../../components/control-plane/control-plane.ts";
import { isPartial } from "../config/runner.ts";
import { addLineNumbers } from "../config/stack-lines.ts";
import { describeFailure } from "../system/errors.ts";
import { createApplications } from "./applications.ts";
import { stopIfAsked } from "./arguments/stop-at-config.ts";
import { analyzeCanaries } from "./canary.ts";
import { createClusterRegistry } from "./cluster-registry.ts";
import { loadWithRecord } from "./cluster/cluster-record.ts";
import { previewOffline } from "./cluster/preview-offline.ts";
import { withDetectedCluster } from "./cluster/detect-cluster.ts";
import { checkBuildContexts, openStack, prepareBuildContexts, type StackContext } from "./context.ts";
import type { DeployOptions, StackOutputs } from "./deploy-types.ts";
import { createEtcdJobs } from "./etcd-jobs.ts";
import { untrackedSecrets } from "./load-config.ts";
import { createManifestObjects, withManifestSources } from "./manifests.ts";
import { markSecrets } from "./mark-secrets.ts";
import { createMesh } from "./mesh.ts";
import { withMockedStack } from "./mocks.ts";
import { createServiceExporters } from "./monitoring/exporters.ts";
import { createMonitoring } from "./monitoring/monitoring.ts";
import { CreatedServices, stackOutputs } from "./outputs.ts";
import { ObjectPatches } from "./patches.ts";
import { logInTenant, preparePlainPulumi, selectLocalCluster } from "./plain-pulumi.ts";
import {
  createDnsCertificates,
  createIngressController,
  createPlatform,
  createRegistry,
  createUi,
  type Platform,
} from "./platform.ts";
import { warnAboutOlderMigrations } from "./preflight/older-migrations.ts";
import { keepPodsWithData } from "./preflight/pods-with-data.ts";
import { warnAboutDeniedCalls } from "./preflight/refused-calls.ts";
import { warnAboutRefusedPods } from "./preflight/refused-pods.ts";
import { checkRootUsers } from "./preflight/root-users.ts";
import { checkProgramValues, withProgramValues } from "./program-values.ts";
import { isPulumiEngine, Supervisor } from "./supervisor.ts";
import { createTraffic } from "./traffic.ts";
import { objectTransformations } from "./transformations.ts";
import { logWarnings } from "./warnings.ts";
import { markUserComponents } from "./user-components.ts";
import { annotateForRun, givenFindings, keepClaimOrders, keepOverrides } from "./run-findings.ts";
import { reportProgram } from "./arguments/report.ts";
import { awaitDependencies, declareRecord, mergeConfig } from "./arguments/program-config.ts";
import { createProvider } from "./cluster/cluster-provider.ts";
import { kubeconfigKey } from "../config/program-record.ts";

/** These read the cluster, and can stop the program before any object changes. */
const preflightChecks = [
  keepPodsWithData,
  checkRootUsers,
  warnAboutDeniedCalls,
  warnAboutRefusedPods,
  warnAboutOlderMigrations,
];

/**
 * Creates everything that the stack file describes, and returns the stack's outputs.
 *
 * A function and not a component resource, as a parent would be part of every URN.
 */
export async function deploy(options: DeployOptions = {}): Promise<StackOutputs> {
  const supervisor = Supervisor.start();
  try {
    return await withMockedStack(() => declareStack(options, supervisor));
  } catch (error) {
    await supervisor?.abort();
    if (!isPulumiEngine() || pulumi.RunError.isInstance(error) || pulumi.ResourceError.isInstance(error)) throw error;
    // Pulumi prints any other error with its stack trace and all its properties.
    throw new pulumi.RunError(describeFailure(addLineNumbers(error), process.env["QUORUM_DEBUG"] === "1"));
  }
}

async function declareStack(options: DeployOptions, supervisor: Supervisor | undefined): Promise<StackOutputs> {
  const stack = pulumi.getStack();
  preparePlainPulumi(stack);
  if (isPulumiEngine() && pulumi.runtime.isDryRun()) await reportProgram(options);
  const { record, unplanned } = await mergeConfig(options);
  await stopIfAsked(record);
  if (unplanned !== undefined) {
    await supervisor?.abort();
    return unplanned;
  }
  const dependsOn = await awaitDependencies(options);
  await logInTenant(stack).catch(previewOffline);
  const localNodes = await selectLocalCluster(stack);
  const config = await withManifestSources(await loadWithRecord(stack));
  logWarnings(config);
  await prepareBuildContexts(config);
  checkProgramValues(config, options);
  checkBuildContexts(config);

  if (config.controlPlane.mode === "kubeadm") await supervisor?.checkBeforeHosts(options, record);

  const secrets = untrackedSecrets();
  // Host steps and images are declared next, before the transformations of objects are known.
  pulumi.runtime.registerStackTransformation(markSecrets(secrets, (type) => !type.startsWith("kubernetes:")));
  const cluster = new ControlPlane("control-plane", config.controlPlane, { dependsOn });
  const findings = (await supervisor?.check(cluster.access, options, record)) ?? givenFindings();
  // Values that the checks refuse must not become those of a rollback.
  const recorded = record !== undefined && isPulumiEngine() ? [await declareRecord(record)] : [];
  const provider = createProvider(
    cluster,
    [...dependsOn, ...recorded],
    record?.secrets[kubeconfigKey],
    findings.adopts,
  );
  const context = await withDetectedCluster(openStack(config, stack, cluster, provider, localNodes));
  await Promise.all(preflightChecks.map((check) => check(context)));

  const services = new CreatedServices();
  const patches = new ObjectPatches(config.patches);
  for (const transformation of objectTransformations(context, { services, patches, secrets }))
    pulumi.runtime.registerStackTransformation(transformation);
  if (isPulumiEngine())
    for (const transformation of [annotateForRun(findings), keepClaimOrders(findings), keepOverrides(findings)])
      pulumi.runtime.registerStackTransformation(transformation);
  if (supervisor !== undefined) pulumi.runtime.registerStackTransformation(supervisor.transform);
  const platform = await createObjects({ ...context, config: withProgramValues(context.config, options) });
  pulumi.runtime.registerStackTransformation(markUserComponents);
  await options.extend?.({ provider: context.provider, namespace: platform.nameOf("apps") });
  if (!isPartial(pulumi.runtime.allConfig())) await patches.check();
  // Not awaited, as the objects may depend on resources that the user's program declares later.
  supervisor?.finish(context);

  return stackOutputs(context, services);
}

async function createObjects(context: StackContext): Promise<Platform> {
  const base = createPlatform(context);
  createClusterRegistry(context, base);
  const traffic = createTraffic(context, await createMesh(context, base));
  const platform = createManifestObjects(context, traffic.platform);
  const controller = createIngressController(context, platform);
  createDnsCertificates(context, platform, controller);
  // A rejected step ends the program, before a Service, an Ingress or a route gives the new version more requests.
  await analyzeCanaries(context);
  const workloads = createApplications(context, platform, controller);
  await createRegistry(context, platform);
  createMonitoring(context, platform, controller);
  createServiceExporters(context, platform, workloads);
  createUi(context, platform);
  createEtcdJobs(context, platform);
  traffic.createRoutes(workloads);
  return platform;
}
