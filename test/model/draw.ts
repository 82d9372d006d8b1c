import * as fc from "fast-check";
import { mistyped } from "./app.ts";
import { moments } from "./sequence.ts";

type Text = fc.Arbitrary<string>;

/** One of several choices, each with its weight. */
const weighted = (...choices: (readonly [number, Text | string])[]): Text =>
  fc.oneof(
    ...choices.map(([weight, text]) => ({ weight, arbitrary: typeof text === "string" ? fc.constant(text) : text })),
  );
const anyOf = (...texts: string[]): Text => fc.constantFrom(...texts);
const joined = (...parts: (Text | string)[]): Text =>
  fc.tuple(...parts.map((part) => (typeof part === "string" ? fc.constant(part) : part))).map((all) => all.join(""));

const service = weighted([5, "web"], [3, "worker"], [1, "api"], [2, "db"]);

const setting = weighted(
  [5, anyOf("v=2", "v=3", "image=2", "image=")],
  [2, anyOf("port=3000", "port=3001", "port=")],
  [2, anyOf("file=a", "file=b", "file=")],
  [3, anyOf("mount=/storage", "mount=/uploads")],
  [2, anyOf("replicas=2", "replicas=", "probes=none")],
  [1, "rollback=false"],
);

const change = weighted(
  [14, joined(service, ".", setting)],
  [3, anyOf("web.calls=worker", "web.calls=db db.v=1", "worker.calls=api api.v=1", "worker.calls=web", "web.calls=")],
  [1, anyOf("web.host=a.test", "web.host=b.test", "web.host=")],
  [1, anyOf("web.size=2", "web.mount=")],
  [2, anyOf("worker.v=", "api.v=", "db.v=")],
  [1, anyOf("nightly.hour=4", "nightly.hour=")],
  [2, anyOf("migrate.v=1", "migrate.v=2", "migrate.v=")],
  [3, anyOf("migrate.v=1 web.calls=db db.v=1", "migrate.v=2 web.calls=db db.v=1")],
);

const fault = weighted(
  [10, ""],
  [5, joined(" ", service, ".fault=crash")],
  [3, " web.fault=500"],
  [1, " web.fault=503"],
  [1, " migrate.fault=crash"],
);

const changes = fc.array(change, { minLength: 1, maxLength: 3 }).map((all) => all.join(" "));
const interruption = weighted([7, ""], [2, joined(" !", anyOf("rollout", ...Object.keys(moments)))]);
const rollback = weighted([2, "rollback"], [1, anyOf("rollback 1", "rollback 2", "rollback 3")]);
const secret = anyOf("secret second", "secret third", `secret ${mistyped}`);

const release = joined("up ", changes, fault, interruption);

/** Two releases with different values of one key, which independent draws rarely give. */
const twoValues = fc
  .tuple(service, fc.constantFrom(["mount", "/storage", "/uploads"], ["file", "a", "b"], ["port", "3000", "3001"]))
  .map(([name, [key, ...values]]) => values.map((value) => `up ${name}.${key}=${value}`).join("; "));

/** How a sequence begins. */
export const opening: Text = weighted([3, release], [1, joined(twoValues, fault, interruption)]);

export const step: Text = weighted(
  [7, release],
  [4, joined(rollback, interruption)],
  [3, joined(secret, interruption)],
  [3, joined("break ", anyOf("worker", "worker", "db", "web"))],
  [1, joined("restart ", service, interruption)],
  [
    2,
    anyOf(
      "scale worker 0",
      "scale worker 0",
      "scale worker 2",
      "scale worker reset",
      "job suspend nightly",
      "job resume nightly",
    ),
  ],
  [2, anyOf("repeat", "repeat", "up")],
  [3, "advice"],
  [2, joined("older ", fc.oneof(anyOf("up"), rollback, secret))],
);

const command = weighted([3, joined("up ", changes, fault)], [1, "up"], [2, rollback], [3, secret]);

/** The same with what only the fake world can do: older data, edits by hand, a connection that drops and returns, and two runs at once. */
export const fakeStep: Text = weighted(
  [8, step],
  [1, anyOf("restore", "lose")],
  [1, anyOf("kubectl worker replicas", "kubectl web DEBUG")],
  [1, joined(command, " ~", anyOf(...Object.keys(moments)))],
  [2, joined(command, "; ", command, " <", fc.integer({ min: 1, max: 80 }).map(String))],
);

/** Sequences for a real cluster, where shrinking would take too long. */
export async function drawSequences(count: number, seed: number): Promise<string[]> {
  const sequence = fc.tuple(opening, fc.array(step, { minLength: 2, maxLength: 3 }), fc.constant("recover"));
  return (await fc.sample<(string | string[])[]>(sequence, { numRuns: count, seed, plugins: [fc.unbiased()] })).map(
    (steps) => steps.flat().join("; "),
  );
}
