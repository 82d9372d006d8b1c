import { parseYaml } from "../../plan/util/index.ts";
import { toManifest } from "../../engine/runtime/manifest.ts";
import type { ChartObject } from "../../plan/objects/index.ts";
import { byDigest, referencesIn } from "./image-references.ts";

/** A rendered object in the bundle. */
export interface BundledManifest {
  /** File name in the bundle. */
  readonly name: string;
  readonly text: string;
}

type Rendered = ChartObject & { readonly data?: Readonly<Record<string, string>> };

/** Policies list allowed images, not images that run. */
const isPolicy = (text: string) => /^kind: ValidatingAdmissionPolicy/m.test(text);

/** The images that rendered manifests run. */
export const imagesOf = (rendered: ReadonlyMap<string, string>) =>
  referencesIn([...rendered.values()].filter((text) => !isPolicy(text)));

/**
 * The manifests of a bundle: images by digest, and secrets without a value, in plain text in a separate directory.
 *
 * @param placeholders beginnings of the placeholders of the stack's secrets, which objects of any kind can have
 */
export function bundledManifests(
  rendered: ReadonlyMap<string, string>,
  digests: ReadonlyMap<string, string>,
  placeholders: readonly string[] = [],
): BundledManifest[] {
  return [...rendered].map(([file, text]) => {
    const object = parseYaml(text, file) as Rendered;
    const unset = object.kind === "Secret" ? withPlainText(object) : undefined;
    if (unset !== undefined) return { name: shortened(`secrets/${file}`), text: toManifest(unset) };
    const directory = placeholders.some((placeholder) => text.includes(placeholder)) ? "secrets" : "manifests";
    return { name: shortened(`${directory}/${file}`), text: isPolicy(text) ? text : byDigest(text, digests) };
  });
}

/** A Secret with `stringData` instead of base64, if a value has to be filled in at the installation. */
function withPlainText(secret: Rendered): Record<string, unknown> | undefined {
  const { data, ...others } = secret as Rendered & { readonly stringData?: Readonly<Record<string, string>> };
  const decoded = Object.entries(data ?? {}).map(([key, value]) => [key, Buffer.from(value, "base64")] as const);
  const isText = decoded.every(([, bytes]) => Buffer.from(bytes.toString("utf8")).equals(bytes));
  const strings = Object.fromEntries(decoded.map(([key, bytes]) => [key, bytes.toString("utf8")]));
  const all = { ...strings, ...others.stringData };
  if (!Object.values(all).some((text) => text.includes("unset:"))) return undefined;
  if (!isText) throw new Error(`Secret ${secret.metadata.name} has binary data and a secret that is not set`);
  return { ...others, stringData: all };
}

/** Names in a tar archive are limited to 100 bytes; the leading number keeps them unique. */
const shortened = (name: string) => (name.length <= 100 ? name : `${name.slice(0, 90)}.yaml`);

const rolledOut = ["Deployment", "StatefulSet", "DaemonSet"];

/** The workloads that install.sh waits for: one line each with namespace and kind/name. */
export function workloadList(rendered: ReadonlyMap<string, string>): string {
  return [...rendered]
    .map(([file, text]) => parseYaml(text, file) as Rendered)
    .filter(({ kind }) => rolledOut.includes(kind))
    .map(({ kind, metadata: { namespace, name } }) => `${namespace ?? "default"} ${kind.toLowerCase()}/${name}\n`)
    .join("");
}
