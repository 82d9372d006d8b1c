import { isDeepStrictEqual } from "node:util";
import { isMapping, parseJson } from "../util/index.ts";
import type { ClusterRecord } from "./record.ts";

/** A recorded value that no longer matches the cluster. */
export interface RecordDifference {
  readonly key: string;
  readonly recorded: string;
  readonly live: string;
}

/** Sizes only matter once they exceed the recorded values. */
const sizes = ["nodes", "pods"];

/** The differences between a record and the live cluster, in the order of the record's keys. */
export function differencesOf(recorded: ClusterRecord, live: ClusterRecord): RecordDifference[] {
  const [before, now] = [recorded, live] as unknown as Readonly<Record<string, unknown>>[];
  const keys = [...new Set([...Object.keys(before ?? {}), ...Object.keys(now ?? {})])];
  return keys.flatMap((key) => {
    const [old, current] = [before?.[key], now?.[key]];
    if (key === "format" || key === "id") return [];
    if (key === "boundClaims" || key === "apiVersions") return lostItems(key, recorded, live);
    if (key === "offer") return innerDifferences(key, old, current);
    const isSame = sizes.includes(key) ? Number(current ?? 0) <= Number(old ?? 0) : same(old, current);
    return isSame ? [] : [{ key, recorded: shown(old), live: shown(current) }];
  });
}

/** For a value that is too long to be shown whole. */
function innerDifferences(key: string, old: unknown, current: unknown): RecordDifference[] {
  if (isMapping(old) && isMapping(current))
    return Object.keys({ ...old, ...current }).flatMap((name) =>
      innerDifferences(`${key}.${name}`, old[name], current[name]),
    );
  return same(old, current) ? [] : [{ key, recorded: shown(old), live: shown(current) }];
}

/** Further ones do not matter: every new volume of the stack, and every add-on of the cluster, would be a difference. */
function lostItems(
  key: "boundClaims" | "apiVersions",
  recorded: ClusterRecord,
  live: ClusterRecord,
): RecordDifference[] {
  const lost = (recorded[key] ?? []).filter((item) => live[key]?.includes(item) !== true);
  return lost.length === 0 ? [] : [{ key, recorded: shown(lost), live: shown(undefined) }];
}

/** Ignores the order of keys, and keys without a value. */
function same(a: unknown, b: unknown): boolean {
  const plain = (value: unknown): unknown => parseJson(JSON.stringify(value ?? null), "a record");
  return isDeepStrictEqual(plain(a), plain(b));
}

const longest = 80;

function shown(value: unknown): string {
  if (value === undefined) return "nothing";
  const text = typeof value === "string" ? value : JSON.stringify(value);
  return text.length > longest ? `${text.slice(0, longest)}…` : text;
}
