import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect } from "vitest";
import { serviceState, startService, stopService } from "../../../../src/local/background-service.ts";
import { createCgroups, endHostProcesses, removeCgroups } from "../../../../src/local/cgroups.ts";
import { debianLayer } from "../../../../src/local/debian-layer.ts";
import { namespaceFile } from "../../../../src/local/network.ts";
import { kernelSettings } from "../../../../src/plan/control-plane/hardening/index.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { run, tryRun } from "../../../../src/system/run.ts";
import { directory, file, internet, router, withRouter } from "./internet.ts";

/** Packages that a server can install, from a repository on its own disk. */
const offered =
  "containerd containernetworking-plugins apparmor conntrack curl iptables kmod nftables unattended-upgrades wireguard-go wireguard-tools";
const repository = `mkdir -p /srv/debian/partial && cd /srv/debian && apt-get -qq -o Dir::Cache::archives=/srv/debian install --download-only --no-install-recommends ${offered} && for f in *%*; do mv "$f" "$(echo "$f" | tr % _)"; done && apt-ftparchive packages . >Packages`;
/** These would change the machine's kernel or terminals. */
const masked =
  "systemd-binfmt systemd-modules-load systemd-pstore console-getty getty-static getty@tty1 sys-kernel-config.mount sys-kernel-debug.mount sys-kernel-tracing.mount";

/** What the guide to rented servers asks for. */
const diskGiB = 40;

export function serverImage() {
  const options = [repository, `systemctl mask ${masked}`, "useradd --create-home --password x debian"].map(
    (line) => `--customize-hook=chroot "$1" env -u APT_CONFIG sh -c '${line}'`,
  );
  const packages = "systemd dbus openssh-server iproute2 ca-certificates apt-utils procps sudo".split(" ");
  return debianLayer(packages, console.log, { options, key: options.join() });
}

const meminfo = (memoryMiB: number) =>
  readFileSync("/proc/meminfo", "utf8")
    .replaceAll(/^(Mem\w+: +)\d+/gm, (_, name: string) => `${name}${memoryMiB * 1024}`)
    .trim();

/** A new Debian with systemd and sshd. As at a provider, it has its own disk, a /32 address and a small MTU, and its only neighbour is a router. */
export class RentedServer {
  readonly name: string;
  address: string;
  readonly ipv6: string;
  readonly #root: string;
  readonly #disk: string;
  #memoryMiB: number | undefined;

  /** @param memoryMiB what it reports, and all that its processes can use; by default this machine's memory */
  constructor(number: number, memoryMiB?: number) {
    this.#memoryMiB = memoryMiB;
    this.name = `rented-${number}`;
    this.address = `10.211.${number}.${10 + number}`;
    this.ipv6 = `fd00:211:${number}::2`;
    this.#root = join(directory, this.name);
    this.#disk = `${this.#root}.ext4`;
  }

  async create(): Promise<void> {
    await run("tar", ["-xzf", (await serverImage()).file, "--numeric-owner", "-C", ensureDir(this.#root)]);
    const files = {
      "etc/hostname": this.name,
      "etc/hosts": `127.0.0.1 localhost ${this.name}`,
      "etc/machine-id": crypto.randomUUID().replaceAll("-", ""),
      ...(this.#memoryMiB === undefined
        ? // All servers share two cores, so Go programs trade memory for fewer garbage collections.
          { "etc/systemd/system.conf": "[Manager]\nDefaultEnvironment=GOGC=400" }
        : { "etc/meminfo": meminfo(this.#memoryMiB) }),
      "etc/resolv.conf": `nameserver ${internet}`,
      "etc/apt/sources.list": "deb [trusted=yes] file:/srv/debian ./",
      "etc/ssl/certs/ca-certificates.crt": readFileSync(file("site.crt"), "utf8"),
      "root/.ssh/authorized_keys": readFileSync(file("ssh-key.pub"), "utf8"),
      "home/debian/.ssh/authorized_keys": readFileSync(file("ssh-key.pub"), "utf8"),
      "etc/sudoers.d/debian": "debian ALL=(ALL) NOPASSWD: ALL",
      ...Object.fromEntries(Object.keys(kernelSettings).map((name) => [`etc/kernel-settings/${name}`, "0"])),
    };
    for (const [path, text] of Object.entries(files)) {
      ensureDir(dirname(join(this.#root, path)));
      writeFileSync(join(this.#root, path), `${text}\n`);
    }
    await run("sh", ["-c", "rm etc/ssh/ssh_host_* && ssh-keygen -A -f ."], { cwd: this.#root });
    // The file is sparse, so it takes only the room that the server uses.
    await run("mkfs.ext4", ["-q", "-d", this.#root, this.#disk, `${diskGiB}G`]);
    rmSync(this.#root, { recursive: true });
    await this.powerOn();
  }

  async powerOn(): Promise<void> {
    const { name, address, ipv6 } = this;
    const [own, routers] = [`-n quorum-${name}`, `-n quorum-${router}`];
    for (const line of [
      `netns add quorum-${name}`,
      `${routers} link add ${name} mtu 1450 up type veth peer name eth0 mtu 1450 netns quorum-${name}`,
      `${own} link set eth0 up`,
      `${own} address add ${address}/32 dev eth0`,
      `${own} route add default via ${internet} dev eth0 onlink`,
      `${routers} route replace ${address} dev ${name}`,
      `${own} address add ${ipv6}/64 dev eth0 nodad`,
      `${routers} address add ${ipv6.replace(/2$/, "1")}/64 dev ${name} nodad`,
    ])
      await run("ip", line.split(" "));
    const cgroups = createCgroups(name);
    if (this.#memoryMiB !== undefined) {
      const limits = cgroups.flatMap((cgroup) => [
        join(cgroup, "memory.limit_in_bytes"),
        join(cgroup, "../memory.max"),
      ]);
      writeFileSync(limits.find(existsSync) ?? expect.fail("cgroups cannot limit memory here"), `${this.#memoryMiB}M`);
    }
    const enter = `for folder in ${cgroups.join(" ")}; do echo $$ >"$folder/cgroup.procs"; done; exec "$@"`;
    await startService({
      name,
      command: "/bin/bash",
      args: [
        ...["-c", enter, "bash", "nsenter", `--net=${namespaceFile(name)}`],
        ...["unshare", "--mount", "--uts", "--ipc", "--cgroup", "--pid", "--fork"],
        ...["/bin/bash", join(import.meta.dirname, "boot.sh"), this.#disk, ensureDir(this.#root)],
      ],
      ready: async () => (await this.trySsh("true")).code === 0,
      readySeconds: 120,
    });
  }

  /** Packets to it then get no answer at all. */
  async powerOff(): Promise<void> {
    await tryRun("ip", ["-n", `quorum-${router}`, "link", "delete", this.name]);
    await tryRun("ip", ["-n", `quorum-${router}`, "route", "replace", this.address, "dev", "nowhere"]);
    await stopService(this.name, 0);
    await endHostProcesses(this.name);
    await removeCgroups(this.name);
    await tryRun("ip", ["netns", "delete", `quorum-${this.name}`]);
  }

  /** Shuts down through logind, as `reboot` does, and starts again. */
  async reboot(): Promise<void> {
    await this.trySsh("systemctl reboot");
    await expect.poll(() => serviceState(this.name), { timeout: 240_000, interval: 1000 }).not.toBe("running");
    await this.powerOff();
    await this.powerOn();
  }

  /** Starts its disk in another machine, as from a provider's snapshot. It must have been created with a size. */
  async move(address: string, memoryMiB: number): Promise<void> {
    expect(await this.trySsh(`echo '${meminfo(memoryMiB)}' >/etc/meminfo && sync`)).toMatchObject({ code: 0 });
    await this.powerOff();
    this.address = address;
    this.#memoryMiB = memoryMiB;
    await this.powerOn();
  }

  trySsh(script: string) {
    const options = [
      "BatchMode=yes",
      "ConnectTimeout=5",
      "StrictHostKeyChecking=no",
      "UserKnownHostsFile=/dev/null",
      "LogLevel=ERROR",
    ];
    const args = [
      "-i",
      file("ssh-key"),
      ...options.flatMap((option) => ["-o", option]),
      `root@${this.address}`,
      script,
    ];
    return tryRun("nsenter", withRouter("ssh", ...args));
  }

  async remove(): Promise<void> {
    await this.powerOff();
    for (const path of [this.#root, this.#disk]) rmSync(path, { recursive: true, force: true });
  }
}
