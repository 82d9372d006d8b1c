import { createHash } from "node:crypto";
import { attempt, withoutKeys } from "../../plan/util/index.ts";
import { readJsonFile, writePrivate } from "../../system/files.ts";
import type { KubeObject } from "../runtime/objects.ts";

/** Maximum age of a result: a cluster's admission and defaults may change too. */
const countsMilliseconds = 3_600_000;

/** An object's live and desired state. */
interface Pair {
  readonly live: KubeObject;
  readonly dryRun: KubeObject;
}

/**
 * A cache of objects that an apply would not change, according to an earlier dry run. It is valid as long as neither
 * the program's object nor the cluster's changes. Only hashes and times are stored.
 */
export class UnchangedCache {
  readonly #file: string;
  readonly #since: ReadonlyMap<string, number>;

  /** @param file persists the cache between commands */
  constructor(file: string) {
    this.#file = file;
    this.#since = new Map(readTimes(file).filter(([, time]) => Date.now() - time < countsMilliseconds));
  }

  has(pair: Pair): boolean {
    return this.#since.has(hashOf(pair));
  }

  /** Replaces the cache with the given objects of the whole stack. */
  keep(pairs: readonly Pair[]): void {
    const times = pairs.map((pair) => {
      const hash = hashOf(pair);
      return [hash, this.#since.get(hash) ?? Date.now()] as const;
    });
    if (times.length !== this.#since.size || times.some(([hash]) => !this.#since.has(hash)))
      writePrivate(this.#file, JSON.stringify(times));
  }
}

function readTimes(file: string): [hash: string, time: number][] {
  // A damaged cache only costs a second.
  return attempt(() => readJsonFile<[string, number][]>(file)) ?? [];
}

const hashes = new WeakMap<KubeObject, { readonly live: KubeObject; readonly hash: string }>();

function hashOf({ live, dryRun }: Pair): string {
  const known = hashes.get(dryRun);
  if (known?.live === live) return known.hash;
  const text = JSON.stringify([dryRun, withoutState(live)]);
  const hash = createHash("sha256").update(text).digest("base64url");
  hashes.set(dryRun, { live, hash });
  return hash;
}

/** Removes fields that change without an update of the object: the status, and its timestamps. */
function withoutState(object: KubeObject): object {
  const managers = (object.metadata["managedFields"] ?? []) as readonly Readonly<Record<string, unknown>>[];
  const others = managers.filter(({ subresource }) => subresource !== "status");
  const managedFields = others.map((manager) => withoutKeys(manager, "time"));
  return {
    ...withoutKeys(object, "status"),
    metadata: { ...withoutKeys(object.metadata, "resourceVersion"), managedFields },
  };
}
