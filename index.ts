import * as pulumi from "@pulumi/pulumi";
import { foreignReferenceWarnings } from "./src/plan/manifests/index.ts";
import { clusterWarnings } from "./src/plan/cluster/index.ts";
import { hostKeyWarnings } from "./src/plan/control-plane/layout/index.ts";
import { policyEnforcerWarnings, safeguardWarnings } from "./src/plan/platform/index.ts";
import { formatProblem } from "./src/plan/util/index.ts";
import { trafficWarnings } from "./src/plan/mesh/routes/index.ts";
import { alertSilence, backupSilence } from "./src/plan/monitoring/rules/index.ts";
import { admissionWarnings } from "./src/plan/security/index.ts";
import { serviceHints, workloadWarnings } from "./src/plan/services/index.ts";
import { ignoredReplicaWarnings } from "./src/plan/workloads/index.ts";
import { ignoredAnnotationWarnings, ingressHints } from "./src/plan/ingress/index.ts";
import { assignUsers } from "./components/platform/assigned-users.ts";
import { labelObjects } from "./components/platform/managed-labels.ts";
import { pullWithSecret } from "./components/platform/pull-secrets.ts";
import { otherSecrets } from "./src/program/load-config.ts";
import { runnerOf } from "./src/config/runner.ts";
import { makeAdditions, withAdditions } from "./src/program/manifests.ts";
import { makeApplications } from "./src/program/applications.ts";
import { useBuiltImages } from "./src/program/built-images.ts";
import { prepareByHand } from "./src/program/plain-pulumi.ts";
import { makeCare } from "./src/program/etcd-jobs.ts";
import { loadWithRecord, markRecorded } from "./src/program/cluster/cluster-record.ts";
import { openStack } from "./src/program/context.ts";
import { withFoundCluster } from "./src/program/cluster/detect-cluster.ts";
import { CreatedServices, stackEntrances } from "./src/program/outputs.ts";
import { hideTexts } from "./src/program/mark-secrets.ts";
import { keepPodsWithData } from "./src/program/preflight/pods-with-data.ts";
import { makeMesh } from "./src/program/mesh.ts";
import { makeMonitoring } from "./src/program/monitoring/monitoring.ts";
import { ObjectPatches } from "./src/program/patches.ts";
import { makeIngressController, makePlatform, makeRegistry, makeUi } from "./src/program/platform.ts";
import { checkRootUsers } from "./src/program/preflight/root-users.ts";
import { warnOfRefusedCalls } from "./src/program/preflight/refused-calls.ts";
import { guardVolumesByHand } from "./src/program/preflight/volume-guards.ts";
import { keepOutOfMesh, makeTraffic } from "./src/program/traffic.ts";

const stack = pulumi.getStack();
const nodes = await prepareByHand(stack);
const config = await withAdditions(await loadWithRecord(stack));
const warnings = [
  ...config.warnings,
  ...config.plainSecrets.map(formatProblem),
  ...[alertSilence(config), backupSilence(config)].filter((one) => one !== undefined).map(formatProblem),
  ...workloadWarnings(config),
  ...ignoredReplicaWarnings(config),
  ...trafficWarnings(config),
  ...ignoredAnnotationWarnings(config),
  ...admissionWarnings(config),
  ...foreignReferenceWarnings(config),
  ...clusterWarnings(config),
  ...safeguardWarnings(config),
  ...policyEnforcerWarnings(config.controlPlane),
  // The direct engine records host keys automatically.
  ...(runnerOf(pulumi.runtime.allConfig()) === "direct" ? [] : hostKeyWarnings(config.controlPlane)),
];
for (const warning of warnings) void pulumi.log.warn(warning);
const hints = [...serviceHints(config.services, Object.keys(config.images.builds)), ...ingressHints(config)];
for (const hint of hints) void pulumi.log.info(hint);
const services = new CreatedServices();
pulumi.runtime.registerStackTransformation(services.note);
// First, so that no patch can remove the labels that the stack uses to find its objects.
const patches = new ObjectPatches(config.patches);
pulumi.runtime.registerStackTransformation(patches.transform);
pulumi.runtime.registerStackTransformation(labelObjects(stack, config.owner));
if (config.cluster !== undefined) pulumi.runtime.registerStackTransformation(markRecorded());
if (config.cluster?.platform === "openshift") pulumi.runtime.registerStackTransformation(assignUsers());
if (Object.keys(config.images.pull).length > 0) pulumi.runtime.registerStackTransformation(pullWithSecret());
const secrets = otherSecrets();
// Host steps are created first; transformations of Kubernetes objects must read them before their strings are hidden.
hideTexts(secrets, (type) => !type.startsWith("kubernetes:"));

const context = await withFoundCluster(openStack(config, stack, nodes));
await keepPodsWithData(context);
await guardVolumesByHand(context);
await checkRootUsers(context);
await warnOfRefusedCalls(context);
keepOutOfMesh(context);
useBuiltImages(context);
hideTexts(secrets, (type) => type.startsWith("kubernetes:"));
const traffic = makeTraffic(context, await makeMesh(context, makePlatform(context)));
const platform = makeAdditions(context, traffic.platform);
const controller = makeIngressController(context, platform);
const workloads = makeApplications(context, platform, controller);
await makeRegistry(context, platform);
makeMonitoring(context, platform, controller);
makeUi(context, platform);
makeCare(context, platform);
// Last, as a rejected canary step ends the program.
await traffic.makeRoutes(workloads);
await patches.check();

const entrances = stackEntrances(context, services);
export const urls = entrances.urls;
/** Commands to access components without a URL. */
export const portForward = entrances.portForward;
/** The user's builds, by name. */
export const images = context.images.builds;
/** The first of them by name. Null if there is none: the SDK warns about an undefined output. */
export const image = images[Object.keys(images).sort()[0] ?? ""] ?? null;
export const controlPlane = context.controlPlane;
export const skipped = config.skipped;
