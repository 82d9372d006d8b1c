import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import type { Workspace } from "../../../src/system/files.ts";
import { HostStepProvider, type HostStepSettings } from "../../../src/engine/hosts/host-step.ts";
import { type Registration, unknown } from "../../../src/engine/runtime/registration.ts";
import { Ssh } from "../../../src/engine/hosts/ssh.ts";
import { registration } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

/** A host that is a directory: the fake ssh runs scripts locally, with the host's directory instead of /var/lib/quorum. */
function host(script = ""): { directory: string; calls: () => string[] } {
  const directory = temporaryDirectory();
  const log = join(directory, "calls");
  writeFileSync(log, "");
  fakeProgram(
    "ssh",
    `calls="${log}"
run() { sed 's#/var/lib/quorum#${directory}/state#g' | bash -s; }
echo "$@" >>"$calls"
while [ $# -gt 0 ]; do [ "$1" = -i ] && { cp "$2" "${directory}/key"; stat -c %a "$2" >"${directory}/key-mode"; }; shift; done
${script}
run`,
  );
  return {
    directory,
    calls: () =>
      readFileSync(log, "utf8")
        .trim()
        .split("\n")
        .filter((line) => line !== ""),
  };
}

function step(name: string, inputs: Record<string, unknown>, options: Partial<Registration> = {}): Registration {
  const connection = { host: "192.0.2.1", port: 2222, user: "root", privateKey: "the private key" };
  return registration({ type: "command:remote:Command", name, inputs: { connection, ...inputs }, ...options });
}

function maker(workspace: Workspace, purpose: HostStepSettings["purpose"] = "up") {
  const said: string[] = [];
  const ssh = new Ssh(workspace);
  const steps = new HostStepProvider({ workspace, ssh, purpose, log: (line) => said.push(line) });
  return { steps, said, ssh };
}

const stdout = async (steps: HostStepProvider, resource: Registration) =>
  (await steps.make(resource)).outputs["stdout"];

describe("a host step", () => {
  test("shows its warnings, and none of its other messages", async () => {
    host();
    const { steps, said } = maker(temporaryWorkspace());
    await steps.make(step("first", { create: "echo noise >&2; echo 'warning: a keeps runc' >&2" }));
    expect(said.filter((line) => /^(warning|noise)/.test(line))).toEqual(["warning: a keeps runc"]);
  });

  test("runs once; later its output comes from the host's cache, with one connection for all steps", async () => {
    const workspace = temporaryWorkspace();
    const { directory, calls } = host();
    const counter = join(directory, "counter");
    const first = step("first", { create: `echo run >>${counter}; echo hello; echo noise >&2` });
    const second = step("second", {
      create: "cat; echo $NAME",
      stdin: "from stdin\n",
      environment: { NAME: "it's $x" },
    });
    const { steps } = maker(workspace);
    expect(await stdout(steps, first)).toBe("hello");
    expect(await stdout(steps, second)).toBe("from stdin\nit's $x");
    expect(steps.results.map(({ action }) => action)).toEqual(["new", "new"]);
    expect(calls()).toHaveLength(3);

    const again = maker(workspace).steps;
    expect(await stdout(again, first)).toBe("hello");
    expect(await stdout(again, second)).toBe("from stdin\nit's $x");
    expect(again.results.map(({ action }) => action)).toEqual(["same", "same"]);
    expect(calls()).toHaveLength(4);
    expect(readFileSync(counter, "utf8")).toBe("run\n");
  });

  test("makes its cache readable only by root, and leaves no temporary files", async () => {
    const { directory } = host();
    await maker(temporaryWorkspace()).steps.make(step("a", { create: "true" }));
    const stamps = join(directory, "state/steps");
    expect(readdirSync(stamps).sort()).toEqual(["a.sha256", "a.stdout"]);
    expect(readdirSync(stamps).map((name) => statSync(join(stamps, name)).mode & 0o777)).toEqual([0o600, 0o600]);
    expect(readdirSync(join(directory, "state")).filter((name) => name.startsWith("run."))).toEqual([]);
  });

  test.each<[string, Record<string, unknown>]>([
    ["script", { create: "echo other" }],
    ["input", { create: "echo made", stdin: "x" }],
    ["environment", { create: "echo made", environment: { A: "1" } }],
    ["triggers", { create: "echo made", triggers: [1] }],
  ])("reruns when its %s changes", async (_what, inputs) => {
    const workspace = temporaryWorkspace();
    host();
    await maker(workspace).steps.make(step("a", { create: "echo made" }));
    const { steps } = maker(workspace);
    await steps.make(step("a", inputs));
    expect(steps.results.map(({ action }) => action)).toEqual(["changed"]);
  });

  test("runs its update script if the host has run it before, and otherwise its create script", async () => {
    const workspace = temporaryWorkspace();
    host();
    const both = (trigger: number) =>
      step("a", { create: "echo created", update: "echo updated", triggers: [trigger] });
    expect(await stdout(maker(workspace).steps, both(1))).toBe("created");
    expect(await stdout(maker(workspace).steps, both(2))).toBe("updated");
  });

  test("whose connection is lost before it prints runs again, so that later steps get its output", async () => {
    const workspace = temporaryWorkspace();
    const lost = join(temporaryDirectory(), "lost");
    // The second connection, that of the step, ends after the marker.
    host(`[ "$(wc -l <"$calls")" != 2 ] || { run | { head -n 1; exec <&-; touch ${lost}; }; exit 255; }`);
    const slow = step("a", { create: `until [ -e ${lost} ]; do sleep 0.05; done; echo certificate` });
    await expect(maker(workspace).steps.make(slow)).rejects.toThrow("exit code 255");
    expect(await stdout(maker(workspace).steps, slow)).toBe("certificate");
  });

  test("whose output cannot be saved fails, and is not recorded", async () => {
    const { directory } = host();
    fakeProgram("tee", 'cat; : >"$1"; echo "tee: No space left on device" >&2; exit 1');
    const made = maker(temporaryWorkspace()).steps.make(step("a", { create: "echo certificate" }));
    await expect(made).rejects.toThrow("No space left on device");
    expect(readdirSync(join(directory, "state/steps"))).toEqual([]);
  });

  test("that fails is reported with its host and last log lines, and reruns next time", async () => {
    const workspace = temporaryWorkspace();
    const { directory } = host();
    const failing = (fix: string) =>
      step("init", { create: `seq 30 >&2; echo "the last word" >&2; [ -e ${directory}/${fix} ] || exit 7` });
    const message = await failureOf(() => maker(workspace).steps.make(failing("mended")));
    expect(message).toMatch(
      /^step init failed on host 192\.0\.2\.1 with exit code 7; fix the cause and run up again.*\(log: \.quorum\/logs\/init\.log\):\n12\n/,
    );
    expect(message).toMatch(/30\nthe last word$/);
    expect(readFileSync(join(workspace.stateDir, "logs/init.log"), "utf8")).toContain("the last word");
    writeFileSync(join(directory, "mended"), "");
    const { steps } = maker(workspace);
    await steps.make(failing("mended"));
    expect(steps.results.map(({ action }) => action)).toEqual(["new"]);
  });

  test("keeps its secrets out of arguments, logs and output, and its key file is private and removed", async () => {
    const workspace = temporaryWorkspace();
    const { directory, calls } = host();
    const { steps, said, ssh } = maker(workspace);
    const secret = step(
      "secret",
      { create: "echo hush-1 $P; cat; echo progress >&2", stdin: "hush-2", environment: { P: "hush-3" } },
      { additionalSecretOutputs: ["stdout"] },
    );
    expect(await stdout(steps, secret)).toBe("hush-1 hush-3\nhush-2");
    expect(calls().join()).not.toMatch(/hush|the private key/);
    expect(said.join()).not.toContain("hush");
    expect(readFileSync(join(workspace.stateDir, "logs/secret.log"), "utf8")).toBe("progress\n");
    expect(statSync(join(workspace.stateDir, "logs/secret.log")).mode & 0o777).toBe(0o600);
    expect(readFileSync(join(directory, "key"), "utf8")).toBe("the private key\n");
    expect(readFileSync(join(directory, "key-mode"), "utf8")).toBe("600\n");
    ssh[Symbol.dispose]();
    expect(readdirSync(join(workspace.stateDir, "ssh")).filter((name) => name.startsWith("key-"))).toEqual([]);
  });

  test("calls ssh non-interactively, with the checkout's own known hosts", async () => {
    const workspace = temporaryWorkspace();
    const { calls } = host();
    await maker(workspace).steps.make(step("a", { create: "true" }));
    expect(calls()[0]).toContain("-o BatchMode=yes");
    expect(calls()[0]).toContain(`UserKnownHostsFile="${join(workspace.stateDir, "ssh/known_hosts")}"`);
    expect(calls()[0]).toMatch(/-p 2222 -l root -- 192\.0\.2\.1 bash -s$/);
  });

  test("connects through a bastion, and becomes root with sudo", async () => {
    const workspace = temporaryWorkspace();
    const { calls } = host();
    const proxy = { host: "jump.example.com", port: 2200, user: "me" };
    const connection = { host: "192.0.2.1", port: 22, user: "ubuntu", privateKey: "the private key", proxy };
    await maker(workspace).steps.make(step("a", { create: "true", connection }));
    const [call = ""] = calls();
    expect(call).toMatch(/-p 22 -l ubuntu -- 192\.0\.2\.1 sudo -n bash -s$/);
    // The same key and known hosts as for the host itself.
    expect(call).toMatch(
      /-o ProxyCommand=ssh -i \S*key-\S+ -o BatchMode=yes .*known_hosts.* -W %h:%p -p 2200 -l me -- jump\.example\.com /,
    );
  });

  test("explains the fix if sudo requires a password", async () => {
    host("echo 'sudo: a password is required' >&2; exit 1");
    const connection = { host: "192.0.2.1", user: "ubuntu" };
    expect(
      await failureOf(() => maker(temporaryWorkspace()).steps.make(step("a", { create: "true", connection }))),
    ).toMatch(/let ubuntu use sudo without a password there, or set quorum:controlPlane\.ssh\.user to root/);
  });

  test("two steps with the same name on one host are rejected", async () => {
    host();
    const { steps } = maker(temporaryWorkspace());
    await steps.make(step("a b", { create: "true" }));
    expect(await failureOf(() => steps.make(step("a_b", { create: "true" })))).toMatch(
      /two host steps on 192\.0\.2\.1 have the name "a_b"/,
    );
  });

  test.each<[Record<string, unknown>, RegExp]>([
    [{ create: "true", delete: "true" }, /has a delete script, which the direct engine does not support/],
    [{ create: "true", connection: { host: "h", password: "p" } }, /has connection\.password/],
    [{ create: undefined }, /has no create script/],
    [{ create: "true", environment: { "a b": "1" } }, /sets the variable "a b", which is not a valid name in a shell/],
  ])("%j is rejected", async (inputs, message) => {
    host();
    expect(await failureOf(() => maker(temporaryWorkspace()).steps.make(step("a", inputs)))).toMatch(message);
  });
});

describe("a host step in a preview", () => {
  test("is compared, not run: its output is known if the host has cached it, and unknown otherwise", async () => {
    const workspace = temporaryWorkspace();
    const { directory } = host();
    await maker(workspace).steps.make(step("a", { create: "echo made" }));
    const { steps } = maker(workspace, "preview");
    expect(await stdout(steps, step("a", { create: "echo made" }))).toBe("made");
    expect(await stdout(steps, step("b", { create: `touch ${directory}/ran` }))).toBe(unknown);
    expect(await stdout(steps, step("c", { create: "true", stdin: unknown }))).toBe(unknown);
    expect(steps.results.map(({ name, action }) => `${name} ${action}`)).toEqual(["a same", "b new", "c new"]);
    expect(existsSync(join(directory, "ran"))).toBe(false);
  });

  test("a host that is not reachable yet has only new steps; down fails there", async () => {
    host("echo 'ssh: connect to host 192.0.2.1 port 2222: Connection timed out' >&2; exit 255");
    const { steps, said } = maker(temporaryWorkspace(), "preview");
    expect(await stdout(steps, step("a", { create: "true" }))).toBe(unknown);
    expect(await stdout(steps, step("b", { create: "true" }))).toBe(unknown);
    expect(said).toHaveLength(1);
    expect(said[0]).toMatch(
      /host 192\.0\.2\.1, port 2222, is not accessible as root: .*timed out.*\(its steps are shown as new\)/,
    );
    expect(
      await failureOf(() => maker(temporaryWorkspace(), "down").steps.make(step("a", { create: "true" }))),
    ).toMatch(/timed out; start the host/);
  });
});

describe("a step that up would rerun", () => {
  test("because an operation invalidated it, returns its last output, since it is unchanged", async () => {
    const workspace = temporaryWorkspace();
    const { directory } = host();
    const kubeconfig = step("kubeconfig", { create: `cat ${directory}/admin.conf` });
    writeFileSync(join(directory, "admin.conf"), "old");
    await maker(workspace).steps.make(kubeconfig);
    writeFileSync(join(directory, "admin.conf"), "new");
    rmSync(join(directory, "state/steps/kubeconfig.sha256"));
    for (const purpose of ["preview", "down"] as const) {
      const { steps } = maker(workspace, purpose);
      expect(await stdout(steps, kubeconfig)).toBe("old");
      expect(steps.results.map(({ action }) => action)).toEqual(["changed"]);
    }
    expect(await stdout(maker(workspace).steps, kubeconfig)).toBe("new");
  });

  test("because it changed, returns its last output only to down, which removes what it created", async () => {
    const workspace = temporaryWorkspace();
    host();
    await maker(workspace).steps.make(step("a", { create: "echo before" }));
    const changed = step("a", { create: "echo after" });
    expect(await stdout(maker(workspace, "preview").steps, changed)).toBe(unknown);
    expect(await stdout(maker(workspace, "down").steps, changed)).toBe("before");
  });
});

describe("a host that rejects the SSH connection", () => {
  test.each([
    [
      "ssh: connect to host x port 22: Connection refused",
      /Connection refused; start the host and its sshd.*correct its address in quorum:controlPlane\.hosts/,
    ],
    [
      "root@192.0.2.1: Permission denied (publickey).",
      /set quorum:controlPlane\.ssh to a user and key that the host accepts/,
    ],
    [
      "Host key verification failed.",
      /its host key has changed; .*ssh-keygen -R "\[192\.0\.2\.1\]:2222" -f .*known_hosts/,
    ],
  ])("%s", async (output, message) => {
    host(`echo '${output}' >&2; exit 255`);
    const failure = await failureOf(() => maker(temporaryWorkspace()).steps.make(step("a", { create: "true" })));
    expect(failure).toMatch(/^host 192\.0\.2\.1, port 2222, is not accessible as root: /);
    expect(failure).toMatch(message);
  });

  test("a key that does not exist yet is not tried", async () => {
    const { calls } = host();
    const resource = step("a", { create: "true", connection: { host: "h", privateKey: "unset:key" } });
    expect(await failureOf(() => maker(temporaryWorkspace()).steps.make(resource))).toMatch(
      /its private key does not exist/,
    );
    expect(calls()).toEqual([]);
  });

  test("keys left by a killed run are removed", async () => {
    const workspace = temporaryWorkspace();
    host();
    const directory = join(workspace.stateDir, "ssh");
    mkdirSync(directory);
    writeFileSync(join(directory, "key-999999999-0"), "old");
    await maker(workspace).steps.make(step("a", { create: "true" }));
    expect(existsSync(join(directory, "key-999999999-0"))).toBe(false);
  });
});
