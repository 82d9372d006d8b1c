import { expect, it } from "vitest";
import { type HostKeySettings, hostKeyWarnings } from "../../../src/plan/control-plane/layout/host-keys.ts";

const hostKey = "ssh-ed25519 AAAA";
const ssh = { user: "root", port: 22 };
const own = (more: object): HostKeySettings => ({ mode: "kubeadm", local: false, hosts: {}, ssh, ...more });
const cat = "cat /etc/ssh/ssh_host_ed25519_key.pub";

it.each<[string, HostKeySettings, string[]]>([
  ["an existing cluster", { mode: "existing" }, []],
  ["local hosts", own({ local: true, hosts: { a: { address: "192.0.2.1" } } }), []],
  ["hosts with keys", own({ hosts: { a: { address: "192.0.2.1", hostKey } } }), []],
  [
    "one host without a key",
    own({ hosts: { a: { address: "192.0.2.1", hostKey }, b: { address: "192.0.2.2" } } }),
    [
      `quorum:controlPlane.hosts.b.hostKey is missing, so the Pulumi CLI connects to any machine at that address; set it to the output of: ssh root@192.0.2.2 ${cat}`,
    ],
  ],
  [
    "hosts behind a bastion, on a custom port",
    own({
      hosts: { a: { address: "192.0.2.1", sshAddress: "203.0.113.1" }, b: { address: "192.0.2.2" } },
      ssh: { user: "me", port: 2222, bastion: { host: "jump.example.com", port: 22, hostKey } },
    }),
    [
      `quorum:controlPlane.hosts.a.hostKey is missing, so the Pulumi CLI connects to any machine at that address; set it to the output of: ssh -J me@jump.example.com:22 -p 2222 me@203.0.113.1 ${cat}; the same for hosts.b.hostKey`,
    ],
  ],
  [
    "a bastion without a key",
    own({
      hosts: { a: { address: "192.0.2.1", hostKey } },
      ssh: { ...ssh, bastion: { host: "jump", port: 2022, user: "j" } },
    }),
    [
      `quorum:controlPlane.ssh.bastion.hostKey is missing, so the Pulumi CLI connects to any machine at that address; set it to the output of: ssh -p 2022 j@jump ${cat}`,
    ],
  ],
])("%s", (_, settings, warnings) => {
  expect(hostKeyWarnings(settings)).toEqual(warnings);
});
