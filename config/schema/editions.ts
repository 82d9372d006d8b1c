import { z } from "zod";

/** Defaults that differ between editions of the stack file. */
export interface EditionDefaults {
  /** Which hosts with the network plugin `routed` get a NetworkPolicy enforcer: all of them, or only local ones. */
  readonly enforcePolicies: "always" | "local";
  /** Limits of containers without their own. */
  readonly containerLimits: { readonly memoryMiB: number; readonly ephemeralMiB: number };
  /** Whether `up` writes the digest of an image that has only a tag into the stack file. */
  readonly pinsTags: boolean;
}

/** An edition never changes once it is released: a new default needs a new edition. docs/upgrading.md lists them. */
const editions = {
  1: { enforcePolicies: "local", containerLimits: { memoryMiB: 256, ephemeralMiB: 256 }, pinsTags: false },
  2: { enforcePolicies: "always", containerLimits: { memoryMiB: 1024, ephemeralMiB: 2048 }, pinsTags: true },
} as const satisfies Readonly<Record<number, EditionDefaults>>;

const numbers = Object.keys(editions).map(Number);

/** The edition of new stack files. */
export const newestEdition = Math.max(...numbers);

export const editionSchema = z
  .literal(numbers, {
    error: `one of ${numbers.join(", ")}; set it to one of them, or use a newer release of quorum`,
  })
  .default(1);

/** @param edition @default the edition of stack files that do not set one */
export function defaultsOf(edition = 1): EditionDefaults {
  return editions[edition as keyof typeof editions];
}
