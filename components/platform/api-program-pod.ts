import * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import { configMapVolume } from "./part-files.ts";
import { type PartMetadata, partPod } from "./part-pods.ts";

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

/** Deadline of the Job in seconds, including retries. */
const deadlineSeconds = 240;

/** A Job that runs such a program once. */
export function apiProgramJob(
  name: string,
  { metadata, ...program }: ApiProgramArgs & { readonly metadata: PartMetadata },
  opts: pulumi.CustomResourceOptions,
): k8s.batch.v1.Job {
  const template = { metadata: { labels: metadata.labels }, spec: apiProgramPod(program) };
  const spec = { backoffLimit: 6, activeDeadlineSeconds: deadlineSeconds, template };
  return new k8s.batch.v1.Job(`${name}-job`, { metadata, spec }, opts);
}
