import { z } from "zod";
import { parseQuantity } from "../../plan/objects/index.ts";
import { allowed as allowedValue, forms } from "./shapes.ts";

/** The unit in a key's name. */
interface Unit {
  /** Its suffix in a Kubernetes quantity. */
  readonly suffix: "m" | "Mi" | "Gi";
  /** The unit's size in cores or bytes, the base unit of a quantity without a suffix. */
  readonly size: number;
  readonly pattern: RegExp;
  /** Whether a quantity between two integers is rejected instead of rounded up. */
  readonly exact?: boolean;
}

const bytes = /^\d+(\.\d+)?([kMGTPE]|[KMGTPE]i)$/;
const millicores: Unit = { suffix: "m", size: 0.001, pattern: /^(\d+m|\d*\.\d+)$/ };
const mebibytes: Unit = { suffix: "Mi", size: 2 ** 20, pattern: bytes };
// A StatefulSet's claims cannot be resized later, so their size is never rounded.
const gibibytes: Unit = { suffix: "Gi", size: 2 ** 30, pattern: bytes, exact: true };

/** CPU in millicores: an integer, or `500m` or `"0.5"` as in Kubernetes. */
export const cpu = (min: number, max: number, example: number) => amount(millicores, min, max, example);
/** Memory or disk in MiB: an integer, or a quantity such as `512Mi`. */
export const memory = (min: number, max: number, example: number) => amount(mebibytes, min, max, example);
/** The size of a volume in GiB: an integer, or a quantity such as `10Gi`. */
export const volumeSize = (min: number, max: number, example: number) => amount(gibibytes, min, max, example);

function amount(unit: Unit, min: number, max: number, example: number) {
  const range = `an integer from ${min} to ${max}`;
  const outside = allowedValue(range, String(example));
  const error = ({ input }: { readonly input?: unknown }) => {
    const isNumber = typeof input === "number" && !Number.isInteger(input);
    if (!isNumber && typeof input !== "string") return outside.error;
    const quantity = `${range} or a quantity ${unit.exact === true ? "of whole GiB, " : ""}such as ${example}${unit.suffix}`;
    return `${quantity}; ${fixOf(input, unit, [min, max]) ?? `set it, for example to ${example}${unit.suffix}`}`;
  };
  const whole = z.int({ error }).min(min, outside).max(max, outside);
  const quantity = z
    .string()
    .regex(unit.pattern, { error, abort: true })
    .meta({ title: `a quantity such as ${example}${unit.suffix}` })
    .refine((typed) => whole.safeParse(amountOf(typed, unit)).success, { error })
    .transform((typed) => amountOf(typed, unit));
  return forms([whole, quantity], (value) => (typeof value === "string" ? quantity : whole));
}

function amountOf(typed: string, { size, exact = false }: Unit): number {
  // Rounded first: 0.3 / 0.001 is a little more than 300.
  const found = Number(((parseQuantity(typed) ?? NaN) / size).toFixed(6));
  return exact ? found : Math.ceil(found);
}

/** Sizes by a unit's first letter, regardless of how the rest is spelled. */
const sizes: Readonly<Record<string, number>> = { k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 };

/** The fix for a value such as 512MB, "512" or 0.5; undefined if the value is ambiguous. */
function fixOf(typed: unknown, unit: Unit, [min, max]: readonly [number, number]): string | undefined {
  const [, digits, word = ""] = /^\s*(\d*\.?\d+)\s*([a-z]*)\s*$/i.exec(String(typed)) ?? [];
  if (digits === undefined) return undefined;
  const spell = (size: number) => {
    const found = Math.min(max, Math.max(min, Math.ceil(Number(((Number(digits) * size) / unit.size).toFixed(6)))));
    return unit === mebibytes && found % 1024 === 0 ? `${found / 1024}Gi` : `${found}${unit.suffix}`;
  };
  const letter = word.charAt(0).toLowerCase();
  if (unit !== millicores) {
    const size = letter === "" ? unit.size : sizes[letter];
    return size === undefined ? undefined : `write ${spell(size)}`;
  }
  if (letter === "m") return `write ${spell(unit.size)}`;
  if (letter !== "" && letter !== "c") return undefined;
  const isUnclear = letter === "" && !digits.includes(".");
  return `write ${spell(1)}${isUnclear ? ` for ${digits} cores, or ${spell(unit.size)}` : ""}`;
}
