import { afterAll, beforeAll, expect, test, vi } from "vitest";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import { secretVariable } from "../../../src/engine/stack-file/read-stack.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";

const balancer = { kind: "haproxy", address: "10.210.0.198" };
let own: OwnHosts;

beforeAll(async () => {
  const hosts = { "first-1": "10.210.0.197" };
  own = await OwnHosts.make({ name: "first", hosts, controlPlane: { balancer }, images: ["haproxy", "keepalived"] });
});

afterAll(async () => {
  await own.remove();
  vi.unstubAllEnvs();
});

test("up makes etcd's first archive once", async () => {
  expect((await own.up()).stdout).toMatch(/^etcd: stored first-\S+\.tar, /m);
  expect((await own.up()).stdout).not.toContain("first backup");
});

test("keepalived's checks run in its pod", async () => {
  const log = await own.kubectl(["logs", "-n", "kube-system", "keepalived-first-1"]);
  expect(log).toContain("VRRP_Script(api-server) succeeded");
  expect(log).not.toContain("setgroups");
});

test("up fails if a new store refuses the connection", async () => {
  const secure = { secure: "kept in the environment" };
  for (const key of ["accessKeyId", "secretAccessKey"])
    vi.stubEnv(secretVariable(`controlPlane.etcd.backup.store.s3.${key}`), `unused-${key}`);
  const s3 = {
    endpoint: "https://10.210.0.197:7443",
    bucket: "archives",
    accessKeyId: secure,
    secretAccessKey: secure,
  };
  const backup = { recipients: [makeIdentity().recipient], store: { s3 } };
  own.change({ controlPlane: { balancer, etcd: { backup } } });
  const { code, stderr } = await own.tryUp();
  expect(stderr).toMatch(/its backups do not work[^]*connection refused/);
  expect(code).toBe(1);
});
