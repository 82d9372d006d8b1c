import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { contentHash } from "../../plan/texts/index.ts";
import { generatorName } from "../../plan/platform/index.ts";
import { apiProgramJob } from "./api-program-pod.ts";
import type { JobPlace } from "./generated-secrets.ts";
import { programText } from "../programs/program-text.ts";
import { accountSubjects, grantRole } from "./rbac.ts";

export interface SecretCopiesArgs {
  /** Namespace of the original Secrets, as an output that waits for them. */
  readonly from: pulumi.Input<string>;
  /** Another location for the Job, whose pods are allowed to connect to the API server there. @default the Secrets' namespace */
  readonly job?: JobPlace | undefined;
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
    const parent = { parent: this };
    const { from, copies, job: place = { namespace: from, name: generatorName } } = args;
    // NetworkPolicies allow pods with this label to connect to the API server.
    const labels = { app: place.name };
    const metadata = { name, namespace: place.namespace, labels };
    const account = new k8s.core.v1.ServiceAccount(
      `${resource}-account`,
      { metadata, automountServiceAccountToken: false },
      parent,
    );
    const all = [...new Set(Object.values(copies).flatMap(({ secrets }) => secrets))].sort();
    const grants = [
      this.grant(`${resource}-from`, from, account, [{ ...ofSecrets(all), verbs: ["get"] }]),
      ...Object.entries(copies).map(([place, { namespace, secrets }]) =>
        this.grant(`${resource}-${place}`, namespace, account, [
          { apiGroups: [""], resources: ["secrets"], verbs: ["create"] },
          { ...ofSecrets(secrets), verbs: ["get", "update"] },
        ]),
      ),
    ];
    const data = Object.fromEntries(files.map((file) => [file, programText(file)]));
    const program = new k8s.core.v1.ConfigMap(`${resource}-program`, { metadata, data }, parent);
    const targets = Object.values(copies).map(({ namespace, secrets }) => ({ namespace, names: [...secrets] }));
    const plan = pulumi.jsonStringify({ from, copies: targets });
    const wanted = Object.entries(copies).map(([place, { secrets }]) => [place, secrets]);
    // Jobs are immutable: any change of the content changes the name.
    const hash = contentHash({ ...data, image: args.image, copies: JSON.stringify(wanted) });
    const job = apiProgramJob(
      resource,
      {
        metadata: { ...metadata, name: `${name}-${hash.slice(0, 8)}` },
        name,
        image: args.image,
        file: "copy-secrets.mjs",
        program: program.metadata.name,
        account: account.metadata.name,
        env: [{ name: "PLAN", value: plan }],
      },
      { parent: this, dependsOn: grants },
    );
    this.done = pulumi.all([from, job.metadata.name]).apply(([made]) => made);
    this.registerOutputs({});
  }

  private grant(
    resource: string,
    namespace: pulumi.Input<string>,
    account: k8s.core.v1.ServiceAccount,
    rules: k8s.types.input.rbac.v1.PolicyRule[],
  ): k8s.rbac.v1.RoleBinding {
    const subjects = accountSubjects(account.metadata.name, account.metadata.namespace);
    return grantRole(resource, { metadata: { name, namespace }, rules, subjects }, { parent: this });
  }
}

const ofSecrets = (names: readonly string[]) => ({
  apiGroups: [""],
  resources: ["secrets"],
  resourceNames: [...names],
});
