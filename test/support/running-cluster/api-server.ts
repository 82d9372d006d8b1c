import { specOf, templateOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { compareText, isMapping, mapOf, present, valueAt } from "../../../src/plan/util/index.ts";
import { isOfKinds, json, keyOf, matches, pluralOf, type Response } from "../stored-cluster.ts";
import { bound } from "./controllers.ts";
import { terminate } from "./kubelet.ts";
import { type Store, timestamp } from "./store.ts";

export const restartAnnotation = "kubectl.kubernetes.io/restartedAt";

const failure = (reason: string, message: string): Response => ({
  code: 1,
  text: `Error from server (${reason}): ${message}\n`,
});
const notServed = failure("NotFound", "the server could not find the requested resource");

/**
 * Answers a call of kubectl that reads or writes objects.
 *
 * @param args from the verb on
 * @throws for a verb that is not simulated
 */
export function callApi(store: Store, args: readonly string[], input: string): Response {
  const [verb = "", what = "", name = "-"] = args;
  if (what === "--raw") return callPath(store, verb, name);
  const given = input === "" ? undefined : (JSON.parse(input) as KubeObject & { items?: KubeObject[] });
  const items = given && (given.items ?? [given]);
  if (["apply", "create", "replace"].includes(verb)) return write(store, args, items ?? []);
  if (verb === "rollout") {
    const patch = JSON.stringify(restartPatch(timestamp()));
    return callApi(store, ["patch", ...name.split("/"), ...args.slice(3), "-p", patch], "");
  }
  const found = items?.flatMap((item) => store.objects.get(keyOf(item)) ?? []) ?? select(store, args);
  const isSingle = items === undefined && !name.startsWith("-");
  if (isSingle && found.length === 0 && !args.includes("--ignore-not-found"))
    return failure("NotFound", `${what} "${name}" not found`);
  if (verb === "get") return json(isSingle ? found[0] : { kind: "List", items: found });
  if (verb === "patch") {
    const patch: unknown = JSON.parse(args[args.indexOf("-p") + 1] ?? "");
    return write(
      store,
      args,
      found.map((object) => merged(object, patch) as KubeObject),
    );
  }
  if (verb !== "delete") throw new Error(`the fake cluster does not simulate kubectl ${args.join(" ")}`);
  for (const object of found)
    if (object.kind === "Pod") terminate(store, object);
    else store.remove(object);
  return json(undefined);
}

function select(store: Store, args: readonly string[]): KubeObject[] {
  const objects = [...store.objects.values()];
  const kinds = [...new Set(objects.map(({ kind }) => kind))].filter(isOfKinds(args[1] ?? ""));
  return objects
    .filter((object) => kinds.includes(object.kind) && matches(object, args))
    .filter((object) => !args.includes("type=Warning") || object["type"] === "Warning")
    .sort((a, b) => compareText(a.metadata.name, b.metadata.name));
}

function callPath(store: Store, verb: string, path: string): Response {
  if (path === "/version") return json({ major: "1", minor: "37", gitVersion: "v1.37.0" });
  const found = [...store.objects.values()].find(({ kind, metadata: { namespace = "v1", name } }) =>
    path.endsWith(`/${namespace}/${pluralOf(kind)}/${name}`),
  );
  if (found !== undefined && verb === "delete") store.remove(found);
  return found === undefined ? notServed : json(found);
}

function write(store: Store, args: readonly string[], items: readonly KubeObject[]): Response {
  const [verb = ""] = args;
  const refusals: string[] = [];
  const written = items.flatMap((item) => {
    const live = store.objects.get(keyOf(item));
    const object = admit(item, live, verb);
    const refusal = refusalOf(object, live, verb);
    if (refusal !== undefined) refusals.push(refusal.text);
    if (refusal !== undefined || args.includes("--dry-run=server")) return object;
    return live === undefined ? store.create(object) : store.put(object);
  });
  if (refusals.length > 0) return { code: 1, text: refusals.join("") };
  return json(written.length === 1 ? written[0] : { kind: "List", items: written });
}

const restartPatch = (time: unknown) => ({
  spec: { template: { metadata: { annotations: { [restartAnnotation]: time } } } },
});

/** An apply removes the fields that it omits, except for the one that `kubectl rollout restart` owns. */
function admit(given: KubeObject, live: KubeObject | undefined, verb: string): KubeObject {
  const restartedAt = live && valueAt(templateOf(live), ["metadata", "annotations", restartAnnotation]);
  const kept = verb === "apply" && restartedAt !== undefined ? merged(restartPatch(restartedAt), given) : given;
  const object = sorted(given.kind === "PersistentVolumeClaim" ? bound(given) : kept) as KubeObject;
  const { uid, creationTimestamp, generation = 0 } = mapOf(live?.metadata);
  const isSame = live !== undefined && JSON.stringify(live["spec"]) === JSON.stringify(object["spec"]);
  const metadata = {
    ...object.metadata,
    ...{ uid, creationTimestamp, generation: Number(generation) + (isSame ? 0 : 1), resourceVersion: "1" },
    managedFields: [{ manager: "quorum", operation: "Apply" }],
  };
  const status = given.kind === "Ingress" ? { loadBalancer: { ingress: [{ ip: "127.0.0.1" }] } } : object["status"];
  return { ...object, metadata, status: live?.["status"] ?? status };
}

const immutableFields: Readonly<Record<string, readonly string[]>> = {
  Deployment: ["selector"],
  StatefulSet: ["selector", "serviceName", "volumeClaimTemplates"],
  Job: ["template"],
};

function refusalOf(object: KubeObject, live: KubeObject | undefined, verb: string): Response | undefined {
  const name = `${object.kind} "${object.metadata.name}"`;
  if (live === undefined) return verb === "replace" ? failure("NotFound", `${name} not found`) : undefined;
  if (verb === "create") return failure("AlreadyExists", `${name} already exists`);
  const sizeOf = (claim: KubeObject) => parseInt(String(valueAt(claim, ["spec", "resources", "requests", "storage"])));
  if (sizeOf(object) < sizeOf(live))
    return failure("Invalid", `${name} is invalid: spec.resources.requests.storage: Forbidden: field can not be less`);
  const changed = immutableFields[object.kind]?.find(
    (field) => JSON.stringify(specOf(object)[field]) !== JSON.stringify(specOf(live)[field]),
  );
  return changed === undefined
    ? undefined
    : failure("Invalid", `${name} is invalid: spec.${changed}: field is immutable`);
}

/** A JSON merge patch. */
function merged(value: unknown, patch: unknown): unknown {
  if (!isMapping(patch)) return patch ?? undefined;
  const changed = Object.entries(patch).map(([key, part]) => [key, merged(mapOf(value)[key], part)] as const);
  return present({ ...mapOf(value), ...Object.fromEntries(changed) });
}

/** The order of an object's fields does not depend on the request. */
function sorted(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sorted);
  if (!isMapping(value)) return value;
  const result: Record<string, unknown> = {};
  for (const key of Object.keys(value).sort()) result[key] = sorted(value[key]);
  return result;
}
