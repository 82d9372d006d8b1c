import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { openSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { namespaceFile } from "../../src/local/network.ts";
import { ensureDir } from "../../src/system/paths.ts";
import { binaryPath, ensurePart, goProgram, partDirectory } from "../../src/local/toolchain/index.ts";
import { run } from "../../src/system/run.ts";
import type { OwnHosts } from "../../test/e2e/support/own-hosts.ts";
import { eventually } from "../../test/e2e/support/quorum.ts";
import { benchDir } from "./bench-paths.ts";
import { kubeletPort, nodeAddress, nodeName, nodeSubnet } from "./simulated-addresses.ts";
import { kubeletPages } from "./simulated-pages.ts";

/** Deployments per node, and pods per Deployment. */
const deploymentsPerNode = 6;
const podsPerDeployment = 5;
export const podsPerNode = deploymentsPerNode * podsPerDeployment;

/** Namespace of the simulated pods. */
export const namespace = "load";
const label = { type: "kwok" };
const kwokPort = 10_247;
/** kwok's default stages for nodes and pods: they are ready immediately, until they are deleted. */
const stages = [
  "node/fast/node-initialize",
  "node/heartbeat-with-lease/node-heartbeat-with-lease",
  ...["pod-ready", "pod-complete", "pod-delete"].map((name) => `pod/fast/${name}`),
];

/**
 * Nodes that kwok simulates in a cluster of one local host: API objects whose pods do not run, each with a kubelet that responds to
 * Prometheus and metrics-server. Per-node agents run only once, on the host, and the simulated nodes' addresses are routed to them.
 */
export class SimulatedNodes {
  readonly #own: OwnHosts;
  readonly #host: string;
  readonly #folder = ensureDir(join(benchDir, "nodes"));
  readonly #programs: ChildProcess[] = [];
  #count = 0;

  private constructor(own: OwnHosts) {
    this.#own = own;
    this.#host = own.hosts[0]?.name ?? "";
  }

  static async start(own: OwnHosts, log: (line: string) => void): Promise<SimulatedNodes> {
    const nodes = new SimulatedNodes(own);
    await ensurePart("kwok", log);
    await own.ssh(nodes.#host, `ip route add local ${nodeSubnet} dev lo`);
    await own.kubectl(["create", "namespace", namespace]);
    const config = await nodes.#writeConfig();
    const certificate = await nodes.#makeCertificate();
    nodes.#begin("kwok", binaryPath("kwok", "kwok"), [
      `--kubeconfig=${own.kubeconfig}`,
      `--config=${config}`,
      `--manage-nodes-with-label-selector=type=${label.type}`,
      `--node-port=${kubeletPort}`,
      "--node-lease-duration-seconds=40",
      `--server-address=127.0.0.1:${kwokPort}`,
    ]);
    const kubelets = join(import.meta.dirname, "simulated-kubelets.ts");
    nodes.#begin("kubelets", process.execPath, [kubelets, `http://127.0.0.1:${kwokPort}`, ...certificate]);
    return nodes;
  }

  /** Starts a process in the host's network. It stops with this one at the latest. */
  #begin(name: string, program: string, args: readonly string[]): void {
    const output = openSync(join(this.#folder, `${name}.log`), "w");
    const within = [`--net=${namespaceFile(this.#host)}`, "setpriv", "--pdeathsig", "KILL", program, ...args];
    this.#programs.push(spawn("nsenter", within, { stdio: ["ignore", output, output] }));
  }

  async #writeConfig(): Promise<string> {
    const list = ["list", "-m", "-f", "{{.Dir}}", "sigs.k8s.io/kwok"];
    const source = (await run(goProgram(), list, { cwd: partDirectory("kwok") })).trim();
    const documents = [
      ...stages.map((stage) => readFileSync(join(source, "kustomize", "stage", `${stage}.yaml`), "utf8")),
      // A kubelet reports pod metrics only some time after the pods have started.
      stringify(await eventually("the host's kubelet reports the cluster's DNS", 300, () => this.#pages())),
    ];
    const file = join(this.#folder, "kwok.yaml");
    writeFileSync(file, documents.join("\n---\n"));
    return file;
  }

  async #pages(): Promise<object> {
    const query = (path: string) => this.#own.kubectl(["get", "--raw", `/api/v1/nodes/${this.#host}/proxy/${path}`]);
    const name = "jsonpath={.items[0].metadata.name}";
    const dns = await this.#own.kubectl(["get", "pods", "-n", "kube-system", "-l", "k8s-app=kube-dns", "-o", name]);
    return kubeletPages({ metrics: await query("metrics"), cadvisor: await query("metrics/cadvisor") }, dns);
  }

  /** Creates a self-signed certificate, as a kubelet does. */
  async #makeCertificate(): Promise<string[]> {
    const [key, certificate] = ["kubelet.key", "kubelet.crt"].map((name) => join(this.#folder, name)) as [
      string,
      string,
    ];
    const kind = ["-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:prime256v1", "-nodes", "-days", "30"];
    await run("openssl", ["req", ...kind, "-subj", "/CN=kubelet", "-keyout", key, "-out", certificate]);
    return [key, certificate];
  }

  /** Adds nodes up to `count`, and waits until all of their pods are running. */
  async grow(count: number): Promise<void> {
    const added = Array.from({ length: count - this.#count }, (_, index) => this.#count + index + 1);
    const items = [...added.map(nodeObject), ...added.flatMap(deploymentObjects)];
    await this.#own.kubectl(["create", "-f", "-"], JSON.stringify({ apiVersion: "v1", kind: "List", items }));
    this.#count = count;
    const running = ["get", "pods", "-n", namespace, "--field-selector=status.phase=Running", "-o", "name"];
    await eventually(`${count * podsPerNode} pods run on ${count} simulated nodes`, 600, async () =>
      (await this.#own.kubectl(running)).trim().split("\n").length === count * podsPerNode ? true : undefined,
    );
  }

  /** Makes the DaemonSet pods of the real host respond for those on simulated nodes. To be called again after each `up`. */
  async answerForAgents(agents: string, port: number, exporterPort: number): Promise<void> {
    const path = "jsonpath={.items[0].status.podIP}";
    const onHost = ["--field-selector", `spec.nodeName=${this.#host}`, "-o", path];
    const agent = await this.#own.kubectl(["get", "pods", "-n", agents, "-l", "app=otel-agent", ...onHost]);
    const range = await this.#own.kubectl(["get", "node", this.#host, "-o", "jsonpath={.spec.podCIDR}"]);
    const [address = ""] = this.#own.hosts.map((host) => host.address);
    const chain = "SIMULATED";
    const to = (target: string, at: number) => `-p tcp --dport ${at} -j DNAT --to-destination ${target}:${at}`;
    await this.#own.ssh(
      this.#host,
      [
        "set -e",
        `iptables -w -t nat -N ${chain} 2>/dev/null && iptables -w -t nat -I PREROUTING -j ${chain} || iptables -w -t nat -F ${chain}`,
        `iptables -w -t nat -A ${chain} -d ${range} -j RETURN`,
        `iptables -w -t nat -A ${chain} -d ${nodeSubnet} ${to(address, exporterPort)}`,
        `iptables -w -t nat -A ${chain} ${to(agent, port)}`,
      ].join("\n"),
    );
  }

  async stop(): Promise<void> {
    for (const program of this.#programs.splice(0)) {
      if (program.exitCode !== null || program.signalCode !== null) continue;
      const exited = once(program, "exit");
      program.kill("SIGKILL");
      await exited;
    }
  }
}

function nodeObject(index: number): object {
  const name = nodeName(index);
  const size = { cpu: "8", memory: "32Gi", pods: "110", "ephemeral-storage": "100Gi" };
  return {
    apiVersion: "v1",
    kind: "Node",
    metadata: {
      name,
      labels: {
        ...label,
        "kubernetes.io/hostname": name,
        "kubernetes.io/os": "linux",
        "kubernetes.io/arch": "amd64",
      },
    },
    // The taint keeps real workloads off this node.
    spec: { taints: [{ key: "kwok.x-k8s.io/node", value: "fake", effect: "NoSchedule" }] },
    status: {
      addresses: [
        { type: "InternalIP", address: nodeAddress(index) },
        { type: "Hostname", address: name },
      ],
      capacity: size,
      allocatable: size,
    },
  };
}

function deploymentObjects(index: number): object[] {
  const node = nodeName(index);
  return Array.from({ length: deploymentsPerNode }, (_, which) => {
    const name = `app-${index}-${which}`;
    const labels = { app: name };
    return {
      apiVersion: "apps/v1",
      kind: "Deployment",
      metadata: { name, namespace, labels },
      spec: {
        replicas: podsPerDeployment,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: {
            nodeSelector: { "kubernetes.io/hostname": node },
            tolerations: [{ key: "kwok.x-k8s.io/node", operator: "Exists" }],
            containers: [
              {
                name: "app",
                image: "registry.example.com/app:1.0.0",
                ports: [{ containerPort: 8080 }],
                resources: { requests: { cpu: "100m", memory: "128Mi" }, limits: { cpu: "1", memory: "256Mi" } },
              },
            ],
          },
        },
      },
    };
  });
}
