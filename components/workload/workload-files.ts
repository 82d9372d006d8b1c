import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { contentHash, withoutKeys } from "../../src/plan/util/index.ts";
import { fileKey, placeFiles, versionedName, workloadNames } from "../../src/plan/services/index.ts";
import { opaqueSecret, secretVariables } from "../platform/secret-environment.ts";
import { publicHash } from "../platform/shown-hash.ts";
import type { WorkloadArgs } from "./args.ts";
import { type InlineFiles, isInlineSecret } from "./inline-secrets.ts";
import { authorityDirectories } from "./tracing.ts";

type Strings = Readonly<Record<string, pulumi.Input<string>>>;
type EnvVar = k8s.types.input.core.v1.EnvVar;

/** Files and secret environment of a service, as its pods use them. */
export interface WorkloadFiles {
  readonly env: readonly EnvVar[];
  /** Directories and single files of the container, with the pod's volumes. */
  readonly folders: readonly {
    readonly mountPath: string;
    /** File of the volume that is mounted separately. @default the whole volume */
    readonly subPath?: string;
    readonly volume: k8s.types.input.core.v1.Volume;
  }[];
  /** Annotations of the pods: they change with the content, and so start a rollout. */
  readonly annotations: Readonly<Record<string, pulumi.Input<string>>>;
  /** @default no file of `config` is secret */
  readonly inline?: InlineFiles;
}

/** Creates the ConfigMap and the Secrets of a service, under names that stay the same when their content changes. */
export function workloadFiles(
  name: string,
  serviceName: string,
  args: Pick<WorkloadArgs, "namespace" | "config" | "secrets" | "tracesEndpoint" | "tracesAuthority"> & {
    /** The only version that uses them. @default all */
    readonly version?: string | undefined;
  },
  parent: pulumi.Resource,
  labels: Readonly<Record<string, string>> = { app: serviceName },
): WorkloadFiles {
  const names = workloadNames(serviceName);
  const objects = workloadNames(versionedName(serviceName, args.version));
  const { namespace, secrets = {} } = args;
  const metadata = (object: string) => ({ name: object, namespace, labels });
  const config = nonEmpty(args.config);
  const secretEnv = nonEmpty(secrets.env);
  const secretFiles = nonEmpty(secrets.files);
  const inline = Object.entries(config ?? {}).flatMap(([file, text]) => (isInlineSecret(text) ? { file, text } : []));
  const plain = withoutKeys(config ?? {}, ...inline.map(({ file }) => file));
  const configMap =
    config &&
    new k8s.core.v1.ConfigMap(`${name}-config`, { metadata: metadata(objects.config), data: byKey(plain) }, { parent })
      .metadata.name;
  const env = secretVariables(`${name}-secret-env`, metadata(objects.secretEnv), secrets, parent);
  const fileSecret = opaqueSecret(
    `${name}-secret-files`,
    metadata(objects.secretFiles),
    byKey(secretFiles ?? {}),
    parent,
  );
  return {
    env,
    ...(inline.length > 0 && {
      inline: {
        configMap: [objects.config, configMap],
        byKey: Object.fromEntries(inline.map(({ file, text }) => [fileKey(file), text])),
      },
    }),
    folders: [
      ...(configMap
        ? placed("config", names.configPath, config, (items) => ({
            configMap: { name: configMap, ...items },
          }))
        : []),
      ...(fileSecret
        ? placed("secrets", names.secretsPath, secretFiles, (items) => ({
            secret: { secretName: fileSecret.metadata.name, defaultMode: 0o440, ...items },
          }))
        : []),
      ...authorityDirectories(args),
    ],
    annotations: {
      ...(config && { "quorum.dev/config-hash": pulumi.output(plain).apply(contentHash) }),
      ...((secretEnv ?? secretFiles) && {
        "quorum.dev/secret-hash": publicHash(
          byKind({ env: secretEnv ?? {}, files: secretFiles ?? {} }),
          pulumi.interpolate`${args.namespace}/${serviceName}`,
        ),
      }),
    },
  };
}

type Items = { readonly items?: { readonly key: string; readonly path: string }[] };

/** One directory for files that are given by name, and a separate mount for each file with an absolute path. */
function placed(
  name: string,
  mountPath: string,
  files: Strings = {},
  source: (items: Items) => Omit<k8s.types.input.core.v1.Volume, "name">,
): WorkloadFiles["folders"] {
  const { folder, single } = placeFiles(Object.keys(files));
  const paths = Object.entries(single);
  const items = paths.length === 0 ? {} : { items: (folder ?? []).map((file) => ({ key: file, path: file })) };
  const volume = { name: `${name}-files`, ...source({}) };
  return [
    ...(folder === undefined ? [] : [{ mountPath, volume: { name, ...source(items) } }]),
    ...paths.map(([path, subPath]) => ({ mountPath: path, subPath, volume })),
  ];
}

function byKey(files: Strings): Record<string, pulumi.Input<string>> {
  return Object.fromEntries(Object.entries(files).map(([file, text]) => [fileKey(file), text]));
}

/** Environment and files have separate keys, so that the hash changes if a value moves from one to the other. */
function byKind({ env, files }: Readonly<Record<"env" | "files", Strings>>): Strings {
  return Object.fromEntries(
    Object.entries({ env, files }).flatMap(([kind, strings]) =>
      Object.entries(strings).map(([key, text]) => [`${kind}/${key}`, text]),
    ),
  );
}

function nonEmpty(strings: Strings | undefined): Strings | undefined {
  return strings !== undefined && Object.keys(strings).length > 0 ? strings : undefined;
}
