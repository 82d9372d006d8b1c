import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { generatedLabel, type GeneratedSecret, generatorName } from "../../plan/platform/index.ts";
import { contentHash } from "../../plan/texts/index.ts";
import { apiProgramJob } from "./api-program-pod.ts";
import { programText } from "../programs/program-text.ts";
import { accountSubjects, grantRole } from "./rbac.ts";

/** Location of a Job that writes Secrets in other namespaces. */
export interface JobPlace {
  readonly namespace: pulumi.Input<string>;
  /** Name of its objects, and label `app` of its pods, which NetworkPolicies select. */
  readonly name: string;
}

export interface GeneratedSecretsArgs {
  /** Namespace of the Secrets, which must exist. */
  readonly namespace: pulumi.Input<string>;
  /** Another location for the Job: an existing namespace, and the name of its objects there. @default the Secrets' namespace */
  readonly job?: JobPlace | undefined;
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
    const { namespace } = args;
    const place = args.job ?? { namespace, name: generatorName };
    const script = programText("generate-secrets.mjs");
    const labels = { app: place.name };
    const metadata = { ...place, labels };
    const account = new k8s.core.v1.ServiceAccount(
      `${name}-account`,
      { metadata, automountServiceAccountToken: false },
      { parent: this },
    );
    const binding = this.grant(name, args, account);
    const program = new k8s.core.v1.ConfigMap(
      `${name}-program`,
      { metadata, data: { "generate-secrets.mjs": script } },
      { parent: this },
    );
    const plan = pulumi.jsonStringify({
      namespace,
      labels: { "app.kubernetes.io/managed-by": "quorum", [generatedLabel]: args.stack },
      secrets: args.secrets,
    });
    // Jobs are immutable: any change of the content changes the name.
    const hash = contentHash({ script, image: args.image, secrets: JSON.stringify(args.secrets) });
    const job = apiProgramJob(
      name,
      {
        metadata: { ...metadata, name: `${place.name}-${hash.slice(0, 8)}` },
        name: generatorName,
        image: args.image,
        file: "generate-secrets.mjs",
        program: program.metadata.name,
        account: account.metadata.name,
        env: [{ name: "PLAN", value: plan }],
      },
      { parent: this, dependsOn: [binding] },
    );
    this.namespace = pulumi.all([namespace, job.metadata.name]).apply(([made]) => made);
    this.registerOutputs({});
  }

  /** RBAC cannot restrict `create` by resource name; all other verbs are restricted to the Secrets' names. */
  private grant(
    name: string,
    args: GeneratedSecretsArgs,
    { metadata: account }: k8s.core.v1.ServiceAccount,
  ): k8s.rbac.v1.RoleBinding {
    const { namespace, job, secrets } = args;
    // A colon is not allowed in services' names, so the Role cannot belong to one.
    const roleName = job === undefined ? generatorName : `quorum:${generatorName}`;
    const metadata = { name: roleName, namespace, labels: { app: generatorName } };
    const resourceNames = secrets.map((secret) => secret.name);
    const rules = [
      { apiGroups: [""], resources: ["secrets"], verbs: ["create"] },
      { apiGroups: [""], resources: ["secrets"], resourceNames, verbs: ["get", "update"] },
    ];
    const subjects = accountSubjects(account.name, account.namespace);
    return grantRole(name, { metadata, rules, subjects }, { parent: this });
  }
}
