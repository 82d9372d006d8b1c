import type { HostSettings } from "./host-settings.ts";

interface Login {
  readonly user: string;
  readonly port: number;
}

/** Control-plane settings that determine which SSH host keys are trusted. */
export type HostKeySettings =
  | { readonly mode: "existing" }
  | {
      readonly mode: "kubeadm";
      readonly local: boolean;
      readonly hosts: Readonly<Record<string, Pick<HostSettings, "address" | "sshAddress" | "hostKey">>>;
      readonly ssh: Login & {
        readonly bastion?:
          | {
              readonly host: string;
              readonly port: number;
              readonly user?: string | undefined;
              readonly hostKey?: string | undefined;
            }
          | undefined;
      };
    };

const section = "quorum:controlPlane";

/** Warns about hosts that any machine at their address could impersonate, and explains how to get their keys. */
export function hostKeyWarnings(controlPlane: HostKeySettings): string[] {
  if (controlPlane.mode === "existing" || controlPlane.local) return [];
  const { hosts, ssh } = controlPlane;
  const { bastion } = ssh;
  const login = (host: string, { user, port }: Login) => `${port === 22 ? "" : `-p ${port} `}${user}@${host}`;
  const jump = bastion && { ...bastion, user: bastion.user ?? ssh.user };
  const through = jump === undefined ? "" : `-J ${jump.user}@${jump.host}:${jump.port} `;
  const all = [
    ...(jump ? [{ key: `${section}.ssh.bastion.hostKey`, known: jump.hostKey, way: login(jump.host, jump) }] : []),
    ...Object.entries(hosts).map(([name, { address, sshAddress = address, hostKey }]) => ({
      key: `${section}.hosts.${name}.hostKey`,
      known: hostKey,
      way: `${through}${login(sshAddress, ssh)}`,
    })),
  ];
  const [first, ...others] = all.filter(({ known }) => known === undefined);
  if (first === undefined) return [];
  const same =
    others.length === 0 ? "" : `; the same for ${others.map(({ key }) => key.slice(section.length + 1)).join(", ")}`;
  return [
    `${first.key} is missing, so the Pulumi CLI connects to any machine at that address; set it to the output of: ssh ${first.way} cat /etc/ssh/ssh_host_ed25519_key.pub${same}`,
  ];
}
