import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, expect, test, vi } from "vitest";
import { dumpLoadReports, serverContainer } from "../../../src/plan/platform/index.ts";
import { replicasAnnotation, unfinishedAnnotation } from "../../../src/plan/workloads/index.ts";
import { type ApiHandler, refuse } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import type { Response, StoredCluster, StoredObject } from "../../support/stored-cluster.ts";

vi.setConfig({ testTimeout: 120_000 });
const runInClone = installedCopy();

const store = createServer((_, response) => response.writeHead(403).end());
await once(store.listen(0, "127.0.0.1"), "listening");
afterAll(() => void store.close());

const digest = `sha256:${"a".repeat(64)}`;
const volume = (mountPath: string, backup = true) => ({ mountPath, storageGiB: 1, backup });
const database = (backup: boolean) => ({
  image: `postgres:17@${digest}`,
  secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
  env: { PGDATA: "/var/lib/postgresql/data/main" },
  volumes: { data: volume("/var/lib/postgresql/data", backup) },
});
const files = {
  "Pulumi.live.yaml": {
    ...{ edition: 3, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
    monitoring: { prometheus: { enabled: false } },
    security: { generatedSecrets: { db: { keys: ["password"] } } },
    backup: {
      repository: `rest:http://127.0.0.1:${(store.address() as AddressInfo).port}/`,
      password: "correct horse",
    },
    services: {
      shop: { image: `busybox@${digest}`, kind: "StatefulSet", volumes: { data: volume("/data") } },
      store: { image: `busybox@${digest}`, volumes: { data: volume("/data"), notes: volume("/notes") } },
      db: database(true),
      copy: database(false),
    },
  },
  "cluster.live.yaml": "format: 1\n",
  "shop.sql": "--\n-- PostgreSQL database dump\n--\n\n--\n-- PostgreSQL database dump complete\n--\n\n",
};

async function run(line: string, code = 0): Promise<string> {
  const result = await runInClone(`${line} --stack live`, files);
  expect(result.code, result.text).toBe(code);
  return result.text;
}

/** The cluster after `up`, which runs only once. */
let objects: readonly StoredObject[] | undefined;

/** Takes the parameters of `fakeKubectl`, which apply after that `up`. */
async function deployed(intercept?: ApiHandler, program?: Parameters<typeof fakeKubectl>[1]): Promise<StoredCluster> {
  const { cluster } = await fakeKubectl((request) => objects && intercept?.(request), program);
  if (objects === undefined) await run("up");
  cluster.put(...(objects ??= cluster.objects));
  return cluster;
}

const finishing = "backup restore store/data --overwrite --yes --stack live";

/** Leaves the service `store` as a restore of its volume `data` does that is killed. */
function interruptRestore(cluster: StoredCluster): void {
  const annotations = {
    [replicasAnnotation]: "1",
    [unfinishedAnnotation]: JSON.stringify({ "store-data": finishing.split(" ") }),
  };
  for (const each of cluster.objects)
    if (each.kind === "Deployment" && each.metadata.name === "store")
      cluster.put({ ...each, metadata: { ...each.metadata, annotations }, spec: { ...each.spec, replicas: 0 } });
}

test("backup run names each claim that is done", async () => {
  await deployed();
  expect(await run("backup run shop/data")).toMatch(/^shop\/data\/0: done$/m);
});

test("a restore announces the stop of a StatefulSet, and makes its missing claim", async () => {
  await deployed();
  expect(await run("backup restore shop/data")).toMatch(/stop statefulset apps\/shop: 1 pod,[^]*run it with --yes/);
  expect(await run("backup restore shop/data --yes")).toMatch(/^made claim data-shop-0$[^]*^shop\/data\/0: restored$/m);
});

test("a restore that fails half way says that the service stays stopped, and how to go on", async () => {
  const refusal = refuse("Forbidden", "exceeded quota");
  await deployed(({ verb, name }) => (verb === "create" && name === "restore-store-data" ? refusal : undefined));
  const text = await run("backup restore store/data --overwrite --yes", 1);
  expect(text).toContain("the restore is unfinished, so the service stays stopped");
  expect(text).toContain(`start the service, run npx quorum ${finishing}\n`);
});

test("after an interrupted restore, only that of the same volume starts the service", async () => {
  interruptRestore(await deployed());
  const other = await run("backup restore store/notes --overwrite --yes", 1);
  expect(other).toContain("store/notes: restored");
  expect(other).toContain(
    `deployment store stays stopped, as claim store-data may be incomplete; to finish it, run npx quorum ${finishing}`,
  );
  expect(await run("backup restore store/data --overwrite --yes")).toMatch(
    /deployment apps\/store is stopped by an incomplete restore[^]*started 1 pod of deployment store/,
  );
});

test("a dump needs --overwrite, and its plan says whether there is a way back", async () => {
  await deployed();
  expect(await run("fill copy/data shop.sql")).toContain("the volume has no backups, so there is no way back");
  expect(await run("fill db/data shop.sql")).toContain("back up the files of the volume as before-restore");
  expect(await run("fill db/data shop.sql --yes", 1)).toContain("a dump replaces data of db/data; add --overwrite");
});

/** A cluster whose pods run, and whose Jobs report the snapshot 12ab. @param loads how each load of a dump ends */
async function loading(...loads: Response[]): Promise<void> {
  const cluster = await deployed(undefined, (args) =>
    / sh \S+\/fill\.sh$/.test(args.join(" ")) ? loads.shift() : undefined,
  );
  const running = { phase: "Running", podIP: "192.0.2.5", containerStatuses: [{ name: serverContainer, ready: true }] };
  const terminated = { exitCode: 0, message: JSON.stringify({ snapshot: "12ab" }) };
  const podOf = ({ metadata: { name, namespace = "" } }: StoredObject): StoredObject => ({
    kind: "Pod",
    metadata: { name: `${name}-a`, namespace, labels: { "batch.kubernetes.io/job-name": name } },
    spec: { containers: [{ name: "backup" }] },
    status: { phase: "Succeeded", containerStatuses: [{ name: "backup", state: { terminated } }] },
  });
  const put = cluster.put.bind(cluster);
  cluster.put = (...written) =>
    put(
      ...written.map((each) => (each.kind === "Pod" ? { ...each, status: running } : each)),
      ...written.filter(({ kind }) => kind === "Job").map(podOf),
    );
}

test("a dump that is not loaded leaves the volume unchanged, with the client's reason", async () => {
  await loading({ code: 1, text: "unexpected end of file\n" });
  expect(await run("fill copy/data shop.sql --overwrite --yes", 1)).toContain(
    "shop.sql was not loaded, and copy/data is unchanged: unexpected end of file",
  );
});

test("fill says why it loads a dump again, and how to go back", async () => {
  await loading({ code: dumpLoadReports.again, text: "" }, { code: 0, text: "" });
  // Unlike a served program, the script of a load reads all of its input, and reports its success on standard error.
  fakeProgram(
    "kubectl",
    `PATH=\${PATH#*:} kubectl "$@" || exit; case "$*" in *" sh /"*/fill.sh) cat >/dev/null; echo '${dumpLoadReports.loaded}' >&2;; esac`,
  );
  const text = await run("fill db/data shop.sql --overwrite --yes");
  expect(text).toContain("so the dump is loaded again with a search_path for its functions");
  expect(text).toContain(
    "to go back: npx quorum backup restore db/data --snapshot 12ab --overwrite --yes --stack live\n",
  );
});
