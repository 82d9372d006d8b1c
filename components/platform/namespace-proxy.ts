import type * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { IngressPorts } from "../../src/plan/catalog/index.ts";
import { routesLabel } from "../../src/plan/ingress/index.ts";
import { contentHash } from "../../src/plan/util/index.ts";
import { programText } from "../programs/program-text.ts";
import { partFiles } from "./part-files.ts";
import type { PartMetadata } from "./part-pods.ts";
import { restrictedContainer } from "./restricted.ts";

interface NamespaceProxyArgs {
  readonly metadata: PartMetadata;
  readonly image: pulumi.Input<string>;
  /** The namespaces of Traefik's own stack. */
  readonly namespaces: pulumi.Input<string>[];
  readonly expose: IngressPorts;
}

/** What Traefik's pod needs to read the cluster through the proxy. */
export interface NamespaceProxy {
  readonly url: string;
  readonly sidecar: k8s.types.input.core.v1.Container;
  readonly volume: k8s.types.input.core.v1.Volume;
}

const program = "namespace-proxy.mjs";

/** The sidecar through which Traefik reads the namespaces of tenants, without a restart and without cluster-wide access to Secrets. */
export function namespaceProxy(
  name: string,
  { metadata, image, namespaces, expose }: NamespaceProxyArgs,
  opts: pulumi.CustomResourceOptions,
): NamespaceProxy {
  const files = { [program]: programText(program) };
  const volume = { name: "proxy", configMap: { name: partFiles(name, metadata, opts).configMap("proxy", files) } };
  let port = 9001;
  while (port === expose.httpPort || port === expose.httpsPort) port++;
  const sidecar = {
    name: "namespace-proxy",
    image,
    imagePullPolicy: "IfNotPresent",
    restartPolicy: "Always",
    command: ["node", "--max-semi-space-size=1", `/program/${program}`],
    env: [
      { name: "NAMESPACES", value: pulumi.all(namespaces).apply((names) => [...new Set(names)].join()) },
      { name: "SELECTOR", value: `${routesLabel}=true` },
      { name: "PORT", value: String(port) },
      { name: "PROGRAM_HASH", value: contentHash(files) },
      { name: "NODE_EXTRA_CA_CERTS", value: "/var/run/secrets/kubernetes.io/serviceaccount/ca.crt" },
    ],
    securityContext: restrictedContainer,
    volumeMounts: [{ name: volume.name, mountPath: "/program", readOnly: true }],
    resources: {
      requests: { cpu: "5m", memory: "32Mi", "ephemeral-storage": "16Mi" },
      limits: { cpu: "1", memory: "256Mi", "ephemeral-storage": "64Mi" },
    },
  };
  return { url: `http://127.0.0.1:${port}`, sidecar, volume };
}
