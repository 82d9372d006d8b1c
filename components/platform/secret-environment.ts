import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { mapValues } from "../../src/plan/util/index.ts";

type Strings = Readonly<Record<string, pulumi.Input<string>>>;
type EnvVar = k8s.types.input.core.v1.EnvVar;

/** Environment variables that are not visible in the pod template. */
export interface SecretEnvironment {
  /** Variables by name. Values become secret if they are not. */
  readonly env?: Strings;
  /** Variables from existing Secrets: variable to `<secret>/<key>`. */
  readonly generated?: Readonly<Record<string, string>>;
}

/** Creates the Secret with the given values, if there are any, and returns all variables that read from Secrets. */
export function secretVariables(
  resource: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  { env = {}, generated = {} }: SecretEnvironment,
  parent: pulumi.Resource,
): EnvVar[] {
  const own = opaqueSecret(resource, metadata, env, parent);
  return [
    ...Object.keys(env).map((variable) => fromSecret(variable, own?.metadata.name ?? "", variable)),
    ...Object.entries(generated).map(([variable, reference]) => {
      const [secret = "", key = ""] = reference.split("/");
      return fromSecret(variable, secret, key);
    }),
  ];
}

/** Creates a Secret with strings; none if there are none. */
export function opaqueSecret(
  resource: string,
  metadata: k8s.types.input.meta.v1.ObjectMeta,
  strings: Strings,
  parent: pulumi.Resource,
): k8s.core.v1.Secret | undefined {
  if (Object.keys(strings).length === 0) return undefined;
  return new k8s.core.v1.Secret(resource, { metadata, type: "Opaque", data: encoded(strings) }, { parent });
}

/** Plain and secret variables; a secret one takes precedence over a plain one with the same name. */
export function allVariables(plain: Strings, secret: readonly EnvVar[]): EnvVar[] {
  const hidden = new Set(secret.map(({ name }) => name as string));
  return [
    ...Object.entries(plain)
      .filter(([name]) => !hidden.has(name))
      .map(([name, value]) => ({ name, value })),
    ...secret,
  ];
}

/** As `data`, not `stringData`: with server-side apply, a key that is removed from `stringData` stays in the Secret. */
function encoded(strings: Strings): Record<string, pulumi.Output<string>> {
  return mapValues(strings, (text) => pulumi.secret(text).apply((plain) => Buffer.from(plain).toString("base64")));
}

export function fromSecret(variable: string, name: pulumi.Input<string>, key: string): EnvVar {
  return { name: variable, valueFrom: { secretKeyRef: { name, key } } };
}
