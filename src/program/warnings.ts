import * as pulumi from "@pulumi/pulumi";
import { foreignReferenceWarnings } from "../plan/manifests/index.ts";
import { clusterWarnings } from "../plan/cluster/index.ts";
import { authUrlWarnings, uncalledServiceWarnings } from "../plan/connections/index.ts";
import { hostKeyWarnings } from "../plan/control-plane/layout/index.ts";
import { policyEnforcerWarnings, safeguardWarnings } from "../plan/platform/index.ts";
import { formatProblem } from "../plan/util/index.ts";
import { reverseProxyFindings } from "../plan/mesh/index.ts";
import { trafficWarnings } from "../plan/mesh/routes/index.ts";
import { alertSilence, backupSilence } from "../plan/monitoring/rules/index.ts";
import { admissionWarnings } from "../plan/security/index.ts";
import { serviceHints, workloadWarnings } from "../plan/services/index.ts";
import { ignoredReplicaWarnings, scheduleWarnings } from "../plan/workloads/index.ts";
import {
  hostServiceWarnings,
  ignoredAnnotationWarnings,
  ingressHints,
  servicePortWarnings,
} from "../plan/ingress/index.ts";
import { missingAddonWarnings } from "../config/missing-addons.ts";
import { runnerOf } from "../config/runner.ts";
import type { StackConfig } from "./load-config.ts";
import { entrypointWarnings } from "./entrypoint-warnings.ts";
import { envFileWarnings, unusedArgumentWarnings } from "./env-in-context.ts";
import { projectRoot } from "../roots/index.ts";
import { openAccessWarnings } from "../plan/monitoring/index.ts";
import { asAdvice } from "../system/advice.ts";
import { advise, adviseForProduction } from "./advise.ts";
import { deploymentWarnings, planControlPlane } from "../plan/control-plane/index.ts";
import { agentWarnings } from "./host-step-args.ts";
import { isPulumiEngine } from "./supervisor.ts";

/** Logs the settings that are valid, but probably unintended. */
export function logWarnings(config: StackConfig): void {
  const proxies = reverseProxyFindings(config);
  const { dataWarnings = [], controlPlane } = config;
  const dangers = [...config.plainSecrets, backupSilence(config) ?? []].flat().map(formatProblem);
  for (const warning of [...dataWarnings, ...dangers]) void pulumi.log.warn(warning);
  for (const warning of envFileWarnings(config.images.builds, projectRoot)) void pulumi.log.warn(warning);
  if (controlPlane.mode !== "kubeadm" || !controlPlane.local)
    for (const problem of openAccessWarnings(config.monitoring)) void pulumi.log.warn(formatProblem(problem));
  if (controlPlane.mode === "kubeadm" && isPulumiEngine())
    for (const warning of agentWarnings(controlPlane)) void pulumi.log.warn(warning);
  const silence = alertSilence(config);
  adviseForProduction([...(silence === undefined ? [] : [formatProblem(silence)]), ...workloadWarnings(config)]);
  if (controlPlane.mode === "kubeadm" && !controlPlane.local)
    adviseForProduction(deploymentWarnings(controlPlane, planControlPlane(controlPlane)));
  advise([
    ...config.warnings.filter((warning) => !dataWarnings.includes(warning)),
    ...uncalledServiceWarnings(config),
    ...entrypointWarnings(config, projectRoot),
    ...unusedArgumentWarnings(config.images.builds, projectRoot),
    ...ignoredReplicaWarnings(config),
    ...scheduleWarnings(config),
    ...trafficWarnings(config),
    ...proxies.warnings,
    ...ignoredAnnotationWarnings(config),
    ...authUrlWarnings(config),
    ...hostServiceWarnings(config),
    ...servicePortWarnings(config),
    ...missingAddonWarnings(config),
    ...admissionWarnings(config),
    ...foreignReferenceWarnings(config),
    ...clusterWarnings(config),
    ...safeguardWarnings(config),
    ...policyEnforcerWarnings(config.controlPlane),
    // The direct engine records host keys automatically.
    ...(runnerOf(pulumi.runtime.allConfig()) === "direct" ? [] : hostKeyWarnings(config.controlPlane)),
  ]);
  const hints = [
    ...serviceHints(config.services, Object.keys(config.images.builds)),
    ...ingressHints(config),
    ...proxies.hints,
  ];
  for (const hint of hints) void pulumi.log.info(asAdvice(hint));
}
