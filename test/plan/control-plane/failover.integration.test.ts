import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { parse } from "yaml";
import { debianLayer } from "../../../src/local/debian-layer.ts";
import { recipes, shared } from "../../../src/local/image-recipes.ts";
import { hideUnpublished } from "../../../src/local/published-tools.ts";
import { balancerFiles } from "../../../src/plan/control-plane/balancer/balancer-step.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { ensureDir } from "../../../src/system/paths.ts";
import { hasNamespaces, isolated } from "../../support/linux-namespaces.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { installTestTools } from "../../support/test-tools.ts";
import { members } from "./settings.ts";

interface StaticPod {
  readonly spec: {
    readonly volumes: readonly { name: string; hostPath?: { path: string } }[];
    readonly containers: readonly [
      {
        name: string;
        command: string[];
        livenessProbe: { exec?: { command: string[] } };
        securityContext: { runAsUser?: number; runAsGroup?: number; capabilities: { add?: string[] } };
        volumeMounts: { name: string; mountPath: string }[];
      },
    ];
  };
}

const address = "192.0.2.200";
const quoted = (words: readonly string[]) => words.map((word) => `'${word}'`).join(" ");

/** Lines that start a static pod in its image, with its read-only root, volumes, user and capabilities, and that define its probe. */
function podLines({ spec: { containers, volumes } }: StaticPod, host: string, files: string): string {
  const [{ name, command, livenessProbe, securityContext, volumeMounts }] = containers;
  const { runAsUser = 0, runAsGroup = 0, capabilities } = securityContext;
  const root = `/media/${host}-${name}`;
  const mounts = volumeMounts.map(({ name: volume, mountPath }) => {
    const source = volumes.find((each) => each.name === volume)?.hostPath?.path;
    return `mount ${source === undefined ? "-t tmpfs tmpfs" : `--bind -o ro ${files}${source}`} ${root}${mountPath}`;
  });
  const allowed = ["-all", ...(capabilities.add ?? []).map((each) => `+${each.toLowerCase()}`)].join();
  const user = `--reuid ${runAsUser} --regid ${runAsGroup} --clear-groups`;
  const inPod = `ip netns exec ${host} chroot ${root} /setpriv ${user} --no-new-privs --inh-caps -all --bounding-set ${allowed}`;
  return `
    mkdir ${root}
    mount -t overlay overlay -o lowerdir=/media/${name}:/media/shared ${root}
    mount --bind /dev ${root}/dev
    mount -t proc proc ${root}/proc
    ${mounts.join("\n")}
    ${inPod} ${quoted(command)} >${root}.log 2>&1 &
    echo $! >${root}.pid
    probe_${name}_${host}() { ${inPod} ${quoted(livenessProbe.exec?.command ?? ["true"])}; }`;
}

/** Lines that start three hosts, each a network namespace with the static pods of its load balancer. */
async function threeHosts(): Promise<string> {
  await installTestTools(console.log);
  const directory = temporaryDirectory();
  const layer = await debianLayer(shared, console.log);
  const images = { haproxy: "haproxy", keepalived: "keepalived" };
  for (const name of Object.keys(images)) {
    const published = recipes[name]?.published;
    if (published !== undefined) await hideUnpublished(join(directory, name), layer, published, console.log);
  }
  const settings = { kind: "haproxy", address, port: 8443, interface: "eth0" } as const;
  const { balancer } = planControlPlane(members(3, { endpoint: undefined, balancer: settings }));
  const hosts = balancer?.hosts.map((host) => {
    const own = join(directory, host.name);
    const files = balancerFiles(balancer, host, images);
    for (const { path, mode, text } of files) {
      ensureDir(dirname(join(own, path)));
      writeFileSync(join(own, path), text, { mode: parseInt(mode, 8) });
    }
    const certificate = join(own, dirname(files[0]?.path ?? ""), "ca.crt");
    const request = "req -x509 -newkey ed25519 -nodes -subj /CN=kubernetes -keyout /dev/null -out";
    execFileSync("openssl", [...request.split(" "), certificate], { stdio: "pipe" });
    const pods = files.filter(({ path }) => path.endsWith(".yaml")).map(({ text }) => parse(text) as StaticPod);
    return `
      ip netns add ${host.name}
      ip link add ${host.name} master switch up type veth peer name eth0 netns ${host.name}
      ip -n ${host.name} address add ${host.address}/24 dev eth0
      for link in lo eth0; do ip -n ${host.name} link set $link up; done
      ${pods.map((pod) => podLines(pod, host.name, own)).join("\n")}`;
  });
  return `
    PATH=/usr/sbin:/usr/bin:/sbin:/bin
    mount -t tmpfs tmpfs /run
    mkdir /media/shared
    tar -C /media/shared -xzf ${layer.file}
    cp /media/shared/usr/bin/setpriv /media/shared
    cp -a ${directory}/{haproxy,keepalived} /media
    find /media/{haproxy,keepalived} -name '.wh.*' | while read -r file; do mknod "\${file/.wh./}" c 0 0; done
    ip link add switch up type bridge
    ${hosts?.join("\n") ?? ""}`;
}

describe.skipIf(!hasNamespaces)("the control plane's address", () => {
  it("leaves a host whose HAProxy has ended or hangs, while its keepalived keeps running", async () => {
    const output = isolated(`${await threeHosts()}
      holders() { for host in h0 h1 h2; do ip -n $host -o address show to ${address} | sed "s/.*/$host/"; done | xargs; }
      # Prints the host that has the address, once that is a single one other than $1.
      next_holder() {
        for _ in $(seq 200); do
          found=$(holders)
          case $found in "$1" | "" | *" "*) sleep 0.1 ;; *) echo "$found"; return ;; esac
        done
        { echo "the address is on: $found"; tail /media/*.log; } >&2
        return 1
      }
      first=$(next_holder none)
      kill "$(cat /media/$first-haproxy.pid)"
      second=$(next_holder $first)
      kill -STOP $(cat /proc/$(cat /media/$second-haproxy.pid)/task/*/children)
      third=$(next_holder $second)
      ip netns exec $first bash -c ': </dev/tcp/${address}/8443'
      for host in $first $second $third; do probe_keepalived_$host; echo $host; done | sort | xargs`);
    expect(output).toBe("h0 h1 h2");
  });
});
