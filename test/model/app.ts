import { readFileSync } from "node:fs";
import { join } from "node:path";
import { annotationsOf, podSpecOf, specOf } from "../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { listOf, mapOf, present, valueAt } from "../../src/plan/util/index.ts";
import { find, releasedSpecOf, variablesOf } from "./objects.ts";
import type { World } from "./world.ts";

/** The app in short: values by keys such as `web.port`. A service exists if it has a version, `v`. */
export type Settings = Readonly<Record<string, string | undefined>>;

/** Visitors reach `web`, which has the secret. `db` is a StatefulSet with a claim, and so counts as a database. */
export const services: readonly string[] = ["web", "worker", "api", "db"];
export const firstSettings: Settings = { "web.v": "1", "worker.v": "1", "nightly.hour": "3" };
/** The value of the secret with which the app crashes. */
export const mistyped = "mistyped";

export const servicesOf = (settings: Settings): string[] => services.filter((name) => settings[`${name}.v`]);

/** The settings with changes such as `web.port=3000`, and without the earlier faults. An empty value removes a key. */
export function edit(settings: Settings, changes: readonly string[]): Settings {
  const edited = Object.fromEntries(Object.entries(settings).filter(([key]) => !key.endsWith(".fault")));
  for (const [key = "", value] of changes.map((change) => change.split("="))) {
    const [name = ""] = key.split(".");
    if (value && name !== "nightly") edited[`${name}.v`] ??= "1";
    edited[key] = value || undefined;
  }
  edited["db.mount"] ??= "/data";
  const exists = (name = "") => name === "nightly" || edited[`${name}.v`] !== undefined;
  const applies = ([key, value]: [string, string | undefined]) => {
    const [name, setting] = key.split(".");
    // The pods of a Deployment cannot share a claim.
    if (setting === "replicas" && name !== "db" && edited[`${name}.mount`]) return false;
    return exists(name) && (setting !== "calls" || exists(value)) && (setting !== "size" || edited[`${name}.mount`]);
  };
  return present(Object.fromEntries(Object.entries(edited).filter(applies)));
}

const script = readFileSync(join(import.meta.dirname, "app.sh"), "utf8");

/** Commits the stack file and the files of these settings. */
export function commitApp(world: World, settings: Settings): Promise<void> {
  const { "nightly.hour": hour, "migrate.v": migration, "migrate.fault": fault } = settings;
  const job = { like: "web", command: ["sh", "/app/app.sh", "job"] };
  const jobs = present({
    nightly: hour && { ...job, schedule: `0 ${hour} 29 2 *` },
    migrate: migration && { ...job, before: ["web"], env: { MIGRATION: migration, CRASH: fault ? "1" : "" } },
  });
  const entries = servicesOf(settings).map((name) => [name, serviceOf(name, settings, world)] as const);
  const files = services.map((name) => [`${name}.txt`, settings[`${name}.file`] ?? ""] as const);
  return world.commit(
    { services: Object.fromEntries(entries), jobs },
    { "app.sh": script, ...Object.fromEntries(files) },
  );
}

function serviceOf(name: string, settings: Settings, { images, port: exposed }: World): object {
  const own = Object.entries(settings).map(([key, value]) => [key.replace(`${name}.`, ""), value] as const);
  const { v, image, fault, port, calls, file, mount, size, host, replicas, rollback, probes } = Object.fromEntries(own);
  return present({
    kind: name === "db" ? "StatefulSet" : undefined,
    image: images[image === undefined ? 0 : 1],
    command: ["sh", "/app/app.sh"],
    config: present({ "/app/app.sh": { file: "app.sh" }, "/app/file": file && { file: `${name}.txt` } }),
    port: Number(port ?? 8080),
    probes: probes === "none" ? undefined : "/healthz",
    env: present({ V: v, DIR: mount, ...(fault === "crash" ? { CRASH: "1" } : { STATUS: fault }) }),
    calls: calls && [calls],
    volumes: mount && { data: { mountPath: mount, storageGiB: Number(size ?? 1), backup: false } },
    ingress: host && { hostname: host },
    replicas: Number(replicas ?? 1),
    rollback: rollback && false,
    ...(name === "web" && { expose: { port: exposed }, secrets: { env: { API_KEY: { secure: "unset" } } } }),
  });
}

/** The reverse of `commitApp`: the settings that these objects have, without those of the migration. */
export function settingsIn(objects: readonly KubeObject[], world: Pick<World, "images">): Settings {
  const entries = services.flatMap((name) =>
    Object.entries(serviceIn(objects, name, world)).map(([key, value]) => [`${name}.${key}`, value] as const),
  );
  const schedule = specOf(find(objects, "CronJob", "nightly"))["schedule"] as string | undefined;
  return present({ ...Object.fromEntries(entries), "nightly.hour": schedule?.split(" ")[1] });
}

function serviceIn(objects: readonly KubeObject[], name: string, { images }: Pick<World, "images">): Settings {
  const workload = find(objects, name === "db" ? "StatefulSet" : "Deployment", name);
  if (workload === undefined) return {};
  const [container] = podSpecOf(specOf(workload).template as KubeObject).containers;
  const { V, CRASH, STATUS } = variablesOf(workload);
  const at = (object: unknown, path: string) => valueAt(object, path.split(".")) as string | undefined;
  const unless = (standard: number, value: unknown = standard) => (value === standard ? undefined : String(value));
  const mount = container?.volumeMounts?.find((each) => each.name.endsWith("data"))?.mountPath;
  const file = container?.volumeMounts?.find(({ mountPath }) => mountPath === "/app/file")?.subPath;
  const size = at(find(objects, "PersistentVolumeClaim", `${name}-data`), "spec.resources.requests.storage");
  const egress = listOf(specOf(find(objects, "NetworkPolicy", `service-${name}`))["egress"]);
  return {
    v: V,
    image: container?.image === images[1] ? "2" : undefined,
    fault: CRASH ? "crash" : STATUS,
    port: unless(8080, container?.ports?.[0]?.containerPort),
    calls:
      egress
        .flatMap((rule) => at(rule, "to.0.podSelector.matchLabels.app") ?? [])
        .filter((peer) => peer !== name)
        .join() || undefined,
    file: file && (mapOf(find(objects, "ConfigMap", `${name}-config`)?.["data"])[file] as string),
    mount,
    size: mount && size && unless(1, parseInt(size)),
    host: at(find(objects, "Ingress", name), "spec.rules.0.host"),
    replicas: unless(1, releasedSpecOf(workload).replicas),
    rollback: annotationsOf(workload)["quorum.dev/rollback"] === "release" ? undefined : "false",
    probes: container?.readinessProbe?.httpGet ? undefined : "none",
  };
}
