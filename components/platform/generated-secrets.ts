import * as pulumi from "@pulumi/pulumi";
import { generatedLabel, type GeneratedSecret, generatorName } from "../../src/plan/platform/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { apiProgramJob, secretWriterRules } from "./api-program-pod.ts";
import { programText } from "../programs/program-text.ts";

/** Location of a Job that writes Secrets in other namespaces. */
export interface JobLocation {
  /** Namespace of its pod, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Name of its objects, and label `app` of its pods, which NetworkPolicies select. */
  readonly name: string;
}

export interface GeneratedSecretsArgs {
  /** Namespace of the Secrets, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Another location for the Job: an existing namespace, and the name of its objects there. @default the Secrets' namespace */
  readonly job?: JobLocation | undefined;
  /** Secrets to generate. Plain: a change creates another Job. */
  readonly secrets: readonly GeneratedSecret[];
  /** Image with Node 24.2 or newer. */
  readonly image: string;
  /** The stack's name, as a label of the Secrets. */
  readonly stack: string;
}

/**
 * Randomly generated Secrets. A Job creates them once in the cluster: their values are never in the state, in manifests or in
 * logs. Existing Secrets are never changed, so a rotated value is kept; a Secret that is no longer configured is kept too.
 */
export class GeneratedSecrets extends pulumi.ComponentResource {
  /** The namespace, as an output that waits for the Secrets: pods that use them depend on it. */
  readonly namespace: pulumi.Output<string>;

  constructor(name: string, args: GeneratedSecretsArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:GeneratedSecrets", name, {}, opts);
    const { namespace, image, secrets } = args;
    const namespaceRole = args.job ?? { namespace, name: generatorName };
    const script = programText("generate-secrets.mjs");
    const labels = { "app.kubernetes.io/managed-by": "quorum", [generatedLabel]: args.stack };
    // A colon is not allowed in services' names, so the Role cannot belong to one.
    const roleName = args.job === undefined ? generatorName : `quorum:${generatorName}`;
    const role = { name: roleName, namespace, labels: { app: generatorName } };
    const job = apiProgramJob(
      name,
      {
        metadata: { ...namespaceRole, labels: { app: namespaceRole.name } },
        name: generatorName,
        image,
        files: { "generate-secrets.mjs": script },
        plan: { namespace, labels, secrets },
        hash: contentHash({ script, image, secrets: JSON.stringify(secrets) }),
        roles: [{ name, metadata: role, rules: secretWriterRules(secrets.map((secret) => secret.name)) }],
      },
      this,
    );
    this.namespace = pulumi.all([namespace, job.metadata.name]).apply(([created]) => created);
    this.registerOutputs({});
  }
}
