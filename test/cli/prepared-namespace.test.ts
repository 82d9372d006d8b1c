import { expect, test } from "vitest";
import { ok } from "../support/fake-api/requests.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import type { StoredObject } from "../support/stored-cluster.ts";

const runInClone = installedCopy();
const pool = "preview-shop-1";
const create = "credentials create deploy --stack preview --out ci.kubeconfig";
const web = {
  image: `registry.example.com/web:1@sha256:${"a".repeat(64)}`,
  port: 8080,
  ingress: { hostname: "${stack}.example.com" },
};
const template = {
  edition: 3,
  ephemeral: { namespaces: 2 },
  controlPlane: { mode: "existing", context: "team" },
  namespaces: { apps: "staging" },
  ingress: { controller: "existing", className: "nginx", controllerNamespace: "ingress" },
  monitoring: { prometheus: { enabled: false } },
  services: { web },
};

async function run(line: string, changes: object = {}, code = 0): Promise<string> {
  const files = { "Pulumi.preview.yaml": { ...template, ...changes }, "cluster.preview.yaml": "format: 1\n" };
  const result = await runInClone(
    line.replace(/ (pr-\d|shop)$/, " --stack $1 --config-file Pulumi.preview.yaml"),
    files,
  );
  expect(result.code, result.text).toBe(code);
  return result.text;
}

async function preparedCluster(): Promise<Omit<Awaited<ReturnType<typeof fakeKubectl>>, "path">> {
  const { cluster, writes } = await fakeKubectl();
  const put = cluster.put.bind(cluster);
  const withToken = (object: StoredObject): StoredObject =>
    object["type"] === "kubernetes.io/service-account-token" ? { ...object, data: { token: "" } } : object;
  cluster.put = (...objects) => put(...objects.map(withToken));
  expect(await run(create)).toContain(`can deploy 2 stacks at a time, in ${pool}-1 and ${pool}-2`);
  writes.length = 0;
  return { cluster, writes };
}

test("stacks take the free namespaces, write nowhere else, and leave them as they were", async () => {
  const { cluster } = await preparedCluster();
  const before = cluster.objects;
  for (const stack of ["pr-1", "pr-2", "pr-1"]) await run(`up ${stack}`);
  const added = cluster.objects.filter((each) => !JSON.stringify(before).includes(JSON.stringify(each)));
  expect(new Set(added.map(({ metadata }) => metadata.namespace))).toEqual(new Set([pool, `${pool}-1`, `${pool}-2`]));
  expect(added.filter(({ kind }) => /NetworkPolicy|Quota|Role/.test(kind))).toEqual([]);
  expect(await run("history pr-2")).toContain("deployed");
  expect(await run("up pr-3", {}, 1)).toContain("all are taken, by pr-1 and pr-2");
  expect(await run(create, { ephemeral: { namespaces: 1 } }, 1)).toContain(`stack pr-2 is in ${pool}-2`);

  cluster.put({ apiVersion: "v1", kind: "Secret", metadata: { name: "generated", namespace: `${pool}-1` } });
  await run("down pr-1");
  expect(await run("down pr-1")).toContain("nothing to delete");
  // It fails before its first release.
  await run("up pr-3", { services: { web: { ...web, secrets: { env: { KEY: { secure: "unset" } } } } } }, 1);
  expect(await run("ephemeral list --stack preview")).toMatch(/pr-3 .*not deployed/);
  cluster.put(
    ...cluster.objects
      .filter(({ metadata }) => metadata.labels?.["quorum.dev/reserved-for"] !== undefined)
      .map((each) => ({ ...each, metadata: { ...each.metadata, creationTimestamp: "2020-01-01T00:00:00Z" } })),
  );
  await run("ephemeral prune --stack preview --older-than 0h");
  expect(cluster.objects).toEqual(before);
}, 120_000);

test("the account only reads facts outside its namespaces, and its revocation removes them", async () => {
  const { cluster } = await preparedCluster();
  const outside = cluster.objects.filter(
    ({ kind, metadata }) => kind.includes("Role") && !metadata.namespace?.startsWith(pool),
  );
  expect(outside.flatMap((each) => each["rules"] ?? [])).toMatchObject(
    ["namespaces", "storageclasses", "ingressclasses", "priorityclasses"].map((name) => ({
      resources: [name],
      verbs: ["get", "list", "watch"],
    })),
  );
  expect(JSON.stringify(cluster.objects)).not.toContain("cluster-admin");
  await run("credentials revoke deploy --stack preview");
  expect(cluster.objects.map(({ metadata }) => metadata.name)).toEqual(["quorum-system"]);
});

test.each([
  ["up pr-1", {}, "no namespace is prepared for stack pr-1"],
  ["status pr-1", {}, "stack pr-1 is not deployed"],
  ["up shop", {}, "--stack pr-NUMBER --config-file Pulumi.preview.yaml"],
  ["down --stack preview", {}, "--stack pr-NUMBER --config-file Pulumi.preview.yaml"],
  ["up pr-1", { services: { web: { ...web, podSecurity: "baseline" } } }, "quorum:services.web.podSecurity is set"],
  [create, { ephemeral: true, namespaces: {} }, "set it to { namespaces: 3 }"],
  [create, { monitoring: { alertmanager: { unattended: true } } }, "each stack gets only one"],
])("%s is refused, case %#", async (line, changes, message) => {
  const { writes } = await fakeKubectl(({ path }) => (/^\/api.*\/v\d$/.test(path) ? ok({}) : undefined));
  expect(await run(line, changes, 1)).toContain(message);
  expect(writes).toEqual([]);
});
