import type { z } from "zod";
import type { chartsSchema } from "./manifests.ts";
import type { deliverySchema } from "./delivery.ts";
import type { imagesSchema } from "./images.ts";
import type { jobSchema } from "./jobs.ts";
import type { meshSchema } from "./mesh.ts";
import type { monitoringSchema } from "./monitoring.ts";
import type { ingressSchema, namespacesSchema, platformSchema } from "./platform.ts";
import type { securitySchema } from "./security.ts";
import type { serviceSchema } from "./services.ts";
import type { storageSchema } from "./storage.ts";

/** The sections that plans read. Listed by schema, as the type of `sections` is too large for the library's declarations. */
export interface StackKeys {
  readonly platform: z.output<typeof platformSchema>;
  readonly images: z.output<typeof imagesSchema>;
  readonly services: Record<string, ServiceKeys>;
  readonly jobs: Record<string, JobKeys>;
  readonly charts: z.output<typeof chartsSchema>;
  readonly namespaces: z.output<typeof namespacesSchema>;
  readonly security: z.output<typeof securitySchema>;
  readonly storage: z.output<typeof storageSchema>;
  readonly ingress: z.output<typeof ingressSchema>;
  readonly monitoring: z.output<typeof monitoringSchema>;
  readonly mesh: z.output<typeof meshSchema>;
  readonly delivery: z.output<typeof deliverySchema>;
}

export type ServiceKeys = z.output<typeof serviceSchema>;
export type JobKeys = z.output<typeof jobSchema>;

/** The values of a schema. */
export type ValueOf<Schema extends z.ZodType> = Frozen<z.output<Schema>>;

/**
 * The keys that a function reads, with the types of their schema, so that its callers need no complete configuration.
 *
 * A path is required, unless a key ends with `?`. `*` is every key of a mapping, and `{}` none of them.
 *
 * @example Slice<StackKeys, "platform" | "mesh?.mode" | "services.*.replicas?" | "security.signatures?.{}">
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
