import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { controlPlaneImages } from "../../../src/plan/images/images.ts";
import type { EngineName } from "../../../src/engine/choose-engine.ts";
import { runProcess } from "../../../src/system/process.ts";
import { ensureLocal } from "../../../src/local/cluster.ts";
import { gatewayOf, type LocalHost, removeHost, sshKeyFile, startHost, stopHost } from "../../../src/local/hosts.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { hostsOf, type OwnHostsOptions, refuseTakenAddresses, serviceSubnetOf, stackText } from "./own-hosts-file.ts";
import { type CommandResult, quorum, succeed } from "./quorum.ts";
import { ConstantWriter, type WriterOptions } from "./writer.ts";
import { stateDir } from "../../../src/system/paths.ts";

export type { OwnHostsOptions } from "./own-hosts-file.ts";

/** A separate cluster on local hosts, next to stack dev. The hosts have no Kubernetes at first; `up` creates the cluster. */
export class OwnHosts {
  readonly name: string;
  /** Where `up` puts the kubeconfig. */
  readonly kubeconfig: string;
  /** The engine for subsequent commands. */
  engine: EngineName = "direct";
  readonly #writers: ConstantWriter[] = [];
  /**
   * Every host that the test has had, by name: those removed from the file are still queried, and deleted at the end.
   */
  readonly #every = new Map<string, LocalHost>();
  #options: OwnHostsOptions;

  private constructor(options: OwnHostsOptions) {
    this.#options = options;
    this.#remember();
    this.name = options.name;
    this.kubeconfig = join(stateDir, `${options.name}.kubeconfig`);
  }

  /** Creates new hosts without Kubernetes. @throws naming what this machine is missing */
  static async make(options: OwnHostsOptions, log: (line: string) => void = () => undefined): Promise<OwnHosts> {
    const own = new OwnHosts(options);
    await own.remove();
    refuseTakenAddresses(own.hosts);
    try {
      const needs = {
        stack: options.name,
        hosts: own.hosts,
        serviceSubnet: serviceSubnetOf(options),
        images: [...controlPlaneImages, ...(options.images ?? [])],
        ports: [],
      };
      await ensureLocal(needs, log);
      return own;
    } catch (error) {
      await own.remove();
      throw error;
    }
  }

  get hosts(): LocalHost[] {
    return hostsOf(this.#options);
  }

  /** Changes the stack's settings for the next command; omitted fields stay the same. */
  change(options: Partial<Omit<OwnHostsOptions, "name">>): void {
    this.#options = { ...this.#options, ...options };
    this.#remember();
  }

  #remember(): void {
    for (const host of this.hosts) this.#every.set(host.name, host);
  }

  /** Includes the hosts that were removed from the file. */
  get everyHost(): LocalHost[] {
    return [...this.#every.values()];
  }

  /** Creates the hosts that `change` added, without Kubernetes. */
  async addHosts(): Promise<void> {
    for (const { name } of this.hosts) await this.start(name);
  }

  /** The stack's file, as the next command reads it. */
  stackFile(): string {
    const file = join(stateDir, `test-own-${this.name}.yaml`);
    writeFileSync(file, stackText(this.#options));
    return file;
  }

  /** The arguments that select this stack. */
  flags(): string[] {
    return ["--stack", this.name, "--config-file", this.stackFile(), "--engine", this.engine];
  }

  /** Deploys the stack. @throws with its output if it fails */
  async up(): Promise<CommandResult> {
    return succeed(["up", ...this.flags()]);
  }

  async tryUp(): Promise<CommandResult> {
    return quorum(["up", ...this.flags()]);
  }

  /** Runs an operation, such as `operate("replace", "a")`. @throws with its output if it fails */
  async operate(...words: string[]): Promise<CommandResult> {
    return succeed(["control-plane", ...words, ...this.flags()]);
  }

  async tryOperate(...words: string[]): Promise<CommandResult> {
    return quorum(["control-plane", ...words, ...this.flags()]);
  }

  #host(name: string): LocalHost {
    const host = this.#every.get(name);
    if (host === undefined) throw new Error(`${this.name} has no host ${name}`);
    return host;
  }

  /** Cuts the host's power and its link, so that the others receive nothing more from it; its disks are kept. */
  async kill(name: string): Promise<void> {
    await stopHost(this.#host(name).name);
  }

  /** Powers on a killed host. */
  async start(name: string): Promise<void> {
    const network = { gateway: gatewayOf(this.hosts), serviceSubnet: serviceSubnetOf(this.#options) };
    await startHost(this.#host(name), this.hosts, network);
  }

  /** Creates a new machine with the same name and address, and empty disks. The engine still has the old host key. */
  async remake(name: string): Promise<void> {
    await removeHost(this.#host(name).name);
    await this.start(name);
  }

  /** Runs a bash script on a host. */
  async trySsh(name: string, script: string): Promise<CommandResult> {
    const startedAt = performance.now();
    const options = ["BatchMode=yes", "ConnectTimeout=5", "StrictHostKeyChecking=no", "UserKnownHostsFile=/dev/null"];
    const ended = await runProcess(
      "ssh",
      [
        ...["-T", "-i", sshKeyFile, ...[...options, "LogLevel=ERROR"].flatMap((option) => ["-o", option])],
        ...[`root@${this.#host(name).address}`, "bash -s"],
      ],
      { input: script },
    );
    return { ...ended, seconds: (performance.now() - startedAt) / 1000 };
  }

  /** Runs a bash script on a host and returns its output. @throws with its output if it fails */
  async ssh(name: string, script: string): Promise<string> {
    const { code, stdout, stderr } = await this.trySsh(name, script);
    if (code !== 0) throw new Error(`on ${name} a script ended with ${code}\n${script}\n${stdout}\n${stderr}`);
    return stdout;
  }

  async tryKubectl(args: readonly string[], input = ""): Promise<CommandResult> {
    const startedAt = performance.now();
    const kubectl = binaryPath("kubernetes", "kubectl");
    const cache = ["--cache-dir", join(stateDir, "kube-cache")];
    const ended = await runProcess(kubectl, ["--kubeconfig", this.kubeconfig, ...cache, ...args], { input });
    return { ...ended, seconds: (performance.now() - startedAt) / 1000 };
  }

  async kubectl(args: readonly string[], input = ""): Promise<string> {
    const ended = await this.tryKubectl(args, input);
    if (ended.code !== 0) throw new Error(`kubectl ${args.join(" ")} ended with ${ended.code}\n${ended.stderr}`);
    return ended.stdout;
  }

  /** etcdctl on a host, against its own member. */
  async etcdctl(name: string, args: string): Promise<string> {
    const pki = "/etc/kubernetes/pki/etcd";
    const identity = `--cacert ${pki}/ca.crt --cert ${pki}/server.crt --key ${pki}/server.key`;
    return this.ssh(name, `etcdctl --endpoints https://127.0.0.1:2379 ${identity} ${args}`);
  }

  /** The host of etcd's leader, and the other hosts with a member. @param asked a host that is up */
  async members(asked: string): Promise<{ leader: string; followers: string[] }> {
    const answer = await this.etcdctl(asked, "endpoint status --cluster --write-out json");
    const found = JSON.parse(answer) as {
      Endpoint: string;
      Status: { header: { member_id: number }; leader: number };
    }[];
    const nameOf = (endpoint: string) =>
      this.hosts.find(({ address }) => endpoint.includes(`//${address}:`))?.name ?? endpoint;
    const leads = found.find(({ Status: { header, leader } }) => header.member_id === leader);
    if (leads === undefined) throw new Error(`no etcd member of ${this.name} leads`);
    const others = found.filter((member) => member !== leads);
    return { leader: nameOf(leads.Endpoint), followers: others.map(({ Endpoint }) => nameOf(Endpoint)) };
  }

  /** Starts constant writes through the stack's endpoint; they stop at the latest when the hosts are removed. */
  async write(options: Partial<WriterOptions> = {}): Promise<ConstantWriter> {
    const writer = await ConstantWriter.start({ kubeconfig: this.kubeconfig, ...options });
    this.#writers.push(writer);
    return writer;
  }

  /** Removes the hosts and all files of the stack. Can be repeated, also for hosts that do not exist. */
  async remove(): Promise<void> {
    for (const writer of this.#writers.splice(0)) await writer.stop();
    for (const { name } of this.everyHost) await removeHost(name);
    for (const file of [`${this.name}.kubeconfig`, `${this.name}.unavailable.json`, `test-own-${this.name}.yaml`])
      rmSync(join(stateDir, file), { force: true });
  }
}

/** Creates hosts, runs a test on them, and removes them, even if the test fails. */
export async function withOwnHosts<Answer>(
  options: OwnHostsOptions,
  story: (own: OwnHosts) => Promise<Answer>,
  log?: (line: string) => void,
): Promise<Answer> {
  const own = await OwnHosts.make(options, log);
  try {
    return await story(own);
  } finally {
    await own.remove();
  }
}
