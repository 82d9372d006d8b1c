import { existsSync } from "node:fs";
import type {
  ConfirmDeletion,
  Engine,
  Outputs,
  PreviewOptions,
  RemovalGuard,
  WriteOptions,
  Written,
} from "../engine.ts";
import type { Session } from "../session/session.ts";
import { down } from "./direct-down.ts";
import { compare, type DirectPlan, planUp } from "./direct-plan.ts";
import { buildImages, runHostSteps } from "./direct-prepare.ts";
import { planPreview, showPreview } from "./direct-preview.ts";
import { write } from "./direct-write.ts";
import { stackAccess } from "../kubernetes/cluster-access.ts";
import { parseValues } from "../stack-file/load-stack.ts";
import { readOutputs } from "./direct-outputs.ts";
import { changeLines } from "../planner/report.ts";
import { paintChange } from "../../system/terminal.ts";
import { pushImages } from "./push-images.ts";

/** Runs the program in this process, and applies its objects to the cluster. */
export class DirectEngine implements Engine<DirectPlan> {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  plan(preview?: PreviewOptions): Promise<DirectPlan> {
    return preview === undefined ? planUp(this.#session) : planPreview(this.#session);
  }

  show(plan: DirectPlan, preview: PreviewOptions): Promise<object | undefined> {
    return showPreview(this.#session, plan, preview);
  }

  buildImages(plan: DirectPlan): Promise<DirectPlan> {
    return buildImages(this.#session, plan);
  }

  runHostSteps(plan: DirectPlan): Promise<DirectPlan> {
    return runHostSteps(this.#session, plan);
  }

  compare(plan: DirectPlan): Promise<DirectPlan> {
    return compare(this.#session, plan);
  }

  printChanges({ cluster }: DirectPlan): void {
    for (const line of cluster === undefined ? [] : changeLines(cluster.plan)) this.#session.log(paintChange(line));
  }

  async pushImages(plan: DirectPlan): Promise<DirectPlan> {
    return { ...plan, afterWave: plan.cluster && (await pushImages(this.#session, plan.cluster, plan.images)) };
  }

  write(plan: DirectPlan, options: WriteOptions): Promise<Written> {
    return write(this.#session, plan, options);
  }

  outputs(showsSecrets: boolean): Promise<Outputs> {
    const { config, workspace } = this.#session;
    const access = stackAccess(parseValues(config), workspace, config.stack);
    // Hosts that are not a cluster yet.
    if (access.context === undefined && !existsSync(access.kubeconfig ?? "")) return Promise.resolve({});
    return readOutputs(this.#session, access, showsSecrets);
  }

  down(guard?: RemovalGuard, withData?: ConfirmDeletion): Promise<void> {
    return down(this.#session, guard, withData);
  }
}
