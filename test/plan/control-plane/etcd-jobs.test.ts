import { describe, expect, it } from "vitest";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import {
  etcdJobEndpoints,
  etcdJobImages,
  etcdJobsOf,
  etcdJobGraph,
  etcdJobRules,
  type EtcdJobSettings,
  etcdJobWarnings,
  certificateServers,
  type EtcdBackupSettings,
  storePort,
  withoutEtcdJobs,
} from "../../../src/plan/control-plane/etcd-jobs/etcd-jobs.ts";
import { etcdJobProblems } from "../../../src/plan/control-plane/etcd-jobs/etcd-job-checks.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { members, settings } from "./settings.ts";

const { recipient, identity } = makeIdentity();
const timed = { schedule: "17 * * * *", timeZone: "Etc/UTC" };
const s3 = {
  endpoint: "https://s3.example.com",
  bucket: "prod",
  region: "eu",
  provider: "Other",
  accessKeyId: "id",
  secretAccessKey: "hush",
};
const etcdJobs = {
  backup: { ...timed, recipients: [recipient], store: { s3 }, keep: { last: 24, days: 30 } },
  maintenance: { ...timed, enabled: true, quotaPercent: 80, freeMiB: 200, dryRun: false },
  drill: { ...timed, enabled: true, memoryMiB: 1024 },
} satisfies EtcdJobSettings;

/** A control plane with these etcd backup and maintenance settings. */
function cared(more: EtcdJobSettings = etcdJobs, of: KubeadmSettings = settings()) {
  return { mode: "kubeadm" as const, ...of, etcd: { ...of.etcd, ...more } };
}

const to = ({ connections }: ReturnType<typeof etcdJobGraph>, app: string) =>
  connections
    .filter(({ from }) => "app" in from && from.app === app)
    .map(
      ({ to: end, port }) =>
        `${"addresses" in end ? end.addresses.join() : "subnet" in end ? end.subnet : end.kind}:${port}`,
    )
    .sort();

describe("etcd backup and maintenance", () => {
  it("includes every requested task, and a restore drill only with a backup", () => {
    expect(Object.values(etcdJobsOf(cared())).every((one) => one !== undefined)).toBe(true);
    expect(etcdJobsOf(cared({ drill: etcdJobs.drill }))).toEqual({
      backup: undefined,
      maintenance: undefined,
      drill: undefined,
    });
    expect(etcdJobsOf(cared({ maintenance: { ...etcdJobs.maintenance, enabled: false } })).maintenance).toBeUndefined();
    expect(etcdJobsOf({ mode: "existing" })).toEqual({});
  });

  it("queries every member of the plan, and checks every certificate", () => {
    const three = cared(etcdJobs, members(3, { endpoint: "k8s.example.com:6443" }));
    expect(etcdJobEndpoints(three)).toEqual({
      main: ["https://192.0.2.1:2379", "https://192.0.2.2:2379", "https://192.0.2.3:2379"],
      events: [],
    });
    expect(certificateServers(three)).toHaveLength(9);
    const own = cared(etcdJobs, settings({ etcd: { events: "own", quotaMiB: 2048, roundTripMillis: 10 } }));
    expect(etcdJobEndpoints(own).events).toEqual(["https://192.0.2.11:2479"]);
  });

  it("connects only to etcd and its store", () => {
    const part = etcdJobGraph(cared());
    expect(part.parties.map(({ place, app }) => `${place}/${app}`)).toEqual([
      "agents/etcd-backup",
      "agents/etcd-maintenance",
      "agents/restore-drill",
    ]);
    expect(to(part, "etcd-backup")).toEqual(["0.0.0.0/0:443", "192.0.2.11:2379"]);
    expect(to(part, "etcd-maintenance")).toEqual(["192.0.2.11:2379", "192.0.2.11:2380", "192.0.2.11:6443"]);
    expect(to(part, "restore-drill")).toEqual(["0.0.0.0/0:443"]);
    const directory = etcdJobGraph(cared({ ...etcdJobs, backup: { ...etcdJobs.backup, store: { folder: "/mnt" } } }));
    expect(to(directory, "restore-drill")).toEqual([]);
    const near = { ...s3, outbound: { subnet: "192.0.2.0/24", port: 9000, protocol: "TCP" as const } };
    expect(
      to(etcdJobGraph(cared({ ...etcdJobs, backup: { ...etcdJobs.backup, store: { s3: near } } })), "restore-drill"),
    ).toEqual(["192.0.2.0/24:9000"]);
    expect(etcdJobGraph({ mode: "existing" }).parties).toEqual([]);
  });

  it.each([
    ["https://s3.example.com", 443],
    ["http://10.0.0.1:9000", 9000],
    ["http://10.0.0.1", 80],
  ])("finds the port of %s", (endpoint, port) => expect(storePort(endpoint)).toBe(port));

  it("needs rclone only for an object store", () => {
    expect(etcdJobImages(cared())).toEqual(["node", "etcd", "rclone"]);
    expect(etcdJobImages(cared({ maintenance: etcdJobs.maintenance }))).toEqual(["node", "etcd"]);
    expect(etcdJobImages(cared({}))).toEqual([]);
    expect(etcdJobImages(withoutEtcdJobs(cared(), { backup: true }))).toEqual(["node", "etcd"]);
  });

  it("records each task's maximum age for its alerts", () => {
    const rules = etcdJobRules(cared({ ...etcdJobs, drill: { ...etcdJobs.drill, schedule: "47 3 * * *" } }));
    expect(rules).toMatch(/max_age_seconds\n\s+expr: vector\(7800\)\n\s+labels:\n\s+task: backup/);
    // One day, plus an hour to start and an hour to run.
    expect(rules).toMatch(/max_age_seconds\n\s+expr: vector\(93600\)\n\s+labels:\n\s+task: drill/);
  });
});

describe("warnings", () => {
  it("report a backup whose metrics nothing monitors, and leave a missing one to the policy", () => {
    expect(etcdJobWarnings(cared(), false)).toEqual([expect.stringMatching(/is not monitored/)]);
    expect(etcdJobWarnings(cared({ maintenance: etcdJobs.maintenance }), true)).toEqual([]);
  });

  it("are empty if everything is configured, on local hosts and on an existing cluster", () => {
    expect(etcdJobWarnings(cared(), true)).toEqual([]);
    expect(etcdJobWarnings(cared({}, settings({ local: true })), true)).toEqual([]);
    expect(etcdJobWarnings({ mode: "existing" }, false)).toEqual([]);
  });
});

describe("validation", () => {
  const problems = (more: Partial<EtcdBackupSettings>, local = false, localPath = true) =>
    etcdJobProblems({ local, etcd: { ...etcdJobs, backup: { ...etcdJobs.backup, ...more } } }, { localPath }).map(
      ({ key, text }) => `${key} ${text}`,
    );

  it("accepts typical settings", () => {
    expect(problems({})).toEqual([]);
    expect(problems({ recipients: [] }, true)).toEqual([]);
    expect(problems({ store: { claim: { storageGiB: 9, className: "network" } } })).toEqual([]);
    expect(problems({ store: { claim: { storageGiB: 9 } } }, false, false)).toEqual([]);
    expect(problems({ store: { claim: { storageGiB: 9 } } }, true)).toEqual([]);
  });

  it.each<[string, Partial<EtcdBackupSettings>, RegExp]>([
    ["no recipient", { recipients: [] }, /^quorum:controlPlane\.etcd\.backup\.recipients is empty, but .*keygen FILE/],
    [
      "a private key",
      { recipients: [recipient, identity] },
      /^quorum:controlPlane\.etcd\.backup\.recipients\.1 is a private key, but it must be a public one/,
    ],
    [
      "a typo",
      { recipients: [`${recipient.slice(0, -1)}b`] },
      /recipients\.0 is not a public key of age, .*; copy it again/,
    ],
    ["an SSH key", { recipients: ["ssh-ed25519 AAAA"] }, /create an age key/],
    ["no store", { store: {} }, /\.store has none of folder, nfs, claim, s3, but exactly one of them is required/],
    ["two stores", { store: { folder: "/mnt", s3 } }, /\.store has folder and s3 of /],
    [
      "a volume on the host",
      { store: { claim: { storageGiB: 9 } } },
      /className is missing, but volumes of local-path are on the host/,
    ],
    [
      "a volume on the host, by name",
      { store: { claim: { storageGiB: 9, className: "local-path" } } },
      /className is "local-path", but volumes of local-path are on the host/,
    ],
    [
      "an invalid schedule",
      { schedule: "61 * * * *" },
      /^quorum:controlPlane\.etcd\.backup\.schedule is "61 \* \* \* \*", but/,
    ],
    ["an invalid time zone", { timeZone: "Europe/Nowhere" }, /backup\.timeZone is "Europe\/Nowhere", but/],
  ])("rejects by key, with the fix: %s", (_, more, text) => {
    const found = problems(more);
    expect(found).toEqual([expect.stringMatching(text)]);
    expect(found.join()).not.toContain(identity.slice(20, 40));
  });

  it("reports all problems at once", () => {
    const etcd = {
      ...etcdJobs,
      backup: { ...etcdJobs.backup, recipients: [identity], store: {}, schedule: "x" },
      maintenance: { ...etcdJobs.maintenance, schedule: "y" },
      drill: { ...etcdJobs.drill, schedule: "z" },
    };
    expect(etcdJobProblems({ local: false, etcd }, { localPath: true })).toHaveLength(5);
  });
});
