import { ApiError, type ApiReason } from "../../system/kube-api/api-error.ts";
import { mapLimited } from "../../system/concurrency.ts";

export interface Failure {
  readonly item: unknown;
  readonly error: ApiError;
}

/** The reason of several refusals is the first of these that they have. */
const precedence: readonly ApiReason[] = ["Rejected", "Forbidden", "Conflict", "AlreadyExists", "BadRequest"];
/** A stack has hundreds of objects, and an account may lack the permission for each. */
const shownDenials = 3;
/** As many as the connection sends at once, and few enough that a cluster which is down does not get a request for each object. */
const atOnce = 100;

/** The API server has refused the requests for some objects. */
export class RefusedObjects extends ApiError {
  /** Not for printing, like `status`. */
  readonly failures: readonly Failure[];

  constructor(failures: readonly Failure[]) {
    const errors = failures.map(({ error }) => error);
    const main = precedence.flatMap((reason) => errors.find((error) => error.reason === reason) ?? [])[0] ?? errors[0];
    const messages = [...new Set(errors.map(({ message }) => message))];
    const omitted = messages.filter((message) => message.includes('is forbidden: User "')).slice(shownDenials);
    const lines = new Set(messages.filter((message) => !omitted.includes(message)).flatMap((each) => each.split("\n")));
    super(main?.status ?? {}, [...lines, ...(omitted.length === 0 ? [] : [`and ${omitted.length} more`])].join("\n"));
    this.failures = failures;
  }
}

/**
 * Sends a request for each item, side by side. A refusal does not stop the others; any other error does, once none is in progress.
 *
 * @param stageOf an item waits for those before it in the list, back to and including the last of another stage. @default one stage
 * @throws RefusedObjects
 */
export async function forEachObject<Item, Result>(
  items: readonly Item[],
  request: (item: Item) => Promise<Result>,
  stageOf: (item: Item) => string = () => "",
): Promise<Result[]> {
  const stages: Item[][] = [];
  for (const [index, item] of items.entries()) {
    if (index === 0 || stageOf(item) !== stageOf(items[index - 1] as Item)) stages.push([]);
    stages.at(-1)?.push(item);
  }
  const refusals = new Map<Item, ApiError>();
  const faults: unknown[] = [];
  const send = async (item: Item): Promise<Result[]> => {
    try {
      return faults.length > 0 ? [] : [await request(item)];
    } catch (error) {
      if (error instanceof ApiError) refusals.set(item, error);
      else faults.push(error);
      return [];
    }
  };
  const results: Result[][] = [];
  for (const stage of stages) results.push((await mapLimited(stage, atOnce, send)).flat());
  if (faults.length > 0) throw faults[0];
  const failures = items.flatMap((item) => (refusals.has(item) ? { item, error: refusals.get(item) as ApiError } : []));
  if (failures.length > 0) throw new RefusedObjects(failures);
  return results.flat();
}
