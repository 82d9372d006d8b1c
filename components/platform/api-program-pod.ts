import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { configMapVolume } from "./part-files.ts";
import { type PartMetadata, partPod } from "./part-pods.ts";
import { accountSubjects, type GrantArgs, grantRole } from "./rbac.ts";

export interface ApiProgramArgs {
  /** Name of the container. */
  readonly name: string;
  /** Image with Node. */
  readonly image: pulumi.Input<string>;
  /** Entry point: a file of the ConfigMap. */
  readonly file: string;
  /** ConfigMap with the script. */
  readonly program: pulumi.Input<string>;
  /** ServiceAccount whose token the script uses. */
  readonly account: pulumi.Input<string>;
  readonly env: readonly k8s.types.input.core.v1.EnvVar[];
}

/** A pod that runs one of quorum's scripts to completion. The script calls the API server with the permissions of its ServiceAccount. */
export function apiProgramPod(args: ApiProgramArgs): k8s.types.input.core.v1.PodSpec {
  return partPod(args.account, {
    token: true,
    pod: { restartPolicy: "Never" },
    volumes: [configMapVolume("program", "/program", args.program)],
    container: {
      name: args.name,
      image: args.image,
      command: ["node", `/program/${args.file}`],
      env: [
        ...args.env,
        { name: "NODE_EXTRA_CA_CERTS", value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt" },
      ],
      resources: {
        requests: { cpu: "50m", memory: "128Mi", "ephemeral-storage": "16Mi" },
        limits: { cpu: "1", memory: "128Mi", "ephemeral-storage": "64Mi" },
      },
    },
  });
}

interface ApiProgramJob extends Pick<ApiProgramArgs, "name" | "image"> {
  readonly metadata: PartMetadata;
  /** Content of the script's files by name, the entry point first. */
  readonly files: Readonly<Record<string, string>>;
  /** Input of the script, which it gets as JSON in the variable PLAN. */
  readonly plan: object;
  /** Hash of everything that the Job does. Jobs are immutable, so it is part of the name. */
  readonly hash: string;
  /** Roles of its ServiceAccount, each with the name of its resources. */
  readonly roles: readonly (Pick<GrantArgs, "metadata" | "rules"> & { readonly name: string })[];
}

/** A Job that runs such a script once, with its ServiceAccount, Roles and ConfigMap. */
export function apiProgramJob(name: string, args: ApiProgramJob, parent: pulumi.Resource): k8s.batch.v1.Job {
  const { metadata, files, plan, hash, roles } = args;
  const account = new k8s.core.v1.ServiceAccount(
    `${name}-account`,
    { metadata, automountServiceAccountToken: false },
    { parent },
  ).metadata;
  const subjects = accountSubjects(account.name, account.namespace);
  const dependsOn = roles.map((role) => grantRole(role.name, { ...role, subjects }, { parent }));
  const program = new k8s.core.v1.ConfigMap(`${name}-program`, { metadata, data: files }, { parent }).metadata.name;
  const [file = ""] = Object.keys(files);
  const env = [{ name: "PLAN", value: pulumi.jsonStringify(plan) }];
  const pod = apiProgramPod({ ...args, file, program, account: account.name, env });
  const template = { metadata: { labels: metadata.labels }, spec: pod };
  // A deadline would include the wait for a node and for the image.
  const spec = { backoffLimit: 6, template };
  const named = { ...metadata, name: `${metadata.name}-${hash.slice(0, 8)}` };
  return new k8s.batch.v1.Job(`${name}-job`, { metadata: named, spec }, { parent, dependsOn });
}

/** Rules for writing Secrets. RBAC cannot restrict `create` by resource name; all other verbs are restricted to the Secrets' names. */
export function secretWriterRules(names: readonly string[]): GrantArgs["rules"] {
  return [
    { apiGroups: [""], resources: ["secrets"], verbs: ["create"] },
    { apiGroups: [""], resources: ["secrets"], resourceNames: [...names], verbs: ["get", "update"] },
  ];
}
