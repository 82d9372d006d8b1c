import { z } from "zod";
import { nodeLabels, taint } from "./containers.ts";
import { dnsPods, policyEnforcer } from "./cluster-network.ts";
import { etcdBackup, etcdMaintenance, restoreDrill } from "./etcd-jobs.ts";
import { hardeningKeys } from "./hardening.ts";
import { memory, volumeSize } from "./quantities.ts";
import {
  aliases,
  integer,
  localName,
  text,
  label,
  choice,
  flag,
  address,
  subnet,
  mapping,
  named,
  settings,
  sourceRanges,
  list,
  hostname,
  variantError,
} from "./shapes.ts";

const sshHost = hostname("203.0.113.11", "an IPv4 address or a DNS name");

/** Type and key within a line of the host's key file or of ssh-keyscan. RSA keys fail in Pulumi's provider with current versions of sshd. */
const keyOfHost = /(ssh-ed25519|ecdsa-sha2-nistp(256|384|521)) [A-Za-z0-9+/]+=*/;
const hostKey = text(
  "a public SSH host key of type ssh-ed25519 or ecdsa-sha2-nistp256, as in /etc/ssh/ssh_host_ed25519_key.pub on the host",
  "ssh-ed25519 AAAAC3Nz…",
  new RegExp(`^${keyOfHost.source}$`),
  1024,
  (typed) => keyOfHost.exec(typed)?.[0] ?? typed,
).optional();

const host = mapping({
  address: address("an IPv4 address", "192.0.2.11").describe("Address for connections from the other hosts."),
  sshAddress: sshHost.optional().describe("Address for SSH connections. Default: `address`."),
  hostKey: hostKey.describe(
    "Public SSH host key: connections to a machine with another key are rejected. Default: not checked by the Pulumi CLI; the direct engine trusts the first key that it sees.",
  ),
  addresses: list(text("an address", "203.0.113.11", /^[0-9a-fA-F.:]+$/, 45), "addresses")
    .optional()
    .describe("Additional addresses, such as a floating IP of a cloud, which its kubelet's certificate may contain."),
  role: choice(["control-plane", "worker", "etcd", "events"])
    .default("control-plane")
    .describe(
      "Components on the host: the control plane, only pods, only etcd members, or only members of the etcd for events.",
    ),
  reliability: integer(1, 100, 50)
    .optional()
    .describe("Relative reliability: of two hosts, the one with the higher value runs etcd. Default: 50."),
  hypervisor: label("a physical machine", "rack1-m3")
    .optional()
    .describe("Physical machine of a virtual host: hosts on the same machine fail together."),
  storage: choice(["single", "redundant"])
    .optional()
    .describe("Whether the data survives the failure of one disk (RAID). Default: single."),
  etcdMembers: integer(0, 7, 1).optional().describe("Number of voting etcd members on it. Default: set by the plan."),
  memoryMiB: memory(512, 67_108_864, 8192)
    .optional()
    .describe("Memory of the machine in MiB; if set, it is compared with the requirements of its components."),
  architecture: choice(["amd64", "arm64"])
    .optional()
    .describe("CPU architecture of the machine, for which images are built. Default: amd64."),
  cpus: integer(1, 4096, 4).optional().describe("CPU cores of the machine."),
  diskGiB: volumeSize(1, 1_048_576, 40).optional().describe("Size of its disk in GiB."),
  schedulable: flag()
    .optional()
    .describe(
      "Whether a control-plane host accepts ordinary pods. Default: a host that joins accepts them only if there is no worker; existing nodes keep their taints.",
    ),
  zone: label("a zone", "a").optional().describe("Failure zone; it becomes the label topology.kubernetes.io/zone."),
  labels: nodeLabels.optional().describe("Labels of its node, such as for nodeSelector. Default: none."),
  taints: list(taint, "taints")
    .optional()
    .describe("Taints of its node, which keep pods away that do not tolerate them. Default: none."),
  podSubnet: subnet("10.244.1.0/24")
    .optional()
    .describe("CIDR range of its pods. Default: a /24 of network.podSubnet, derived from the host's address."),
  kubelet: settings.default({}).describe("Fields of this host's KubeletConfiguration."),
});

const proxyUrl = text(
  "a URL of a proxy without credentials",
  "http://proxy.example.com:3128",
  /^https?:\/\/[^\s"'\\@]+$/,
  1024,
);

const networkInterface = text("the name of a network interface", "eth0", /^[A-Za-z0-9._@-]+$/, 15).optional();
const virtualAddress = address("a virtual IPv4 address: free, and of the hosts' network", "192.0.2.10");

/** The load balancer in front of several API servers. */
const balancer = z.discriminatedUnion(
  "kind",
  [
    /** An external load balancer, or a DNS name with several addresses, set in `endpoint`. */
    mapping({ kind: z.literal("given").describe("An external load balancer.") }),
    mapping({
      kind: z.literal("haproxy").describe("HAProxy with keepalived on the control-plane hosts."),
      address: virtualAddress.describe("Virtual IP of the API."),
      port: integer(1024, 65535, 8443)
        .default(8443)
        .describe(
          "Port of HAProxy: above 1023, as it does not run as root, and not 6443, which the API server uses on the same hosts.",
        ),
      interface: networkInterface.describe(
        "Interface that has the virtual IP. Default: the one with the host's address.",
      ),
      routerId: integer(1, 255, 10)
        .optional()
        .describe("VRRP router ID, unique on that network. Default: the last octet of the address."),
    }),
    mapping({
      kind: z.literal("kube-vip").describe("kube-vip on the control-plane hosts."),
      address: virtualAddress.describe("Virtual IP of the API."),
      interface: networkInterface.describe(
        "Interface that has the virtual IP. Default: the one with the host's address.",
      ),
    }),
  ],
  variantError("kind", ["given", "haproxy", "kube-vip"]),
);

const ssh = mapping({
  user: text("a user name", "root", /^\w[\w.-]*$/, 32)
    .default("root")
    .describe("User on the hosts. Users other than root need sudo without a password."),
  port: integer(1, 65535, 22).default(22).describe("SSH port of the hosts."),
  privateKeyFile: text("a private key file", "~/.ssh/id_ed25519", localName)
    .optional()
    .describe("File with the private key, instead of privateKey or agent."),
  privateKey: z
    .string({ error: "a secret; set it with `pulumi config set --secret --path`" })
    .min(1)
    .optional()
    .describe("The private key itself, encrypted."),
  agent: flag()
    .optional()
    .describe(
      "Whether to use the keys of your SSH agent and your SSH configuration instead, such as keys with a passphrase. Default: false.",
    ),
  bastion: mapping({
    host: sshHost.describe("Address of the bastion."),
    port: integer(1, 65535, 22).default(22).describe("SSH port of the bastion."),
    user: text("a user name", "jump", /^\w[\w.-]*$/, 32)
      .optional()
      .describe("User on the bastion. Default: ssh.user."),
    hostKey: hostKey.describe("Public SSH host key of the bastion, as for hosts."),
  })
    .optional()
    .describe("Jump host for all connections, with the same key."),
});

const { address: ownAddress, sshAddress, hostKey: ownKey } = host.shape;
const loginHost = mapping({ address: ownAddress, sshAddress, hostKey: ownKey });

const hostPort = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?:([1-9]\d{0,4})$/;

const kubernetesVersion = text("a full version without v", "1.37.2", /^\d+\.\d+\.\d+$/);

export const controlPlaneSchema = z.discriminatedUnion(
  "mode",
  [
    mapping({
      mode: z.literal("existing").describe("An existing cluster."),
      context: text(
        "the name of a kubeconfig context (the current context is never used by default)",
        "kind-kind",
        localName,
      ).describe("Context of the kubeconfig. The current context is never used by default."),
      kubeconfig: text("a kubeconfig file", "~/.kube/config", localName)
        .optional()
        .describe("Kubeconfig file with the context. Default: KUBECONFIG, otherwise ~/.kube/config."),
      kubernetesVersion: kubernetesVersion
        .optional()
        .describe(
          "Version that charts are rendered for. Default: the cluster's own; in a render, the newest one that the project is tested with.",
        ),
      nodes: integer(1, 15_000, 20)
        .optional()
        .describe(
          "Maximum number of nodes, for the sizing of the monitoring. Default: the current number, or 3 if the cluster is unavailable.",
        ),
      pods: integer(1, 1_000_000, 600)
        .optional()
        .describe(
          "Maximum number of pods in the cluster, for the sizing of the monitoring. Default: the current number, or 30 per node if the cluster is unavailable.",
        ),
      dnsCaches: list(address("an IPv4 address", "169.254.20.10"), "addresses")
        .default(["169.254.20.10", "169.254.25.10", "169.254.169.254"])
        .describe(
          "Addresses of a DNS cache on each node, which NetworkPolicies cannot select by pod labels: every pod can connect to them at port 53. The defaults are those of NodeLocal DNSCache, Kubespray and Google's Cloud DNS. If the cache uses the address of the Service kube-dns, set that.",
        ),
      dnsPods: list(dnsPods, "pods")
        .optional()
        .describe(
          "DNS servers that pods may use besides those with the label `k8s-app: kube-dns` in kube-system. Default: as recorded.",
        ),
      apiPorts: list(integer(1, 65535, 16443), "ports")
        .optional()
        .describe("Ports of the API servers besides 443 and 6443, for NetworkPolicies. Default: as recorded."),
      policyEnforcer,
      hosts: named(label("a host name", "server-1"), loginHost, "hosts, by name")
        .optional()
        .describe(
          "Control-plane hosts of a cluster that another stack has created. quorum then logs in over SSH, and needs no kubeconfig; see [docs/guides/shared-server.md](docs/guides/shared-server.md). Default: none.",
        ),
      ssh: ssh.optional().describe("SSH access to `hosts`."),
    }),
    mapping({
      mode: z.literal("kubeadm").describe("A new cluster that kubeadm creates on hosts."),
      kubernetesVersion: kubernetesVersion.describe("Kubernetes release of the hosts."),
      clusterName: label("a cluster name", "quorum-prod").describe(
        "Name of the cluster. Hosts of another cluster are rejected, and it is the prefix of etcd backups.",
      ),
      goal: choice(["minimal", "storage-redundancy", "control-plane-redundancy"])
        .default("minimal")
        .describe("Which failures one or two hosts must tolerate; see `npx quorum plan`."),
      etcd: mapping({
        events: choice(["shared", "own"]).default("shared").describe("Whether events have a separate etcd cluster."),
        quotaMiB: memory(100, 8192, 2048)
          .default(2048)
          .describe("Database size in MiB above which etcd rejects writes. etcd's default is 2048, its maximum 8192."),
        eventsQuotaMiB: memory(100, 8192, 1024)
          .optional()
          .describe("Database size in MiB above which the separate etcd for events rejects writes. Default: quotaMiB."),
        roundTripMillis: integer(1, 5000, 10)
          .default(10)
          .describe(
            "Maximum round-trip time between two members, from which heartbeat and election timeouts are derived.",
          ),
        backup: etcdBackup.optional().describe("Backups of etcd. Default: none."),
        maintenance: etcdMaintenance.prefault({}).describe("Defragmentation of the members."),
        drill: restoreDrill.prefault({}).describe("Scheduled test restore of the latest backup."),
      })
        .prefault({})
        .describe("Settings of etcd."),
      metrics: flag()
        .default(true)
        .describe(
          "Whether etcd, controller-manager, scheduler and kube-proxy serve metrics at the hosts' addresses; etcd and kube-proxy use HTTP without TLS.",
        ),
      local: flag()
        .default(false)
        .describe(
          "Whether the hosts are those that `npx quorum local` creates on this machine. From edition 3 on, it sets the defaults of `ssh`, `kubelet` and `kubeProxy` that they need.",
        ),
      install: flag()
        .optional()
        .describe(
          "Whether `up` installs containerd and Kubernetes on new hosts with Debian 12, Ubuntu 24.04 or later. Default: false.",
        ),
      securityUpdates: flag()
        .optional()
        .describe(
          "With `install`, whether hosts install their distribution's security updates each day. They do not reboot by themselves. Default: their setting is left as it is.",
        ),
      binaries: text("a directory", "vendor/kubernetes", localName)
        .optional()
        .describe(
          "Directory from which `install` copies kubeadm, kubelet and kubectl, as `vVERSION/ARCH/NAME` with `NAME.sha256`, and containerd's archive with its `.sha256sum`. runc's files belong in `runc-VERSION/`. Default: each host downloads them from dl.k8s.io and github.com.",
        ),
      hosts: named(label("a host name", "cp-a"), host, "hosts, by name").describe("Machines of the cluster, by name."),
      ...hardeningKeys,
      firstHost: label("the name of the host that initializes the cluster", "cp-a")
        .optional()
        .describe("Host on which the cluster is created. Default: the first control-plane host by name."),
      endpoint: text("host:port", "k8s.example.com:6443", hostPort, 259)
        .optional()
        .register(aliases, { names: ["controlPlaneEndpoint"] })
        .describe(
          "Address of the API server for nodes and clients. Default: the stack's load balancer, or with the plugin wireguard a name in each host's /etc/hosts. Otherwise required with several control-plane hosts.",
        ),
      balancer: balancer.default({ kind: "given" }).describe("Load balancer in front of the API servers."),
      ssh: ssh.describe("SSH access to the hosts."),
      policyEnforcer,
      network: mapping({
        podSubnet: subnet("10.244.0.0/16").default("10.244.0.0/16").describe("CIDR range of all pods."),
        serviceSubnet: subnet("10.96.0.0/16").default("10.96.0.0/16").describe("CIDR range of all Services."),
        plugin: choice(["routed", "flannel", "wireguard", "none"])
          .default("routed")
          .describe(
            "CNI plugin: `routed` configures routes between hosts of one layer-2 network, `flannel` a VXLAN overlay between any hosts, `wireguard` an encrypted one; with `none` you install one.",
          ),
        firewall: flag()
          .optional()
          .describe(
            "Whether each host closes the ports of etcd, the kubelet and metrics to machines outside the cluster, with nftables. `false` removes the rules. Default: true from edition 4 on, except on local hosts.",
          ),
        apiSourceRanges: sourceRanges()
          .optional()
          .describe(
            "Addresses and ranges that may connect to the Kubernetes API (port 6443), besides the cluster's hosts and pods. Requires `firewall`; SSH stays open. Default: all.",
          ),
        enforcePolicies: flag()
          .optional()
          .describe(
            "Whether the stack installs a controller that enforces NetworkPolicies, which these plugins do not. Default: true; before edition 2 only on local hosts.",
          ),
      })
        .prefault({})
        .describe("Network of the cluster."),
      proxy: mapping({
        http: proxyUrl.optional().describe("Proxy for HTTP. Default: none."),
        https: proxyUrl.optional().describe("Proxy for HTTPS. Default: none."),
        noProxy: list(
          text("a name, an address or a range", ".example.com", /^[A-Za-z0-9.*:/_-]+$/),
          "names and addresses",
        )
          .default([])
          .describe("Registries without the proxy, besides those of quorum:images and the cluster's own addresses."),
      })
        .optional()
        .describe("Proxy through which containerd pulls images. Default: containerd's own settings."),
      kubelet: settings.default({}).describe("Fields of every host's KubeletConfiguration."),
      kubeProxy: settings.default({}).describe("Fields of the KubeProxyConfiguration."),
      ignorePreflightErrors: list(text("a kubeadm check", "Swap", /^[A-Za-z0-9./-]+$/), "kubeadm checks")
        .default([])
        .describe("Preflight checks of kubeadm whose failures are ignored."),
      certSans: list(hostname("k8s.example.com", "a DNS name or address"), "names and addresses")
        .default([])
        .register(aliases, { names: ["certSANs"] })
        .describe("Additional names and addresses in the API server's certificate."),
    }),
  ],
  variantError("mode", ["existing", "kubeadm"]),
);
