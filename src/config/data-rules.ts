import { mapOf, mapValues } from "../plan/util/index.ts";
import { consentKey, type DataRules } from "../plan/workloads/index.ts";
import type { EmptyKeys } from "./empty-keys.ts";
import { parseValue } from "./parse.ts";
import { isRollback, keepsJobs } from "./rollback-run.ts";
import { defaultsOfValues } from "./schema/editions.ts";

type Values = Readonly<Record<string, string>>;

const removedKey = "quorum-run:removedVolumes";

/** Adds the volumes that keys without a value remove to a stack's values, for `dataRulesOf` to read. */
export function withRemovedVolumes(values: Values, emptyKeys: EmptyKeys | undefined): Values {
  const { removedVolumes = [] } = emptyKeys ?? {};
  return removedVolumes.length === 0 ? values : { ...values, [removedKey]: removedVolumes.join(" ") };
}

/** What the checks of a stack's data need to know beyond its objects. */
export function dataRulesOf(values: Values): DataRules {
  const { refusesLostClaims } = defaultsOfValues(values);
  const { generatedSecrets } = mapOf(parseValue(values["quorum:security"] ?? "{}"));
  const guarded = refusesLostClaims ? ["*/*"] : (values[removedKey]?.split(" ") ?? []);
  return {
    generatedSecrets: Object.keys(mapOf(generatedSecrets)),
    // The command `rollback` unmounts the claims that later releases have added, and keeps them.
    guardedVolumes: isRollback(values) && !keepsJobs(values) ? [] : guarded,
    consent: mapValues(mapOf(parseValue(values[consentKey] ?? "{}")), String),
    isRollback: isRollback(values),
  };
}
