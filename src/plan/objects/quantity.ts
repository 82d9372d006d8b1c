const units: Readonly<Record<string, number>> = {
  "": 1,
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
};
const shape = /^([+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?)([numkMGTPE]|[KMGTPE]i)?$/;

/** Parses a quantity in Kubernetes' notation, such as `1.5`, `100m` and `128Mi`; undefined if it is invalid. */
export function parseQuantity(value: unknown): number | undefined {
  if (typeof value !== "string" && typeof value !== "number") return undefined;
  const [, number, unit = ""] = shape.exec(String(value)) ?? [];
  return number === undefined ? undefined : Number(number) * (units[unit] ?? 1);
}

/** A quantity as Kubernetes stores it, with the largest unit that leaves a whole number: `2Gi` for `2048Mi`, and `500m` for `0.5`. */
export function canonicalQuantity(value: unknown): unknown {
  const amount = parseQuantity(value);
  if (amount === undefined || amount <= 0 || /\d[eE][+-]?\d/.test(String(value))) return value;
  const isBinary = String(value).endsWith("i") && Number.isInteger(amount) && amount >= 1024;
  const [base, names] = isBinary ? [1024, ["", "Ki", "Mi", "Gi", "Ti"]] : [1000, ["m", "", "k", "M", "G", "T"]];
  let [whole, index] = [isBinary ? amount : Number((amount * 1000).toPrecision(15)), 0];
  if (!Number.isSafeInteger(whole)) return value;
  for (; whole % base === 0; index++) whole /= base;
  return index < names.length ? `${whole}${names[index] ?? ""}` : value;
}
