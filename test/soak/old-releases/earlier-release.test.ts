import { cpSync, mkdirSync, mkdtempSync, readdirSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { makeIdentity } from "../../../components/programs/etcd-care/age.mjs";
import { runProcess } from "../../../src/system/process.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { emptyData } from "../support/broken-etcd.ts";
import { createConfigMaps, missingObjects } from "../support/many-objects.ts";
import type { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { succeed } from "../../e2e/support/quorum.ts";
import { currentVersion, givePrevious, hostsOfPrevious, ofRelease, previousVersion } from "../support/release-hosts.ts";
import { checkOutRelease, firstRelease } from "../support/first-release.ts";
import { stateDir } from "../../../src/system/paths.ts";

const host = "old-1";
const { identity, recipient } = makeIdentity();
const controlPlane = {
  etcd: { backup: { recipients: [recipient], store: { folder: "/var/lib/quorum/etcd-archives" } } },
  network: { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "routed" },
};
const objects = 50;
/** Its objects have no owner yet, nor do those restored from its archives. */
const mine = ["--existing", "mine"];

const directory = mkdtempSync(join(tmpdir(), "quorum-earlier-"));
const checkout = join(directory, "checkout");
const key = join(directory, "key");
let own: OwnHosts;
let archive = "";

/** Runs a command of the first release. */
async function firstReleaseDoes(...args: string[]): Promise<string> {
  const kubectl = dirname(binaryPath("kubernetes", "kubectl"));
  const { code, stdout, stderr } = await runProcess(
    process.execPath,
    [join(checkout, "engine", "cli.ts"), ...args, "--stack", own.name, "--config-file", own.stackFile()],
    { cwd: checkout, env: { PATH: `${kubectl}${delimiter}${process.env["PATH"] ?? ""}` } },
  );
  if (code !== 0) throw new Error(`${args.join(" ")} of ${firstRelease} ended with ${code}\n${stdout}\n${stderr}`);
  return stdout;
}

beforeAll(async () => {
  writeFileSync(key, `${identity}\n`, { mode: 0o600 });
  checkOutRelease(checkout);
  mkdirSync(join(checkout, ".quorum"));
  // The hosts know this checkout's key.
  symlinkSync(join(stateDir, "ssh"), join(checkout, ".quorum", "ssh"));
  own = await hostsOfPrevious(
    { name: "old", hosts: { [host]: "10.210.0.49" }, controlPlane, images: ["node"] },
    console.log,
  );
  await firstReleaseDoes("up", "--engine", "direct");
  cpSync(join(checkout, ".quorum", "old.kubeconfig"), own.kubeconfig);
  await createConfigMaps(own, "keep", objects);
  await own.kubectl(["create", "secret", "generic", "opened", "--namespace", "keep", "--from-literal=word=kept"]);
  await firstReleaseDoes("backup", "run", "etcd");
  // The host's directory as this machine sees it; the host will lose it.
  const stored = join(stateDir, "hosts", host, "var-lib/quorum/etcd-archives");
  archive = join(directory, readdirSync(stored).find((name) => name.endsWith(".age")) ?? "");
  cpSync(stored, directory, { recursive: true });
});

afterAll(async () => {
  await own.remove();
  rmSync(directory, { recursive: true, force: true });
});

const secretIsThere = async () => {
  const path = ["get", "secret", "opened", "--namespace", "keep", "--output", "jsonpath={.data.word}"];
  expect(await own.kubectl(path)).toBe(btoa("kept"));
  expect(await missingObjects(own, "keep", objects)).toEqual([]);
};

/** These tests run in order, on one host. */
describe(`a cluster that ${firstRelease} created`, () => {
  test("is adopted by up, with the same stack file, once its owner is specified", async () => {
    expect((await own.tryUp()).stderr).toContain("without an owner");
    await succeed(["up", ...own.flags(), ...mine]);
    await secretIsThere();
    expect((await own.up()).stdout).toMatch(/^nothing to change: /m);
  });

  test("has archives that can be opened and verified", async () => {
    const opened = join(directory, "opened");
    await succeed(["backup", "open", archive, "--key", key, "--to", opened]);
    expect(readdirSync(opened).sort()).toEqual(["kubernetes", "metadata.json", "snapshot.db"]);
    const { stdout } = await succeed(["backup", "drill", "etcd", "--from", archive, "--key", key]);
    expect(stdout).toContain("the drill succeeded");
  });

  test("is restored from its archive on an empty machine", async () => {
    await own.remake(host);
    givePrevious(host);
    await own.operate("recover", "--yes", "--dead", host, "--from", archive, "--key", key, ...mine);
    await secretIsThere();
  });

  test("is restored from its snapshot if only etcd's data is lost", async () => {
    await own.ssh(host, emptyData);
    await own.operate("recover", "--from", join(directory, "opened", "snapshot.db"), ...mine);
    await secretIsThere();
  });

  test("is upgraded", async () => {
    const version = async () => JSON.parse(await own.kubectl(["get", "--raw", "/version"])) as { gitVersion: string };
    expect((await version()).gitVersion).toBe(`v${previousVersion}`);
    own.change({ controlPlane: ofRelease(currentVersion, controlPlane) });
    await own.operate("upgrade", currentVersion);
    await own.up();
    expect((await version()).gitVersion).toBe(`v${currentVersion}`);
    await secretIsThere();
  });
});
