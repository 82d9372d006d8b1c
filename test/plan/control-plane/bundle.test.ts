import { execFileSync, spawnSync } from "node:child_process";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { type BundleFile, bundleFiles } from "../../../src/plan/control-plane/steps/bundle.ts";
import { runnerScript } from "../../../src/plan/control-plane/steps/bundle-runner.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { hostScripts } from "../../../src/plan/control-plane/steps/host-scripts.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { initDocuments, toYaml } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { writeBundle } from "../../../src/operations/control-plane/plan-bundle.ts";
import { members, settings } from "./settings.ts";

const contextOf = (input: KubeadmSettings) => ({ settings: input, plan: planControlPlane(input) });
const three = contextOf(members(3));
const text = (files: readonly BundleFile[], path: string) => files.find((file) => file.path === path)?.text;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "bundle-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

describe("a bundle", () => {
  const files = bundleFiles(three);

  it("has the scripts that up runs, in order, except the one that prints a secret", () => {
    const scripts = files.filter(({ path }) => path.startsWith("scripts/"));
    const run = hostScripts(three).filter(({ name }) => name !== "kubeconfig");
    expect(scripts.map(({ text: script }) => script)).toEqual(run.map(({ script }) => script));
    expect(scripts.map(({ path }) => path)).toEqual(
      run.map(({ name }, index) => `scripts/${String(index + 1).padStart(2, "0")}-${name}.sh`),
    );
  });

  it("is the same for the same plan", () => {
    expect(bundleFiles(contextOf(members(3)))).toEqual(files);
  });

  it("shows every file that a host gets, as the scripts write it", () => {
    expect(text(files, "hosts/h0/etc/kubernetes/quorum/init.yaml")).toBe(
      toYaml(initDocuments(three.settings, three.plan)),
    );
    expect(text(files, "hosts/h1/etc/kubernetes/quorum/join.yaml")).toContain("kind: JoinConfiguration");
    expect(text(files, "hosts/h2/etc/cni/net.d/10-quorum.conflist")).toContain("10.244.3.0/24");
  });

  it("contains none of the stack's secrets", () => {
    const secret = { ...members(3), ssh: { privateKey: "THE-KEY" }, etcd: { ...members(3).etcd, password: "THE-KEY" } };
    expect(JSON.stringify(bundleFiles(contextOf(secret)))).not.toMatch(/THE-KEY|PRIVATE KEY-----/);
  });

  it("explains in its README what to run where, and which files to copy between hosts", () => {
    const readme = text(files, "README.md") ?? "";
    expect(readme).toContain("Order: h0 → h1 → h0 → h1 → h0 → h2 → h0 → h2 → h0 → h1 → h2 → h0 → h1 → h2.");
    expect(readme).toContain("| 7 | h0 | `scripts/07-h1-ticket.sh` | `exchange/h1-prepare` | `exchange/h1-ticket` |");
    expect(readme).toContain("`/etc/kubernetes/admin.conf` on h0");
  });
});

describe("its directory", () => {
  const one = contextOf(settings());
  const names = () => readdirSync(directory).sort();

  it("can be new, empty, or an earlier bundle's, whose files are removed and whose state is kept", () => {
    writeBundle(three, join(directory, "new"));
    writeBundle(contextOf({ ...members(3), clusterName: "test" }), directory + "/new");
    mkdirSync(join(directory, "new/progress"));
    writeFileSync(join(directory, "new/progress/h0-prepare"), "x");
    writeBundle(one, join(directory, "new"));
    expect(readdirSync(join(directory, "new/scripts"))).toEqual([
      "1-a-prepare.sh",
      "2-a-network.sh",
      "3-a-init.sh",
      "4-a-node.sh",
      "5-a-encrypt.sh",
    ]);
    expect(existsSync(join(directory, "new/progress/h0-prepare"))).toBe(true);
    expect(existsSync(join(directory, "new/hosts/h1/etc/kubernetes/quorum/join.yaml"))).toBe(false);
  });

  it("gets no placeholder for an encrypted setting", () => {
    const flags = {
      ...settings().flags,
      apiServer: { "event-ttl": "unset:controlPlane.flags.apiServer.event-ttl" },
    };
    expect(() => writeBundle(contextOf(settings({ flags })), directory)).toThrow(
      "quorum:controlPlane.flags.apiServer.event-ttl is { secure: … }, but a bundle has all settings in plain text",
    );
    expect(names()).toEqual([]);
  });

  it("cannot contain anything else", () => {
    writeFileSync(join(directory, "thesis.md"), "");
    expect(() => writeBundle(one, directory)).toThrow(
      `--bundle is "${directory}", but that directory contains other files (thesis.md); use a new or an empty one`,
    );
    expect(names()).toEqual(["thesis.md"]);
    expect(() => writeBundle(one, join(directory, "thesis.md"))).toThrow("that is a file; use a directory");
  });

  it("cannot be another cluster's", () => {
    writeBundle(contextOf(settings({ clusterName: "other" })), directory);
    expect(() => writeBundle(one, directory)).toThrow("that is a bundle of cluster other, not of test");
  });

  it.each([
    ["{}", "its bundle.json does not belong to a bundle"],
    ["no JSON", "its bundle.json does not belong to a bundle"],
    [
      '{"format":1,"cluster":"test","files":["../../precious"]}',
      'its bundle.json refers to "../../precious" outside it',
    ],
  ])("cannot have the marker %s", (marker, message) => {
    writeFileSync(join(directory, "bundle.json"), marker);
    expect(() => writeBundle(one, directory)).toThrow(message);
  });
});

describe("its runner", () => {
  const [first, second] = three.plan.hosts;
  if (first === undefined || second === undefined) throw new Error("two hosts are planned");
  const steps = [
    { id: "1-h0-init", name: "h0-init", host: first, script: "echo a secret; echo init >> $LOG" },
    { id: "2-h1-prepare", name: "h1-prepare", host: second, script: "echo prepare >> $LOG; echo certificate" },
    {
      id: "3-h1-ticket",
      name: "h1-ticket",
      host: first,
      script: "echo ticket >> $LOG; echo for $(cat)",
      input: "h1-prepare",
    },
    { id: "4-h1-join", name: "h1-join", host: second, script: "echo join $(cat) >> $LOG", input: "h1-ticket" },
  ];

  beforeEach(() => {
    mkdirSync(join(directory, "bin"));
    mkdirSync(join(directory, "stick/scripts"), { recursive: true });
    writeFileSync(join(directory, "stick/run.sh"), runnerScript(steps));
    for (const { id, script } of steps) writeFileSync(join(directory, `stick/scripts/${id}.sh`), script);
    const program = (name: string, body: string) => {
      writeFileSync(join(directory, "bin", name), `#!/bin/sh\n${body}\n`);
      chmodSync(join(directory, "bin", name), 0o755);
    };
    program("id", "echo ${FAKE_UID:-0}");
    program("ip", 'echo "1: lo inet 127.0.0.1/8 scope host"; echo "2: eth0 inet $ADDRESS/24 brd x"');
  });

  const log = () =>
    existsSync(join(directory, "log")) ? readFileSync(join(directory, "log"), "utf8").trim().split("\n") : [];
  const run = (address: string, args: readonly string[] = [], env: Record<string, string> = {}) => {
    const { status, stdout, stderr } = spawnSync("bash", [join(directory, "stick/run.sh"), ...args], {
      encoding: "utf8",
      env: {
        PATH: `${directory}/bin:${process.env["PATH"] ?? ""}`,
        LOG: join(directory, "log"),
        ADDRESS: address,
        ...env,
      },
    });
    return { status, last: stdout.trim().split("\n").at(-1), stdout, stderr: stderr.trim() };
  };

  it("is a shell script", () => {
    execFileSync("bash", ["-n"], { input: runnerScript(steps) });
  });

  it("runs only the next steps on each host, and passes on the outputs that others read", () => {
    expect(run(first.address).last).toBe("h0 is done for now; continue on h1 (192.0.2.2)");
    expect(run(first.address).last).toBe("h0 is done for now; continue on h1 (192.0.2.2)");
    expect(run(second.address).last).toBe("h1 is done for now; continue on h0 (192.0.2.1)");
    expect(run(first.address).last).toBe("h0 is done for now; continue on h1 (192.0.2.2)");
    expect(run(second.address).last).toBe("all steps are done");
    expect(run(second.address).last).toBe("all steps are done");
    expect(log()).toEqual(["init", "prepare", "ticket", "join for certificate"]);
    expect(readdirSync(join(directory, "stick/exchange")).sort()).toEqual(["h1-prepare", "h1-ticket"]);
  });

  it("reruns a changed step, and the steps that read its output", () => {
    for (const at of [first, second, first, second]) run(at.address);
    writeFileSync(join(directory, "stick/scripts/2-h1-prepare.sh"), "echo another");
    expect(run(first.address).last).toBe("h0 is done for now; continue on h1 (192.0.2.2)");
    for (const at of [second, first, second]) run(at.address);
    expect(log().slice(4)).toEqual(["ticket", "join for another"]);
  });

  it("reruns a step that returns to the plan", () => {
    for (const planned of [steps, steps.slice(1), steps]) {
      writeFileSync(join(directory, "stick/run.sh"), runnerScript(planned));
      run(first.address);
    }
    expect(log()).toEqual(["init", "init"]);
  });

  it("resumes from a failed step", () => {
    writeFileSync(join(directory, "stick/scripts/1-h0-init.sh"), "echo broken >&2; exit 3");
    expect(run(first.address)).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/^broken\nrun\.sh: 1-h0-init failed/) as string,
    });
    expect(run(first.address, ["--status"]).stdout).not.toContain("done");
    writeFileSync(join(directory, "stick/scripts/1-h0-init.sh"), "echo fixed >> $LOG");
    expect(run(first.address).status).toBe(0);
    expect(run(first.address, ["--status"]).stdout).toMatch(/^done {2}h0 {2}1-h0-init\n {6}h1 {2}2-h1-prepare$/m);
    expect(log()).toEqual(["fixed"]);
  });

  it.each<[string, () => ReturnType<typeof run>, string]>([
    ["an unknown machine", () => run("192.0.2.77"), "this machine has none of the bundle's addresses"],
    ["a user other than root", () => run(first.address, [], { FAKE_UID: "1000" }), "steps need root; run it as root"],
    ["an unknown option", () => run(first.address, ["--force"]), "unknown option --force"],
  ])("rejects %s", (_, refused, message) => {
    const { status, stderr } = refused();
    expect({ status, said: stderr.includes(message) }).toEqual({ status: 1, said: true });
    expect(log()).toEqual([]);
  });
});
