import type { GrafanaField } from "./grafana.ts";
import type { Format } from "./perses.ts";

interface Unit {
  readonly unit: string;
  /** Factor for values whose unit Perses does not support. */
  readonly factor?: number;
}

/** Grafana's units, by ID. Other units are shown as plain numbers. */
const units: Readonly<Record<string, Unit>> = {
  percent: { unit: "percent" },
  percentunit: { unit: "percent-decimal" },
  bytes: { unit: "bytes" },
  decbytes: { unit: "bytes" },
  kbytes: { unit: "bytes", factor: 1024 },
  deckbytes: { unit: "bytes", factor: 1000 },
  mbytes: { unit: "bytes", factor: 1024 ** 2 },
  decmbytes: { unit: "bytes", factor: 1000 ** 2 },
  gbytes: { unit: "bytes", factor: 1024 ** 3 },
  decgbytes: { unit: "bytes", factor: 1000 ** 3 },
  Bps: { unit: "bytes/sec" },
  binBps: { unit: "bytes/sec" },
  bps: { unit: "bits/sec" },
  binbps: { unit: "bits/sec" },
  ns: { unit: "seconds", factor: 1e-9 },
  µs: { unit: "seconds", factor: 1e-6 },
  us: { unit: "seconds", factor: 1e-6 },
  ms: { unit: "milliseconds" },
  s: { unit: "seconds" },
  m: { unit: "minutes" },
  h: { unit: "hours" },
  d: { unit: "days" },
  dtdurations: { unit: "seconds" },
  dtdurationms: { unit: "milliseconds" },
  reqps: { unit: "requests/sec" },
  ops: { unit: "ops/sec" },
  iops: { unit: "ops/sec" },
  cps: { unit: "counts/sec" },
  eps: { unit: "events/sec" },
  mps: { unit: "messages/sec" },
  rps: { unit: "reads/sec" },
  wps: { unit: "writes/sec" },
  recps: { unit: "records/sec" },
  rowsps: { unit: "rows/sec" },
  pps: { unit: "packets/sec" },
  currencyUSD: { unit: "usd" },
  currencyEUR: { unit: "eur" },
  currencyGBP: { unit: "gbp" },
  dateTimeAsIso: { unit: "date" },
  dateTimeAsIsoNoDateIfToday: { unit: "date" },
  dateTimeAsLocal: { unit: "date" },
  dateTimeAsSystem: { unit: "date" },
};

/** Format of a field's numbers, and the factor for its values. */
export function formatOf({ unit, decimals }: GrafanaField = {}): { format: Format; factor: number } {
  const { unit: name, factor = 1 } = units[unit ?? ""] ?? { unit: "decimal" };
  return { format: { unit: name, ...(typeof decimals === "number" && { decimalPlaces: decimals }) }, factor };
}
