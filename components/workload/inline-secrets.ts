import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { Mapping } from "../../src/plan/objects/index.ts";
import { listOf, mapOf, present, valueAt, withoutKeys } from "../../src/plan/util/index.ts";
import { fromSecret, opaqueSecret } from "../platform/secret-environment.ts";

type PodSpec = k8s.types.input.core.v1.PodSpec;
type Secrets = Readonly<Record<string, pulumi.Output<string>>>;

/** Whether an output is secret is only known later, but it decides here which resources exist. */
const marked = new WeakSet<object>();

/** A secret that is written among plain values: as a variable, an argument or a file of `config`. */
export function inlineSecret(text: string): pulumi.Output<string> {
  const secret = pulumi.secret(text);
  marked.add(secret);
  return secret;
}

export const isInlineSecret = (value: unknown): value is pulumi.Output<string> => marked.has(value as object);

/** The files of `config` that its ConfigMap lacks, as they are secret. */
export interface InlineFiles {
  /** The name of that ConfigMap, in each form that a volume can have. */
  readonly configMap: readonly unknown[];
  readonly byKey: Secrets;
}

/** The Secret for the inline secrets of a workload's pods. */
export interface InlineOwner {
  /** Name of the workload's resource. */
  readonly resource: string;
  /** Metadata of the workload. */
  readonly metadata: k8s.types.input.meta.v1.ObjectMeta & { readonly name: string };
  readonly parent: pulumi.Resource;
}

interface PodSecrets {
  readonly spec: PodSpec;
  readonly secrets: Secrets;
}

/** Creates a Secret with a pod's inline secrets, if it has any. The returned pod gives its processes the same values from there. */
export function moveInlineSecrets(spec: PodSpec, files: InlineFiles | undefined, owner: InlineOwner): PodSecrets {
  // No service has a dot in its name, so no other Secret of the stack has this one.
  const metadata = { ...owner.metadata, name: `${owner.metadata.name}.inline` };
  const { secrets } = withReferences(spec, files, metadata.name);
  const secret = opaqueSecret(`${owner.resource}-inline-secrets`, metadata, secrets, owner.parent);
  return secret === undefined ? { spec, secrets } : withReferences(spec, files, secret.metadata.name);
}

type Refer = (variable: string, value: pulumi.Output<string>) => k8s.types.input.core.v1.EnvVar;

function withReferences(spec: PodSpec, files: InlineFiles | undefined, name: pulumi.Input<string>): PodSecrets {
  const secrets = Object.fromEntries(Object.entries(files?.byKey ?? {}).map(([key, text]) => [`file.${key}`, text]));
  const container = (item: Mapping): Mapping =>
    withVariables(item, (variable, value) => {
      const key = `env.${String(item["name"])}.${variable.replace(/[^\w.-]/g, (sign) => `_${sign.charCodeAt(0)}`)}`;
      secrets[key] = value;
      return fromSecret(variable, name, key);
    });
  const each = (items: unknown, change: (item: Mapping) => Mapping): unknown =>
    Array.isArray(items) ? items.map(change) : items;
  const changed = present({
    containers: each(spec.containers, container),
    initContainers: each(spec.initContainers, container),
    volumes: files && each(spec.volumes, (volume) => withFiles(volume, files, name)),
  });
  return { spec: { ...spec, ...changed } as PodSpec, secrets };
}

/** Each variable keeps its position, as later ones can refer to it. An argument refers to a variable of its own. */
function withVariables(container: Mapping, refer: Refer): Mapping {
  const env = listOf(container["env"]).map((entry) => {
    const { name, value } = mapOf(entry);
    return isInlineSecret(value) && !needsPlainValue(String(name), container) ? refer(String(name), value) : entry;
  });
  const changed = { ...container };
  for (const field of ["command", "args"].filter((each) => listOf(container[each]).some(isInlineSecret)))
    changed[field] = listOf(container[field]).map((word, index) => {
      if (!isInlineSecret(word)) return word;
      const variable = `QUORUM_${field.toUpperCase()}_${index}`;
      env.push(refer(variable, word));
      return `$(${variable})`;
    });
  return { ...changed, ...(env.length > 0 && { env }) };
}

/** The kubelet expands only plain variables in a probe, and the checks against data loss read PGDATA. The policy reports both. */
function needsPlainValue(variable: string, container: Mapping): boolean {
  const words = ["startupProbe", "readinessProbe", "livenessProbe"].flatMap((probe) =>
    listOf(valueAt(container, [probe, "exec", "command"])),
  );
  return variable === "PGDATA" || words.some((word) => typeof word === "string" && word.includes(`$(${variable})`));
}

/** A volume of the ConfigMap becomes one of both objects, with the same paths and modes. */
function withFiles(volume: Mapping, { configMap, byKey }: InlineFiles, secret: pulumi.Input<string>): Mapping {
  const { defaultMode, items, ...source } = mapOf(volume["configMap"]);
  if (!configMap.includes(source["name"])) return volume;
  const listed = (items ?? Object.keys(byKey).map((key) => ({ key, path: key }))) as { readonly key: string }[];
  const hidden = listed.filter(({ key }) => Object.hasOwn(byKey, key));
  if (hidden.length === 0) return volume;
  const plain = listed.filter((item) => !hidden.includes(item));
  const sources = [
    ...(items === undefined ? [{ configMap: source }] : []),
    ...(plain.length > 0 ? [{ configMap: { ...source, items: plain } }] : []),
    { secret: { name: secret, items: hidden.map((item) => ({ ...item, key: `file.${item.key}` })) } },
  ];
  return { ...withoutKeys(volume, "configMap"), projected: present({ defaultMode, sources }) };
}
