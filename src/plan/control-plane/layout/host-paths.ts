/** Directory on each host for quorum's files. It is inside kubeadm's own, so that a backup of one includes the other. */
export const hostDirectory = "/etc/kubernetes/quorum";
export const patchesDirectory = `${hostDirectory}/patches`;
/** Holds the list of a host's peers, and the scripts of its firewall and its tunnel. */
export const networkDirectory = `${hostDirectory}/network`;
export const discoveryFile = `${hostDirectory}/join/discovery.conf`;
export const criSocket = "unix:///run/containerd/containerd.sock";
/** Annotation of a node with the address that SSH connects to: the node itself has only its InternalIP. */
export const sshAnnotation = "quorum.dev/ssh-address";
/** Static pods of a host. */
export const manifests = "/etc/kubernetes/manifests";
export const adminKubeconfig = "/etc/kubernetes/admin.conf";
export const pki = "/etc/kubernetes/pki";
/**
 * A host's certificate that tickets are sealed to. It persists after the join, so that the step's output is the same in
 * every run.
 */
export const sealCertificate = `${hostDirectory}/seal.crt`;
/** Private key for sealed tickets. Members keep it, as later tickets bring new keys of the cluster. */
export const sealKey = `${hostDirectory}/seal.key`;
/** Exists on a host whose container runtime and Kubernetes binaries quorum has installed. */
export const installMarker = "/var/lib/quorum/installed";
