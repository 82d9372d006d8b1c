import { existsSync } from "node:fs";
import { checkedVariable } from "../../config/runner.ts";
import { serviceState, stopService } from "../../local/background-service.ts";
import { dockerHost } from "../../local/tools.ts";
import type { Engine, Outputs, UpOptions } from "../engine.ts";
import { stackAccess } from "../kubernetes/cluster-access.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import { renderObjects } from "../session/render-program.ts";
import { enforce, evaluateRender } from "../session/enforce-policy.ts";
import type { Stack } from "../stack-file/load-stack.ts";
import type { Target } from "../targets.ts";
import { openPulumi, type Pulumi } from "./pulumi-cli.ts";
import { type Guarded, guardStack } from "./pulumi-guards.ts";
import type { PulumiSettings } from "./pulumi-stack.ts";
import { listKubectlFields } from "./pulumi-kubectl-fields.ts";

export interface PulumiEngineSettings extends Omit<PulumiSettings, "stack" | "readOnly" | "guard" | "env"> {
  readonly stack: Stack;
  /** @default the whole stack */
  readonly targets?: readonly Target[] | undefined;
}

/** Runs the program with the Pulumi CLI, and adds the checks that the direct engine has built in. */
export class PulumiEngine implements Engine {
  readonly #settings: PulumiEngineSettings;

  constructor(settings: PulumiEngineSettings) {
    this.#settings = settings;
  }

  async up({ mirrorImages, beforeHostSteps, ready, onRollout }: UpOptions): Promise<{ outputs: Outputs }> {
    const { targets } = this.#settings;
    await ready;
    await mirrorImages();
    await this.#enforcePolicy();
    const cli = await this.#open({ env: await this.#dockerEnv(), onRollout });
    if (targets === undefined) await beforeHostSteps();
    return { outputs: await cli.up(targets) };
  }

  async preview(json: boolean, expectsNoChange = false): Promise<undefined> {
    await this.#enforcePolicy();
    // A Docker daemon that is started only for this preview is stopped afterwards.
    const hadDocker = serviceState("docker") === "running";
    try {
      const cli = await this.#open({ env: await this.#dockerEnv(), readOnly: true });
      await cli.preview(json, this.#settings.targets, expectsNoChange);
    } finally {
      if (!hadDocker) await stopService("docker");
    }
  }

  async outputs(showsSecrets: boolean): Promise<Outputs> {
    return (await this.#open({ readOnly: true })).outputs(showsSecrets);
  }

  async down(): Promise<void> {
    const cli = await this.#open({ env: await this.#dockerEnv() });
    await cli.down();
  }

  /** For changes of the CLI's state, which run neither the program nor a provider. */
  openState(): Promise<Pick<Pulumi, "forget" | "release">> {
    return this.#open({});
  }

  #open(options: Pick<PulumiSettings, "env" | "readOnly" | "onRollout">): Promise<Pulumi> {
    const { stack, session, workspace } = this.#settings;
    const config = stack.config();
    return openPulumi({
      ...this.#settings,
      ...options,
      env: { ...options.env, [checkedVariable]: "1" },
      stack: stack.onThisMachine().options,
      // Only used to read the stack's objects in the cluster: the CLI itself creates the other resources.
      session: async () => ({ ...(await session()), skip: () => undefined }),
      existingCluster: config.controlPlane.mode === "existing" ? stackAccess(config, workspace, stack.name) : undefined,
      guard: (access) => this.#guardData(access),
    });
  }

  /** @throws if a mandatory rule is violated */
  async #enforcePolicy(): Promise<void> {
    const { stack, log } = this.#settings;
    enforce(await evaluateRender(stack.onThisMachine(), () => undefined, log), log);
  }

  /** Pulumi's Docker provider needs a daemon for every operation on a built image, including previews. */
  async #dockerEnv(): Promise<Record<string, string>> {
    const { builds } = this.#settings.stack.config().images;
    if (Object.values(builds).every(({ digest }) => digest !== undefined)) return {};
    // Without a daemon, the provider reports the error when it needs one.
    const host = await dockerHost().catch(() => undefined);
    return host === undefined ? {} : { DOCKER_HOST: host };
  }

  async #guardData(inState: KubectlTarget | undefined): Promise<Guarded | undefined> {
    const stack = this.#settings.stack.onThisMachine();
    const config = stack.config();
    const access = inState ?? stackAccess(config, this.#settings.workspace, stack.name);
    const isOwn = config.controlPlane.mode === "kubeadm";
    // Hosts that are not a cluster yet have no data.
    if (isOwn && !existsSync(access.kubeconfig ?? "")) return undefined;
    const session = await this.#settings.session();
    const desired = await renderObjects({ ...session, config: stack.values(), log: () => undefined });
    const guarded = await guardStack(session, { access, isOwn }, desired);
    const removeKubectlFields = await listKubectlFields(session, access, desired);
    return { adopts: false, stopReplaced: () => Promise.resolve(), ...guarded, removeKubectlFields };
  }
}
