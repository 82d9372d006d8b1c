import { rmSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { parse } from "yaml";
import { diskReserveLines, watchHostLines } from "../../../src/plan/control-plane/hardening/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import { kubeletScript } from "../../../src/plan/control-plane/members/index.ts";
import { type FreedDisk, freeDiskScript, parseFreedDisk } from "../../../src/plan/control-plane/operations/index.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { reservePatch } from "../../../src/plan/control-plane/hardening/disk-reserve.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

const ballast = "var/lib/quorum/ballast";
const volume = "var/lib/quorum/volumes/pvc-1f_apps_db-data";
const withWorker = settings({ hosts: { ...settings().hosts, b: { address: "192.0.2.12", role: "worker" } } });

/** A host whose disk has 40,000 MiB, and whose node has disk pressure for as long as the file `pressure` exists. */
class Server extends FakeHost {
  constructor(given: KubeadmSettings = settings()) {
    super();
    const { root } = this;
    onTestFinished(() => rmSync(root, { recursive: true }));
    for (const name of ["journalctl", "apt-get", "needs-restarting"]) this.program(name, "");
    this.program("date", "echo 12");
    this.program("fallocate", ': >"$3"');
    this.program("du", `shift; for path; do printf '%s\\t%s\\n' "$(cat "$path/size")" "$path"; done`);
    this.program("systemctl", `[ "$1" != restart ] || rm -f ${root}/pressure`);
    this.program(
      "kubectl",
      `case "$*" in *"get pods"*) cat ${root}/pods ;; *"get node"*) [ -e ${root}/pressure ] && echo True || echo False ;; esac`,
    );
    for (const file of ["pods", "etc/kubernetes/kubelet.conf", "etc/kubernetes/admin.conf"]) this.write(file, "");
    this.write("proc/sys/kernel/random/boot_id", "boot-1\n");
    this.write("var/lib/kubelet/config.yaml", "evictionHard:\n  imagefs.available: 1Gi\n");
    this.write(`${volume}/size`, "30000");
    this.setFree(30_000);
    this.prepare(given);
  }

  prepare(given: KubeadmSettings): void {
    const { first } = planControlPlane(given);
    this.run(lines(prelude, ...diskReserveLines(given, first), ...watchHostLines(given, first)));
  }

  /** @param mebibytes what is free without the ballast */
  setFree(mebibytes: number): void {
    const free = `free=${mebibytes}; [ ! -e ${this.root}/${ballast} ] || free=$((free > 2048 ? free - 2048 : 0))`;
    this.program("df", `${free}; echo heading; echo "/dev/a 40000 0 $free $((100 - free / 400))% ${this.root}"`);
  }

  /** Runs what the timer runs. @returns its calls of kubectl with this verb */
  tick(verb: string = "annotate"): string[] {
    this.run(/^ExecStart=(.*)/m.exec(this.read("etc/systemd/system/quorum-watch.service"))?.[1] ?? "false");
    return this.calls("kubectl").flatMap((call) => call.split(` ${verb} `)[1] ?? []);
  }

  free(show: boolean = false, file?: string): FreedDisk {
    this.calls();
    return parseFreedDisk(this.run(freeDiskScript("a", show, file)));
  }
}

describe("the reserve", () => {
  const absolute = { "nodefs.available": "1Gi", "imagefs.available": "1Gi" };
  const thresholdsOf = (server: Server): unknown => parse(server.read(reservePatch)).evictionHard;

  it("is only given to a single server, which keeps it when a host joins", () => {
    expect(new Server(withWorker).has(reservePatch)).toBe(false);
    expect(new Server(settings({ local: true })).has(reservePatch)).toBe(false);
    const server = new Server();
    server.prepare(withWorker);
    expect(thresholdsOf(server)).toEqual(absolute);
  });

  it("reaches the running kubelet of the last remaining host", () => {
    const { first } = planControlPlane(settings());
    expect(kubeletScript(settings(), first)).not.toBe(kubeletScript(withWorker, first));
  });

  it("keeps the kubelet's other thresholds beside the user's reservations, and yields to the user's thresholds", () => {
    const server = new Server(settings({ kubelet: { kubeReserved: { cpu: "1" } } }));
    expect(thresholdsOf(server)).toMatchObject({ ...absolute, "memory.available": "100Mi" });
    server.tick();
    server.prepare(settings({ kubelet: { evictionHard: { "nodefs.available": "3%" } } }));
    server.tick();
    expect([server.has(reservePatch), server.has(ballast)]).toEqual([false, false]);
  });
});

describe("the timer", () => {
  it.each([
    [5120, "1Gi", true],
    [5119, "1Gi", false],
    [7000, "15%", false],
  ])("with %i MiB free and a threshold of %s, creates the ballast: %s", (free, threshold, isCreated) => {
    const server = new Server();
    server.setFree(free);
    server.write("var/lib/kubelet/config.yaml", `  imagefs.available: ${threshold}\n`);
    server.tick();
    expect(server.has(ballast)).toBe(isCreated);
  });

  it("deletes the solvers of cert-manager that have ended, on a cluster of any size", () => {
    expect(new Server(withWorker).tick("delete")).toEqual([
      "pods -A --selector acme.cert-manager.io/http01-solver=true --field-selector status.phase!=Running,status.phase!=Pending --wait=false",
    ]);
  });

  it("reports each change once", () => {
    const server = new Server(withWorker);
    const reports = (): unknown[] => server.tick().map((call) => JSON.parse(call.replace(/.*?=/, "")));
    expect(reports()).toEqual([{ format: 1 }]);
    expect(reports()).toEqual([]);
    server.write("var/run/reboot-required", "");
    expect(reports()).toEqual([{ format: 1, outdatedBoot: "boot-1" }]);
    for (const size of [9, 200, 10]) server.write(`srv/pvc-a_monitoring_data-${size}/size`, String(size));
    server.setFree(3600);
    const volumes = [{ claim: "apps/db-data", usedMiB: 30_000 }, { claim: "monitoring/data-200" }, { usedMiB: 10 }];
    expect(reports()).toMatchObject([{ disk: { percent: 91, sizeMiB: 40_000, volumes } }]);
  });

  it("reports a runc with escapes until it is replaced, if quorum has installed the host", () => {
    const server = new Server();
    const reports = (): unknown[] => server.tick().map((call) => JSON.parse(call.replace(/.*?=/, "")).vulnerableRunc);
    const installRunc = (version: string): void => server.program("runc", `echo runc version ${version}`);
    server.prepare(settings({ install: true }));
    // This machine may have a runc in that directory.
    const script = "etc/kubernetes/quorum/watch-host.sh";
    server.write(script, server.read(script).replace("/usr/local/sbin:", ""));
    installRunc("1.1.5+ds1");
    expect(reports()).toEqual([undefined]);
    server.write("var/lib/quorum/installed", "");
    expect(reports()).toEqual([{ version: "1.1.5", needsPackage: false }]);
    server.write("etc/os-release", "ID=ubuntu\n");
    installRunc("1.3.0-0ubuntu2~24.04.1");
    expect(reports()).toEqual([{ version: "1.3.0", needsPackage: true }]);
    installRunc("1.3.3-0ubuntu1~24.04.2");
    expect(reports()).toEqual([undefined]);
  });

  it("deletes rejected pods at once, evicted ones after the pressure, and none that ended for another reason", () => {
    const server = new Server();
    server.write(
      "pods",
      lines(
        "apps rejected Pod was rejected: The node had condition: [DiskPressure].",
        "apps evicted The node was low on resource: ephemeral-storage.",
        "apps leaking The node was low on resource: memory.",
      ),
    );
    expect(server.tick("delete").filter((call) => !call.includes("solver"))).toEqual([
      "pods -n apps rejected evicted --ignore-not-found --wait=false",
    ]);
    server.write("pressure", "");
    expect(server.tick("delete").filter((call) => !call.includes("solver"))).toEqual([
      "pods -n apps rejected --ignore-not-found --wait=false",
    ]);
  });
});

describe("free-disk", () => {
  const fullServer = (free: number): Server => {
    const server = new Server();
    server.tick();
    server.setFree(free);
    server.write("pressure", "");
    return server;
  };

  it("ends the pressure on a disk without a free byte, and the timer leaves that room", () => {
    const server = fullServer(2048);
    expect(server.free(true)).toMatchObject({ result: "shown", freeMiB: 0, disk: { percent: 100 } });
    expect(server.free()).toMatchObject({ result: "freed", freeMiB: 2048 });
    server.setFree(6000);
    server.tick();
    expect(server.has(ballast)).toBe(false);
  });

  it("changes nothing on a healthy server", () => {
    const server = new Server();
    server.tick();
    expect([server.free().result, server.has(ballast), server.calls("systemctl")]).toEqual(["unneeded", true, []]);
  });

  it("claims no success without room, or while the API stays down", () => {
    const server = fullServer(500);
    server.program("kubectl", "exit 1");
    expect([server.free().result, server.calls("systemctl")]).toEqual(["full", []]);
    server.setFree(2048);
    expect(server.free().result).toBe("stuck");
  });

  it("deletes the named file, but no directory, link or file of a database", () => {
    const server = fullServer(2048);
    const [dump, table] = [`${volume}/it's $(a) dump`, `${volume}/base/5/16384.1`];
    for (const file of [dump, table]) server.write(file, "data");
    symlinkSync(join(server.root, table), join(server.root, volume, "link"));
    const refusalOf = (file: string): string => server.refusal(freeDiskScript("a", false, `/${file}`));
    expect(refusalOf(table)).toContain("a database or the system needs that file");
    for (const file of [volume, `${volume}/link`]) expect(refusalOf(file)).toContain("a has no regular file there");
    server.free(true, `/${dump}`);
    expect([server.has(dump), server.has(ballast)]).toEqual([true, true]);
    server.free(false, `/${dump}`);
    expect([server.has(dump), server.read(table)]).toEqual([false, "data"]);
  });
});
