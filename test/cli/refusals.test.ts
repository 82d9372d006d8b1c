import { generateKeyPairSync } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { merge } from "../../src/plan/objects/index.ts";
import { type ApiHandler, refuse } from "../support/fake-api/requests.ts";
import { object } from "../support/engine-objects.ts";
import { fakePulumi } from "../support/fake-program.ts";
import { FakeRegistry } from "../support/fake-registry.ts";
import { type CommandRun, installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";
import type { StoredCluster, StoredObject } from "../support/stored-cluster.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());

const service = { image: "shop", port: 8080, replicas: 1 };
const volumes = { data: { mountPath: "/data", storageGiB: 1, backup: false } };
const stack = {
  edition: 4,
  platform: "shared",
  controlPlane: { mode: "existing", context: "test" },
  namespaces: { apps: "apps" },
  images: {
    registry: registry.host,
    builds: { shop: { context: "app", digest: registry.image("quorum/shop", "1", ["shop"]) } },
  },
  services: { files: { ...service, volumes }, db: { ...service, kind: "StatefulSet", volumes } },
  storage: { provisioner: "existing", className: "local-path", retain: false },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  policy: { enforcement: "advisory" },
};
const publicKey = generateKeyPairSync("ec", { namedCurve: "P-256" }).publicKey.export({ type: "spki", format: "pem" });

interface Refusal {
  readonly of: string;
  readonly change?: object;
  readonly arrange?: (cluster: StoredCluster) => void;
  readonly intercept?: ApiHandler;
  readonly says: string;
  /** Why plain `pulumi up` cannot show it here. */
  readonly needsQuorum?: string;
}

/** test/soak/deployment/one-deployment.test.ts has the same refusals on a real cluster. */
const refusals: readonly Refusal[] = [
  ...[3, 4].map((edition) => ({
    of: `a violation of the policy in edition ${edition}`,
    change: { edition, policy: null },
    ...(edition === 3 && { needsQuorum: "it only warns in that edition" }),
    says: "stack prod violates the policy, so nothing was changed",
  })),
  {
    of: "an empty volume in place of data",
    change: { services: { files: { volumes: { data: null, uploads: volumes.data } } } },
    says: "quorum:allowEmptyVolumes: {",
  },
  {
    of: "an impossible size",
    change: { services: { db: { volumes: { data: { storageGiB: 2 } } } } },
    says: "quorum:services.db.volumes.data.storageGiB is 2Gi",
  },
  {
    of: "an immutable field of a workload with data",
    change: { services: { db: { podManagement: "OrderedReady" } } },
    intercept: ({ dryRun, body }) =>
      dryRun && JSON.stringify(body).includes("OrderedReady")
        ? refuse("Invalid", 'StatefulSet.apps "db" is invalid: spec.podManagementPolicy: field is immutable', "db")
        : undefined,
    says: "is immutable; delete it without its claims (kubectl delete statefulset db -n apps --cascade=orphan)",
  },
  {
    of: "a foreign object",
    change: { services: { extra: service } },
    arrange: (cluster) => cluster.put(object("ServiceAccount", "extra", { namespace: "apps" })),
    says: "1 object of the program already exists in the cluster, but does not belong to the stack",
  },
  {
    of: "an unsigned image",
    change: { platform: "owned", security: { signatures: { publicKey } } },
    says: "images are not signed with the key in quorum:security.signatures, so nothing was changed",
  },
  {
    of: "another run's Lease",
    needsQuorum: "it has no --timeout, and would wait for five minutes",
    arrange: (cluster) => {
      const now = new Date().toISOString();
      const spec = { holderIdentity: "a colleague", leaseDurationSeconds: 3600, acquireTime: now, renewTime: now };
      cluster.put(
        object("Lease", "quorum-prod", { apiVersion: "coordination.k8s.io/v1", namespace: "quorum-system", spec }),
      );
    },
    says: "stack prod is being changed by a colleague (since ",
  },
  {
    of: "a mistake in the stack file",
    change: { services: { db: { replicas: "many" } } },
    says: 'quorum:services.db.replicas is "many", but it must be an integer from 0 to 1000',
  },
  {
    of: "a service whose restore is unfinished",
    arrange: (cluster) => {
      const stopped = {
        metadata: { annotations: { "quorum.dev/replicas-before-restore": "1" } },
        spec: { replicas: 0 },
      };
      for (const live of cluster.objects)
        if (live.kind === "Deployment") cluster.put(merge(live, stopped) as StoredObject);
    },
    says: "deployment apps/files is stopped by an unfinished restore",
  },
];

function up(engine: string, change: unknown): Promise<CommandRun> {
  const files = {
    "Pulumi.prod.yaml": merge(stack, change) as typeof stack,
    "cluster.prod.yaml": "format: 1\n",
    "app/Dockerfile": "FROM scratch\nUSER 10001\n",
  };
  const login = { PULUMI_BACKEND_URL: `file://${temporaryDirectory()}`, PULUMI_CONFIG_PASSPHRASE: "test" };
  if (engine === "plain")
    return runInClone("up prod", files, {}, join(import.meta.dirname, "../program/fixtures/plain-pulumi.ts"));
  return runInClone(`up --stack prod --engine ${engine} --timeout 2`, files, engine === "cli" ? login : {});
}

/** The cluster after the first deployment, which runs only once. */
let deployed: readonly StoredObject[] | undefined;

describe.each(["direct", "cli", "plain"])("up with the engine %s", (engine) => {
  test.each(refusals.filter(({ needsQuorum }) => engine !== "plain" || needsQuorum === undefined))(
    "refuses $of, and changes nothing",
    async ({ change = {}, arrange, intercept, says }) => {
      const { cluster, writes } = await fakeKubectl(intercept);
      if (deployed === undefined) expect((await up("direct", {})).text).toContain("release 1 is deployed");
      cluster.put(...(deployed ??= cluster.objects));
      const started = join(temporaryDirectory(), "started");
      fakePulumi({ up: `touch ${started}` });
      arrange?.(cluster);
      const apps = (): StoredObject[] => cluster.objects.filter(({ metadata }) => metadata.namespace === "apps");
      const before = apps();
      writes.length = 0;
      // The harmless change beside the refused one shows whether the run has begun to apply objects.
      const { code, text } = await up(engine, merge(change, { services: { db: { env: { MODE: "refused" } } } }));
      expect(text).toContain(says);
      expect(code).not.toBe(0);
      expect(apps()).toEqual(before);
      expect(writes.filter((line) => engine === "direct" || !line.includes(" leases "))).toEqual([]);
      expect(existsSync(started)).toBe(false);
    },
  );
});

test("a switch to Pulumi, which sorts keys, is refused if that changes the main port", async () => {
  await fakeKubectl();
  const withPorts = (ports: object, port?: number) => ({
    services: { api: { image: "shop", replicas: 1, ports, port } },
  });
  expect((await up("direct", withPorts({ web: 8080, admin: 9000 }))).code).toBe(0);
  const sorted = { admin: 9000, web: 8080 };
  const { code, text } = await up("plain", withPorts(sorted));
  expect([code, text]).toEqual([
    1,
    expect.stringMatching(/services.api.port is missing, but .* from 8080 to 9000.*; set it to 8080/),
  ]);
  expect(await up("plain", withPorts(sorted, 8080))).toMatchObject({ code: 0 });
});
