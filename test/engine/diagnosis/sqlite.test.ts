import { spawnSync } from "node:child_process";
import { closeSync, mkdirSync, openSync, realpathSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { beforeEach, expect, onTestFinished, test } from "vitest";
import { Evidence } from "../../../src/engine/diagnosis/evidence.ts";
import { unkeptDatabases } from "../../../src/engine/diagnosis/sqlite.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, ok, refuse } from "../../support/fake-api/requests.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** The container's working directory; this process is its only one. */
let app = "";
let calls = 0;
beforeEach(() => {
  app = realpathSync(temporaryDirectory());
  calls = 0;
});

/** Creates a file of the image, which is older than the container. */
function fileAt(name: string, content = "SQLite format 3\0"): string {
  const path = join(app, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, content);
  utimesSync(path, 1000, 1000);
  return path;
}

function open(path: string, flags = "r+"): string {
  const descriptor = openSync(path, flags);
  onTestFinished(() => closeSync(descriptor));
  return path;
}

interface Scene {
  /** Volume sources, by their directory below the working directory. */
  readonly mounts?: Readonly<Record<string, object>>;
  readonly readOnlyRootFilesystem?: boolean;
  readonly error?: ApiAnswer;
}

async function warnings({ mounts = {}, readOnlyRootFilesystem = false, error }: Scene = {}): Promise<string[]> {
  const volumes = Object.entries(mounts).map(([name, source]) => ({ name, ...source }));
  const volumeMounts = volumes.map(({ name }) => ({ name, mountPath: join(app, name) }));
  const running = { startedAt: new Date(Date.now() - 60_000).toISOString() };
  const pod = object("Pod", "web-1", {
    spec: { containers: [{ name: "web", volumeMounts, securityContext: { readOnlyRootFilesystem } }], volumes },
    status: { containerStatuses: [{ name: "web", state: { running } }] },
  });
  const kubectl = fakeClient(({ command: [shell = "", ...words] }) => {
    calls++;
    const own = words.map((word) => word.replace("/proc/[0-9]*", `/proc/${process.pid}`));
    return error ?? ok(spawnSync(shell, own, { cwd: app, encoding: "utf8" }).stdout);
  });
  const subject = { name: "web", key: "services.web", entry: undefined };
  const found = await unkeptDatabases(subject, pod, new Evidence(kubectl));
  return found.map((warning) => warning.replaceAll(app, "APP"));
}

const claim = { persistentVolumeClaim: { claimName: "data" } };

test("a database that is open for writing is named once, whatever its name, with a volume for its directory", async () => {
  open(open(fileAt("my data/notes")));
  expect(await warnings()).toEqual([
    "web writes the SQLite database APP/my data/notes outside every persistent volume, so its data ends with the pod; copy the file out first, then add services.web.volumes.sqlite: { mountPath: APP/my data, storageGiB: 1 }",
  ]);
});

test("one beside the code must move, as a volume would hide that", async () => {
  open(fileAt("notes"));
  expect((await warnings()).join()).toMatch(/move it to \/data, and add .*mountPath: \/data,/);
});

test("an emptyDir keeps nothing, even inside a claim", async () => {
  open(fileAt("data/writable/notes"));
  const mounts = { data: claim, "data/writable": { emptyDir: {} } };
  expect(await warnings({ mounts, readOnlyRootFilesystem: true })).toHaveLength(1);
});

test("a closed one counts once the container has changed it", async () => {
  const file = fileAt("db.sqlite3");
  expect(await warnings()).toEqual([]);
  utimesSync(file, new Date(), new Date());
  expect(await warnings()).toHaveLength(1);
});

test("read-only, temporary and kept databases are not reported, nor other files", async () => {
  open(fileAt("cities.db"), "r");
  rmSync(open(fileAt("tmp/etilqs_1")));
  open(fileAt(".cache/pages.db"));
  open(fileAt("bolt.db", "another format"));
  open(fileAt("data/notes.db"));
  open(fileAt("real/notes.db"));
  symlinkSync("real", join(app, "link"));
  expect(await warnings({ mounts: { data: claim, link: claim } })).toEqual([]);
});

test("a container that can only write to claims is not looked into", async () => {
  await warnings({ mounts: { data: claim }, readOnlyRootFilesystem: true });
  expect(calls).toBe(0);
});

test.each([
  ["an image without a shell", { exitCode: 127, stderr: 'exec: "sh": executable file not found in $PATH' }],
  ["a forbidden exec", refuse("Forbidden", "pods/exec is forbidden")],
])("%s is silent", async (_title, error) => {
  expect(await warnings({ error })).toEqual([]);
});
