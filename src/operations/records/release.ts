import { gunzipSync, gzipSync } from "node:zlib";
import { ownerLabel } from "../../../components/platform/stack-labels.ts";
import { inventoryIdentity, releaseLabel, recordsNamespace } from "../../engine/inventory/inventory.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import { attempt, isMapping, list, parseJson } from "../../plan/util/index.ts";
import { type Outline, outlineFormat } from "./outline.ts";
import type { Unproven } from "../../engine/session/release-history.ts";

/** Sections of a stack file by their keys, such as `quorum:services`. */
export type Sections = Readonly<Record<string, unknown>>;

/** The sections that describe the app, which a rollback restores with the images. */
export const appSections: readonly string[] = ["quorum:services", "quorum:jobs", "quorum:patches"];

export const appOf = (sections: Sections): Sections =>
  Object.fromEntries(Object.entries(sections).filter(([key]) => appSections.includes(key)));

/** The input of one `up` or `rollback` that changed a stack. */
export interface Release {
  readonly number: number;
  /** When it started, in ISO 8601. */
  readonly time: string;
  readonly user: string;
  /** The checkout's commit, with the suffix `-dirty` if it had changes; undefined without Git. */
  readonly commit?: string | undefined;
  /** `unfinished`: it is running, or was interrupted. `partial`: it had `--target`. */
  readonly result: "deployed" | "failed" | "unfinished" | "partial";
  /** What it, or a later run that recorded no release, has left unproven. Earlier versions record none. */
  readonly unproven?: Unproven | undefined;
  /** Set if it has failed, and the app has the objects of another release. */
  readonly serving?: Serving | undefined;
  /** The workloads, by key, that it has changed, and that were down before and after it. Its objects stay, but a rollback counts as failed. */
  readonly stillDown?: readonly string[] | undefined;
  /** While it is unfinished: those of `unproven` that had no working pod before any release changed them. */
  readonly downBefore?: readonly string[] | undefined;
  /** The migrations that it has run; while it is unfinished, those that it is about to run. */
  readonly migrated?: Migrated | undefined;
  /** The release that it restored. */
  readonly rollbackTo?: number | undefined;
  /** The latest checkout whose deployment had this result; later ones than `commit` changed no service or job. */
  readonly checkout?: Checkout | undefined;
  /** The stack or the file that its images were promoted from. */
  readonly promotedFrom?: string | undefined;
  /** The ID of the last `up --rebuild` of each image, by name. */
  readonly rebuilds?: Readonly<Record<string, string>> | undefined;
  /** The version of each stored secret, by its key. It discloses nothing of the value. */
  readonly secrets?: Readonly<Record<string, string>> | undefined;
  /** The hashes of the advice that its latest deployment had. */
  readonly advice?: readonly string[] | undefined;
  /** What it changed, compared with the deployed release before it; format 1 has none. */
  readonly changes?: readonly string[] | undefined;
  /** The merged configuration, with `{ secure: unset }` for all that may be a secret, as more people can read it than a Secret. */
  readonly config: Sections;
  /** The app's sections as `appContent` has them; undefined if they are not stored, or not read yet. */
  readonly app?: Sections | undefined;
  /** The namespace of the Secret with `app`, which exists only if that differs from `config`. */
  readonly appNamespace?: string | undefined;
  /** Undefined if an earlier quorum has written the release, or if the outline has another format. */
  readonly outline?: Outline | undefined;
  /** References of the images of `quorum:images.builds`, by name. */
  readonly images: Readonly<Record<string, string>>;
}

/** The migrations of a release. */
export interface Migrated {
  readonly jobs: readonly string[];
  /** The claims of their databases, each with the copy of the data that it had. */
  readonly data: readonly { readonly namespace: string; readonly name: string; readonly id: string }[];
  /** The commands that restore the dumps from before them. */
  readonly restores: readonly string[];
}

/** The release whose objects the app has. */
export interface Serving {
  readonly number: number;
  /** How the app differs from it. */
  readonly exceptions: readonly string[];
}

/** `release 4 serves, except that the claim web-data keeps its size`. */
export const servingLine = ({ number, exceptions }: Serving): string =>
  `release ${number} serves${exceptions.length === 0 ? "" : `, except that ${list(exceptions)}`}`;

/** Whether all objects of a release were written, and stayed. */
export const hasServed = ({ result, stillDown }: Release): boolean => result === "deployed" || stillDown !== undefined;

/** The releases whose objects the app may have: the last that has served and those after it. @param releases the latest first */
export function recentReleases(releases: readonly Release[]): readonly Release[] {
  const index = releases.findIndex(hasServed);
  return index === -1 ? releases : releases.slice(0, index + 1);
}

/** The commit that was checked out, with what identifies it for a clone that does not have it. */
export interface Checkout {
  readonly commit: string;
  /** The hash of its files. */
  readonly tree: string;
  /** When it was committed, in seconds since 1970. */
  readonly time: number;
}

/** A stack, and the ID of its repository. */
export interface ReleaseOwner {
  readonly stack: string;
  readonly owner: string;
}

const format = "2";
const configKey = "config.json.gz";
const appKey = "app.json.gz";
/** Earlier versions ignore this key, and drop it when they change the release. */
const outlineKey = "outline.json.gz";

const packed = (value: object): string => gzipSync(JSON.stringify(value)).toString("base64");

function unpacked(text: string | undefined, name: string): Sections | undefined {
  const value = attempt(() => parseJson(gunzipSync(Buffer.from(text ?? "", "base64")).toString(), name));
  return isMapping(value) ? value : undefined;
}

/** The digests of a release's builds, by name. An image that nodes loaded without a registry has none. */
export function digestsOf({ images }: Pick<Release, "images">): Record<string, string> {
  return Object.fromEntries(
    Object.entries(images).flatMap(([name, reference]) => {
      const [, digest] = reference.split("@");
      return digest === undefined ? [] : [[name, digest]];
    }),
  );
}

/** `3f2a1c9`, or `3f2a1c9-dirty`. */
export const shortCommit = (commit: string): string => commit.replace(/^([0-9a-f]{7})[0-9a-f]+/, "$1");

/** `release 7 (3f2a1c9)`. */
export const releaseName = ({ number, commit }: Pick<Release, "number" | "commit">): string =>
  `release ${number}${commit === undefined ? "" : ` (${shortCommit(commit)})`}`;

/** The ConfigMap that stores a release. Accounts that deploy can already write that kind there, for the inventory. */
export function releaseObject(id: ReleaseOwner, { config, app, outline, ...release }: Release): KubeObject {
  const isWhole = app !== undefined && release.appNamespace === undefined;
  return {
    apiVersion: "v1",
    kind: "ConfigMap",
    metadata: metadataOf(id, release.number, recordsNamespace()),
    data: { format, "release.json": `${JSON.stringify({ ...release, isWhole }, null, 2)}\n` },
    binaryData: { [configKey]: packed(config), ...(outline && { [outlineKey]: packed(outline) }) },
  };
}

/** The Secret with a release's app. It is in the app's namespace, whose pods and files have the same values. */
export function appSecret(id: ReleaseOwner, { number, app = {}, appNamespace = "" }: Release): KubeObject {
  const metadata = metadataOf(id, number, appNamespace);
  return { apiVersion: "v1", kind: "Secret", metadata, type: "quorum.dev/release", data: { [appKey]: packed(app) } };
}

export const appIn = (secret: KubeObject): Sections | undefined =>
  unpacked((secret["data"] as Record<string, string> | undefined)?.[appKey], secret.metadata.name);

function metadataOf({ stack, owner }: ReleaseOwner, number: number, namespace: string): KubeObject["metadata"] {
  const base = inventoryIdentity(`${stack}--${owner}`).name.replace("quorum-inventory-", "quorum-release-");
  const labels = { "app.kubernetes.io/managed-by": "quorum", [releaseLabel]: stack, [ownerLabel]: owner };
  return { name: `${base}.${number}`, namespace, labels };
}

/** The number in the name of a release's ConfigMap, which is known even if its content is unreadable. */
export const releaseNumberOf = ({ metadata }: KubeObject): number => Number(/\d+$/.exec(metadata.name)?.[0] ?? 0);

/** @throws if the object was edited, or has the format of a newer quorum */
export function parseRelease(object: KubeObject): Release {
  const { data = {}, binaryData = {} } = object as {
    readonly [Kind in "data" | "binaryData"]?: Record<string, string>;
  };
  const { name } = object.metadata;
  const number = releaseNumberOf(object);
  if (Number(data["format"]) > Number(format))
    throw new Error(`release ${number} has format ${data["format"]}, but this quorum reads ${format}; update quorum`);
  const release = attempt(() => parseJson(data["release.json"] ?? "", name));
  const config = unpacked(binaryData[configKey], name);
  const isValid =
    isMapping(release) &&
    isMapping(release["images"]) &&
    [release["time"], release["user"], release["result"], ...Object.values(release["images"])].every(
      (value) => typeof value === "string",
    );
  if (isValid && config !== undefined) {
    const { isWhole, ...stored } = release;
    const outline = unpacked(binaryData[outlineKey], name);
    return {
      ...(stored as unknown as Release),
      number,
      config,
      ...(isWhole === true && { app: appOf(config) }),
      ...(outline?.["format"] === outlineFormat && { outline: outline as unknown as Outline }),
    };
  }
  throw new Error(
    `release ${number} cannot be read; delete it: kubectl delete configmap ${name} -n ${recordsNamespace()}`,
  );
}
