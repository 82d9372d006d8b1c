import { afterEach, describe, expect, it } from "vitest";
import { removeCgroups } from "../../src/local/cgroups.ts";
import { checkouts, hasNamespaces, isolated, module } from "../support/linux-namespaces.ts";

/** Both checkouts give their first host this name. Cgroups are the only machine-wide state here. */
const host = `test-${process.pid}`;
const limits = "/proc/sys/fs/inotify";

/** Sets up a machine where the first checkout's hosts are stopped and the second runs a host; then runs the rest. */
const withBoth = (rest: string) => `
  ${checkouts("first", "second")}
  for limit in max_user_instances max_user_watches; do
    echo 128 >/media/$limit
    mount --bind /media/$limit ${limits}/$limit
  done
  ${module(`
    import { execSync } from "node:child_process";
    import { mkdirSync } from "node:fs";
    import { createServer } from "node:net";
    const load = async (checkout) => {
      const names = ["cgroups", "cluster", "kernel-limits", "network", "background-service"];
      const parts = await Promise.all(names.map((name) => import("/media/" + checkout + "/src/local/" + name + ".ts")));
      return Object.assign({ checkout }, ...parts);
    };
    const [first, second] = [await load("first"), await load("second")];
    const make = async ({ checkout, raiseLimits, ensureBridge, createHostNetwork }, names) => {
      const network = { gateway: "10.210.0.1", serviceSubnet: "10.96.0.0/16" };
      raiseLimits();
      await ensureBridge(network);
      for (const name of names) {
        mkdirSync("/media/" + checkout + "/.quorum/hosts/" + name, { recursive: true });
        await createHostNetwork({ name, address: "10.210.0.11" }, network);
      }
    };
    await make(first, ["${host}", "${host}-more"]);
    await make(second, ["${host}"]);
    const enter = second.createCgroups("${host}").map((folder) => "echo $$ >" + folder + "/cgroup.procs;");
    await second.startService({
      name: "host-${host}",
      command: "/bin/bash",
      args: ["-c", enter.join(" ") + " exec sleep 1200"],
      ready: async () => true,
    });
    const seen = (command) => execSync(command + " || true", { encoding: "utf8" }).trim().split("\\n").join(" ");
    const show = () => console.log([
      second.serviceState("host-${host}"),
      seen("ip -brief link | awk '/^quorum/ { print substr($1, 1, 7), $2 }'"),
      seen("ls /run/netns 2>/dev/null"),
      seen("iptables -S | grep -c quorum"),
      seen("cat ${limits}/max_user_instances"),
    ].join(", "));
    ${rest}`)}`;

afterEach(() => removeCgroups(host));

describe.skipIf(!hasNamespaces)("two checkouts with the same host names", () => {
  it("each reset only their own hosts, and the last reset leaves nothing behind", () => {
    const output = isolated(withBoth(`await first.resetLocal("dev"); show(); await second.resetLocal("dev"); show();`));
    expect(output.split("\n")).toEqual([
      `running, quorum0 UP quorum- UP, quorum-${host}, 3, 1024`,
      "stopped, , , 0, 128",
    ]);
  });

  it("get an error about the other checkout, not about a port in use", () => {
    const output = isolated(`
      mkdir /media/bin
      touch /media/bin/go
      PATH=$PATH:/media/bin
      ${withBoth(`
        const registry = createServer();
        await new Promise((listening) => registry.listen(5000, "127.0.0.1", listening));
        const needs = { stack: "dev", hosts: [], serviceSubnet: "10.96.0.0/16", images: [], ports: [] };
        console.log(await first.ensureLocal(needs, () => undefined).catch((error) => error.message));
        registry.close();`)}`);
    expect(output).toBe(
      "the local hosts of this machine belong to another project, /media/second; deploy to its cluster with a stack of npx quorum new, or run `npx quorum local reset` there first, which deletes its cluster with all volumes",
    );
  });
});

describe.skipIf(!hasNamespaces)("a checkout with hosts of several stacks", () => {
  it("removes the hosts of one stack or of all, along with each stack's state", () => {
    const output = isolated(`
      ${checkouts("first")}
      ${module(`
        import { mkdirSync, readdirSync, writeFileSync } from "node:fs";
        const load = (name) => import("/media/first/src/local/" + name + ".ts");
        const [cluster, hosts, network] = await Promise.all([load("cluster"), load("hosts"), load("network")]);
        const state = "/media/first/.quorum/";
        await network.ensureBridge({ gateway: "10.210.0.1", serviceSubnet: "10.96.0.0/16" });
        for (const [index, stack] of ["one", "two"].entries()) {
          const host = { name: "${host}-" + stack, address: "10.210.0.1" + index };
          mkdirSync(state + "hosts/" + host.name, { recursive: true });
          await network.createHostNetwork(host, { gateway: "10.210.0.1", serviceSubnet: "10.96.0.0/16" });
          hosts.noteOwner(host, stack);
        }
        for (const stack of ["one", "two", "elsewhere"]) writeFileSync(state + stack + ".kubeconfig", "");
        const show = () => console.log(
          [...hosts.existingHosts(), ...readdirSync(state).filter((name) => name.endsWith("config"))].join(" "),
        );
        console.log((await cluster.removeStackHosts("none")).length);
        await cluster.removeStackHosts("one");
        show();
        await cluster.resetLocal("dev");
        show();`)}`);
    expect(output.split("\n")).toEqual([
      "0",
      `${host}-two elsewhere.kubeconfig two.kubeconfig`,
      "elsewhere.kubeconfig",
    ]);
  });
});
