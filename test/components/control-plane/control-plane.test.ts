import { secret } from "@pulumi/pulumi";
import { describe, expect, it } from "vitest";
import { ControlPlane, type ControlPlaneArgs, type SshArgs } from "../../../components/control-plane/control-plane.ts";
import type { HostSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { kubeadmDefaults } from "../../../src/plan/control-plane/layout/defaults.ts";
import { sections } from "../../../src/config/schema/sections.ts";
import { record, type Recording } from "../../support/recorder.ts";
import { members, settings } from "../../plan/control-plane/settings.ts";

const ssh = { user: "root", port: 2222, privateKey: secret("PRIVATE KEY") };
const worker: HostSettings = { address: "192.0.2.99", role: "worker" };
const three = members(3, { hosts: { ...members(3).hosts, w: worker } });

const make = (args: ControlPlaneArgs, preview = false) =>
  record(
    () => {
      const { access, summary } = new ControlPlane("cp", args);
      return { access, summary };
    },
    { preview },
  );
const kubeadm = (preview = false, input = three) => make({ mode: "kubeadm", ssh, ...input }, preview);
const steps = (recording: Recording) => recording.ofType("command:remote:Command");
const hostOf = (step: ReturnType<typeof steps>[0]) => (step.inputs["connection"] as { host: string }).host;

describe("an existing control plane", () => {
  // With an identifier, the provider would replace every object when the context is renamed.
  it("is accessed through its context, which is not its identity, and is not modified", async () => {
    const recording = await make({ mode: "existing", context: "kind-kind", kubeconfig: "/home/me/.kube/config" });
    expect(steps(recording)).toEqual([]);
    expect(recording.outputs).toEqual({
      access: { context: "kind-kind", kubeconfig: "/home/me/.kube/config" },
      summary: { mode: "existing", context: "kind-kind" },
    });
  });
});

describe("a kubeadm control plane", () => {
  it("keeps the scripts of the state while their changes are deferred", async () => {
    const recording = await make({ mode: "kubeadm", ssh, ...three, defersChanges: true });
    expect(recording.get("cp-h0-prepare").ignoreChanges).toEqual([
      "create",
      "update",
      "stdin",
      "addPreviousOutputInEnv",
      "connection.dialErrorLimit",
      "connection.perDialTimeout",
    ]);
  });

  it("declares no step if they are run outside Pulumi", async () => {
    expect(steps(await make({ mode: "kubeadm", ssh, ...three, existingKubeconfig: "kind: Config" }))).toEqual([]);
  });

  it("has the defaults of a stack file", async () => {
    const required = { kubernetesVersion: "1.37.2", clusterName: "test", hosts: { a: worker } };
    const { controlPlane } = sections;
    const schema = controlPlane.parse({ mode: "kubeadm", ssh: {}, ...required });
    expect(schema).toMatchObject(kubeadmDefaults);
    const short = await make({ mode: "kubeadm", ssh: {}, ...required, hosts: settings().hosts });
    expect(steps(short).map(({ name }) => name)).toContain("cp-a-init");
  });

  it.each([true, false])("runs the plan's steps, each on its host (preview %s)", async (preview) => {
    expect(steps(await kubeadm(preview)).map((step) => `${step.name} on ${hostOf(step)}`)).toEqual([
      "cp-h0-prepare on 192.0.2.1",
      "cp-h0-network on 192.0.2.1",
      "cp-h0-init on 192.0.2.1",
      "cp-kubeconfig on 192.0.2.1",
      "cp-h0-node on 192.0.2.1",
      "cp-h1-prepare on 192.0.2.2",
      "cp-h1-network on 192.0.2.2",
      "cp-h1-ticket on 192.0.2.1",
      "cp-h1-join on 192.0.2.2",
      "cp-h1-node on 192.0.2.1",
      "cp-h2-prepare on 192.0.2.3",
      "cp-h2-network on 192.0.2.3",
      "cp-h2-ticket on 192.0.2.1",
      "cp-h2-join on 192.0.2.3",
      "cp-h2-node on 192.0.2.1",
      "cp-w-prepare on 192.0.2.99",
      "cp-w-network on 192.0.2.99",
      "cp-w-ticket on 192.0.2.1",
      "cp-w-join on 192.0.2.99",
      "cp-w-node on 192.0.2.1",
      "cp-h0-encrypt on 192.0.2.1",
      "cp-h1-encrypt on 192.0.2.2",
      "cp-h2-encrypt on 192.0.2.3",
      "cp-h0-settle on 192.0.2.1",
      "cp-h1-settle on 192.0.2.2",
      "cp-h2-settle on 192.0.2.3",
    ]);
  });

  it("shows no change in a preview without the SSH key", async () => {
    const ignored = async (keyIsMissing?: boolean) => {
      const recording = await make({ mode: "kubeadm", ...three, ssh: { ...ssh, keyIsMissing } }, true);
      const others = steps(recording).filter(({ name }) => name !== "cp-kubeconfig");
      return [...new Set(others.map(({ ignoreChanges }) => ignoreChanges.join()))];
    };
    expect(await ignored(true)).toEqual(["connection.privateKey"]);
    expect(await ignored()).toEqual([""]);
  });

  // The provider makes the output of a changed step unknown, and with the kubeconfig every object would show as changed.
  it("keeps the kubeconfig known in a preview if only the SSH connection or its script changes", async () => {
    const ignored = async (preview: boolean) => (await kubeadm(preview)).get("cp-kubeconfig").ignoreChanges;
    const keys = ["host", "port", "user", "privateKey", "hostKey", "proxy"];
    expect(await ignored(true)).toEqual([
      ...keys.map((key) => `connection.${key}`),
      "addPreviousOutputInEnv",
      "create",
      "update",
      "stdin",
    ]);
    expect(await ignored(false)).toEqual([]);
  });

  it("verifies the host keys of hosts and of the bastion", async () => {
    const hostKey = "ssh-ed25519 AAAA";
    const { h0 = worker } = three.hosts;
    const hosts = { ...three.hosts, h0: { ...h0, hostKey } };
    const bastion = { host: "jump.example.com", port: 22, hostKey: "ssh-ed25519 BBBB" };
    const recording = await make({ mode: "kubeadm", ...three, hosts, ssh: { ...ssh, bastion } });
    const connection = (name: string) => recording.get(name).inputs["connection"];
    expect(connection("cp-h0-prepare")).toMatchObject({ hostKey, proxy: { hostKey: bastion.hostKey } });
    expect(connection("cp-h1-prepare")).not.toHaveProperty("hostKey");
  });

  it("supports sudo, a bastion, a separate SSH address and the SSH agent", async () => {
    const { h0 = worker } = three.hosts;
    const hosts = { ...three.hosts, h0: { ...h0, sshAddress: "203.0.113.1" } };
    const bastion = { host: "jump.example.com", port: 22 };
    const connections = async (of: Partial<SshArgs>) => {
      const recording = await make({ mode: "kubeadm", ...three, hosts, ssh: { user: "ubuntu", port: 22, ...of } });
      return ["cp-h0-prepare", "cp-h1-prepare"].map((name) => recording.get(name).inputs["connection"]);
    };
    const user = { port: 22, user: "ubuntu" };
    expect(await connections({})).toMatchObject([
      { host: "203.0.113.1", ...user },
      { host: "192.0.2.2", ...user },
    ]);
    const { privateKey } = ssh;
    const key = { privateKey: "PRIVATE KEY" };
    expect(await connections({ bastion: { ...bastion, user: "me" }, privateKey })).toMatchObject([
      { host: "203.0.113.1", ...user, ...key, proxy: { ...bastion, user: "me", ...key } },
      { host: "192.0.2.2", ...user, ...key, proxy: { ...bastion, user: "me", ...key } },
    ]);
    const recording = await make({ mode: "kubeadm", ...three, ssh: { ...ssh, user: "ubuntu" } });
    for (const { inputs } of steps(recording)) expect(inputs["create"]).toContain('sudo -n bash "$file"');
  });

  it("gives the provider short commands, no variables, and time for each host to boot", async () => {
    const recording = await make({ mode: "kubeadm", ssh, ...three, pipesScripts: true });
    for (const { name, inputs } of steps(recording)) {
      expect(inputs["create"]).toBe("bash -s");
      const connection = { dialErrorLimit: name.endsWith("-prepare") ? 67 : 10 };
      expect(inputs).toMatchObject({ addPreviousOutputInEnv: false, connection });
    }
    expect(recording.get("cp-h1-join").inputs["stdin"]).toMatch(/\n}\noutput of cp-h1-ticket$/);
    expect(recording.get("cp-h1-join").secretPaths).toContainEqual(["stdin"]);
  });

  it("runs the steps sequentially", async () => {
    const taken = steps(await kubeadm());
    for (const [index, step] of taken.entries()) {
      if (index > 0) expect(step.dependencies).toContain(taken[index - 1]?.urn);
      expect(step.parent).toMatch(/quorum:control-plane:ControlPlane::cp$/);
    }
  });

  it("updates in place and deletes nothing: no triggers, no delete command", async () => {
    for (const { inputs, name } of steps(await kubeadm())) {
      expect(Object.keys(inputs).filter((key) => key === "triggers" || key === "delete")).toEqual([]);
      if (name !== "cp-h0-init") expect(inputs["update"]).toBe(inputs["create"]);
    }
  });

  it("passes each join ticket from the first host to the joining host", async () => {
    const recording = await kubeadm();
    expect(recording.get("cp-h1-ticket").inputs["stdin"]).toBe("output of cp-h1-prepare");
    expect(recording.get("cp-h1-join").inputs["stdin"]).toBe("output of cp-h1-ticket");
  });

  it("keeps keys, tickets and the kubeconfig secret", async () => {
    const recording = await kubeadm();
    for (const step of steps(recording)) {
      expect(step.inputs["connection"]).toMatchObject({ user: "root", port: 2222, privateKey: "PRIVATE KEY" });
      expect(step.secretPaths).toContainEqual(["connection"]);
      expect(step.additionalSecretOutputs).toEqual(["stdout", "stderr", "connection"]);
    }
    expect(recording.get("cp-h1-join").secretPaths).toContainEqual(["stdin"]);
    expect(recording.outputs["access"]).toMatchObject({
      kubeconfig: "output of cp-kubeconfig",
      clusterIdentifier: "test",
    });
    expect(recording.secretOutputs).toEqual(["access"]);
  });

  it("reads the kubeconfig in a step that no setting changes", async () => {
    const [before, after] = await Promise.all([kubeadm(false, three)]).then(async ([one]) => [
      one,
      await kubeadm(false, { ...three, kubelet: { maxPods: 50 }, certSans: ["other.example.com"] }),
    ]);
    const script = (recording: Recording | undefined, name: string) => recording?.get(name).inputs["create"];
    expect(script(after, "cp-kubeconfig")).toBe(script(before, "cp-kubeconfig"));
    expect(script(after, "cp-h0-init")).not.toBe(script(before, "cp-h0-init"));
    expect(script(after, "cp-h1-join")).not.toBe(script(before, "cp-h1-join"));
  });

  it("adds a host without changing the init, join or ticket steps of the others", async () => {
    const grown = { ...three, hosts: { ...three.hosts, "a-new": { address: "192.0.2.50", role: "worker" as const } } };
    const [before, after] = [await kubeadm(), await kubeadm(false, grown)];
    for (const step of steps(before).filter((one) => !one.name.endsWith("-network"))) {
      expect(after.get(step.name).inputs).toEqual(step.inputs);
    }
  });

  describe("with a load balancer on its hosts", () => {
    const balancer = { kind: "haproxy", address: "192.0.2.200", port: 8443 } as const;
    const images = { haproxy: "haproxy:1", keepalived: "keepalived:1" };
    const behind = (hosts: typeof three.hosts) => ({ ...three, hosts, endpoint: undefined, balancer, images });
    const balanced = (hosts = three.hosts) => make({ mode: "kubeadm", ssh, ...behind(hosts) });

    it("installs it on each control-plane host before the API server, and not on workers", async () => {
      const names = steps(await balanced()).map((step) => step.name);
      for (const host of ["h0", "h1", "h2"]) {
        const earlier = names.slice(0, names.indexOf(host === "h0" ? "cp-h0-init" : "cp-h1-ticket"));
        expect(earlier).toContain(`cp-${host}-balancer`);
      }
      expect(names).not.toContain("cp-w-balancer");
      expect(steps(await kubeadm()).map((step) => step.name)).not.toContain("cp-h0-balancer");
    });

    it("adds new hosts to every load balancer before they join", async () => {
      const further = {
        // Its name sorts between those of the running hosts.
        h0a: { address: "192.0.2.51", role: "control-plane" },
        i4: { address: "192.0.2.52", role: "control-plane" },
      } as const;
      const [before, after] = [await balanced(), await balanced({ ...three.hosts, ...further })];
      for (const host of ["h0", "h1", "h2"]) {
        const script = (recording: Recording) => String(recording.get(`cp-${host}-balancer`).inputs["create"]);
        expect(script(before)).not.toContain("192.0.2.51:6443");
        expect(script(after)).toContain("192.0.2.51:6443");
      }
      const names = steps(after).map((step) => step.name);
      expect(names.indexOf("cp-h2-balancer")).toBeLessThan(names.indexOf("cp-h0a-join"));
    });

    it("is rejected without its images", async () => {
      const input = { ...behind(three.hosts), images: { haproxy: "haproxy:1" } };
      await expect(make({ mode: "kubeadm", ssh, ...input })).rejects.toThrow(/image keepalived/);
    });
  });

  it("outputs a summary", async () => {
    expect((await kubeadm()).outputs["summary"]).toEqual({
      mode: "kubeadm",
      endpoint: "k8s.example.com:6443",
      members: ["h0", "h1", "h2"],
      quorum: 2,
      tolerance: 1,
      warnings: ["network.plugin routed needs all hosts on one layer-2 network; otherwise use wireguard"],
    });
  });

  it("skips the pod network if another CNI plugin provides it", async () => {
    const network = { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "none" as const };
    const names = steps(await kubeadm(false, settings({ network }))).map((step) => step.name);
    expect(names).toEqual(["cp-a-prepare", "cp-a-init", "cp-kubeconfig", "cp-a-node", "cp-a-encrypt"]);
  });

  it("rejects invalid settings before any step runs", async () => {
    await expect(kubeadm(false, members(4))).rejects.toThrow(/^the control plane has 1 problem:/);
  });

  it("rejects two API servers on a host without a load balancer, also in a preview", async () => {
    const input = settings({ goal: "control-plane-redundancy" });
    await expect(kubeadm(true, input)).rejects.toThrow(
      "quorum:controlPlane.balancer is not set, but goal control-plane-redundancy has 2 API servers on a, at ports 6443 and 6453",
    );
  });

  it("joins the second of two hosts as a worker", async () => {
    const recording = await kubeadm(false, members(2, { endpoint: undefined }));
    expect(steps(recording).map(({ name }) => name)).toContain("cp-h1-join");
    const join = recording.get("cp-h1-join").inputs["create"] as string;
    expect(join).not.toContain("localAPIEndpoint");
  });
});
