import { rmSync } from "node:fs";
import { join } from "node:path";
import type { UserRepository } from "../../test/support/user-repository.ts";
import { type ByHandSettings, deployByHand } from "./by-hand.ts";
import type { Trial } from "./trials.ts";

export interface Project extends ByHandSettings {
  /** Runs a command of the installed package. @returns its output */
  readonly quorum: (command: string) => Promise<string>;
  /** @throws unless the app answers with this text */
  readonly expectPage: (text: string) => Promise<void>;
}

/** `up` of one changed line, beside the same by hand. */
export async function changedLine(user: UserRepository, project: Project): Promise<Trial> {
  let text = "";
  return {
    title: "up of a changed line",
    prepare: () => project.change((text = `change ${Date.now()}`)),
    run: () => project.quorum("up"),
    verify: () => project.expectPage(text),
    peer: await deployByHand(user, project),
  };
}

/** `status` and an unchanged `up`, with the caches of an earlier command and without them, as in a new clone or in CI. */
export function unchangedTrials(user: UserRepository, { kubectl, quorum }: Project, apply?: Trial): Trial[] {
  const get = { title: "kubectl get", run: () => user.typed(`${kubectl} get deploy,pods`) };
  const up = async (): Promise<void> => {
    const output = await quorum("up");
    if (!output.includes("nothing to change")) throw new Error(`up had changes:\n${output}`);
  };
  const forget = (): void => rmSync(join(user.directory, ".quorum/kube-cache"), { recursive: true, force: true });
  return [
    { title: "status", run: () => quorum("status"), peer: get },
    { title: "unchanged up without a cache", prepare: forget, run: up, peer: apply },
    { title: "unchanged up", run: up, peer: apply },
  ];
}
