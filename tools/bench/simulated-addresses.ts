/** Network of the simulated nodes, shared by the code that creates them and the code that responds for them. */

const network = "10.211";
/** Subnet of all simulated nodes. */
export const nodeSubnet = `${network}.0.0/16`;
/** Port of the simulated kubelets: their host's real kubelet uses the default port. */
export const kubeletPort = 10_350;
/** kwok's server serves each node's metrics under this path, followed by the node's name. */
export const pagesPath = "/metrics/nodes";

/** @param index starts at 1 */
export const nodeName = (index: number) => `node-${index}`;
export const nodeAddress = (index: number) => `${network}.${index >> 8}.${index & 255}`;

/** The node with an address. */
export function nodeAt(address: string): string {
  const [high = 0, low = 0] = address.split(".").slice(-2).map(Number);
  return nodeName(high * 256 + low);
}
