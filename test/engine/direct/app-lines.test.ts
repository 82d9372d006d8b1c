import { expect, test } from "vitest";
import { appLines } from "../../../src/engine/planner/app-lines.ts";
import type { ChangePlan, ObjectChange } from "../../../src/engine/planner/changes.ts";
import { diffObjects } from "../../../src/engine/runtime/object-diff.ts";
import { identityOf, type KubeObject } from "../../../src/engine/runtime/objects.ts";

function object(kind: string, name: string, app?: string, content: object = {}): KubeObject {
  const labels = app === undefined ? {} : { app, ...(kind === "Job" && { "quorum.dev/job": app }) };
  return { apiVersion: "v1", kind, metadata: { name, namespace: "shop", labels }, ...content };
}

const web = (image: string, mode: string, replicas = 2, hash = "a") =>
  object("Deployment", "web", "web", {
    spec: {
      replicas,
      template: {
        metadata: { annotations: { "quorum.dev/secret-hash": hash } },
        spec: { containers: [{ name: "web", image, env: [{ name: "MODE", value: mode }] }] },
      },
    },
  });
const pods = (app: string) => ({ podSelector: { matchLabels: { app } } });
const policy = (app: string, rules: object) =>
  object("NetworkPolicy", `service-${app}`, undefined, { spec: { ...pods(app), ...rules } });

function linesOf(pairs: [KubeObject | undefined, KubeObject][], removed: KubeObject[] = []): string[] {
  const changes = pairs.map(([live, next]) => ({
    action: live ? "update" : "create",
    live,
    object: next,
    fields: live ? diffObjects(live, next) : [],
  }));
  const removals = removed.map((each) => ({ entry: { ...identityOf(each), wave: 0 }, keptBecause: undefined }));
  return appLines({ changes: changes as unknown as ObjectChange[], removals } as unknown as ChangePlan);
}

test("a service's changes are one line, without the value of a secret", () => {
  const secret = (value: string) => object("Secret", "web-env", "web", { data: { KEY: value } });
  expect(
    linesOf([
      [secret("old"), secret("new")],
      [web("r/shop@sha256:1", "a"), web("r/shop@sha256:2", "b", 3, "b")],
    ]),
  ).toEqual(["~ web: secret KEY, replicas 2 → 3, new image, env MODE a → b"]);
  expect(linesOf([[web("r/postgres:15", "a"), web("r/postgres:16", "a")]])).toEqual([
    "~ web: image postgres:15 → postgres:16",
  ]);
});

test("both ends of a connection are one sentence", () => {
  const outbound = { to: [{ ipBlock: { cidr: "10.0.0.0/8" } }], ports: [{ port: 443 }] };
  expect(
    linesOf([
      [policy("web", { egress: [outbound] }), policy("web", { egress: [{ to: [pods("store")] }] })],
      [policy("store", {}), policy("store", { ingress: [{ from: [pods("web")] }] })],
    ]),
  ).toEqual(["~ web may no longer call 10.0.0.0/8 at port 443", "~ web may now call store"]);
});

test("new services are named, and so is each deletion of a workload or of data", () => {
  const created = [
    web("a", "a"),
    object("Service", "web", "web"),
    object("Job", "migrate-2b", "migrate"),
    object("Role", "viewer"),
  ];
  const others = ["Service", "ServiceAccount", "ConfigMap"].map((kind) => object(kind, "db"));
  const removed = [
    object("Job", "migrate-1a"),
    object("StatefulSet", "db"),
    object("PersistentVolumeClaim", "db-data"),
    ...others,
  ];
  expect(
    linesOf(
      created.map((each) => [undefined, each]),
      removed,
    ),
  ).toEqual([
    "+ web in shop",
    "+ Role shop/viewer",
    "~ job migrate runs again",
    "- StatefulSet shop/db",
    "- PersistentVolumeClaim shop/db-data",
    "- 3 other objects: Service, ServiceAccount, ConfigMap",
  ]);
});
