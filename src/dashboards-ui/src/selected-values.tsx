import { useVariableDefinitionActions, useVariableDefinitionStates } from "@perses-dev/dashboards";
import { useEffect, useRef } from "react";
import type { PersesVariable } from "./translate/perses.ts";

/**
 * Selects all values of a variable where the URL names one that this dashboard does not have, as after a change from another
 * dashboard. Perses would select the first one.
 */
export function AllInsteadOfFirst({ variables }: { readonly variables: readonly PersesVariable[] }) {
  const states = useVariableDefinitionStates();
  const { setVariableValue } = useVariableDefinitionActions();
  const asked = useRef(new URLSearchParams(window.location.search));
  const checked = useRef(new Set<string>());
  useEffect(() => {
    for (const { kind, spec } of variables) {
      const { options = [], loading } = states[spec.name] ?? {};
      if (kind !== "ListVariable" || !spec.allowAllValue || loading || options.length === 0) continue;
      if (checked.current.has(spec.name)) continue;
      checked.current.add(spec.name);
      const values = asked.current.get(`var-${spec.name}`)?.split(",") ?? ["$__all"];
      const known = new Set(["$__all", ...options.map(({ value }) => value)]);
      if (!values.some((value) => known.has(value))) setVariableValue(spec.name, "$__all");
    }
  }, [states, variables, setVariableValue]);
  return null;
}
