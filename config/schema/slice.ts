import type { z } from "zod";
import type { sections } from "./sections.ts";

/** The sections of a stack file, as its schema returns them. */
export type StackFile = { readonly [Name in keyof typeof sections]: z.output<(typeof sections)[Name]> };
export type ServiceKeys = StackFile["services"][string];
export type JobKeys = StackFile["jobs"][string];

/** The values of a schema. */
export type ValueOf<Schema extends z.ZodType> = Frozen<z.output<Schema>>;

/**
 * The keys that a function reads, with the types of their schema, so that its callers need no complete configuration.
 *
 * A path is required, unless a key ends with `?`. `*` is every key of a mapping, and `{}` none of them.
 *
 * @example Slice<StackFile, "platform" | "mesh?.mode" | "services.*.replicas?" | "backup?.{}">
 */
export type Slice<Keys, Paths extends string> = [Paths] extends [never]
  ? Frozen<Keys>
  : [Paths] extends ["{}"]
    ? object
    : "*" extends FirstKey<Paths>
      ? { readonly [Key in keyof Keys]-?: SliceAt<Keys[Key], Paths, "*"> }
      : RequiredKeys<Keys, Paths, keyof Keys & FirstKey<Paths>> & OptionalKeys<Keys, Paths, keyof Keys & Marked<Paths>>;

type RequiredKeys<Keys, Paths, Names extends keyof Keys & string> = {
  readonly [Key in Names]-?: SliceAt<Keys[Key], Paths, Key>;
};
type OptionalKeys<Keys, Paths, Names extends keyof Keys & string> = {
  readonly [Key in Names]?: SliceAt<Keys[Key], Paths, `${Key}?`> | undefined;
};
type SliceAt<Value, Paths, Key extends string> = Slice<NonNullable<Value>, Below<Paths, Key>>;
type FirstKey<Path> = Path extends `${infer Key}.${string}` ? Key : Path;
type Marked<Path> = Path extends unknown ? (FirstKey<Path> extends `${infer Key}?` ? Key : never) : never;
type Below<Path, Key extends string> = Path extends `${Key}.${infer Rest}` ? Rest : never;
type Frozen<Value> = Value extends object ? { readonly [Key in keyof Value]: Frozen<Value[Key]> } : Value;
