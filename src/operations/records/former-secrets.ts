import { isFromManifest } from "../../../policy/read-object.ts";
import type { Config } from "../../config/parse.ts";
import { isAlwaysSecret } from "../../config/secret-keys.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { isForbidden, type Kubectl } from "../../engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../engine/runtime/objects.ts";
import type { FormerSecrets } from "../../engine/session/session.ts";
import type { Stack } from "../../engine/stack-file/load-stack.ts";
import { fileKey } from "../../plan/services/index.ts";
import { attempt, stringsIn, valueAt } from "../../plan/util/index.ts";
import { listReleases } from "./release-store.ts";
import { parseRelease, type Sections } from "./release.ts";
import { type SecretKey, secretsInSections, staysOnMachine } from "./secret-keys.ts";

/** A string of a live object. */
interface LiveString {
  readonly object: KubeObject;
  readonly urn: string;
  /** Its path, joined with dots. */
  readonly field: string;
  /** The variable that it is the value of. */
  readonly variable: unknown;
  /** Whether the stack file has this text as a plain value. */
  readonly isPlain: boolean;
}

/** Fields that no secret can be written to. */
const publicFields = /(^|\.)(apiVersion|kind|name|namespace|image|protocol)$|\.resources\./;

/**
 * Finds the strings of live objects that may be secrets of the release that runs, or that the stack file now declares as secrets. It
 * needs no values, which the account of a preview cannot read: a release records the keys.
 */
export async function readFormerSecrets(stack: Stack, config: Config, kubectl: Kubectl): Promise<FormerSecrets> {
  const stored = await listReleases(kubectl, { stack: stack.name, owner: config.owner }).catch((error: unknown) => {
    if (!isForbidden(error)) throw error;
  });
  const releases = stored?.map((object) => attempt(() => parseRelease(object))) ?? [undefined];
  // Objects can be of the last deployed release, or of any later one.
  const running = releases.slice(0, releases.findIndex((release) => release?.result === "deployed") + 1 || undefined);
  const declared = [stack.sections(), ...running.map((release) => release?.config ?? {})].map((sections, index) => ({
    plain: new Set(stringsIn(sections).map(({ text }) => text)),
    tests: secretsInSections(sections).flatMap(
      // For other keys, the program has marked the fields of today's secrets.
      (secret) => inPod(secret, sections) ?? (index > 0 ? elsewhere(secret, config) : []),
    ),
  }));
  if (running.includes(undefined)) declared[0]?.tests.push(({ isPlain }) => !isPlain);
  return (object, urn) =>
    stringsIn(object).flatMap(({ path, text }) => {
      const field = path.join(".");
      const variable = /\.env\.\d+\.value$/.test(field) ? valueAt(object, [...path.slice(0, -1), "name"]) : undefined;
      if (path[0] !== "data" && publicFields.test(field)) return [];
      const isSecret = declared.some(({ plain, tests }) =>
        tests.some((test) => test({ object, urn, field, variable, isPlain: plain.has(text) })),
      );
      return isSecret ? [text] : [];
    });
}

type Test = (found: LiveString) => boolean;

/** Recognizes a variable, an argument or a file in any workload, as others inherit it, and as backups and exporters copy it. */
function inPod({ path: [section = "", ...path] }: SecretKey, sections: Sections): Test | undefined {
  if (!["services", "jobs", "patches"].includes(section)) return undefined;
  const [last = "", parent, list] = path.toReversed();
  if (parent === "config" || parent === "files")
    return ({ field }) => field === `data.${fileKey(last)}` || field.endsWith("quorum.dev/config-hash");
  if (parent === "args" || parent === "command")
    return ({ field, variable, isPlain }) =>
      !isPlain && (/\.(args|command)\.\d+$/.test(field) || variable === "REDIS_PASSWORD");
  const entry = valueAt(sections, [`${sectionPrefix}:${section}`, ...path.slice(0, -1)]);
  if (parent === "env" && !Array.isArray(entry)) return ({ variable }) => variable === last;
  return list === "env" && last === "value" ? ({ variable }) => variable === valueAt(entry, ["name"]) : undefined;
}

/** Any other secret, such as a value of a chart, can be a part of any string in the objects of its section. */
function elsewhere(secret: SecretKey, { namespaces }: Config): Test[] {
  if (isAlwaysSecret(secret.path) || staysOnMachine(secret)) return [];
  const [section] = secret.path;
  const isAffected: Test = ({ object, urn }) => {
    if (section === "charts" || section === "manifests") return isFromManifest(urn);
    return section === "monitoring" || section === "registry"
      ? object.metadata.namespace === namespaces[section]
      : section !== "images";
  };
  return [(found) => !found.isPlain && isAffected(found)];
}
