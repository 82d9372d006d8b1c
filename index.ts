import * as pulumi from "@pulumi/pulumi";
import { foreignReferenceWarnings } from "./plan/additions/index.ts";
import { clusterWarnings } from "./plan/cluster/index.ts";
import { hostKeyWarnings } from "./plan/control-plane/layout/index.ts";
import { policyEnforcerWarnings, safeguardWarnings } from "./plan/platform/index.ts";
import { formatProblem } from "./plan/texts/index.ts";
import { trafficWarnings } from "./plan/mesh/routes/index.ts";
import { alertSilence, backupSilence } from "./plan/monitoring/rules/index.ts";
import { admissionWarnings } from "./plan/security/index.ts";
import { serviceHints, workloadWarnings } from "./plan/workload/index.ts";
import { ignoredReplicaWarnings } from "./plan/workloads/index.ts";
import { ignoredAnnotationWarnings, ingressHints } from "./plan/ingress/index.ts";
import { assignUsers } from "./components/platform/assigned-users.ts";
import { labelObjects } from "./components/platform/managed-labels.ts";
import { pullWithSecret } from "./components/platform/pull-secrets.ts";
import { otherSecrets } from "./config.ts";
import { runnerOf } from "./config/runner.ts";
import { makeAdditions, withAdditions } from "./stack/additions.ts";
import { makeApplications } from "./stack/applications.ts";
import { useBuiltImages } from "./stack/built-images.ts";
import { prepareByHand } from "./stack/by-hand.ts";
import { makeCare } from "./stack/care.ts";
import { loadWithRecord, markRecorded } from "./stack/cluster-record.ts";
import { openStack } from "./stack/context.ts";
import { withFoundCluster } from "./stack/with-found-cluster.ts";
import { CreatedServices, stackEntrances } from "./stack/entrances.ts";
import { hideTexts } from "./stack/hide-texts.ts";
import { keepPodsWithData } from "./stack/pods-with-data.ts";
import { makeMesh } from "./stack/mesh.ts";
import { makeMonitoring } from "./stack/monitoring/monitoring.ts";
import { ObjectPatches } from "./stack/patches.ts";
import { makeIngressController, makePlatform, makeRegistry, makeUi } from "./stack/platform.ts";
import { checkRootUsers } from "./stack/root-users.ts";
import { warnOfRefusedCalls } from "./stack/refused-calls.ts";
import { guardVolumesByHand } from "./stack/volumes-by-hand.ts";
import { keepOutOfMesh, makeTraffic } from "./stack/traffic.ts";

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
