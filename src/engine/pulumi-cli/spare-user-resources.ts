import { isPrecedingCheckout } from "../../config/rollback-run.ts";
import { list } from "../../plan/util/index.ts";
import { ExitError } from "../../system/errors.ts";
import { refusedExitCode } from "../inventory/data-guards.ts";
import { userResources } from "../runtime/user-resources.ts";
import type { Session } from "../session/session.ts";
import { nameOf, neededBy, type StateResource } from "./pulumi-state.ts";
import type { PreviewedSteps } from "./preview-steps.ts";

type Declared = Omit<StateResource, "parent"> & { readonly parent?: string | undefined };

/**
 * The flags that limit a run to the resources of the stack file. They are targets, because `--exclude` needs a recent CLI, and would miss
 * resources that the program declares only once an output is known.
 *
 * @throws if the app needs a resource of the user's that only the state, or only the program has
 */
export async function sparingFlags(
  preview: () => Promise<PreviewedSteps>,
  { config, log }: Session,
  state: readonly StateResource[],
  program: readonly Declared[],
): Promise<string[]> {
  const byUser = new Set([...userResources(state), ...userResources(program)]);
  if (byUser.size === 0) return [];
  const added = usedOnlyIn(program, state, byUser);
  if (added.length > 0)
    refuse(`this checkout's program gives the app outputs of ${namesOf(added)}, which the stack does not have`);
  const declared = new Set(program.map(({ urn }) => urn));
  const { missing, needed } = await findMissing(
    preview,
    state,
    [...byUser].filter((urn) => !declared.has(urn)),
    byUser,
  );
  const dropped = usedOnlyIn(state, program, byUser).filter((urn) => missing.includes(urn));
  if (dropped.length > 0) {
    if (!isPrecedingCheckout(config.values))
      refuse(`the app uses outputs of ${namesOf(dropped)}, which this checkout's program does not have`);
    log(`warning: the restored release is older than ${namesOf(dropped)}, so the app loses the variables from there`);
  }
  log("your own Pulumi resources stay as they are");
  // One pattern stands for all resources below a type, as a command line has no room for each URN of a large stack.
  const patternOf = (urn: string): string => urn.replace(/(::quorum:[^:]+:[^:$]+[$:]).*/, "$1**");
  const spared = new Set([...byUser, ...needed]);
  const shared = new Set([...spared].map(patternOf));
  const others = [...state, ...program].map(({ urn }) => urn).filter((urn) => !spared.has(urn));
  const targets = new Set(others.map((urn) => (shared.has(patternOf(urn)) ? urn : patternOf(urn))));
  return [...targets].flatMap((target) => ["--target", target]);
}

/** The URNs of the user's resources that quorum's depend on in one list, and that the other list lacks. */
function usedOnlyIn(one: readonly Declared[], other: readonly Declared[], byUser: ReadonlySet<string>): string[] {
  const present = new Set(other.map(({ urn }) => urn));
  const used = new Set(one.flatMap(({ urn, dependencies = [] }) => (byUser.has(urn) ? [] : dependencies)));
  return one.flatMap(({ urn, external }) =>
    used.has(urn) && byUser.has(urn) && !present.has(urn) && !external ? urn : [],
  );
}

/**
 * The user's resources that the program lacks, and all that they depend on. Those must not be targets, as Pulumi would then insist on
 * deleting their dependents. A preview decides: the checks miss what is declared in an `apply`, and the children of remote components.
 *
 * @throws if the run would have to change one of quorum's resources among them
 */
async function findMissing(
  preview: () => Promise<PreviewedSteps>,
  state: readonly StateResource[],
  unseen: readonly string[],
  byUser: ReadonlySet<string>,
): Promise<{ missing: string[]; needed: ReadonlySet<string> }> {
  if (unseen.length === 0) return { missing: [], needed: new Set() };
  const { operationsOf } = await preview();
  const missing = unseen.filter((urn) => operationsOf(urn).every((operation) => /^(delete|discard)$/.test(operation)));
  const needed = neededBy(state, ({ urn }) => missing.includes(urn));
  const changed = state.flatMap(({ urn, type, custom }) =>
    needed.has(urn) &&
    !byUser.has(urn) &&
    custom === true &&
    !type.startsWith("pulumi:") &&
    !operationsOf(urn).includes("same")
      ? urn
      : [],
  );
  if (changed.length > 0)
    refuse(`this checkout's program lacks ${namesOf(missing)}, without which Pulumi cannot change ${namesOf(changed)}`);
  return { missing, needed };
}

const namesOf = (urns: readonly string[]): string => list(urns.map((urn) => `"${nameOf(urn)}"`));

function refuse(reason: string): never {
  throw new ExitError(
    `${reason}, so nothing was deployed; check out the commit of the last up (npx quorum history lists it), and run this command again`,
    refusedExitCode,
  );
}
