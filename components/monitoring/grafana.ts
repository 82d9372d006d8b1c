import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts, type SignInSettings } from "../../src/plan/catalog/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import {
  clientSecretFile,
  type DashboardFile,
  datasourceSecrets,
  grafanaFiles,
  type GrafanaSettings,
  type OwnDatasource,
  planDashboards,
} from "../../src/plan/monitoring/index.ts";
import type { ExposureArgs } from "../platform/exposure.ts";
import { partFiles } from "../platform/part-files.ts";
import { partMetadata, partStatefulSet } from "../platform/part-pods.ts";
import { partService } from "../platform/part-services.ts";
import { publicHash } from "../platform/shown-hash.ts";
import { filesByKey, grafanaPod } from "./grafana-pod.ts";

export interface GrafanaArgs extends Omit<GrafanaSettings, "signIn" | "folders" | "ownDatasources"> {
  /** The user's own datasources. @default none */
  readonly ownDatasources?: readonly OwnDatasource<pulumi.Input<string>>[] | undefined;
  /** The namespace, as an output that waits for the Secrets `grafana-admin` and `grafana-encryption`. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Grafana (docker.io/grafana/grafana), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Dashboards, already checked. Changes are shown within two minutes, without a restart. */
  readonly dashboards: readonly DashboardFile[];
  /** OpenID Connect provider whose users can sign in, and the groups of administrators. @default only the user `admin` can sign in */
  readonly signIn?: (SignInSettings & { readonly clientSecret: pulumi.Input<string> }) | undefined;
  /** Size of the volume with users, settings and dashboards created by hand. An existing volume keeps its size. @default 1 */
  readonly storageGiB?: number;
  /** StorageClass of the volume. @default the cluster's default class */
  readonly storageClassName?: pulumi.Input<string> | undefined;
  /** Whether the volume is kept when the StatefulSet is deleted. @default true */
  readonly retainVolume?: boolean;
  /** Access from outside the cluster without an ingress. @default none */
  readonly expose?: ExposureArgs | undefined;
  /** PriorityClass of its pod, which must exist. @default the cluster's default one */
  readonly priorityClassName?: string | undefined;
  /** CPU request in millicores. @default 100 */
  readonly cpuMillis?: number;
  /** Memory request and limit. @default 512 (Grafana's recommended minimum) */
  readonly memoryMiB?: number;
}

/** Grafana with its database on a volume, and provisioned datasources and dashboards. */
export class Grafana extends pulumi.ComponentResource {
  /** Its single pod, with the volume `data`. */
  readonly statefulSet: k8s.apps.v1.StatefulSet;
  /** For clients inside the cluster, at port 3000. */
  readonly service: k8s.core.v1.Service;

  constructor(name: string, args: GrafanaArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:monitoring:Grafana", name, {}, opts);
    const { namespace, signIn } = args;
    const metadata = partMetadata(parts.grafana.pods, namespace);
    const parent = { parent: this };
    const create = partFiles(name, metadata, parent);
    const folders = planDashboards(args.dashboards);
    const files = { ...grafanaFiles({ ...args, folders }), ...caFile(signIn) };
    const config = create.configMap("config", filesByKey(files));
    const client = signIn && create.secret("sign-in", { [clientSecretFile]: signIn.clientSecret });
    const secrets = datasourceSecrets(args.ownDatasources ?? []);
    const passwords = create.secretUnlessEmpty("datasources", secrets);
    const dashboards = folders.map(({ folder, configMaps }) => ({
      folder,
      names: configMaps.map(({ name: object, data }) => {
        const configMap = { metadata: { ...metadata, name: object }, data };
        return new k8s.core.v1.ConfigMap(`${name}-${object}`, configMap, parent).metadata.name;
      }),
    }));
    this.service = partService(name, { metadata, ports: { http: parts.grafana.port }, expose: args.expose }, parent);
    const { storageGiB } = { ...parts.grafana.defaults, ...args };
    const mounted = {
      config,
      files: Object.keys(files),
      secrets: [client, passwords].filter((secret) => secret !== undefined),
      tls: args.tls,
      dashboards,
    };
    this.statefulSet = partStatefulSet(
      name,
      {
        ...grafanaPod(args, mounted),
        metadata,
        serviceName: this.service.metadata.name,
        annotations: annotations(files, namespace, signIn, secrets),
        storageGiB,
        storageClassName: args.storageClassName,
        retain: args.retainVolume,
      },
      parent,
    );
    this.registerOutputs({});
  }
}

function caFile(signIn: SignInSettings | undefined): Record<string, string> {
  return signIn?.caCertificate === undefined ? {} : { "ca.crt": signIn.caCertificate };
}

/** It reads its settings only at startup: a change restarts the pod. */
function annotations(
  files: Readonly<Record<string, string>>,
  namespace: pulumi.Input<string>,
  signIn: GrafanaArgs["signIn"],
  secrets: Readonly<Record<string, pulumi.Input<string>>>,
): Record<string, pulumi.Input<string>> {
  return {
    "quorum.dev/config-hash": contentHash(files),
    ...(signIn && {
      "quorum.dev/client-hash": publicHash({ secret: signIn.clientSecret }, pulumi.interpolate`grafana/${namespace}`),
    }),
    ...(Object.keys(secrets).length > 0 && {
      "quorum.dev/datasources-hash": publicHash(secrets, pulumi.interpolate`grafana-datasources/${namespace}`),
    }),
  };
}
