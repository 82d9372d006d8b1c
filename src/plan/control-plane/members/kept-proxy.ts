import { manifests, type PlannedHost } from "../layout/index.ts";
import { shellText } from "../../util/index.ts";

const manifest = `${manifests}/kube-apiserver.yaml`;
const proxyVariable = "- name: .*_[Pp][Rr][Oo][Xx][Yy]$";

/** Shell function `keep_proxy COMMAND…`, which has kubeadm keep the proxy variables of the API server. */
export const keepProxy = shellText("hosts/keep-proxy.sh", { variable: proxyVariable.replace("$", "\\$") });

/** Line that reports an API server with a proxy, which then also gets its requests to webhooks and aggregated APIs. */
export function proxyNote({ name }: PlannedHost): string {
  return `! grep -q -- '${proxyVariable}' ${manifest} 2>/dev/null || echo "the API server of ${name} uses the proxy in ${manifest}, also for webhooks and aggregated APIs; if it needs none, remove the variables there" >&2`;
}
