import { programText } from "../../../components/programs/program-text.ts";
import { clusterRegistry } from "../images/index.ts";
import type { ChartObject } from "../objects/index.ts";
import { preemptibleClass } from "../catalog/index.ts";

const { name, port } = clusterRegistry;
const selector = { matchLabels: { app: name } };

/**
 * The proxy through which a pool's stacks push to the owner's registry. It has the registry's names, so that the same client connects to it,
 * and it only listens for forwarded ports.
 *
 * @param image of Node
 */
export function registryProxyObjects(pool: string, registryNamespace: string, image: string): ChartObject[] {
  const args = [`http://${name}.${registryNamespace}.svc:${port}`, `tenants/${pool}`];
  // The account of the stacks could change a program in a ConfigMap.
  const program = `${programText("registry-proxy.mjs")}createProxy(...${JSON.stringify(args)}).listen(${port}, "127.0.0.1");`;
  const container = {
    name: "proxy",
    image,
    command: ["node", "--input-type=module", "--eval", program],
    resources: { requests: { cpu: "5m", memory: "24Mi" }, limits: { memory: "192Mi" } },
    securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] }, readOnlyRootFilesystem: true },
  };
  const spec = {
    automountServiceAccountToken: false,
    priorityClassName: preemptibleClass.name,
    terminationGracePeriodSeconds: 1,
    securityContext: { runAsNonRoot: true, runAsUser: 10_001, seccompProfile: { type: "RuntimeDefault" } },
    containers: [container],
  };
  const from = [{ namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": pool } } }];
  return [
    {
      apiVersion: "networking.k8s.io/v1",
      kind: "NetworkPolicy",
      metadata: { name: pool, namespace: registryNamespace },
      spec: { podSelector: selector, policyTypes: ["Ingress"], ingress: [{ from, ports: [{ port }] }] },
    },
    {
      apiVersion: "apps/v1",
      kind: "StatefulSet",
      metadata: { name, namespace: pool },
      spec: { serviceName: name, selector, template: { metadata: { labels: selector.matchLabels }, spec } },
    },
  ];
}
