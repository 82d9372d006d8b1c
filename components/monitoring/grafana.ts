import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { parts } from "../../src/plan/catalog/index.ts";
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
import { type SignInArgs, signInSettings } from "./sign-in-args.ts";

/** A datasource of your own, with the fields of Grafana's provisioning files. */
export interface DatasourceArgs extends Omit<OwnDatasource, "jsonData" | "secureJsonData"> {
  /** Settings of its plugin. @default none */
  readonly jsonData?: Readonly<Record<string, unknown>> | undefined;
  /** Passwords and tokens, which are stored in a Secret. @default none */
  readonly secureJsonData?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
}

export interface GrafanaArgs extends Omit<GrafanaSettings, "signIn" | "folders" | "datasources" | "ownDatasources"> {
  /** URLs of the datasources that quorum's dashboards use, by UID. @default none */
  readonly datasources?: GrafanaSettings["datasources"] | undefined;
  /** The user's own datasources. @default none */
  readonly ownDatasources?: readonly DatasourceArgs[] | undefined;
  /** The namespace, as an output that waits for the Secrets `grafana-admin` and `grafana-encryption`. */
  readonly namespace: pulumi.Input<string>;
  /** Official image of Grafana (docker.io/grafana/grafana), or a copy of it. */
  readonly image: pulumi.Input<string>;
  /** Dashboards, already checked. Changes are shown within two minutes, without a restart. @default none */
  readonly dashboards?: readonly DashboardFile[] | undefined;
  /** OpenID Connect provider whose users can sign in, and the groups of administrators. @default only the user `admin` can sign in */
  readonly signIn?: SignInArgs | undefined;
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
    const { namespace, signIn, datasources = {} } = args;
    const metadata = partMetadata(parts.grafana.pods, namespace);
    const parent = { parent: this };
    const create = partFiles(name, metadata, parent);
    const folders = planDashboards(args.dashboards ?? []);
    const ownDatasources = (args.ownDatasources ?? []).map(datasourceOf);
    const settings = { ...args, folders, datasources, ownDatasources, signIn: signIn && signInSettings(signIn) };
    const files = { ...grafanaFiles(settings), ...caFile(signIn) };
    const config = create.configMap("config", filesByKey(files));
    const client = signIn && create.secret("sign-in", { [clientSecretFile]: signIn.clientSecret });
    const secrets = datasourceSecrets(ownDatasources);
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

function datasourceOf(args: DatasourceArgs): OwnDatasource<pulumi.Input<string>> {
  const { jsonData = {}, secureJsonData = {} } = args;
  return { ...args, jsonData, secureJsonData };
}

function caFile(signIn: SignInArgs | undefined): Record<string, string> {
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
