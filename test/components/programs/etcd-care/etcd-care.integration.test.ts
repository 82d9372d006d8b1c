import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { makeIdentity } from "../../../../components/programs/etcd-care/age.mjs";
import { checkSnapshot } from "../../../../components/programs/etcd-care/archive.mjs";
import { backup, type BackupProgramSettings } from "../../../../components/programs/etcd-care/backup.mjs";
import { chooseArchive, drill, sourceOf } from "../../../../components/programs/etcd-care/drill.mjs";
import { bump, etcdClient, scratchEtcd } from "../../../../components/programs/etcd-care/etcd.mjs";
import { archivesOf, openStore } from "../../../../components/programs/etcd-care/store.mjs";
import { archiveSource, openArchive } from "../../../../src/operations/backup/etcd-archive.ts";
import { packageRoot } from "../../../../src/system/paths.ts";
import { runProcess } from "../../../../src/system/process.ts";
import { temporaryDirectory } from "../../../support/temporary-files.ts";
import { freePort } from "../../../support/free-port.ts";
import { hasNamespaces, isolated, module } from "../../../support/linux-namespaces.ts";
import { isMissing } from "../../../support/missing-program.ts";
import { guidePolicy, serveBucket, versitygw, withoutDeletion } from "../../../support/stores.ts";
import { lacksEtcd, programs, RealEtcd } from "./real-etcd.ts";

const site = makeIdentity();
const cluster = "care";

/** A host with files in /etc/kubernetes, and a backup store. */
function world(etcd: Pick<RealEtcd, "endpoints">, directory: string, remote?: string) {
  const at = (name: string) => {
    mkdirSync(join(directory, name), { recursive: true });
    return join(directory, name);
  };
  writeFileSync(join(at("etc/kubernetes/pki"), "ca.key"), "the key of the authority");
  writeFileSync(join(at("etc/kubernetes/tmp"), "old"), "a data directory that was put aside");
  const storeFolder = at("store");
  const settings: BackupProgramSettings = {
    cluster,
    endpoints: etcd.endpoints,
    recipients: [site.recipient],
    keep: { last: 2, days: 0 },
    work: at("work"),
    etc: at("etc"),
    state: at("state"),
    host: "cp-a",
    kubernetesVersion: "1.37.2",
  };
  const keyFile = join(directory, "site.key");
  writeFileSync(keyFile, `${site.identity}\n`);
  const store = openStore(remote === undefined ? { STORE_FOLDER: storeFolder } : { STORE_REMOTE: remote });
  let time = new Date("2026-11-23T10:00:00Z").getTime();
  return {
    settings,
    store,
    storeFolder,
    keyFile,
    folder: at,
    /** Each run is an hour after the previous one. */
    backUp: (more: Partial<BackupProgramSettings> = {}, by = programs) =>
      backup(
        { ...settings, ...more },
        { programs: by, client: etcdClient(by), store, now: new Date((time += 3_600_000)) },
      ),
    newest: async () => {
      const key = JSON.parse(readFileSync(join(settings.state, "archive-key.json"), "utf8")) as {
        name: string;
        key: string;
      };
      return chooseArchive(await archivesOf(store, cluster), key);
    },
    drill: async (chosen: ReturnType<typeof chooseArchive>) =>
      drill({
        source: await sourceOf(store, chosen.archive, chosen.keys),
        programs,
        work: temporaryDirectory(),
        ports: { port: await freePort(), peer: await freePort() },
      }),
  };
}

/** What the programs have logged in this process. */
const said = (): string => vi.mocked(console.log).mock.calls.flat().join("\n");

/** An etcdctl that saves damaged snapshots. */
function cuttingPrograms(damage: string) {
  const etcdctl = join(temporaryDirectory(), "etcdctl");
  writeFileSync(etcdctl, `#!/bin/sh\n${programs.etcdctl} "$@" || exit\n[ "$1" = snapshot ] || exit 0\n${damage}\n`);
  chmodSync(etcdctl, 0o755);
  return { ...programs, etcdctl };
}

describe.skipIf(lacksEtcd())("with a real etcd", () => {
  let etcd: RealEtcd;
  let here: ReturnType<typeof world>;
  let root: string;

  beforeAll(async () => {
    vi.spyOn(console, "log").mockImplementation(() => undefined);
    etcd = await RealEtcd.start();
    etcd.fill(0, 300);
    etcd.ctl(["del", "/registry/thing/7"]);
    etcd.ctl(["compact", "3"]);
    root = mkdtempSync(join(tmpdir(), "quorum-care-"));
    here = world(etcd, join(root, "here"));
  });
  afterAll(async () => {
    await etcd.stop();
    rmSync(root, { recursive: true, force: true });
  });

  it("a backup is stored complete, and only the recipient can decrypt it", async () => {
    const made = await here.backUp();
    expect(made).toMatchObject({ keys: 299, archives: 1 });
    const { archive } = await here.newest();
    expect(archive.name).toMatch(/^care-20261123T110000Z-\d+\.tar\.age$/);
    const file = join(here.storeFolder, archive.name);
    const stored = readFileSync(file);
    expect(said()).toMatch(/^saving http\S+ [^]*: verified\n[^]*^stored care-\d{8}T\d{6}Z-\d+\.tar\.age, \d+ bytes/m);
    for (const secret of ["the key of the authority", "/registry/thing/8", "snapshot.db"])
      expect(stored.includes(secret)).toBe(false);

    const opened = temporaryDirectory();
    const metadata = await openArchive(file, here.keyFile, opened);
    expect(metadata).toMatchObject({ cluster, host: "cp-a", members: [{ name: "m0", learner: false }] });
    expect(metadata.snapshot).toMatchObject({ keys: 299, revision: made.revision });
    expect(readFileSync(join(opened, "kubernetes/pki/ca.key"), "utf8")).toBe("the key of the authority");
    expect(existsSync(join(opened, "kubernetes/tmp"))).toBe(false);
    await checkSnapshot(join(opened, "snapshot.db"));
  });

  it("the restore drill verifies the recorded state, with the archive's key and with the recipient's key", async () => {
    const { archive, keys } = await here.newest();
    expect((await here.drill({ archive, ...(keys && { keys }) })).snapshot.keys).toBe(299);
    const source = archiveSource(join(here.storeFolder, archive.name), here.keyFile);
    const ports = { port: await freePort(), peer: await freePort() };
    expect((await drill({ source, programs, work: temporaryDirectory(), ports })).snapshot.keys).toBe(299);
    expect(said()).toMatch(/^restored: revision, keys and hash match.*\nrestored as recover does it/m);
  });

  it("the backup program lists each archive with its time and size", async () => {
    const { archive } = await here.newest();
    const program = join(packageRoot, "components/programs/etcd-care/backup.mjs");
    const env = { SETTINGS: JSON.stringify(here.settings), STORE_FOLDER: here.storeFolder };
    const { stdout } = await runProcess(process.execPath, [program, "list"], { env });
    expect(stdout).toContain(`${archive.name}  of 2026-11-23T11:00:00`);
    expect(stdout).toContain(`299 keys  ${readFileSync(join(here.storeFolder, archive.name)).length} bytes`);
  });

  // These drills have fixed ports, and the Job takes etcd's programs from /usr/local/bin of any process that it sees.
  it.skipIf(!hasNamespaces)("the drill's Job and the drill on this machine say how they have ended", async () => {
    const { archive } = await here.newest();
    const onThisMachine = `import { drillLocally } from "${packageRoot}/src/operations/backup/etcd-backup.ts";
await drillLocally("/media/store/${archive.name}", "${here.keyFile}");`;
    const output = isolated(
      `cp ${process.execPath} /media/node; cp -r ${here.storeFolder} ${here.settings.state} /media
mount -t tmpfs tmpfs /usr/local/bin; ln -s ${Object.values(programs).join(" ")} /usr/local/bin
job() { /media/node ${packageRoot}/components/programs/etcd-care/drill.mjs 2>&1; }
job
${module(onThisMachine).replace(process.execPath, "/media/node")}
sed -i -E 's/"sha256": "[0-9a-f]{8}/"sha256": "00000000/' /media/store/${archive.name}.json
job || echo "exit code $?"`,
      {
        SETTINGS: JSON.stringify({ cluster, state: "/media/state", work: "/media/work", metrics: "/media" }),
        STORE_FOLDER: "/media/store",
        TMPDIR: "/media",
      },
    );
    expect(output).toMatch(/^restored as recover does it.*\nthe drill succeeded$[^]*^the drill succeeded: 299 keys/m);
    expect(output).toMatch(/^restore-drill: the archive differs from what was stored.*\nexit code 1$/m);
  });

  it.each([
    ["a bit of its data", (file: string) => flip(file, 40_000), /not what was stored|was changed/],
    ["its end", (file: string) => truncateSync(file, readFileSync(file).length - 100), /truncated/],
    ["all but its header", (file: string) => truncateSync(file, 300), /truncated/],
  ])("the restore drill detects that the store lost %s", async (_, damage, says) => {
    const { archive, keys } = await here.newest();
    const file = join(here.storeFolder, archive.name);
    cpSync(file, `${file}.whole`);
    damage(file);
    await expect(here.drill({ archive, ...(keys && { keys }) })).rejects.toThrow(says);
    cpSync(`${file}.whole`, file);
  });

  it("the restore drill detects each recorded value that differs from the snapshot", async () => {
    const { archive, keys } = await here.newest();
    const beside = join(here.storeFolder, `${archive.name}.json`);
    const whole = readFileSync(beside, "utf8");
    // The archive's checksum reveals metadata that belongs to another archive.
    writeFileSync(beside, whole.replace(/"sha256": "....(?=[^"]*",\n {4}"recipients)/, '"sha256": "0000'));
    await expect(here.drill({ archive, ...(keys && { keys }) })).rejects.toThrow(
      "the archive differs from what was stored",
    );
    writeFileSync(beside, whole);
  });

  it("a truncated or damaged snapshot fails the backup, and the last good backup is kept", async () => {
    const before = readdirSync(here.storeFolder).sort();
    for (const damage of [
      'truncate -s 12000 "$3"',
      'truncate -s -1 "$3"',
      `printf XX | dd of="$3" bs=1 seek=9000 conv=notrunc 2>/dev/null`,
    ]) {
      await expect(here.backUp({}, cuttingPrograms(damage)), damage).rejects.toThrow(/the snapshot is truncated/);
      expect(readdirSync(here.storeFolder).sort()).toEqual(before);
    }
  });

  it("old archives are pruned, unless the new one has lost most of the keys", async () => {
    await here.backUp();
    await here.backUp();
    const archives = async () => (await archivesOf(here.store, cluster)).length;
    expect(await archives()).toBe(2);
    etcd.ctl(["del", "/registry/thing/", "--prefix"]);
    etcd.fill(0, 20);
    // Nor after the next backup: the reduced key count must not become the baseline.
    expect((await here.backUp()).keys).toBe(20);
    await here.backUp();
    expect(await archives()).toBe(4);
    etcd.fill(0, 300);
    await here.backUp();
    expect(await archives()).toBe(2);
  });

  it.skipIf([versitygw, "rclone"].some(isMissing))("a key that cannot delete stores archives", async () => {
    const bucket = await serveBucket(withoutDeletion());
    for (const [name, value] of Object.entries(bucket.variablesOf("server"))) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const remote = world(etcd, temporaryDirectory(), "store:quorum-prod/etcd");
    const keep = { last: 1, days: 0 };
    const warnings = () => vi.mocked(console.log).mock.calls.filter(([line]) => /backup\.prune/.test(String(line)));
    await remote.backUp({ keep });
    expect(await remote.backUp({ keep, prune: false })).toMatchObject({ archives: 2 });
    expect(warnings()).toHaveLength(0);
    const made = await remote.backUp({ keep });
    expect(made).toMatchObject({ archives: 3 });
    expect(warnings()).toHaveLength(1);
    expect(await remote.drill(await remote.newest())).toMatchObject({ snapshot: { keys: made.keys } });
    await bucket.setPolicy(guidePolicy());
    expect(await remote.backUp({ keep })).toMatchObject({ archives: 1 });
  });

  it("an archive without recipients is unencrypted, and the restore drill reads it", async () => {
    const plain = world(etcd, join(root, "plain"));
    await plain.backUp({ recipients: [] });
    const [archive] = await archivesOf(plain.store, cluster);
    expect(archive?.name).toMatch(/\.tar$/);
    const chosen = chooseArchive(await archivesOf(plain.store, cluster), undefined);
    await plain.drill(chosen);
  });

  it("a recovered etcd can be backed up and drilled, also after a second recovery", async () => {
    let endpoint = etcd.endpoints[0] ?? "";
    for (const round of [1, 2]) {
      const snapshot = join(temporaryDirectory(), "snapshot.db");
      await etcdClient(programs).save(endpoint, snapshot, 60);
      const ports = { port: await freePort(), peer: await freePort() };
      const recovered = await scratchEtcd(programs, {
        snapshot,
        folder: join(temporaryDirectory(), "data"),
        bump,
        ...ports,
      });
      onTestFinished(() => recovered.stop());
      endpoint = recovered.url;
      const keys = await etcdClient(programs).count(endpoint);
      await etcdClient(programs).put(endpoint, `/registry/after/${round}`, "1");
      const there = world({ endpoints: [endpoint] }, join(root, `recovered-${round}`));
      expect((await there.backUp()).keys).toBe(keys + 1);
      const { archive, keys: opening } = await there.newest();
      expect((await there.drill({ archive, ...(opening && { keys: opening }) })).snapshot.keys).toBe(keys + 1);
    }
  });

  it.each([
    ["a full database does not block the backup", "NOSPACE", undefined],
    ["a corrupt member is skipped, and another is backed up", "CORRUPT", /is skipped: .*alarm:CORRUPT/],
  ])("among three members with an alarm, %s", async (_, alarm, says) => {
    const three = await RealEtcd.start(3);
    onTestFinished(() => three.stop());
    three.fill(0, 30);
    const members = await Promise.all(three.endpoints.map((endpoint) => etcdClient(programs).status(endpoint)));
    // A follower is tried first.
    const { endpoint = "", id: memberID } = members.find(({ leads }) => !leads) ?? {};
    const body = JSON.stringify({ action: "ACTIVATE", memberID, alarm });
    expect((await fetch(`${endpoint}/v3/maintenance/alarm`, { method: "POST", body })).status).toBe(200);
    expect((await world(three, join(root, alarm)).backUp({ endpoints: [endpoint, ...three.endpoints] })).keys).toBe(30);
    const output = said();
    expect(output.includes(`saving ${endpoint} `)).toBe(says === undefined);
    if (says !== undefined) expect(output).toMatch(says);
  });

  it("unreachable members are skipped, and the backup fails if none is reachable", async () => {
    const gone = `http://127.0.0.1:${await freePort()}`;
    const made = await here.backUp({ endpoints: [gone, ...etcd.endpoints] });
    expect(made.keys).toBe(300);
    await expect(here.backUp({ endpoints: [gone] })).rejects.toThrow(/none of the members at .* is healthy/);
  });
});

function flip(file: string, at: number): void {
  const bytes = readFileSync(file);
  bytes[at] = (bytes[at] ?? 0) ^ 1;
  writeFileSync(file, bytes);
}
