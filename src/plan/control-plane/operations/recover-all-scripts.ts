import {
  adminKubeconfig,
  type ControlPlanePlan,
  nodeSeconds,
  waitForKubeadmLines,
  type PlannedHost,
} from "../layout/index.ts";
import { endSeconds, etcdFunctions, manifests, staticPodFunctions } from "../members/index.ts";
import { recordEnd, RecoveryScripts } from "./recover-scripts.ts";
import { restoreScript } from "./restore-script.ts";
import { lines, prelude } from "../../util/index.ts";

/** Members of the main etcd cluster. */
export const mainOf = ({ etcd }: Pick<ControlPlanePlan, "etcd">) => etcd.filter(({ cluster }) => cluster === "main");

/** The scripts of a recovery for layouts where a host may have several members, or none. */
export class RecoverAllScripts extends RecoveryScripts {
  /** The same for every control-plane component on the host, according to its manifests. */
  stopAll(host: PlannedHost): string {
    const { plan } = this.recovery.context;
    return lines(
      prelude,
      staticPodFunctions,
      `mkdir -p ${this.folder}`,
      waitForKubeadmLines(host),
      `[ ! -e ${this.folder}/restored ] || exit 0`,
      `systemctl is-active --quiet kubelet || systemctl start kubelet >&2 || true`,
      `for file in ${partsOf(plan, host.name)
        .map((part) => `${manifests}/${part}.yaml`)
        .join(" ")}; do [ ! -e "$file" ] || put_away "$(basename "$file" .yaml)" ${this.folder}/manifests; done`,
      `stopped() { ${onEach("closed", portsOf(plan, host.name))}; }`,
      `wait_for ${endSeconds} stopped || fail "etcd or an API server of ${host.name} does not stop; check that its kubelet runs (systemctl status kubelet on ${host.address}), or stop them there manually, and run the same command again"`,
    );
  }

  /** Starts what was stopped on a host. */
  startAll(host: PlannedHost): string {
    const { plan } = this.recovery.context;
    return lines(
      prelude,
      staticPodFunctions,
      waitForKubeadmLines(host),
      `for file in ${this.folder}/manifests/*.yaml; do [ ! -e "$file" ] || mv -f "$file" ${manifests}/; done`,
      `started() { ${onEach("listens", portsOf(plan, host.name, "etcd"))}; }`,
      `wait_for ${nodeSeconds} started || fail "etcd of ${host.name} does not start with the restored data; check its log on ${host.address}"`,
    );
  }

  /** Waits until all members respond. For a host with a member: others have no access to etcd. */
  members(): string {
    return lines(
      prelude,
      etcdFunctions,
      `wait_for ${nodeSeconds} whole || fail "not all etcd members are healthy with the restored data; check their logs"`,
      `standing`,
    );
  }

  /** Waits on the first host until every API server is connected to etcd again, and records the end of the recovery. */
  served(): string {
    const { plan } = this.recovery.context;
    const servers = plan.apiServers.map(({ address, ports }) => `https://${address}:${ports.api}`);
    return lines(
      prelude,
      `ready() { kubectl --kubeconfig ${adminKubeconfig} --server "$1" get --raw /readyz/etcd >/dev/null 2>&1; }`,
      `for server in ${servers.join(" ")}; do wait_for ${nodeSeconds} ready "$server" || fail "the API server at $server cannot connect to etcd; check its log"; done`,
      recordEnd,
    );
  }

  /** The same for every member on a host, as one cluster with the members of all other hosts. */
  restoreAll(host: PlannedHost, summed: boolean): string {
    const all = mainOf(this.recovery.context.plan);
    return restoreScript(
      this.recovery,
      host,
      all.filter((member) => member.host === host.name),
      all,
      summed,
    );
  }
}

/** Names of a host's static pods that belong to the control plane; the load balancer's keep running. */
function partsOf(plan: ControlPlanePlan, host: string): string[] {
  const members = mainOf(plan)
    .filter((member) => member.host === host)
    .map(({ pod }) => pod);
  return [...["kube-scheduler", "kube-controller-manager", "kube-apiserver"].map((name) => `${name}*`), ...members];
}

/** One test for each port; true if there are no ports. */
function onEach(test: "closed" | "listens", ports: readonly number[]): string {
  return ports.length === 0 ? ":" : ports.map((port) => `${test} ${port}`).join(" && ");
}

function portsOf(plan: ControlPlanePlan, host: string, only?: "etcd"): number[] {
  const members = mainOf(plan).filter((member) => member.host === host);
  const servers = only === "etcd" ? [] : plan.apiServers.filter((server) => server.host === host);
  return [...members.map(({ ports }) => ports.client), ...servers.map(({ ports }) => ports.api)];
}
