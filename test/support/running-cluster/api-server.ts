import { specOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { compareText, isMapping, mapOf, valueAt } from "../../../src/plan/util/index.ts";
import {
  type ApiAnswer,
  type ApiRequest,
  discover,
  emptyAnswer,
  merged,
  notFound,
  ok,
  pluralOf,
  readFrom,
  refuse,
  selects,
} from "../fake-api/requests.ts";
import { kindsOf } from "../stored-cluster.ts";
import { bound } from "./controllers.ts";
import { applied, updatedBy } from "./field-managers.ts";
import { terminate } from "./kubelet.ts";
import type { Store } from "./store.ts";

/** Answers a request that reads or writes objects. */
export function callApi(store: Store, request: ApiRequest): ApiAnswer {
  const { verb, resource, body, dryRun } = request;
  const all = [...store.objects.values()];
  const kinds = new Set([...new Set(all.map(({ kind }) => kind))].filter((kind) => pluralOf(kind) === resource));
  const stored = all
    .filter(({ kind }) => kinds.has(kind))
    .sort((a, b) => compareText(a.metadata.name, b.metadata.name));
  const read = readFrom(stored, request) ?? discover(request, () => kindsOf(all));
  if (read !== undefined) return read;
  if (!["create", "update", "apply", "patch", "delete"].includes(verb)) return emptyAnswer(request);
  const live = stored.find((object) => selects(request, object));
  if (live === undefined && verb !== "create" && verb !== "apply") return notFound(request);
  const expected = valueAt(body, [verb === "delete" ? "preconditions" : "metadata", "resourceVersion"]);
  if (live?.kind === "Lease" && expected !== undefined && expected !== live.metadata["resourceVersion"])
    return refuse("Conflict", "the object has been modified");
  if (live !== undefined && verb === "delete") {
    if (live.kind === "Pod") terminate(store, live);
    else store.remove(live);
    return ok(live);
  }
  const object = admit(verb === "patch" ? (merged(live, body) as KubeObject) : body, live, request);
  const refusal = live && refusalOf(object, live, verb);
  if (refusal !== undefined || dryRun) return refusal ?? ok(object);
  return ok(live === undefined ? store.create(object) : store.put(object));
}

function admit(given: KubeObject, live: KubeObject | undefined, { verb, query }: ApiRequest): KubeObject {
  const manager = verb === "patch" ? (query.get("fieldManager") ?? "") : "quorum";
  const kept = verb === "apply" ? applied(given, live) : updatedBy(manager, given, live);
  const object = sorted(given.kind === "PersistentVolumeClaim" ? bound(kept) : kept) as KubeObject;
  const { uid, creationTimestamp, generation = 0, resourceVersion = 0 } = mapOf(live?.metadata);
  const isSame = live !== undefined && JSON.stringify(live["spec"]) === JSON.stringify(object["spec"]);
  const metadata = {
    ...object.metadata,
    ...{ uid, creationTimestamp, generation: Number(generation) + (isSame ? 0 : 1) },
    resourceVersion: String(Number(resourceVersion) + 1),
  };
  const status = given.kind === "Ingress" ? { loadBalancer: { ingress: [{ ip: "127.0.0.1" }] } } : object["status"];
  return { ...object, metadata, status: live?.["status"] ?? status };
}

const immutableFields: Readonly<Record<string, readonly string[]>> = {
  Deployment: ["selector"],
  StatefulSet: ["selector", "serviceName", "volumeClaimTemplates"],
  Job: ["template"],
};

function refusalOf(object: KubeObject, live: KubeObject, verb: string): ApiAnswer | undefined {
  const name = `${object.kind} "${object.metadata.name}"`;
  if (verb === "create") return refuse("AlreadyExists", `${name} already exists`);
  const sizeOf = (claim: KubeObject) => parseInt(String(valueAt(claim, ["spec", "resources", "requests", "storage"])));
  if (sizeOf(object) < sizeOf(live))
    return refuse("Invalid", `${name} is invalid: spec.resources.requests.storage: Forbidden: field can not be less`);
  const changed = immutableFields[object.kind]?.find(
    (field) => JSON.stringify(specOf(object)[field]) !== JSON.stringify(specOf(live)[field]),
  );
  return changed === undefined
    ? undefined
    : refuse("Invalid", `${name} is invalid: spec.${changed}: field is immutable`);
}

/** The order of an object's fields does not depend on the request. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isMapping(value)) return value;
  const result: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort()) result[key] = sorted(value[key]);
  return result;
}
