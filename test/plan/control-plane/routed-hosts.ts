import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { onTestFinished } from "vitest";
import type { StepContext } from "../../../src/plan/control-plane/layout/index.ts";
import { hostScripts } from "../../../src/plan/control-plane/steps/index.ts";
import { fakeProgram } from "../../support/fake-program.ts";

/** Starts and stops a service by its unit file. */
const systemctl = `unit=\${*: -1}; unit=\${unit%.service}
line() { sed -n "s/^$1=//p" /etc/systemd/system/$unit.service; }
case $1 in
  enable)
    [ ! -e /run/$unit.pid ] || exit 0
    $(line ExecStartPre) || exit
    setsid $(line ExecStart) >/run/$unit.log 2>&1 </dev/null &
    echo $! >/run/$unit.pid ;;
  disable) kill -- -$(cat /run/$unit.pid); rm /run/$unit.pid ;;
esac`;

/** Host N has the addresses 192.0.2.N and 2001:db8:N::2. Its /etc and /var/lib survive a reboot. */
const powerOn = (number: number) => `mkdir -p /media/${number}/{etc,work,lib}; cd /media/${number}; rm -f up
unshare --mount --net --pid --fork --kill-child --mount-proc sh -ec '
  mount -t overlay overlay -o lowerdir=/etc,upperdir=etc,workdir=work /etc
  mount --bind lib /var/lib; mount -t tmpfs tmpfs /run
  echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad; echo 1 >/proc/sys/net/ipv4/ip_forward
  touch up; exec sleep infinity' >log 2>&1 </dev/null &
echo $! >pid
until [ -e up ]; do kill -0 $! || { cat log >&2; exit 1; }; sleep 0.02; done
ip link add to${number} mtu 1450 up type veth peer name eth0 mtu 1450 netns $!
ip address add 2001:db8:${number}::1/64 dev to${number}; ip route add 192.0.2.${number} dev to${number}
on ${number} ip -batch - <<END
link set lo up
link set eth0 up
address add 192.0.2.${number}/32 dev eth0
address add 2001:db8:${number}::2/64 dev eth0
route add default via 198.51.100.1 dev eth0 onlink
END`;

/** Machines in namespaces, whose only neighbour is a router. They have real network tools, and end with the test. */
export class RoutedHosts {
  readonly #enter: readonly string[];
  readonly #steps = new Map<string, { readonly hash: string; readonly stdout: string }>();

  private constructor(pid: number) {
    this.#enter = ["-t", String(pid), "--mount", "--net", `--pid=/proc/${pid}/ns/pid_for_children`];
  }

  static async start(...numbers: number[]): Promise<RoutedHosts> {
    const flags = ["--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"];
    const router = spawn("unshare", [...flags, "sh", "-ec", "mount -t tmpfs tmpfs /media; echo; exec cat"]);
    onTestFinished(() => void router.stdin.end());
    await once(router.stdout, "data");
    const hosts = new RoutedHosts(router.pid ?? 0);
    fakeProgram(
      "on",
      `pid=$(cat /media/$1/pid); shift; exec nsenter -t $pid --mount --net --pid=/proc/$pid/ns/pid_for_children "$@"`,
    );
    fakeProgram("ssh", `host=\${*: -2:1}; exec nsenter ${hosts.#enter.join(" ")} on \${host##*.} bash -s`);
    fakeProgram("systemctl", systemctl);
    fakeProgram("kubeadm", "");
    hosts.run(
      "router",
      `ip link set lo up; ip address add 198.51.100.1/32 dev lo
echo 0 >/proc/sys/net/ipv6/conf/default/accept_dad; echo 1 >/proc/sys/net/ipv4/ip_forward`,
    );
    for (const number of numbers) hosts.powerOn(number);
    return hosts;
  }

  /** @throws with the script's error output if it fails */
  run(on: number | "router", script: string, input = ""): string {
    const shell = on === "router" ? ["bash"] : ["on", String(on), "sh"];
    const { status, stdout, stderr } = spawnSync("nsenter", [...this.#enter, ...shell, "-ec", script], {
      input,
      encoding: "utf8",
    });
    if (status !== 0) throw new Error(`a script on ${on} ended with ${status}: ${stderr}`);
    return stdout.trim();
  }

  powerOn(number: number): void {
    this.run("router", powerOn(number));
    this.run(
      number,
      `cd /etc/systemd/system 2>/dev/null || exit 0; for unit in quorum-*.service; do [ ! -e $unit ] || systemctl enable $unit; done`,
    );
  }

  powerOff(number: number): void {
    this.run("router", `ip link delete to${number}; kill -9 $(cat /media/${number}/pid)`);
  }

  /** Runs the network's steps whose script or input has changed, as an engine does. @returns the output of all */
  up(context: StepContext): string {
    const outputs = new Map<string | undefined, string>();
    for (const { name, host, script, input } of hostScripts(context)) {
      if (!/-(identity|peers|firewall|network)$/.test(name)) continue;
      const [key, stdin] = [`${host.address} ${name}`, outputs.get(input) ?? ""];
      const known = this.#steps.get(key);
      const stdout =
        known?.hash === script + stdin ? known.stdout : this.run(Number(host.address.split(".")[3]), script, stdin);
      this.#steps.set(key, { hash: script + stdin, stdout });
      outputs.set(name, stdout);
    }
    return [...outputs.values()].join("\n");
  }

  /** Starts a pod at 10.244.N.2, linked as by the plugin ptp. It answers with the client's address and the request's body. */
  startPod(number: number): void {
    const server = `http.createServer((request, response) => { response.write(request.socket.remoteAddress + " "); request.pipe(response); }).listen(80, "0.0.0.0")`;
    this.run(
      number,
      `mtu=$(sed -n 's/.*"mtu": \\([0-9]*\\).*/\\1/p' /etc/cni/net.d/10-quorum.conflist)
ip netns add pod
ip link add veth1 mtu \${mtu:-1450} up type veth peer name eth0 mtu \${mtu:-1450} netns pod
ip address add 10.244.${number}.1/32 dev veth1; ip route add 10.244.${number}.2 dev veth1
ip -n pod link set eth0 up; ip -n pod address add 10.244.${number}.2/32 dev eth0
ip -n pod route add default via 10.244.${number}.1 dev eth0 onlink
ip netns exec pod ${process.execPath} -e '${server}' >/dev/null 2>&1 </dev/null &
until ip netns exec pod ss -Hltn | grep -q .; do kill -0 $!; sleep 0.05; done`,
    );
  }
}
