import { parser } from "@prometheus-io/lezer-promql";
import { stringify } from "yaml";
import { tenantSeriesLabel } from "../../catalog/index.ts";
import { tenantLabel } from "../../platform/index.ts";
import { mapValues, parseYaml, withoutKeys } from "../../util/index.ts";
import { expressionProblems } from "../promql/index.ts";
import type { ParsedRule } from "../rules/index.ts";
import { alertSeries, shownMetrics, shownRecords } from "./federation.ts";

type RuleFiles = Readonly<Record<string, string>>;

/** The files of data/rules about the cluster itself. */
const ofCluster = ["api-server", "balancer", "control-plane", "etcd", "etcd-care", "nodes"];
/** Those that read only the stack's own components. */
const ofComponents = ["alertmanager", "logs", "traces"];

/** The rule files of a tenant, which leaves the cluster to its owner. */
export const tenantRules = (files: RuleFiles): RuleFiles => withoutKeys(files, ...ofCluster);

/** Alerts look back some minutes, so they outlast a deleted namespace. */
const tenantNamespaces = `last_over_time(kube_namespace_labels{label_${tenantLabel.replaceAll(/\W/g, "_")}="true"}[30m])`;
const tenantBackends = "quorum:tenant_backend_info";
/** The owner's estimate cannot know its tenants. Each of their namespaces gets the series of about ten pods. */
const tenantSeries = `1500 * (count(${tenantNamespaces}) or vector(0))`;
const copiedNames = new Set([
  ...shownRecords,
  ...shownMetrics,
  ...alertSeries,
  "up",
  "scrape_samples_post_metric_relabeling",
]);

/**
 * The rule files of an owner, whose Prometheus also has series of its tenants. No rule reads a series that is copied from a tenant, and no
 * alert is about a tenant's namespace or route.
 */
export function withoutTenants(files: RuleFiles): RuleFiles {
  const separated = mapValues(files, (text, name) => {
    if ([...ofCluster, ...ofComponents].includes(name) || name.startsWith("configured-")) return text;
    const { groups } = parseYaml(text, name) as {
      readonly groups: readonly { readonly rules?: ParsedRule[] | null }[];
    };
    return ruleFile(
      groups.map((group) => ({
        ...group,
        rules: group.rules?.map((rule) => ({ ...rule, expr: ownExpression(rule) })),
      })),
    );
  });
  return {
    ...separated,
    "configured-tenants": ruleFile([{ name: "quorum-tenants-configured", rules: [backendRule()] }]),
  };
}

const ruleFile = (groups: readonly object[]): string =>
  stringify({ groups }, { lineWidth: 0, aliasDuplicateObjects: false });

function ownExpression({ expr, alert, record = "" }: ParsedRule): string {
  const own = withoutCopies(
    alert === "PrometheusTooManySeries"
      ? expr.replace("quorum:prometheus_expected_series", `($& + ${tenantSeries})`)
      : expr,
  );
  if (typeof alert !== "string" && !shownRecords.includes(record)) return own;
  const filtered = [
    // The expression may end with a comment.
    `(\n${own.trim()}\n)`,
    `unless on (namespace) ${tenantNamespaces}`,
    ...(/traefik_|ingress:requests/.test(expr) ? [`unless on (service) last_over_time(${tenantBackends}[30m])`] : []),
  ].join("\n");
  // A scalar has no labels, and `unless` rejects it.
  return expressionProblems(filtered).length === 0 ? filtered : own;
}

function withoutCopies(expression: string): string {
  if (!expression.split(/[^\w:]+/).some((word) => copiedNames.has(word))) return expression;
  let [result, end] = ["", 0];
  parser.parse(expression).iterate({
    enter: ({ name, node }) => {
      const metric = name === "VectorSelector" ? node.getChild("Identifier") : null;
      if (metric === null || !copiedNames.has(expression.slice(metric.from, metric.to))) return;
      const matchers = node.getChild("LabelMatchers");
      const at = matchers === null ? metric.to : matchers.from + 1;
      result +=
        expression.slice(end, at) + (matchers === null ? `{${tenantSeriesLabel}=""}` : `${tenantSeriesLabel}="", `);
      end = at;
    },
  });
  return result + expression.slice(end);
}

/** The most words, between hyphens, of a namespace whose routes are recognized. */
const namespaceWords = 10;

/** Traefik's series have a route's namespace only at the start of its name, and PromQL joins only equal labels, so each prefix is tried. */
function backendRule(): ParsedRule {
  const all = 'group by (service) ({__name__=~"traefik_(router|service)_requests_total"})';
  const prefixes = Array.from(
    { length: namespaceWords },
    (_, hyphens) =>
      `label_replace(${all}, "namespace", "$1", "service", "(?:httproute-)?((?:[^-]+-){${hyphens}}[^-]+)-.+")`,
  );
  const expr = [
    `(${prefixes.join("\nor ")})`,
    `and on (namespace) ${tenantNamespaces}`,
    'unless on (service) label_replace(quorum:ingress_backend_info, "service", "$1", "backend", "(.+)")',
  ].join("\n");
  return { record: tenantBackends, expr };
}
