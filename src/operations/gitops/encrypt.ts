import { existsSync, readFileSync } from "node:fs";
import { devNull } from "node:os";
import { join, resolve } from "node:path";
import type { Config } from "../../config/parse.ts";
import { type DeliveredObject, layerOf, pathOf } from "../../plan/delivery/index.ts";
import { contentHash, parseYaml, secretHash } from "../../plan/util/index.ts";
import { findProgram } from "../../local/packages.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import { toManifest } from "../../engine/runtime/manifest.ts";
import { workspace } from "../../engine/stack-file/load-stack.ts";

type Secrets = Config["delivery"]["secrets"];
export type Encryption = Extract<Secrets, { kind: "sops" | "sealed" }>;

/** Whether the manifests have the values of secrets, so that a render must know them. */
export const isEncrypting = (secrets: Secrets): secrets is Encryption =>
  secrets.kind === "sops" || secrets.kind === "sealed";

/** Hash of the values, and the keys that they are encrypted for: the ciphertext differs on each encryption. */
const hashAnnotation = "quorum.dev/secret-hash";
const keyAnnotation = "quorum.dev/encrypted-for";

/** The object with a Secret's encrypted values, and the content of its file. */
export interface Encrypted {
  readonly object: DeliveredObject;
  readonly text: string;
}

/**
 * Encrypts the values of a Secret with the program of its tool, which reads them from its standard input.
 *
 * @param out directory of the last render: the file there is kept if neither values nor keys have changed
 */
export async function encryptSecret(
  secret: DeliveredObject,
  encryption: Encryption,
  out: string,
  appNamespaces: readonly string[],
): Promise<Encrypted> {
  const { name, namespace = "default", annotations } = secret.metadata;
  const data = (secret["data"] ?? {}) as Readonly<Record<string, string>>;
  const marks = {
    [hashAnnotation]: secretHash(data, `${namespace}/${name}`),
    [keyAnnotation]: keyHash(encryption),
  };
  const marked = { ...secret, metadata: { ...secret.metadata, annotations: { ...annotations, ...marks } } };
  const frame =
    encryption.kind === "sops" ? marked : { ...marked, apiVersion: "bitnami.com/v1alpha1", kind: "SealedSecret" };
  const file = join(resolve(out), pathOf(frame, layerOf(frame, appNamespaces)));
  const last = existsSync(file) ? readFileSync(file, "utf8") : undefined;
  if (last !== undefined && isSame(parseYaml(last, file), frame)) return { object: frame, text: last };
  const text = encryption.kind === "sops" ? await sops(marked, encryption.age) : await seal(marked, encryption);
  return { object: frame, text };
}

function keyHash(encryption: Encryption): string {
  const keys = encryption.kind === "sops" ? [...encryption.age].sort().join() : certificateOf(encryption);
  return contentHash({ keys });
}

function certificateOf({ certificate }: Extract<Secrets, { kind: "sealed" }>): string {
  const file = resolve(workspace.root, certificate);
  if (existsSync(file)) return readFileSync(file, "utf8");
  throw new Error(
    `quorum:delivery.secrets.certificate is "${certificate}", but there is no such file; write it with kubeseal --fetch-cert > ${certificate}`,
  );
}

/** Metadata has the hashes, so equal metadata means equal values. */
const isSame = (last: unknown, { metadata }: DeliveredObject): boolean =>
  JSON.stringify(sorted((last as Partial<DeliveredObject> | null)?.metadata)) === JSON.stringify(sorted(metadata));

function sorted(value: unknown): unknown {
  if (typeof value !== "object" || value === null || Array.isArray(value)) return value;
  const entries = Object.entries(value).filter(([, item]) => item !== undefined);
  return Object.fromEntries(entries.sort(([a], [b]) => (a < b ? -1 : 1)).map(([key, item]) => [key, sorted(item)]));
}

async function sops(secret: DeliveredObject, age: readonly string[]): Promise<string> {
  const args = ["encrypt", "--filename-override", "secret.yaml", "--age", age.join(), "--encrypted-regex", "^data$"];
  // The rules of a .sops.yaml above the project are for other files.
  return encryptWith("sops", "getsops.io", ["--config", devNull, ...args], toManifest(secret));
}

async function seal(secret: DeliveredObject, encryption: Extract<Secrets, { kind: "sealed" }>): Promise<string> {
  const args = ["--cert", resolve(workspace.root, encryption.certificate), "--scope", "strict", "--format", "json"];
  const response = await encryptWith(
    "kubeseal",
    "github.com/bitnami-labs/sealed-secrets",
    args,
    JSON.stringify(secret),
  );
  const sealed = parseYaml(response, "kubeseal's answer") as DeliveredObject;
  const { name, namespace, labels, annotations } = secret.metadata;
  return toManifest({ ...sealed, metadata: { name, namespace, labels, annotations } });
}

async function encryptWith(program: string, site: string, args: readonly string[], input: string): Promise<string> {
  const path = findProgram(program);
  if (path === undefined)
    throw new Error(`${program} was not found, but it encrypts the stack's Secrets; install it from ${site}`);
  const { code, stdout, stderr } = await runProcess(path, args, { input });
  if (code !== 0) throw new Error(`${program} failed: ${lastLines(stderr, 3).join("; ")}`);
  return stdout;
}
