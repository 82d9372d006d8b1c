import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import type { Relabelling } from "../scrape/index.ts";
import { type ParsedRule, rulesIn } from "../rules/index.ts";

/**
 * Rule files about a stack's workloads; rules for nodes and the control plane are left to the cluster's own monitoring.
 */
const workloadRules = [
  "configured-services",
  "configured-workloads",
  "configured-jobs",
  "services",
  "jobs",
  "configured-databases",
  "database-exporters",
  "site-checks",
  "configured-postgres-clusters",
  "postgres-clusters",
];
/** Series of data/rules/workloads.yaml that they and the dashboards need. Alerts on pods are usually part of the cluster's Prometheus. */
const neededSeries = /^(pod:workload:info|container:(cpu|memory)_)/;

interface Group {
  readonly name: string;
  readonly rules: readonly ParsedRule[];
}

/** What distinguishes a stack from everything else that the same Prometheus monitors. */
export interface RuleScope {
  /** Namespaces of its workloads. */
  readonly namespaces: readonly string[];
  /** Changes of critical alerts into warnings, which its own Prometheus would make when it sends them. */
  readonly quiet: readonly Relabelling[];
  /** Base URL of the project's files, for the links to runbooks. @default they stay relative */
  readonly runbooksUrl?: string | undefined;
}

/**
 * Groups of a PrometheusRule for a Prometheus that is not the stack's. They read only the stack's namespaces: otherwise they would alert on
 * the workloads of other teams, and two stacks would record each series and send each alert twice.
 */
export function prometheusRuleGroups(rules: Readonly<Record<string, string>>, scope: RuleScope): Group[] {
  const { namespaces, quiet, runbooksUrl } = scope;
  const base = runbooksUrl === undefined ? "" : `${runbooksUrl.replace(/\/$/, "")}/`;
  const rulesOf = (file: string) => {
    const text = (rules[file] ?? "groups: []").replaceAll("runbook_url: ", () => `runbook_url: ${base}`);
    return rulesIn(text, file);
  };
  const series = rulesOf("workloads").filter(({ record = "" }) => neededSeries.test(record));
  const matcher = `namespace=~"${[...new Set(namespaces)].sort().join("|")}"`;
  const adapted = (rule: ParsedRule): ParsedRule => ({
    ...rule,
    expr: withKubeletJob(limited(rule.expr, matcher)),
    ...(rule.labels?.["severity"] === "critical" && { labels: { ...rule.labels, severity: severityOf(quiet) } }),
  });
  // One group is evaluated in order. Each further one would delay an alert by up to an interval, usually 30 s.
  const all = [...series, ...workloadRules.flatMap((file) => rulesOf(file))];
  return [{ name: "quorum-workloads", rules: all.map(adapted) }];
}

/** The operator's usual ServiceMonitor scrapes cAdvisor in the job of the kubelet. @param text PromQL, also as a string in JSON */
export function withKubeletJob(text: string): string {
  return text.replace(/\bjob=(\\?")cadvisor\1/g, "job=~$1cadvisor|kubelet$1");
}

/** A template for the label, as a PrometheusRule cannot relabel alerts. */
function severityOf(quiet: RuleScope["quiet"]): string {
  if (quiet.length === 0) return "critical";
  const tests = quiet.map(({ source_labels: names = [], regex = "" }) => {
    const values = names.map((name) => (name === "severity" ? '"critical"' : `$labels.${name}`));
    return `(match \`^${regex}$\` (print ${values.join(' ";" ')}))`;
  });
  return `{{ if or ${tests.join(" ")} }}warning{{ else }}critical{{ end }}`;
}

/** The expression with a matcher of the namespace in each selector. */
function limited(expression: string, matcher: string): string {
  const rewritten = (node: SyntaxNode): string => {
    const text = expression.slice(node.from, node.to);
    if (node.name === "VectorSelector")
      return text.includes("{") ? text.replace("{", `{${matcher}, `) : `${text}{${matcher}}`;
    // Ingress controllers run in other namespaces. Traefik's series are joined with the backends of the stack.
    if (node.name === "FunctionCall" && text.startsWith("rate(traefik_")) return asExported(text, "service");
    if (node.name === "FunctionCall" && text.startsWith("rate(nginx_ingress_"))
      return `(${asExported(asExported(text, "service"), "namespace")} and on (namespace) quorum:workload_info{${matcher}})`;
    let [result, end] = ["", node.from];
    for (let child = node.firstChild; child !== null; child = child.nextSibling) {
      result += expression.slice(end, child.from) + rewritten(child);
      end = child.to;
    }
    return result + expression.slice(end, node.to);
  };
  return rewritten(parser.parse(expression).topNode);
}

/** Without honorLabels, a ServiceMonitor renames the labels of a series that its target has too. */
function asExported(expression: string, label: string): string {
  return `label_replace(${expression}, "${label}", "$1", "exported_${label}", "(.+)")`;
}
