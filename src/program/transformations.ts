import * as pulumi from "@pulumi/pulumi";
import { assignUsers } from "../../components/platform/assigned-users.ts";
import { labelObjects } from "../../components/platform/managed-labels.ts";
import { pullWithSecret } from "../../components/platform/pull-secrets.ts";
import { useBuiltImages } from "./built-images.ts";
import { canonicalQuantities } from "./canonical-quantities.ts";
import { markRecorded } from "./cluster/cluster-record.ts";
import { annotateDetected } from "./cluster/detected-annotation.ts";
import type { StackContext } from "./context.ts";
import { ignoreJobFields } from "./ignored-job-fields.ts";
import { literalSecrets } from "./literal-secrets.ts";
import { encryptedValues } from "./load-config.ts";
import { markSecrets } from "./mark-secrets.ts";
import type { CreatedServices } from "./outputs.ts";
import type { ObjectPatches } from "./patches.ts";
import { meshMembership } from "./traffic.ts";
import { isRollback, keepsJobs } from "../config/rollback-run.ts";
import { isPulumiEngine } from "./supervisor.ts";
import { suspendJobs } from "./suspend-jobs.ts";
import { useMeasuredRequests } from "./measured-requests.ts";
import { afterNamespaces } from "./after-namespaces.ts";
import { yieldToProduction } from "./tenant.ts";

interface TransformationInputs {
  readonly services: CreatedServices;
  readonly patches: ObjectPatches;
  readonly secrets: readonly string[];
}

/** Everything that changes a Kubernetes object after its component has declared it, in order. */
export function objectTransformations(
  context: StackContext,
  { services, patches, secrets }: TransformationInputs,
): pulumi.ResourceTransformation[] {
  const { stack, config, detected } = context;
  return [
    afterNamespaces(),
    services.collect,
    isRollback(pulumi.runtime.allConfig()) &&
      suspendJobs(Object.keys(config.jobs), keepsJobs(pulumi.runtime.allConfig())),
    isPulumiEngine() && ignoreJobFields(context),
    config.measuredRequests !== undefined && useMeasuredRequests(config.measuredRequests),
    yieldToProduction(context),
    // Before the labels, so that no patch can remove those that the stack finds its objects with.
    patches.transform,
    labelObjects(stack, config.owner),
    config.cluster !== undefined && markRecorded(),
    config.cluster?.platform === "openshift" && assignUsers(),
    Object.keys(config.images.pull).length > 0 && pullWithSecret(),
    detected !== undefined && annotateDetected(detected),
    ...meshMembership(context),
    useBuiltImages(context),
    isPulumiEngine() && canonicalQuantities,
    // After those that read plain strings.
    markSecrets(secrets, (type) => type.startsWith("kubernetes:")),
    // Last, as an escaped secret is not recognized.
    literalSecrets(encryptedValues()),
  ].filter((transformation) => transformation !== false);
}
