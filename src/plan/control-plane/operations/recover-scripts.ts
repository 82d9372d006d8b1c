import { encryptionDirectory, initDocuments, toYaml } from "../hardening/index.ts";
import {
  adminKubeconfig,
  apiPort,
  hostDirectory,
  nodeSeconds,
  waitForKubeadmLines,
  pki,
  type PlannedHost,
} from "../layout/index.ts";
import {
  endSeconds,
  etcdClientPort,
  etcdData,
  etcdFunctions,
  etcdUtility,
  manifests,
  recoveries,
  recoveryCopies,
  staticPodFunctions,
} from "../members/index.ts";
import { hostScripts, initScript } from "../steps/index.ts";
import { copyOf, type Recovery, seenRevision } from "./recovery.ts";
import { kubeletCredentialLines } from "./renew.ts";
import { machinesOf } from "./replace.ts";
import { restoreScript } from "./restore-script.ts";
import { lines, prelude, putFile, shellQuote, shellText } from "../../util/index.ts";

/** Credentials that make a kubeadm host part of a cluster. */
const credentials = ["admin", "super-admin", "kubelet", "bootstrap-kubelet", "controller-manager", "scheduler"].map(
  (name) => `/etc/kubernetes/${name}.conf`,
);
const kubeletState = ["config.yaml", "kubeadm-flags.env", "pki"].map((name) => `/var/lib/kubelet/${name}`);

/** The scripts of one recovery. Each can be run again after an interruption at any point. */
export class RecoveryScripts {
  protected readonly recovery: Recovery;
  protected readonly folder: string;
  /** Path on the first host for the files that were backed up with a snapshot. */
  readonly keptFile: string;

  constructor(recovery: Recovery) {
    this.recovery = recovery;
    this.folder = `${recoveries}/${recovery.id}`;
    this.keptFile = `${recoveryCopies}/${recovery.id}.kept.tar`;
  }

  begin(): string {
    const { context } = this.recovery;
    const { first } = context.plan;
    const steps = hostScripts(context);
    const begins = steps.findIndex(({ name }) => name === `${first.name}-init`);
    const checks = steps.slice(0, begins).filter(({ host, input }) => host === first && input === undefined);
    return lines(
      prelude,
      `recovers=yes`,
      ...checks.map(({ name, script }) =>
        name === `${first.name}-balancer` ? unlessServing(`(\n${script})`) : `(\n${script})`,
      ),
      this.note(),
      // It names the image of etcd, which has the etcdutl that restores the data before `kubeadm init`.
      putFile(
        `${this.folder}/kubeadm.yaml`,
        "600",
        toYaml(initDocuments(context.settings, context.plan, context.mirror)),
      ),
    );
  }

  /** Records for the next run that a recovery is in progress. */
  note(): string {
    const { id, source } = this.recovery;
    const shown = source === undefined ? "" : source.kind === "survivor" ? `the data of ${source.host}` : source.shown;
    return lines(
      prelude,
      `mkdir -p ${this.folder} ${recoveryCopies}`,
      `[ -e ${this.folder}/seen ] || echo ${seenRevision(this.recovery)} | put ${this.folder}/seen 644`,
      ...(source === undefined ? [] : [putFile(`${recoveries}/under-way`, "644", `${id} ${shown}`)]),
    );
  }

  /** Stops etcd and its clients. Does nothing if this recovery is already past this step. */
  stop(host: PlannedHost): string {
    return lines(
      prelude,
      staticPodFunctions,
      `mkdir -p ${this.folder}`,
      waitForKubeadmLines(host),
      `[ ! -e ${this.folder}/restored ] && [ ! -e ${this.folder}/aside ] || exit 0`,
      // A kubelet that is not running stops no pods.
      `[ ! -e /var/lib/kubelet/config.yaml ] || systemctl is-active --quiet kubelet || systemctl start kubelet >&2 || true`,
      `for part in kube-scheduler kube-controller-manager kube-apiserver etcd; do put_away $part ${this.folder}/manifests; done`,
      `stopped() { closed ${etcdClientPort} && closed ${apiPort}; }`,
      `wait_for ${endSeconds} stopped || fail "etcd or the API server of ${host.name} does not stop; check that its kubelet runs (systemctl status kubelet on ${host.address}), or stop them there manually, and run the same command again"`,
    );
  }

  copy(name: string): string {
    const { plan } = this.recovery.context;
    const host = machinesOf(plan).find((each) => each.name === name) ?? plan.first;
    const file = copyOf(this.recovery);
    return lines(
      prelude,
      waitForKubeadmLines(host),
      etcdUtility,
      `mkdir -p ${recoveryCopies}`,
      // etcd is stopped, so nothing writes to the file under its other name.
      `if [ ! -e ${file} ]; then rm -f ${file}.new; ln ${etcdData}/member/snap/db ${file}.new 2>/dev/null || cp ${etcdData}/member/snap/db ${file}.new; mv -f ${file}.new ${file}; fi`,
      `etcd_utl snapshot status ${file} -w table >&2 || fail "the data of ${name} cannot be read; use a snapshot: --from FILE"`,
    );
  }

  /** Restores the files that a snapshot is useless without. Existing files of the same cluster are kept. */
  putBack(): string {
    return lines(
      prelude,
      waitForKubeadmLines(this.recovery.context.plan.first),
      shellText("hosts/put-back.sh", {
        folder: this.folder,
        archive: this.keptFile,
        encryption: encryptionDirectory,
        own: [pki, ...credentials, ...kubeletState, encryptionDirectory].join(" "),
      }),
    );
  }

  restore(summed: boolean): string {
    const { first, etcd } = this.recovery.context.plan;
    const own = etcd.filter(({ host, cluster }) => host === first.name && cluster === "main").slice(0, 1);
    return restoreScript(this.recovery, first, own, own, summed);
  }

  /** `kubeadm init`, which reuses existing parts of a cluster: CAs, data, kubelet. */
  start(): string {
    const { context } = this.recovery;
    const { first } = context.plan;
    const config = `${hostDirectory}/init.yaml`;
    return lines(
      prelude,
      waitForKubeadmLines(first),
      `if [ ! -e ${this.folder}/begun ]; then`,
      `  rm -f ${hostDirectory}/init.done`,
      `  : > ${hostDirectory}/init.started`,
      `  if [ -e ${config} ] && [ -e ${pki}/etcd/server.crt ] && ! openssl x509 -checkend 3600 -noout -in ${pki}/etcd/server.crt >/dev/null 2>&1; then`,
      `    kubeadm certs renew all --config ${config} >&2 || fail "kubeadm could not renew the certificates of ${first.name}; its output is above"`,
      ...kubeletCredentialLines(first, config).map((line) => `    ${line}`),
      `  fi`,
      `  : > ${this.folder}/begun`,
      `fi`,
      `exec 8>&-`,
      `(`,
      initScript(context),
      `)`,
      etcdFunctions,
      `well() { answers https://127.0.0.1:${etcdClientPort}; }`,
      `wait_for ${nodeSeconds} well || fail "etcd of ${first.name} is not healthy with the restored data; check its log on ${first.address}"`,
      `standing`,
    );
  }

  /** Resets a host to a machine that has never been in the cluster; its previous files are moved aside. */
  setAside(host: PlannedHost): string {
    const { folder } = this;
    return lines(
      prelude,
      staticPodFunctions,
      `mkdir -p ${folder}`,
      waitForKubeadmLines(host),
      shellText("hosts/host-set-aside.sh", {
        folder,
        hostFolder: hostDirectory,
        id: this.recovery.id,
        forgetSteps,
        own: [pki, manifests, ...credentials, ...kubeletState].join(" "),
      }),
    );
  }

  forget(): string {
    const { plan } = this.recovery.context;
    const others = plan.hosts.filter(({ role, name }) => role === "control-plane" && name !== plan.first.name);
    return lines(
      prelude,
      ...others.map(
        ({ name }) =>
          `kubectl --kubeconfig ${adminKubeconfig} delete node ${shellQuote(name)} --ignore-not-found --timeout=60s >&2`,
      ),
    );
  }

  end(): string {
    return lines(prelude, etcdFunctions, `standing`, recordEnd);
  }
}

/**
 * A host that has been in the cluster has its load balancer, which may itself wait for the quorum: kube-vip has no
 * address without one. A new machine gets its files, and waits for nothing.
 */
function unlessServing(script: string): string {
  return `if [ ! -e ${hostDirectory}/init.done ] && [ ! -e ${hostDirectory}/join.done ]; then\n${script}\nfi`;
}

/** Makes `up` rerun each of its steps, which only do what is missing. */
export const forgetSteps = `rm -f /var/lib/quorum/steps/*.sha256`;

/** Records that the data are restored, and that only `up` is left: a rerun continues there. */
export const recordEnd = [forgetSteps, `: > ${recoveries}/joining`, `rm -f ${recoveries}/under-way`].join("\n");
