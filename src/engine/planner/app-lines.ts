import { basename } from "node:path";
import { jobLabel, withoutJobHash } from "../../plan/jobs/index.ts";
import { count, list } from "../../plan/util/index.ts";
import { servingKinds, specOf } from "../kubernetes/live-fields.ts";
import { type FieldChange, shortPath } from "../runtime/object-diff.ts";
import { identityOf, type KubeObject, type ObjectIdentity } from "../runtime/objects.ts";
import { unknown } from "../runtime/registration.ts";
import type { ChangePlan, ObjectChange } from "./changes.ts";
import { appOfPolicy, connectionChanges, connectionLines } from "./connection-lines.ts";
import { deletedOf } from "../inventory/removals.ts";

const isWorkload = ({ kind }: Pick<KubeObject, "kind">): boolean =>
  servingKinds.has(kind) || kind === "Job" || kind === "CronJob";
/** The deletion of these is never summarized. */
const dataKinds = new Set([
  "Namespace",
  "PersistentVolumeClaim",
  "PersistentVolume",
  "Secret",
  "CustomResourceDefinition",
]);

const nameOf = ({ kind, namespace, name }: ObjectIdentity): string =>
  `${kind} ${namespace === undefined ? "" : `${namespace}/`}${name}`;
const appOf = (object: KubeObject): string | undefined => object.metadata.labels?.["app"] ?? appOfPolicy(object);

/** The changes of a plan by service and job: `~ web: new image, replicas 2 → 3`. */
export function appLines({ changes, removals, reruns: repeated = [] }: ChangePlan): string[] {
  const created = changes.filter(({ action }) => action === "create").map(({ object }) => object);
  const deleted = deletedOf(removals);
  const isRunOf = (job: KubeObject, { kind, name }: ObjectIdentity) =>
    job.kind === "Job" &&
    kind === "Job" &&
    (name === job.metadata.name || withoutJobHash(name) === job.metadata.labels?.[jobLabel]);
  const earlier = [...deleted, ...repeated.map((rerun) => identityOf(rerun.earlier ?? rerun.desired.object))];
  const reruns = created.filter((job) => earlier.some((entry) => isRunOf(job, entry)));
  const adopted = changes.filter(({ action }) => action === "adopt").length;
  return [
    ...creationLines(created.filter((object) => !reruns.includes(object))),
    ...updateLines(changes.filter(({ action }) => action === "update")),
    ...reruns.map((job) => `~ job ${appOf(job) ?? ""} ${specOf(job).suspend === true ? "is suspended" : "runs again"}`),
    ...(adopted === 0 ? [] : [`~ ${count(adopted, "object")} adopted unchanged`]),
    ...deletionLines(deleted.filter((entry) => !reruns.some((job) => isRunOf(job, entry)))),
    ...removals.flatMap(({ entry, keptBecause }) =>
      keptBecause === undefined ? [] : `! ${nameOf(entry)} stays: ${keptBecause}`,
    ),
  ];
}

function creationLines(created: readonly KubeObject[]): string[] {
  const workloads = created.filter(isWorkload);
  const apps = new Set(workloads.flatMap((object) => appOf(object) ?? []));
  const byNamespace = Map.groupBy(workloads, ({ metadata }) => metadata.namespace ?? "");
  const shown = ({ kind, metadata: { name, labels } }: KubeObject) =>
    servingKinds.has(kind) ? name : `job ${labels?.[jobLabel] ?? name}`;
  const others = created.filter((object) => !isWorkload(object) && !apps.has(appOf(object) ?? ""));
  return [
    ...[...byNamespace].map(([namespace, all]) => `+ ${list(all.map(shown))} in ${namespace}`),
    ...otherObjects("+", others.map(identityOf)),
  ];
}

function deletionLines(deleted: readonly ObjectIdentity[]): string[] {
  const isNamed = (entry: ObjectIdentity) => isWorkload(entry) || dataKinds.has(entry.kind);
  return [
    ...deleted.filter(isNamed).map((entry) => `- ${nameOf(entry)}`),
    ...otherObjects(
      "-",
      deleted.filter((entry) => !isNamed(entry)),
    ),
  ];
}

const shownItems = 4;

function firstOf(items: readonly string[]): string {
  const more = items.length - shownItems;
  return more <= 1 ? items.join(", ") : `${items.slice(0, shownItems).join(", ")} and ${more} more`;
}

function otherObjects(sign: string, objects: readonly ObjectIdentity[]): string[] {
  if (objects.length <= 2) return objects.map((object) => `${sign} ${nameOf(object)}`);
  return [`${sign} ${objects.length} other objects: ${firstOf([...new Set(objects.map(({ kind }) => kind))])}`];
}

function updateLines(updates: readonly ObjectChange[]): string[] {
  const connections = new Map(
    updates.map((change) => [change, connectionChanges(change.live ?? change.object, change.object)]),
  );
  const others = updates.filter((change) => change.fields.length > 0 && connections.get(change)?.length === 0);
  const byApp = Map.groupBy(others, ({ object }) =>
    servingKinds.has(object.kind) ? object.metadata.name : (appOf(object) ?? nameOf(identityOf(object))),
  );
  return [
    ...[...byApp].map(([app, all]) => `~ ${app}: ${firstOf(changeTexts(all))}`),
    ...connectionLines([...connections.values()].flat()),
  ];
}

function changeTexts(changes: readonly ObjectChange[]): string[] {
  const texts = changes.flatMap(({ object, fields }) => fields.map((field) => fieldText(object, field)));
  // The hash that restarts pods says nothing beside the file or the secret that it is of.
  const causes = texts.filter((text) => text !== undefined);
  return causes.length === 0 ? ["annotations"] : [...new Set(causes)];
}

function fieldText(object: KubeObject, field: FieldChange): string | undefined {
  const { kind } = object;
  const path = shortPath(object, field.path);
  if (/^metadata\.annotations\["quorum\.dev\/[a-z-]*hash"\]$/.test(path)) return undefined;
  if (path === "image" && !field.secret) return imageText(field);
  // A rollback suspends a Job, and annotates it for the Pulumi CLI.
  if (kind === "Job" && path.startsWith("metadata.annotations")) return undefined;
  if (path === "spec.suspend") return field.to === true ? "suspended" : "resumed";
  if (kind === "NetworkPolicy") return "allowed ports or peers";
  const [, key, quoted] = /^(?:data|binaryData)(?:\.(.+)|\["(.+)"\])$/.exec(path) ?? [];
  if ((kind === "Secret" || kind === "ConfigMap") && (key ?? quoted) !== undefined)
    return `${kind === "Secret" ? "secret" : "file"} ${key ?? quoted}`;
  const [, variable] = /^env\[(.+?)\]\.value(From)?$/.exec(path) ?? [];
  // A variable that moves to or from a Secret loses one of these fields, and gets the other.
  if (variable !== undefined && (field.from === undefined || field.to === undefined)) return `env ${variable}`;
  const name = path.replace(/^env\[(.+?)\](\.value)?$/, "env $1").replace(/^spec\./, "");
  return `${isWorkload(object) || appOf(object) === undefined ? "" : `${kind} `}${name}${valuesText(field)}`;
}

/** With the names if they differ, as for another version of a database. */
function imageText({ from, to }: FieldChange): string {
  const [before, after] = [from, to].map((image) => basename(String(image).split("@")[0] ?? ""));
  return to === unknown || before === after ? "new image" : `image ${before} → ${after}`;
}

const shownLength = 24;

function valuesText({ from, to, secret }: FieldChange): string {
  if (from === undefined) return " added";
  if (to === undefined) return " removed";
  const [before, after] = [from, to].map((value) =>
    typeof value === "string" || typeof value === "number" || typeof value === "boolean" ? String(value) : "",
  );
  const isShort = (text = "") => text !== "" && text.length <= shownLength && !/\p{Cc}/u.test(text);
  return !secret && to !== unknown && isShort(before) && isShort(after) ? ` ${before} → ${after}` : "";
}
