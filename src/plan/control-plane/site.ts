import { type Certificate, type ControlPlanePlan, internalEndpoint, type KubeadmSettings } from "./layout/index.ts";
import { list } from "../util/index.ts";

export { type OpenPort, openPorts } from "./firewall.ts";

/** Something that is needed to recover the cluster, and its location. */
export interface RecoveryItem {
  readonly what: string;
  readonly where: string;
}

/** Certificates and their lifetimes. @see https://kubernetes.io/docs/reference/setup-tools/kubeadm/kubeadm-certs/ */
export function certificates(
  { days: leafDays, authorityDays }: KubeadmSettings["certificates"],
  local = false,
): Certificate[] {
  const renew = "npx quorum control-plane renew, or an upgrade";
  return [
    { name: "CAs of the cluster, etcd and front proxy", days: authorityDays, renewed: "manually, before they expire" },
    { name: "API server, its clients of etcd and kubelets, front proxy", days: leafDays, renewed: renew },
    { name: "etcd server, peer, health check", days: leafDays, renewed: renew },
    { name: "kubeconfigs: admin, controller manager, scheduler", days: leafDays, renewed: renew },
    { name: "kubelet client", days: leafDays, renewed: "the kubelet itself" },
    {
      name: "kubelet serving",
      days: leafDays,
      renewed: `requested by the kubelet, ${local ? "approved by up and renew" : "approved by the first host"}`,
    },
  ];
}

/**
 * Everything else that is needed to recover the cluster, and where it is. EtcdBackup's archives contain all files of
 * the hosts, so only the private key that decrypts them has to be kept by hand.
 */
export function recoveryItems(plan: Kept): RecoveryItem[] {
  const directory = "/etc/kubernetes/quorum";
  const members = plan.hosts.filter(({ role }) => role === "control-plane").map(({ name }) => name);
  const name = plan.endpoint.split(":")[0] ?? "";
  const isInternal = plan.endpoint === internalEndpoint;
  const own = plan.balancer === undefined ? "your own load balancer" : `${directory}/balancer on ${list(members)}`;
  return [
    {
      what: "CAs of the cluster, etcd and front proxy; the ServiceAccount keys",
      where: `/etc/kubernetes/pki on ${list(members)}: ca, etcd/ca, front-proxy-ca, sa`,
    },
    {
      what: "certificates of the API server (also as a client of etcd and kubelets) and the front proxy",
      where: "next to them; kubeadm issues them again with the CAs",
    },
    { what: "encryption keys of Secrets", where: `${directory}/encryption on ${list(members)}` },
    { what: "kubeadm's configuration, patches, audit policy", where: `${directory} on every host` },
    { what: "etcd snapshots", where: "the store of quorum:controlPlane.etcd.backup, outside the cluster" },
    { what: "the private key that decrypts them", where: "with two people or in two places, never in the cluster" },
    {
      what: "DNS records",
      where: `${isInternal ? "" : `${name} and `}the stack's hostnames; in the zone at your DNS provider`,
    },
    {
      what: "addresses and reservations of hosts, pods, Services",
      where: "quorum:controlPlane in the stack file; your DHCP and routers",
    },
    ...(isInternal ? [] : [{ what: "load balancers", where: `${plan.endpoint}: ${own}` }]),
    {
      what: "administrators' kubeconfigs",
      where: "/etc/kubernetes/admin.conf on control-plane hosts; people log in over SSH",
    },
    {
      what: "accounts and groups (LDAP, OIDC)",
      where: "the identity provider; quorum:security.access has the groups",
    },
    { what: "the cloud account and settings", where: "its console and its secrets, if a cloud provider is set" },
    {
      what: `kubeadm, kubelet and kubectl ${plan.kubernetesVersion}, containerd, images`,
      where: "packages and the mirror that quorum:images names, for an air-gapped environment",
    },
    {
      what: "the stack file, its secrets and this program",
      where: "their Git repository, and a clone in another location",
    },
  ];
}

type Kept = Pick<ControlPlanePlan, "hosts" | "endpoint" | "balancer" | "kubernetesVersion">;
