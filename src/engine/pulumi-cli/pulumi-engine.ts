import { checkedVariable } from "../../config/runner.ts";
import { serviceState, stopService } from "../../local/background-service.ts";
import { dockerHost } from "../../local/tools.ts";
import { expectedClusterId } from "../../program/cluster/cluster-identity.ts";
import type {
  ConfirmDeletion,
  Engine,
  Outputs,
  PreviewOptions,
  RemovalGuard,
  WriteOptions,
  Written,
} from "../engine.ts";
import { stackAccess } from "../kubernetes/cluster-access.ts";
import type { Stack } from "../stack-file/load-stack.ts";
import type { Target } from "../targets.ts";
import { openPulumi, type Pulumi } from "./pulumi-cli.ts";
import type { PulumiSettings } from "./pulumi-stack.ts";
import type { CliPlan } from "./pulumi-up.ts";
import { givenKubeconfig } from "../../config/program-record.ts";
import { contextVariable, missedDaemon } from "../../local/docker-context.ts";
import { withLoginFile } from "../../config/tenant.ts";

export interface PulumiEngineSettings extends Omit<PulumiSettings, "stack" | "readOnly" | "env"> {
  readonly stack: Stack;
  /** @default the whole stack */
  readonly targets?: readonly Target[] | undefined;
}

/** Runs the program with the Pulumi CLI. */
export class PulumiEngine implements Engine<CliPlan> {
  readonly #settings: PulumiEngineSettings;
  /** The stack that `plan` has opened. */
  #planned: Promise<Pulumi> | undefined;
  /** Whether a Docker daemon is started only for a preview. */
  #stopsDocker = false;

  constructor(settings: PulumiEngineSettings) {
    this.#settings = settings;
  }

  async plan(preview?: PreviewOptions): Promise<CliPlan> {
    const readOnly = preview !== undefined;
    this.#stopsDocker = readOnly && serviceState("docker") !== "running";
    this.#planned = this.#open({ env: await this.#dockerEnv(), readOnly });
    return (await this.#deployer()).plan(preview);
  }

  async show(plan: CliPlan, preview: PreviewOptions): Promise<object | undefined> {
    return (await this.#deployer()).show(plan, preview);
  }

  async runHostSteps(plan: CliPlan): Promise<CliPlan> {
    return (await this.#deployer()).runHostSteps(plan);
  }

  async compare(plan: CliPlan): Promise<CliPlan> {
    return (await this.#deployer()).compare(plan);
  }

  async write(plan: CliPlan, options: WriteOptions): Promise<Written> {
    return (await this.#deployer()).write(plan, options);
  }

  async #deployer(): Promise<ReturnType<Pulumi["deployer"]>> {
    if (this.#planned === undefined) throw new Error("the stack is not planned yet");
    return (await this.#planned).deployer(this.#settings.targets);
  }

  /** Removes what only a preview has needed. */
  async [Symbol.asyncDispose](): Promise<void> {
    (await this.#planned?.catch(() => undefined))?.[Symbol.dispose]();
    if (this.#stopsDocker) await stopService("docker");
  }

  async outputs(showsSecrets: boolean): Promise<Outputs> {
    return (await this.#open({ readOnly: true })).outputs(showsSecrets);
  }

  async down(guard?: RemovalGuard, withData?: ConfirmDeletion): Promise<void> {
    const cli = await this.#open({ env: await this.#dockerEnv() });
    await cli.down(guard, withData);
  }

  /** For reading and changing the CLI's state, which runs neither the program nor a provider. */
  openState(): Promise<Pick<Pulumi, "read" | "forget" | "moveServer" | "release" | "rotateCredential">> {
    return this.#open({});
  }

  #open(options: Pick<PulumiSettings, "env" | "readOnly">): Promise<Pulumi> {
    const { stack, workspace } = this.#settings;
    const config = stack.config();
    const { controlPlane } = config;
    return openPulumi({
      ...this.#settings,
      ...options,
      env: { ...options.env, [checkedVariable]: "1" },
      stack: stack.onThisMachine().options,
      existingCluster: controlPlane.mode === "existing" ? stackAccess(config, workspace, stack.name) : undefined,
      // The state has the content of a kubeconfig that the program gives, and not its file.
      writtenAccess:
        controlPlane.mode === "existing" && controlPlane.kubeconfig !== givenKubeconfig(stack.name)
          ? { ...withLoginFile(controlPlane, stack.name), isRecorded: expectedClusterId(config) !== undefined }
          : undefined,
    });
  }

  /** Pulumi's Docker provider needs a daemon for every operation on a built image, including previews. */
  async #dockerEnv(): Promise<Record<string, string>> {
    const builds = Object.values(this.#settings.stack.config().images.builds);
    if (builds.length === 0) return {};
    // A rollback builds nothing, but removes or refreshes the images of the state.
    const isPinned = builds.every(({ digest }) => digest !== undefined);
    // Without a daemon, the provider reports the error when it needs one.
    const own = isPinned ? undefined : await dockerHost().catch(() => undefined);
    if (own !== undefined) return { DOCKER_HOST: own };
    const { host } = missedDaemon() ?? {};
    return host === undefined ? {} : { DOCKER_HOST: host, [contextVariable]: "1" };
  }
}
