import * as pulumi from "@pulumi/pulumi";
import { contentHash } from "../../src/plan/util/index.ts";
import { generatorName } from "../../src/plan/platform/index.ts";
import { apiProgramJob, secretWriterRules } from "./api-program-pod.ts";
import type { JobLocation } from "./generated-secrets.ts";
import { programText } from "../programs/program-text.ts";

export interface SecretCopiesArgs {
  /** Namespace of the original Secrets, as an output that waits for them. */
  readonly from: pulumi.Input<string>;
  /** Another location for the Job, whose pods are allowed to connect to the API server there. @default the Secrets' namespace */
  readonly job?: JobLocation | undefined;
  /** Target namespaces, by a name for their resources, each with the names of its Secrets. Plain: a change creates another Job. */
  readonly copies: Readonly<
    Record<string, { readonly namespace: pulumi.Input<string>; readonly secrets: readonly string[] }>
  >;
  /** Image with Node 24.2 or newer. */
  readonly image: string;
}

const name = "secret-copies";
const files = ["copy-secrets.mjs", "generate-secrets.mjs"];

/** Copies generated Secrets to other namespaces. A Job copies them inside the cluster, so that no value leaves it. */
export class SecretCopies extends pulumi.ComponentResource {
  /** Name of the original namespace, as an output that waits for the copies. */
  readonly done: pulumi.Output<string>;

  constructor(resource: string, args: SecretCopiesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:SecretCopies", resource, {}, opts);
    const { from, copies, image, job: namespaceRole = { namespace: from, name: generatorName } } = args;
    const all = [...new Set(Object.values(copies).flatMap(({ secrets }) => secrets))].sort();
    const reading = [{ apiGroups: [""], resources: ["secrets"], resourceNames: all, verbs: ["get"] }];
    const roles = [
      { name: `${resource}-from`, metadata: { name, namespace: from }, rules: reading },
      ...Object.entries(copies).map(([namespaceRole, { namespace, secrets }]) => ({
        name: `${resource}-${namespaceRole}`,
        metadata: { name, namespace },
        rules: secretWriterRules(secrets),
      })),
    ];
    const data = Object.fromEntries(files.map((file) => [file, programText(file)]));
    const targets = Object.values(copies).map(({ namespace, secrets }) => ({ namespace, names: [...secrets] }));
    const desired = Object.entries(copies).map(([namespaceRole, { secrets }]) => [namespaceRole, secrets]);
    const job = apiProgramJob(
      resource,
      {
        // NetworkPolicies allow pods with this label to connect to the API server.
        metadata: { name, namespace: namespaceRole.namespace, labels: { app: namespaceRole.name } },
        name,
        image,
        files: data,
        plan: { from, copies: targets },
        hash: contentHash({ ...data, image, copies: JSON.stringify(desired) }),
        roles,
      },
      this,
    );
    this.done = pulumi.all([from, job.metadata.name]).apply(([created]) => created);
    this.registerOutputs({});
  }
}
