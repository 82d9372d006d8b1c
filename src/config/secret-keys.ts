import type * as pulumi from "@pulumi/pulumi";
import type { ValuePath } from "./encrypted.ts";

/** Keys whose values are secrets; `*` matches any name or list index. */
const secrets = [
  "backup.password",
  "controlPlane.etcd.backup.store.s3.accessKeyId",
  "controlPlane.etcd.backup.store.s3.secretAccessKey",
  "images.builds.*.credentials.password",
  "images.pull.*.password",
  "ingress.acme.dns.token",
  "jobs.*.secrets.env.*",
  "jobs.*.secrets.files.*",
  "monitoring.alertmanager.receivers.*.email.password",
  "monitoring.alertmanager.receivers.*.pagerduty.routingKey",
  "monitoring.alertmanager.receivers.*.slack.apiUrl",
  "monitoring.alertmanager.receivers.*.webhook.bearerToken",
  "monitoring.dashboards.ingress.basicAuth.*",
  "monitoring.grafana.datasources.*.secureJsonData.*",
  "monitoring.loki.s3.accessKeyId",
  "monitoring.loki.s3.secretAccessKey",
  "monitoring.prometheus.remoteWrite.*.bearerToken",
  "monitoring.prometheus.remoteWrite.*.password",
  "monitoring.prometheus.scrape.*.bearerToken",
  "monitoring.prometheus.scrape.*.password",
  "monitoring.signIn.clientSecret",
  "monitoring.zipkin.elasticsearch.password",
  "registry.htpasswd",
  "services.*.ingress.basicAuth.*",
  "services.*.ingress.tls.certificate",
  "services.*.secrets.env.*",
  "services.*.secrets.files.*",
] as const;

/** Keys whose values may contain a secret, such as the password in a URL. */
const partlySecret = [
  "backup.environment.*",
  "backup.repository",
  "monitoring.alertmanager.deadMansSwitch.url",
  "monitoring.alertmanager.receivers.*.webhook.url",
] as const;

/** Keys whose values are secret if they are encrypted. */
export const whereEncrypted = [
  ...(["jobs.*", "services.*", "services.*.versions.*"] as const).flatMap((item) => [
    `${item}.annotations.*` as const,
    `${item}.args.*` as const,
    `${item}.command.*` as const,
    `${item}.config.*` as const,
    `${item}.env.*` as const,
    `${item}.env.*.value` as const,
    `${item}.labels.*` as const,
    ...(["container", "pod.containers.*", "pod.initContainers.*"] as const).flatMap((container) =>
      (["args.*", "command.*", "env.*.value"] as const).map((field) => `${item}.${container}.${field}` as const),
    ),
  ]),
  "images.builds.*.args.*",
] as const;

type Always = (typeof secrets)[number] | (typeof partlySecret)[number];
type WhereEncrypted = (typeof whereEncrypted)[number];
/** The path segment that matches a key. */
type Step<Key> = string extends Key ? "*" : Extract<Key, string> | "*";
type Below<Paths extends string, Key> = Paths extends `${Step<Key>}.${infer Rest}` ? Rest : never;
type Is<Paths extends string, Key> = Extract<Paths, Step<Key>> extends never ? false : true;

type At<Value, A extends string, E extends string, Key> =
  Is<A, Key> extends true
    ? pulumi.Output<string> | Extract<Value, undefined>
    : Is<E, Key> extends true
      ? pulumi.Input<string> | Extract<Value, undefined>
      : WithSecrets<Value, Below<A, Key>, Below<E, Key>>;

/** A value whose secret strings are outputs. */
export type WithSecrets<Value, A extends string = Always, E extends string = WhereEncrypted> = [A | E] extends [never]
  ? Value
  : Value extends Promise<unknown> | pulumi.OutputInstance<unknown>
    ? Value
    : Value extends readonly (infer Item)[]
      ? readonly At<Item, A, E, "0">[]
      : Value extends object
        ? { readonly [Key in keyof Value]: At<Value[Key], A, E, Key> }
        : Value;

export const steps = (paths: readonly string[]) => paths.map((path) => path.split("."));
export const always = steps([...secrets, ...partlySecret]);

/** Whether components treat the value at a path in the sections as a secret. */
export function isSecretKey(path: ValuePath): boolean {
  return isAt(path, [...always, ...steps(whereEncrypted)]);
}

/** Whether components keep the value at a path in a Secret, even if it is not encrypted. */
export const isAlwaysSecret = (path: ValuePath): boolean => isAt(path, always);

/** Whether the value at a path is a secret of a service or a job, if it is encrypted, but is written among their plain values. */
export const isInline = (path: ValuePath): boolean => path[0] !== "images" && isAt(path, steps(whereEncrypted));

/** Whether the value at a path is always a secret. */
export function isSecretItself(path: ValuePath): boolean {
  // These two are read before components get them.
  return isAt(path, steps([...secrets, "controlPlane.ssh.privateKey", "registry.internalSecret"]));
}

function isAt(candidate: ValuePath, keys: readonly ValuePath[]): boolean {
  return keys.some(
    (path) => path.length === candidate.length && path.every((key, i) => key === "*" || key === candidate[i]),
  );
}
