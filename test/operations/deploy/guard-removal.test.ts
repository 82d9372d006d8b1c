import { existsSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { fieldManagers } from "../../../src/plan/delivery/index.ts";
import { object } from "../../support/engine-objects.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const run = installedCopy();
const files = {
  "Pulumi.live.yaml": {
    platform: "shared",
    controlPlane: { mode: "existing", context: "shop" },
    services: { store: { image: `busybox@sha256:${"a".repeat(64)}` } },
    monitoring: { prometheus: { enabled: false } },
  },
  "cluster.live.yaml": "format: 1\n",
};
const labels = { "quorum.dev/stack": "live", "quorum.dev/owner": "shop-1" };
const store = (annotations = {}) =>
  object("Deployment", "store", {
    apiVersion: "apps/v1",
    namespace: "apps",
    metadata: { labels, annotations },
    spec: { replicas: 0 },
  });
const restoring = store({ "quorum.dev/replicas-before-restore": "1" });
const handedOver = object("NetworkPolicy", "allow-dns", {
  apiVersion: "networking.k8s.io/v1",
  namespace: "apps",
  metadata: { labels, managedFields: [{ manager: fieldManagers.flux, operation: "Apply" }] },
});
const resources = [
  { type: "pulumi:providers:kubernetes", name: "cluster", inputs: { context: "shop" } },
  { type: "kubernetes:apps/v1:Deployment", name: "store", id: "apps/store", inputs: store(), outputs: store() },
].map(({ name, ...resource }) => ({
  ...resource,
  custom: true,
  urn: `urn:pulumi:live::shop::${resource.type}::${name}`,
}));

/** Runs `down` on a cluster that answers everything but the first `timeouts` reads of the guard. */
async function down(engine: string, live: StoredObject, timeouts: number, env = {}) {
  // This is how kubectl's proxy reports a login plugin that has timed out, which the client does not try again.
  const timeout = { code: 500, body: "getting credentials: no answer in time", headers: { "audit-id": undefined } };
  const { cluster, writes } = await fakeKubectl(({ verb, resource, name, query }) => {
    const isGuard =
      verb === "list"
        ? resource === "deployments" && !query.has("labelSelector")
        : verb === "get" && name === "allow-dns";
    return isGuard && timeouts-- > 0 ? timeout : undefined;
  });
  cluster.put(object("Namespace", "apps", { metadata: { labels } }), live);
  const destroyed = join(temporaryDirectory(), "destroyed");
  fakePulumi({
    "stack export": `echo '${JSON.stringify({ deployment: { resources } })}'`,
    destroy: `touch ${destroyed}`,
  });
  const { code, text } = await run(`down --stack live --engine ${engine} --yes`, files, {
    PULUMI_BACKEND_URL: "file://.",
    PULUMI_CONFIG_PASSPHRASE: "test",
    ...env,
  });
  return { code, text, hasRemoved: writes.length > 0 || existsSync(destroyed) };
}

describe.each(["direct", "cli"])("down with the engine %s, after a read of its guard has timed out", (engine) => {
  test.each([
    ["Flux delivers stack live", handedOver, 1],
    ["stopped by an unfinished restore", restoring, 1],
    ["no answer in time", restoring, 2],
  ])("removes nothing: %s", async (message, live, timeouts) => {
    expect(await down(engine, live, timeouts)).toMatchObject({
      text: expect.stringContaining(message),
      hasRemoved: false,
    });
  });

  test("removes a stack that the next read finds in order", async () => {
    expect(await down(engine, store(), 1)).toMatchObject({ code: 0, hasRemoved: true });
  });
});

test("Pulumi can still forget the objects of a cluster that is gone, but not of one that answers again", async () => {
  const env = { PULUMI_K8S_DELETE_UNREACHABLE: "true" };
  expect(await down("cli", restoring, Infinity, env)).toMatchObject({ code: 0, hasRemoved: true });
  expect(await down("cli", restoring, 1, env)).toMatchObject({
    text: expect.stringContaining("unfinished restore"),
    hasRemoved: false,
  });
});
