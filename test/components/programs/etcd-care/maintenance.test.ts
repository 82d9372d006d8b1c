import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it, vi } from "vitest";
import type { EtcdClient, MemberStatus } from "../../../../components/programs/etcd-care/etcd.mjs";
import {
  certificateLives,
  maintain,
  maintenanceFigures,
  needsDefrag,
} from "../../../../components/programs/etcd-care/maintenance.mjs";
import { temporaryDirectory } from "../../../support/temporary-files.ts";

const mebibyte = 1024 * 1024;
const rule = { quotaPercent: 80, freeMiB: 200 };

describe("whether a member needs defragmentation", () => {
  it.each([
    ["with 81 % of its quota, some of it unused", { dbSize: 81, dbSizeInUse: 78, quota: 100 }, true],
    ["not if nearly all of it is in use", { dbSize: 99, dbSizeInUse: 98, quota: 100 }, false],
    ["not with 80 %", { dbSize: 80, dbSizeInUse: 70, quota: 100 }, false],
    [
      "with more than 200 MiB unused",
      { dbSize: 300 * mebibyte, dbSizeInUse: 99 * mebibyte, quota: 2048 * mebibyte },
      true,
    ],
    ["not with 200 MiB", { dbSize: 300 * mebibyte, dbSizeInUse: 100 * mebibyte, quota: 2048 * mebibyte }, false],
    ["not with an unknown quota", { dbSize: 100, dbSizeInUse: 100, quota: 0 }, false],
  ])("%s", (_, sizes, expected) => expect(needsDefrag(sizes, rule)).toBe(expected));
});

/** A fake cluster with configurable failures, which records the requests. */
function cluster(count = 3) {
  const endpoints = Array.from({ length: count }, (_, index) => `m${index}`);
  const state = {
    leader: "m0",
    sizes: new Map(endpoints.map((endpoint) => [endpoint, 500 * mebibyte])),
    sick: new Map<string, string>(),
    alarms: [] as string[],
    names: [...endpoints],
    /** Called when a member is about to be defragmented. */
    onDefrag: undefined as ((endpoint: string) => void) | undefined,
  };
  const log: string[] = [];
  const status = (endpoint: string): MemberStatus => ({
    endpoint,
    id: endpoint,
    clusterId: "1",
    revision: 1,
    version: "3.7.0",
    leads: state.leader === endpoint,
    leader: state.leader,
    isLearner: false,
    errors: state.alarms,
    dbSize: state.sizes.get(endpoint) ?? 0,
    dbSizeInUse: 100 * mebibyte,
    quota: 2048 * mebibyte,
  });
  const never = () => Promise.reject(new Error("not asked for"));
  const client: EtcdClient = {
    health: (endpoint) => {
      const reason = state.sick.get(endpoint);
      return reason === undefined ? Promise.resolve("") : Promise.reject(new Error(reason));
    },
    status: (endpoint) => Promise.resolve(status(endpoint)),
    members: () =>
      Promise.resolve(
        state.names.map((name) => ({ id: name, name, peerUrls: [], clientUrls: [name], learner: false })),
      ),
    alarms: () => Promise.resolve(state.alarms),
    disarm: () => {
      log.push("disarm");
      return Promise.resolve("");
    },
    defrag: (endpoint) => {
      log.push(endpoint);
      state.sizes.set(endpoint, 100 * mebibyte);
      state.onDefrag?.(endpoint);
      return Promise.resolve("");
    },
    hashKV: never,
    count: never,
    read: never,
    put: never,
    save: never,
  };
  const run = (dryRun = false) => maintain(client, { name: "etcd", endpoints, rule, dryRun });
  return { state, log, run };
}

describe("maintenance", () => {
  beforeEach(() => {
    vi.useRealTimers();
    vi.spyOn(console, "log").mockImplementation(() => undefined);
  });

  it("defragments one member at a time, the leader last", async () => {
    const { log, run } = cluster();
    const done = await run();
    expect(log).toEqual(["m1", "m2", "m0"]);
    expect(done.get("m0")).toEqual({ before: 500 * mebibyte, after: 100 * mebibyte, needed: true, done: true });
    expect(console.log).toHaveBeenCalledWith("etcd m0: 500.0 MiB, 100.0 MiB of it in use, leader");
  });

  it("skips members that do not need it", async () => {
    const { state, log, run } = cluster();
    state.sizes.set("m1", 150 * mebibyte);
    state.sizes.set("m0", 150 * mebibyte);
    await run();
    expect(log).toEqual(["m2"]);
  });

  it("checks the leader again, so that a newly elected leader comes last", async () => {
    const { state, log, run } = cluster();
    state.onDefrag = () => void (state.leader = "m2");
    await run();
    expect(log).toEqual(["m1", "m0", "m2"]);
  });

  it("does nothing if a member is unhealthy", async () => {
    const { state, log, run } = cluster();
    state.sick.set("m2", "connection refused");
    await expect(run()).rejects.toThrow("m2 is not healthy, so nothing is defragmented: connection refused");
    expect(log).toEqual([]);
  });

  it("stops as soon as a member becomes unhealthy", async () => {
    vi.useFakeTimers();
    const { state, log, run } = cluster();
    state.onDefrag = (endpoint) => void state.sick.set(endpoint, "context deadline exceeded");
    const ended = expect(run()).rejects.toThrow("m1 is not healthy");
    await vi.advanceTimersByTimeAsync(120_000);
    await ended;
    expect(log).toEqual(["m1"]);
  });

  it("waits for a member that is slow to recover", async () => {
    vi.useFakeTimers();
    const { state, log, run } = cluster(1);
    state.onDefrag = (endpoint) => {
      state.sick.set(endpoint, "not yet");
      setTimeout(() => state.sick.clear(), 5000);
    };
    const ended = run();
    await vi.advanceTimersByTimeAsync(10_000);
    await ended;
    expect(log).toEqual(["m0"]);
  });

  it("only reports its plan in a dry run", async () => {
    const { log, run } = cluster();
    const result = await run(true);
    expect(log).toEqual([]);
    expect(result.get("m0")).toMatchObject({ needed: true, done: false });
    const output = vi.mocked(console.log).mock.calls.flat().join("\n");
    expect(output).toMatch(/m1 would be defragmented\n[^]*m0 would be defragmented, last, as it is the leader/);
  });

  it("rejects a cluster with unknown members", async () => {
    const { state, log, run } = cluster();
    state.names.push("stranger");
    await expect(run()).rejects.toThrow("has members that are not in quorum:controlPlane: stranger");
    expect(log).toEqual([]);
  });

  it("frees space in a full database, and disarms the alarm", async () => {
    const { state, log, run } = cluster();
    for (const endpoint of ["m0", "m1", "m2"]) {
      state.sizes.set(endpoint, 2000 * mebibyte);
    }
    state.alarms.push("memberID:1 alarm:NOSPACE");
    await run();
    expect(log).toEqual(["m1", "m2", "m0", "disarm"]);
  });

  it("keeps the alarm if the database is still full or is corrupt", async () => {
    const full = cluster();
    full.state.alarms.push("memberID:1 alarm:NOSPACE");
    full.state.onDefrag = (endpoint) => void full.state.sizes.set(endpoint, 1900 * mebibyte);
    await full.run();
    expect(full.log).not.toContain("disarm");
    const corrupt = cluster();
    corrupt.state.alarms.push("memberID:1 alarm:NOSPACE", "memberID:1 alarm:CORRUPT");
    await expect(corrupt.run()).rejects.toThrow("reports memberID:1 alarm:CORRUPT, so nothing is defragmented");
  });
});

/** Generated with `openssl req -x509 -days 30`; the private key was discarded. */
const madeFor30Days = `-----BEGIN CERTIFICATE-----
MIIBbjCCAROgAwIBAgIUOdeSGEloYthkJavosGCysInUb9IwCgYIKoZIzj0EAwIw
DDEKMAgGA1UEAwwBYTAeFw0yNjEyMjExODMzMDBaFw0yNzAxMjAxODMzMDBaMAwx
CjAIBgNVBAMMAWEwWTATBgcqhkjOPQIBBggqhkjOPQMBBwNCAATidtrt3CmIhhMF
CmX01ZLbW/Iz8WC9KDiHzv02iy89c6nbzCFkax2gudCb79QL+sY/IS/yo80RLhkO
eottQLv3o1MwUTAdBgNVHQ4EFgQUihAqu72OIUg0xfeXnV78KuHEg+swHwYDVR0j
BBgwFoAUihAqu72OIUg0xfeXnV78KuHEg+swDwYDVR0TAQH/BAUwAwEB/zAKBggq
hkjOPQQDAgNJADBGAiEA9yK6EpipZPGGFguBi7aPi/83EBzf5+ww7pWI3rZvABsC
IQD+8zaEDIz0yu4IpNRcRGqamuAuuvsHBWU9vZIQhJA0uw==
-----END CERTIFICATE-----
`;

describe("metrics", () => {
  it("have a series per member and per certificate", () => {
    const text = maintenanceFigures({
      run: { time: 7, succeeded: true },
      good: { time: 7 },
      members: [{ etcd: "events", member: "https://a:2479", before: 9, after: 4, needed: false, done: true }],
      certificates: [[{ certificate: 'an "odd" one', host: "a" }, 99, 33]],
    });
    expect(text).toContain('quorum_etcd_maintenance_size_after_bytes{etcd="events",member="https://a:2479"} 4\n');
    expect(text).toContain(
      'quorum_control_plane_certificate_end_timestamp_seconds{certificate="an \\"odd\\" one",host="a"} 99\n',
    );
    expect(text).toContain(
      'quorum_control_plane_certificate_begin_timestamp_seconds{certificate="an \\"odd\\" one",host="a"} 33\n',
    );
  });

  it("read a certificate's validity period from its file", async () => {
    const file = join(temporaryDirectory(), "ca.crt");
    writeFileSync(file, madeFor30Days);
    expect(await certificateLives({ files: { "etcd authority": file }, servers: [] })).toEqual([
      [{ certificate: "etcd authority", host: "" }, 1_800_469_980, 1_797_877_980],
    ]);
  });
});
