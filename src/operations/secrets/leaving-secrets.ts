import { applyOverrides } from "../../config/overrides.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { valueAt } from "../../plan/util/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { restoreSections } from "../records/restore-sections.ts";
import type { Run } from "../stack/run.ts";
import { readRunningValues } from "./running-values.ts";
import { type SecretKey, storeNamespaceOf } from "../records/secret-keys.ts";
import { releasedSecretsIfPermitted, type StackStore } from "./stack-store.ts";
import { type Addition, nextValue } from "../records/store.ts";

/**
 * The running values of the app's secrets that a deployment removes, and that the store lacks: they were deployed before it existed, or
 * from the stack file itself. A rollback needs them.
 */
export async function leavingSecrets(run: Run, store: StackStore): Promise<Addition[]> {
  const sections = applyOverrides(run.stack.sections(), run.stack.options);
  const releases = await releasedSecretsIfPermitted(store);
  const deployed = releases.findIndex(({ release }) => release.result === "deployed");
  const additions: Addition[] = [];
  for (const { release, secrets } of releases.slice(0, deployed + 1)) {
    const isLeaving = ({ key, path: [section = "", ...path] }: SecretKey) =>
      ["services", "jobs"].includes(section) &&
      valueAt(sections, [`${sectionPrefix}:${section}`, ...path]) === undefined &&
      // A release has a version of each value that it took from the store.
      release.secrets?.[key] === undefined &&
      !additions.some((added) => added.key === key);
    const leaving = secrets.filter(isLeaving);
    if (leaving.length === 0) continue;
    try {
      const stack = run.stack.with({ rewrite: (file) => restoreSections(file, release.config, []) });
      const running = await readRunningValues({ ...run, stack }, store.kubectl, leaving);
      for (const secret of leaving) {
        const { key } = secret;
        const [value, namespace] = [running.get(key)?.value, storeNamespaceOf(secret, stack.config())];
        const before = store.values.get(key);
        if (value !== undefined && namespace !== undefined && value !== before?.value)
          additions.push({ key, namespace, stored: nextValue(key, value, before, { isSet: false }) });
      }
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      run.log(
        `warning: the secrets that only release ${release.number} has cannot be read, so a rollback to it needs them again: ${(error as Error).message.split("\n")[0] ?? ""}`,
      );
    }
  }
  return additions;
}
