import type { Labels } from "../../calls/index.ts";
import { type Selector, selects } from "../../objects/index.ts";
import type { ExistingMonitoring } from "./existing-monitoring.ts";

/** A Prometheus of the Prometheus operator that is not the stack's. */
export type OperatorPrometheus = NonNullable<ExistingMonitoring["prometheus"]>;

/** The selectors of a Prometheus object. */
export interface LivePrometheus {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec?: {
    readonly podMonitorSelector?: Selector;
    readonly podMonitorNamespaceSelector?: Selector;
    readonly ruleSelector?: Selector;
    readonly ruleNamespaceSelector?: Selector;
  };
}

/**
 * The Prometheus that can monitor a stack, with the labels that it requires. By default kube-prometheus-stack selects
 * only objects with its release's name, and ignores all others without an error.
 *
 * @returns undefined if there is none, or if it is unclear which one is meant; then there is a warning
 */
export function existingPrometheus(
  found: readonly LivePrometheus[],
  warn: (warning: string) => void,
): OperatorPrometheus | undefined {
  const key = "quorum:monitoring.existing.prometheus";
  const usable = found.flatMap(({ metadata: { name, namespace }, spec = {} }) => {
    const selectors = [spec.podMonitorSelector, spec.ruleSelector];
    const labels = Object.assign({}, ...selectors.map(labelsFor)) as Labels;
    const takesOthers = [spec.podMonitorNamespaceSelector, spec.ruleNamespaceSelector].every(isForAll);
    const isSelected = selectors.every((selector) => selector !== undefined && selects(selector, labels));
    if (takesOthers && isSelected) return [{ namespace, name, labels }];
    const reason = takesOthers ? "podMonitorSelector or ruleSelector" : "namespace selectors";
    warn(`Prometheus ${namespace}/${name} does not select objects of this stack: change its ${reason}`);
    return [];
  });
  if (usable.length < 2) return usable[0];
  const names = usable.map(({ namespace, name }) => `${namespace}/${name}`).join(", ");
  warn(`the cluster has several Prometheus: ${names}; set ${key} to one of them`);
  return undefined;
}

/** Labels that a selector accepts, if there are any. */
function labelsFor(selector: Selector | undefined): Labels {
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  const needed = matchExpressions.flatMap(({ key, operator, values = [] }): [string, string][] => {
    if (operator === "Exists") return [[key, "quorum"]];
    return operator === "In" && values[0] !== undefined ? [[key, values[0]]] : [];
  });
  return { ...Object.fromEntries(needed), ...matchLabels };
}

/** Without a namespace selector the operator only reads Prometheus' own namespace, with an empty one all. */
function isForAll(selector: Selector | undefined): boolean {
  return selector !== undefined && selects(selector, {});
}

/** The fields of a Grafana pod that configure its dashboard sidecar. */
export interface LiveGrafana {
  readonly spec?: {
    readonly containers?: readonly {
      readonly name: string;
      readonly env?: readonly { readonly name: string; readonly value?: string }[];
    }[];
  };
}

/** The label by which Grafana's sidecar finds dashboards; undefined without a sidecar. */
export function dashboardLabels(pods: readonly LiveGrafana[]): Labels | undefined {
  const sidecar = pods.flatMap(({ spec }) => spec?.containers ?? []).find(({ name }) => /dashboard/.test(name));
  const valueOf = (variable: string) => sidecar?.env?.find(({ name }) => name === variable)?.value;
  const label = valueOf("LABEL");
  return label === undefined ? undefined : { [label]: valueOf("LABEL_VALUE") || "1" };
}
