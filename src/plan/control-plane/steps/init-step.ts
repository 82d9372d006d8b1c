import {
  adminKubeconfig,
  apiPort,
  type ControlPlanePlan,
  hostDirectory,
  type KubeadmSettings,
  waitForKubeadmLines,
  type StepContext,
} from "../layout/index.ts";
import { balancerAuthorityLines, balancerAfterInitLines, balancerImages } from "../balancer/index.ts";
import {
  apiEndpointLines,
  certificatesConfig,
  etcdDefinitions,
  etcdStepLines,
  firstRunLine,
  foreignDataLines,
  generatedMembers,
  ignorePreflightFlag,
  needsOwnEtcdSetup,
  kubeletScript,
  memberLines,
  proxyNote,
  secondSetLines,
} from "../members/index.ts";
import { startEncryption, firstReads, initDocuments, toYaml } from "../hardening/index.ts";
import { changedAddressLines } from "./changed-address.ts";
import { leftoverLines } from "./joined-role.ts";
import { proxyExports } from "./security-updates.ts";
import { resumedChecks } from "./host-steps.ts";
import { indent, lines, prelude, putFile, shellQuote, shellText } from "../../util/index.ts";

/** Bootstraps the cluster on the first host, resumes an interrupted bootstrap, or applies changed settings. */
export function initScript(context: StepContext): string {
  const { settings, plan, mirror } = context;
  const { first } = plan;
  const config = `${hostDirectory}/init.yaml`;
  const hasOwnDns = settings.imageTags?.coredns !== undefined;
  return lines(
    prelude,
    waitForKubeadmLines(first),
    `export KUBECONFIG=${adminKubeconfig}`,
    putFile(config, "600", toYaml(initDocuments(settings, plan, mirror))),
    putFile(`${hostDirectory}/facts`, "644", factsOf(settings, plan)),
    ...etcdDefinitions(context, first),
    `if [ -e ${hostDirectory}/init.done ]; then`,
    indent(changeLines(context, config)),
    `fi`,
    ...foreignDataLines(plan, first),
    `if [ ! -e ${hostDirectory}/init.started ]; then`,
    ...endpointLines(plan).map((line) => indent(line)),
    `  ${firstRunLine(settings)}`,
    `else`,
    `  resumed=${ignorePreflightFlag(settings, resumedChecks)}`,
    `  for file in admin super-admin kubelet controller-manager scheduler; do`,
    `    conf=/etc/kubernetes/$file.conf`,
    `    [ ! -e "$conf" ] || { kubectl --kubeconfig "$conf" config current-context >/dev/null 2>&1 && grep -q client-key "$conf"; } || mv -f "$conf" "$conf.broken"`,
    `  done`,
    ...(hasOwnDns ? [`  resumed="$resumed --skip-phases=addon/coredns"`] : []),
    `fi`,
    `: > ${hostDirectory}/init.started`,
    certificatesScript(needsOwnEtcdSetup(plan, first) ? certificatesConfig : config),
    startEncryption(context),
    ...balancerAuthorityLines(plan, first),
    ...balancerPullLines(context),
    ...etcdBootstrapLines(context, config),
    `kubeadm init --config ${config} --skip-phases=show-join-command $resumed >&2 || fail "kubeadm init failed on ${first.name} (${first.address}); its output is above, and the next run continues from here"`,
    ...balancerAfterInitLines(plan),
    ...(hasOwnDns ? [missingDnsLine(config)] : []),
    ...proxyRequestLines(settings),
    ...etcdStepLines(context, first, "yes", "last"),
    ...secondSetLines(plan, first),
    ...apiEndpointLines(plan, first),
    `cp ${config} ${hostDirectory}/init.applied`,
    `cp ${hostDirectory}/facts ${hostDirectory}/facts.applied`,
    `: > ${hostDirectory}/init.done`,
  );
}

/**
 * The same for a step that an engine has recorded: the cluster exists, so a machine without any of its files is a
 * different one. Bootstrapping there would create a second cluster with the same name.
 */
export function changeScript(context: StepContext): string {
  const { first } = context.plan;
  return lines(
    `[ -e ${hostDirectory}/init.started ] || { echo "quorum:controlPlane.hosts.${first.name}.address is ${first.address}, but the cluster was not begun on that machine; set the address back, or bring the cluster back with 'npx quorum control-plane recover'" >&2; exit 1; }`,
    initScript(context),
  );
}

/** Prints the administrator's kubeconfig. Never run again by a change of another step, so that it stays known at preview. */
export const kubeconfigScript = `cat ${adminKubeconfig}`;

/**
 * Recorded for a cluster without a cloud provider, and assumed for one that was bootstrapped before this was recorded.
 */
const noProvider = "none";

/** Assumed location of etcd in a cluster that was bootstrapped before this was recorded. */
const onControlPlane = "control-plane hosts";

function etcdLocation({ etcd, etcdHosts }: ControlPlanePlan): string {
  const own = etcd.some(({ cluster, host }) => cluster === "main" && etcdHosts.some(({ name }) => name === host));
  return own ? "own hosts" : onControlPlane;
}

/** Settings that cannot change in a running cluster; they are compared line by line. */
export function factsOf(settings: KubeadmSettings, plan: ControlPlanePlan): string {
  return lines(
    `etcd ${etcdLocation(plan)}`,
    `clusterName ${plan.clusterName}`,
    `kubernetesVersion ${plan.kubernetesVersion}`,
    `endpoint ${plan.endpoint}`,
    `network.podSubnet ${settings.network.podSubnet}`,
    `network.serviceSubnet ${settings.network.serviceSubnet}`,
    `cloudProvider ${settings.cloudProvider ?? noProvider}`,
  );
}

/** Lines that refuse to bootstrap a cluster if one of its API servers responds. */
export function endpointLines(plan: ControlPlanePlan): string[] {
  return otherEndpoints(plan).map(
    (endpoint) =>
      `if timeout 5 openssl s_client -connect ${endpoint} </dev/null >/dev/null 2>&1; then fail "quorum:controlPlane.firstHost is ${plan.first.name}, but an API server responds at ${endpoint} and a second cluster must not be created; set firstHost to the host that created the cluster"; fi`,
  );
}

/**
 * kubeadm pulls only its own images ahead, and gives the endpoint one minute to respond. The kubelet takes over a pull that fails here, or
 * takes longer.
 */
function balancerPullLines({ settings, mirror, images = {} }: StepContext): string[] {
  if (settings.local) return [];
  const proxy = mirror === undefined ? proxyExports(settings) : "";
  const pull = "timeout 900 ctr -n k8s.io images pull --hosts-dir /etc/containerd/certs.d";
  return balancerImages(settings.balancer)
    .flatMap((name) => images[name] ?? [])
    .map((image) => `(${proxy}${pull} ${shellQuote(image)}) </dev/null >/dev/null 2>&1 || true`);
}

/** Lines that bootstrap quorum's own etcd before kubeadm, under a kubelet that is still waiting for its API server. */
function etcdBootstrapLines(context: StepContext, config: string): string[] {
  const { settings, plan } = context;
  const { first } = plan;
  if (generatedMembers(plan, first.name).length === 0) return etcdStepLines(context, first, "no");
  // Members on hosts that join later do not respond yet.
  const later = plan.etcd.some(({ host, cluster }) => cluster === "main" && host !== first.name);
  const unreached = plan.etcdMode === "external" && later ? ",ExternalEtcdVersion" : "";
  return [
    `kubeadm init phase kubeconfig all --config ${config} >&2`,
    `kubeadm init phase kubelet-start --config ${config} >&2`,
    ...etcdStepLines(context, first, "no", "first"),
    `resumed=${ignorePreflightFlag(settings, `${resumedChecks}${unreached}`)}`,
  ];
}

function otherEndpoints(plan: ControlPlanePlan): string[] {
  const others = plan.hosts.filter((host) => host.role === "control-plane" && host.name !== plan.first.name);
  const own = `${plan.first.address}:${apiPort}`;
  return [...new Set([plan.endpoint, ...others.map((host) => `${host.address}:${apiPort}`)])].filter(
    (endpoint) => endpoint !== own,
  );
}

/** Script that generates missing certificates with kubeadm. */
export function certificatesScript(config: string): string {
  return shellText("hosts/certificates.sh", { config, hostFolder: hostDirectory });
}

/** kubeadm fails on a running CoreDNS that is newer than it knows, so one with its own tag is only applied again if its image changes. */
function addonLines({ imageTags }: KubeadmSettings, config: string): string[] {
  const apply = (addon: string) => `keep_proxy kubeadm init phase addon ${addon} --config ${config} >&2`;
  if (imageTags?.coredns === undefined) return [apply("all")];
  return [
    `dns() { grep -A 2 '^dns:' "$1" || true; }`,
    `[ "$(dns ${config})" = "$(dns ${hostDirectory}/init.applied)" ] || ${apply("coredns")}`,
    apply("kube-proxy"),
  ];
}

/** The same after an interrupted `kubeadm init` and in a recovery: only the running API server can tell whether the data has CoreDNS. */
function missingDnsLine(config: string): string {
  const service = "kubectl -n kube-system get service kube-dns --ignore-not-found -o name";
  return `found=$(${service}); [ -n "$found" ] || kubeadm init phase addon coredns --config ${config} >&2`;
}

/**
 * Without a request, kube-proxy gets almost no CPU on a busy node, and sends connections to pods that have stopped. kubeadm has no setting
 * for it, and removes it whenever it writes the DaemonSet.
 */
function proxyRequestLines({ kubeProxyCpuMillis }: KubeadmSettings): string[] {
  if (kubeProxyCpuMillis === undefined) return [];
  return [
    `found=$(kubectl -n kube-system get daemonset kube-proxy --ignore-not-found -o jsonpath='{.metadata.name}{.spec..requests.cpu}')`,
    `[ "$found" != kube-proxy ] || kubectl -n kube-system set resources daemonset kube-proxy --requests=cpu=${kubeProxyCpuMillis}m >&2`,
  ];
}

function changeLines(context: StepContext, config: string): string {
  const { settings, plan } = context;
  const proxyVersion = `kubectl -n kube-system get configmap kube-proxy -o jsonpath='{.metadata.resourceVersion}'`;
  return lines(
    // If no key sets the endpoint, this address is the endpoint too.
    ...changedAddressLines(plan),
    shellText("hosts/facts.sh", { hostFolder: hostDirectory, onControlPlane, noProvider }),
    ...leftoverLines(plan, plan.first),
    proxyNote(plan.first),
    firstReads(context),
    // kubeadm's configuration does not contain most settings of members that kubeadm does not create.
    ...etcdStepLines(context, plan.first, "yes"),
    `if ! cmp -s ${config} ${hostDirectory}/init.applied; then`,
    ...[
      ...memberLines(settings, plan.first, config),
      ...secondSetLines(plan, plan.first),
      ...apiEndpointLines(plan, plan.first),
      // Only settings that are verified here are passed to hosts that join.
      `kubeadm init phase upload-config all --config ${config} >&2`,
      `was=$(${proxyVersion})`,
      ...addonLines(settings, config),
      `[ "$was" = "$(${proxyVersion})" ] || kubectl -n kube-system rollout restart daemonset/kube-proxy >&2`,
      `cp ${config} ${hostDirectory}/init.applied`,
    ].map((line) => indent(line)),
    `fi`,
    ...proxyRequestLines(settings),
    // kubeadm's file does not contain this host's own settings.
    kubeletScript(settings, plan.first),
    `exit 0`,
  );
}
