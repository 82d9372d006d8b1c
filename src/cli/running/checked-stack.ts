import { stackAccess } from "../../engine/kubernetes/cluster-access.ts";
import { expectedClusterId } from "../../program/cluster/cluster-identity.ts";
import { attempt, present } from "../../plan/util/index.ts";
import { workspace } from "../../system/paths.ts";
import { ensureKubeconfig } from "../../operations/hosts/ensure-kubeconfig.ts";
import { chooseCluster } from "../../operations/stack/choose-cluster.ts";
import type { Options } from "../options/options.ts";
import { type Log, printToStderr } from "../../system/output.ts";
import type { Run } from "../../operations/stack/run.ts";
import type { Outline } from "../../operations/records/outline.ts";
import { planOutline } from "../../operations/records/plan-outline.ts";
import type { StackLocation, UncheckedFiles } from "./unchecked-files.ts";
import { createRun } from "../create-run.ts";

/** A stack's files after their validation, which loads the schema and the planner. */
export class PulumiPlan {
  /** What is wrong with the files; undefined if they are valid. */
  readonly mistake: Error | undefined;
  readonly #options: Options;
  #run: Run | undefined;

  /** @param announce prints the stack and its cluster */
  constructor(options: Options, announce: Log) {
    this.#options = options;
    try {
      const run = createRun(options, printToStderr, announce);
      run.stack.config();
      this.#run = run;
    } catch (error) {
      this.mistake = error as Error;
    }
  }

  /** @throws the mistake */
  outline(): Outline {
    return planOutline(this.#valid(this.#run).stack.onThisMachine().config());
  }

  /** Finds the cluster, and gives a new clone its kubeconfig. @throws the mistake, if it is in the settings of the cluster */
  async locate(files: UncheckedFiles | undefined): Promise<StackLocation> {
    const given = this.clusterRun(files);
    const run = given.stack.config().controlPlane.mode === "kubeadm" ? await chooseCluster(given) : given;
    if (this.mistake === undefined) this.#run = run;
    const failure = await ensureKubeconfig(run.stack);
    if (failure !== undefined) throw new Error(failure.reason);
    const config = run.stack.config();
    const access = stackAccess(config, workspace, run.stack.name);
    return { access, owner: config.owner, clusterId: expectedClusterId(config) };
  }

  /** A run with at least the settings of the cluster. @throws the mistake, if it is in them */
  clusterRun(files: UncheckedFiles | undefined): Run {
    return this.#valid(this.#run ?? (files && attempt(() => this.#withOnlyCluster(files))));
  }

  #valid(run: Run | undefined): Run {
    if (run === undefined) throw this.mistake as Error;
    return run;
  }

  #withOnlyCluster(files: UncheckedFiles): Run {
    const keys = ["quorum:controlPlane", "quorum:platform", "quorum:owner", "quorum:edition", "quorum:ephemeral"];
    const values = {
      ...present(Object.fromEntries(keys.map((key) => [key, files.values[key]]))),
      // The default monitoring is not valid without a receiver.
      "quorum:monitoring": { prometheus: { enabled: false } },
    };
    const run = createRun(this.#options, printToStderr, () => undefined, { ...files, values });
    run.stack.config();
    return run;
  }
}
