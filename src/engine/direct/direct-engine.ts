import { existsSync } from "node:fs";
import { takeLock } from "../../system/lock.ts";
import type { ConfirmDeletion, Engine, Outputs, RemovalGuard, UpOptions } from "../engine.ts";
import type { Session } from "../session/session.ts";
import { down } from "./direct-down.ts";
import { preview } from "./direct-preview.ts";
import { rolloutOf, up, type UpResult } from "./direct-up.ts";
import { lookAhead } from "./look-ahead.ts";
import { readAhead } from "./read-ahead.ts";
import { stackAccess } from "../kubernetes/cluster-access.ts";
import { parseValues } from "../stack-file/load-stack.ts";
import { readOutputs } from "./direct-outputs.ts";

/** Runs the program in this process, and applies its objects to the cluster. */
export class DirectEngine implements Engine {
  readonly #session: Session;

  constructor(session: Session) {
    this.#session = session;
  }

  async up({
    mirrorImages,
    beforeHostSteps,
    expectsNoChange = false,
    repairsHosts = false,
    ...hooks
  }: UpOptions): Promise<UpResult> {
    const session = this.#session;
    const { confirm, targets = [], hasNoHostSteps = false } = session;
    using _lock = takeLock(session.workspace, session.config.stack);
    // A run without a terminal also mirrors and signs the images of an unchanged stack.
    const mayEndEarly = confirm !== undefined || expectsNoChange;
    const seen =
      mayEndEarly || targets.length > 0 || !(hasNoHostSteps || repairsHosts)
        ? await lookAhead({ ...session, history: hooks.history }, { repairsHosts, mayEndEarly })
        : {};
    if (targets.length === 0) await beforeHostSteps();
    if (seen.settled !== undefined) {
      await hooks.onRollout?.(rolloutOf(seen.settled.evaluation, []));
      return seen.settled;
    }
    const recent = seen.recent ?? (await readAhead(session));
    await mirrorImages();
    return await up({ ...session, ...hooks, recent });
  }

  preview(json: boolean, expectsNoChange?: boolean): Promise<object | undefined> {
    return preview(this.#session, json, expectsNoChange);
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
