import { join } from "node:path";
import { packageRoot } from "../../src/system/paths.ts";

/** The quoted path of a module, for an import in a script of `isolated`. */
export const source = (path: string): string => JSON.stringify(join(packageRoot, "src", path));

/**
 * Lines for `isolated` that give it an empty home, and a server with sshd at 10.9.9.2, on ports 22 and 2222. It accepts the key ~/key, and
 * `on` runs a command there. Its address 10.8.8.8 has no route from outside, so that needs the server as a jump host.
 */
export const sshLab = `mount -t tmpfs tmpfs /run; mkdir /run/sshd /media/.ssh; cd /media
export HOME=/media TMPDIR=/media; unset SSH_AUTH_SOCK HTTPS_PROXY https_proxy NO_PROXY no_proxy
printf 'root:*:0:0::/media:/bin/bash\\nsshd:*:99:99::/run/sshd:/bin/false\\n' >passwd
echo 'root:*:::::::' >shadow; echo 10.9.9.2 shop.test >hosts; mkdir ssh
for file in passwd shadow hosts ssh; do mount --bind $file /etc/$file; done
for key in key ssh/ssh_host_ed25519_key; do ssh-keygen -q -t ed25519 -N '' -C '' -f $key; done
ip netns add server; on() { nsenter --net=/run/netns/server "$@"; }
ip link add laptop up type veth peer name eth0 netns server; ip address add 10.9.9.1/24 dev laptop
on sh -c 'ip address add 10.9.9.2/24 dev eth0; ip address add 10.8.8.8/32 dev eth0; ip link set eth0 up; ip link set lo up'
mkdir bin
on /usr/sbin/sshd -f /dev/null -E /media/log -p 22 -p 2222 -h /media/ssh/ssh_host_ed25519_key -o StrictModes=no -o AuthorizedKeysFile=/media/key.pub \\
  -o KexAlgorithms=curve25519-sha256 -o SetEnv=PATH=/media/bin
for name in awk bash cat grep head ip iptables perl sed ss uname; do ln -s "$(command -v $name)" bin; done
printf '#!/bin/sh\\necho 4\\n' >bin/nproc; printf '#!/bin/sh\\necho disk 80000000 0 80000000\\n' >bin/df; chmod +x bin/nproc bin/df
mkdir -p /run/systemd/system
for path in /etc/containerd /etc/kubernetes /var/lib/quorum; do [ ! -d $path ] || mount -t tmpfs tmpfs $path; done`;
