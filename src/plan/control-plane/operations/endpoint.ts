import {
  adminKubeconfig,
  apiPort,
  type ControlPlanePlan,
  hostDirectory,
  waitForKubeadmLines,
  type PlannedHost,
  rereadKubeconfig,
  type StepContext,
  internalEndpoint,
} from "../layout/index.ts";
import { balancerHost, balancerScript, unusedAddressScript } from "../balancer/index.ts";
import { initDocuments, toYaml } from "../hardening/index.ts";
import {
  hasOwnEvents,
  healthPath,
  type Operation,
  type OperationStep,
  servingCertificateLines,
} from "../members/index.ts";
import { kubeconfigStep, networkScript } from "../steps/index.ts";
import type { ControlPlaneStatus } from "./cluster-state.ts";
import { indent, lines, prelude, putFile, shellText } from "../../util/index.ts";

/** Attempts, a second apart, for a new endpoint to respond: API servers read a changed certificate within a minute. */
const endpointSeconds = 90;

/** The endpoint that a cluster has; undefined if it is that of its plan. */
export function previousEndpoint({ endpoint }: ControlPlanePlan, { hosts }: ControlPlaneStatus): string | undefined {
  return hosts.map(({ facts }) => facts["endpoint"]).find((was) => was !== undefined && was !== endpoint);
}

/** The name or address of an endpoint. */
export const endpointHost = (endpoint: string): string => endpoint.replace(/:\d+$/, "");

/**
 * Gives a running cluster the endpoint of its plan, without a restart of API servers. No host changes to it before all can connect.
 * The `up` that follows writes it into the settings of kubeadm and kube-proxy.
 */
export function endpointOperation(context: StepContext, status: ControlPlaneStatus, previous: string): Operation {
  const { plan } = context;
  const { endpoint, first, hosts } = plan;
  const serving = hosts.filter(({ role }) => role === "control-plane");
  const creators = status.hosts.filter(({ facts }) => facts["endpoint"] !== undefined);
  const readyPath = healthPath("/readyz", hasOwnEvents(plan));
  const steps: OperationStep[] = [
    ...serving.map((host) => ({
      host: host.name,
      what: `adds ${endpointHost(endpoint)} to the certificate of its API server`,
      script: certificateScript(context, host),
    })),
    ...balancerSteps(context, previous),
    ...(endpoint === internalEndpoint ? hosts : []).map((host) => ({
      host: host.name,
      what: `adds ${endpointHost(endpoint)} to /etc/hosts`,
      script: networkScript(context, host),
    })),
    ...hosts.map(({ name }) => ({
      host: name,
      what: `checks that the API responds at ${endpoint}`,
      script: lines(
        prelude,
        shellText("hosts/endpoint-check.sh", { host: name, endpoint, readyPath, seconds: endpointSeconds }),
      ),
    })),
    ...hosts.map((host) => ({
      host: host.name,
      what: "changes its kubeconfigs; pods keep running",
      script: kubeconfigsScript(host, endpoint),
    })),
    {
      host: first.name,
      what: "publishes the endpoint for hosts that join",
      script: lines(
        prelude,
        shellText("hosts/endpoint-publish.sh", { adminKubeconfig, endpoint }),
        ...rereadKubeconfig,
      ),
    },
    // Last: by this record, an interrupted run finds the previous endpoint.
    ...creators.map(({ host }) => ({
      host,
      what: "records the endpoint",
      script: lines(
        prelude,
        `sed 's|^endpoint .*|endpoint ${endpoint}|' ${hostDirectory}/facts.applied | put ${hostDirectory}/facts.applied 644`,
      ),
    })),
  ];
  return {
    title: `change of the endpoint of cluster ${plan.clusterName} from ${previous} to ${endpoint}`,
    undoes: [kubeconfigStep],
    notes: [`Kubeconfigs on other machines keep ${previous}; replace them afterwards.`],
    steps,
  };
}

function certificateScript({ settings, plan, mirror }: StepContext, host: PlannedHost): string {
  const config = `${hostDirectory}/endpoint.yaml`;
  return lines(
    prelude,
    waitForKubeadmLines(host),
    putFile(config, "600", toYaml(initDocuments(settings, plan, mirror, host))),
    ...servingCertificateLines(config),
    `rm -f ${config}`,
  );
}

/** A load balancer on the hosts gets its address, unless another machine has that. */
function balancerSteps(context: StepContext, previous: string): OperationStep[] {
  const { balancer, first, hosts } = context.plan;
  if (balancer === undefined) return [];
  const check = {
    host: first.name,
    what: `checks that no other machine has ${balancer.address}`,
    script: unusedAddressScript(balancer),
  };
  const sharing = hosts.filter((host) => balancerHost(balancer, host) !== undefined);
  return [
    ...(endpointHost(previous) === balancer.address ? [] : [check]),
    ...sharing.map((host) => ({
      host: host.name,
      what: `runs the load balancer at ${balancer.address}`,
      script: balancerScript(context, host),
    })),
  ];
}

/** Controller managers, schedulers and the kubelets of control-plane hosts use the API server of their own host, and stay so. */
function kubeconfigsScript(host: PlannedHost, endpoint: string): string {
  const kubelet = shellText("hosts/kubelet-endpoint.sh", { endpoint });
  if (host.role !== "control-plane") return lines(prelude, waitForKubeadmLines(host), kubelet);
  return lines(
    prelude,
    waitForKubeadmLines(host),
    `for file in ${adminKubeconfig} /etc/kubernetes/super-admin.conf; do`,
    `  [ ! -e "$file" ] || sed 's|^\\( *server: \\).*|\\1https://${endpoint}|' "$file" | put "$file" 600`,
    `done`,
    `if ! grep -q 'server: https://${host.address}:${apiPort}$' /etc/kubernetes/kubelet.conf; then`,
    indent(kubelet),
    `fi`,
  );
}
