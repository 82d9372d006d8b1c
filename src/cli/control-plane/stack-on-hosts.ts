import type { Config } from "../../config/parse.ts";
import type { Kubectl } from "../../engine/kubernetes/kubectl.ts";
import { getItems } from "../../engine/kubernetes/read-objects.ts";
import type { StackOnHosts } from "../../plan/control-plane/index.ts";
import { hostnamesOf, stackIngresses } from "../../plan/ingress/index.ts";
import { classlessClaims } from "../../plan/platform/index.ts";

interface Volume {
  readonly spec: {
    readonly claimRef?: { readonly namespace: string; readonly name: string };
    readonly nodeAffinity?: {
      readonly required: {
        readonly nodeSelectorTerms: readonly {
          readonly matchExpressions?: readonly { readonly key: string; readonly values?: readonly string[] }[];
        }[];
      };
    };
  };
  readonly status?: { readonly phase?: string };
}

/** @param kubectl of the running cluster, which knows the host of each volume */
export async function stackOnHosts(config: Config, kubectl?: Pick<Kubectl, "call">): Promise<StackOnHosts> {
  const { hostPorts, httpPort, httpsPort } = config.ingress.expose;
  const planned =
    config.storage.provisioner === "local-path" ? classlessClaims(config).flatMap(({ claims }) => claims) : [];
  // Without an answer, the plan says that the hosts are not known.
  const live = kubectl ? await getItems<Volume>(kubectl, ["pv", "--request-timeout=5s"]).catch(() => []) : [];
  const placed = live.flatMap(({ spec: { claimRef, nodeAffinity }, status }) => {
    const expressions = nodeAffinity?.required.nodeSelectorTerms.flatMap((term) => term.matchExpressions ?? []) ?? [];
    const [host, another] = expressions.flatMap(({ key, values = [] }) =>
      key === "kubernetes.io/hostname" ? values : [],
    );
    const isLocal = host !== undefined && another === undefined;
    return isLocal && claimRef && status?.phase === "Bound"
      ? [[`${claimRef.namespace}/${claimRef.name}`, host] as const]
      : [];
  });
  const hosts = new Map<string, string>(placed);
  return {
    ingressPorts: hostPorts === true ? [httpPort, httpsPort] : [],
    hostnames: [...new Set(Object.values(stackIngresses(config)).flatMap(hostnamesOf))].sort(),
    volumes: [...new Set([...planned, ...hosts.keys()])].sort().map((claim) => ({ claim, host: hosts.get(claim) })),
  };
}
