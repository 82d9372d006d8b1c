import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseConfig } from "../../src/config/parse.ts";
import { temporaryDirectory } from "./temporary-files.ts";

/** The control plane of a stack with the hosts a, b and c behind a virtual IP address. */
export function threeHosts(ssh: { readonly port?: number } = {}) {
  const privateKeyFile = join(temporaryDirectory(), "key");
  writeFileSync(privateKeyFile, "the private key\n");
  const { controlPlane } = parseConfig({
    images: { registry: "registry.example.com" },
    monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    controlPlane: {
      mode: "kubeadm",
      kubernetesVersion: "1.37.2",
      clusterName: "test",
      balancer: { kind: "haproxy", address: "192.0.2.200" },
      hosts: { a: { address: "192.0.2.1" }, b: { address: "192.0.2.2" }, c: { address: "192.0.2.3" } },
      ssh: { privateKeyFile, ...ssh },
    },
  });
  if (controlPlane.mode === "existing") throw new Error("the configuration has hosts");
  return controlPlane;
}
