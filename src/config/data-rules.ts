import { mapOf, mapValues } from "../plan/util/index.ts";
import { consentKey, type DataRules } from "../plan/workloads/index.ts";
import type { EmptyKeys } from "./empty-keys.ts";
import { parseValue } from "./parse.ts";
import { isRollback } from "./rollback-run.ts";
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
  return {
    generatedSecrets: Object.keys(mapOf(generatedSecrets)),
    guardedVolumes: refusesLostClaims ? ["*/*"] : (values[removedKey]?.split(" ") ?? []),
    consent: mapValues(mapOf(parseValue(values[consentKey] ?? "{}")), String),
    isRollback: isRollback(values),
  };
}
