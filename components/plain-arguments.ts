import * as pulumi from "@pulumi/pulumi";
import { isPlainMapping } from "../src/plan/objects/index.ts";
import { InputError, type Problem, formatProblem, problemAt } from "../src/plan/util/index.ts";

/**
 * Where an argument must be plain: everywhere (true), nowhere (false), or in itself and as its keys say. The key `*` stands for the items of
 * a list and the values of a mapping.
 */
export type PlainParts = boolean | { readonly [key: string]: PlainParts };

type Arguments = [name: string, args: never, opts?: pulumi.ComponentResourceOptions];

/**
 * Makes a component name each argument that is an output or a promise against its type. Such a value works where the component only
 * passes it on, so it is an error only if the component fails or computes with it, and otherwise a warning.
 *
 * The package's build applies this to each exported component: see `tools/package/checked-components.ts`.
 */
export function withPlainArguments<Component extends new (...all: Arguments) => pulumi.ComponentResource>(
  kind: string,
  component: Component,
  parts: PlainParts,
): Component {
  return new Proxy(component, {
    construct(target, all: Arguments, subclass): pulumi.Resource {
      const create = (given: Arguments): pulumi.Resource =>
        Reflect.construct(target, given, subclass) as pulumi.Resource;
      const [name, args, opts] = all;
      const problems = problemsIn(args, parts, "args");
      if (problems.length === 0) return create(all);
      const subject = `${kind} "${name}"`;
      try {
        const created = create([
          name,
          args,
          { ...opts, transformations: [...(opts?.transformations ?? []), refuseGarbled] },
        ]);
        for (const problem of problems) void pulumi.log.warn(`${subject}: ${formatProblem(problem)}`, created);
        return created;
      } catch (cause) {
        throw new Error(new InputError(subject, problems).message, { cause });
      }
    },
  });
}

const entriesOf = (value: unknown): [string, unknown][] =>
  Array.isArray(value) || isPlainMapping(value) ? Object.entries(value) : [];

function problemsIn(value: unknown, parts: PlainParts, path: string): Problem[] {
  if (parts === false) return [];
  const rule = "it must be a plain value";
  if (value instanceof Promise) return [problemAt(path, { value: "a promise", rule, fix: "await it" })];
  if (pulumi.Output.isInstance(value)) {
    const fix = "pass the value itself, or use deploy({ config }) of quorum/stack, which waits for outputs";
    return [problemAt(path, { value: "an output", rule, fix })];
  }
  return entriesOf(value).flatMap(([key, item]) =>
    problemsIn(
      item,
      parts === true || (parts[Object.hasOwn(parts, key) ? key : "*"] ?? false),
      Array.isArray(value) ? `${path}[${key}]` : `${path}.${key}`,
    ),
  );
}

/** Whether a value contains what JavaScript makes of an output or a promise in a string or a calculation. */
function isGarbled(value: unknown): boolean {
  if (typeof value === "string") return /Calling \[to(String|JSON)\] on an \[Output|\[object Promise\]/.test(value);
  return Number.isNaN(value) || entriesOf(value).some((entry) => entry.some(isGarbled));
}

function refuseGarbled({ name, props }: pulumi.ResourceTransformationArgs): undefined {
  if (isGarbled([name, props])) throw new Error("an output or a promise was used as a string or a number");
}
