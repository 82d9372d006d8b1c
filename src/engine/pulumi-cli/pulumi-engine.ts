import { checkedVariable } from "../../config/runner.ts";
import { serviceState, stopService } from "../../local/background-service.ts";
import { dockerHost } from "../../local/tools.ts";
import { expectedClusterId } from "../../program/cluster/cluster-identity.ts";
import type { ConfirmDeletion, Engine, Outputs, RemovalGuard, UpOptions } from "../engine.ts";
import { stackAccess } from "../kubernetes/cluster-access.ts";
import type { Stack } from "../stack-file/load-stack.ts";
import type { Target } from "../targets.ts";
import { openPulumi, type Pulumi } from "./pulumi-cli.ts";
import type { PulumiSettings } from "./pulumi-stack.ts";
import { givenKubeconfig } from "../../config/program-record.ts";
import { contextVariable, missedDaemon } from "../../local/docker-context.ts";
import { withLoginFile } from "../../config/tenant.ts";

export interface PulumiEngineSettings extends Omit<PulumiSettings, "stack" | "readOnly" | "env"> {
  readonly stack: Stack;
  /** @default the whole stack */
  readonly targets?: readonly Target[] | undefined;
}

/** Runs the program with the Pulumi CLI. */
export class PulumiEngine implements Engine {
  readonly #settings: PulumiEngineSettings;

  constructor(settings: PulumiEngineSettings) {
    this.#settings = settings;
  }

  async up(hooks: UpOptions): Promise<{ outputs: Outputs }> {
    await hooks.ready;
    const cli = await this.#open({ env: await this.#dockerEnv() });
    return { outputs: await cli.up(this.#settings.targets, hooks) };
  }

  async preview(json: boolean, expectsNoChange = false): Promise<undefined> {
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
