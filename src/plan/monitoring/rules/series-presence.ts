import type { SyntaxNode } from "@lezer/common";
import { parser } from "@prometheus-io/lezer-promql";
import { parseYaml } from "../../util/index.ts";
import { inJavaScript, re2Error, unquoted } from "../promql/index.ts";

/** The sources of a stack's series. */
export interface SeriesSources {
  /** Names of its scrape jobs. */
  readonly jobs: readonly string[];
  /** Its rule files, by name: those of data/rules, the user's, and generated ones. They are already checked. */
  readonly rules: Readonly<Record<string, string>>;
}

export interface ParsedRule {
  readonly record?: string;
  readonly alert?: string;
  readonly expr: string;
  readonly for?: string;
  readonly labels?: Readonly<Record<string, string>>;
}

/** The rules of all groups of a rule file that is already checked. */
export function rulesIn(text: string, file: string): ParsedRule[] {
  const { groups = [] } = (parseYaml(text, file) ?? {}) as { groups?: readonly { rules?: readonly ParsedRule[] }[] };
  return groups.flatMap((group) => group.rules ?? []);
}

interface Matcher {
  readonly label: string;
  readonly fits: (value: string) => boolean;
}

/** Series whose selectors need no job, by name prefix, each with an expression that has a result if they exist. */
const providersByName: Readonly<Record<string, string>> = {
  application_: 'up{job="business-metrics"}',
  certmanager_: 'up{job=~".*cert-?manager.*"}',
  "database:": 'up{job="quorum-databases"}',
  istio_: 'up{job="istio-proxy"}',
  kube_: 'up{job="kube-state-metrics"}',
  // Files on the hosts, which node-exporter reads.
  quorum_control_plane_certificate_: 'up{job="node-exporter"} * on () quorum:etcd_care_info{task="maintenance"}',
  quorum_etcd_backup_: 'up{job="node-exporter"} * on () quorum:etcd_care_info{task="backup"}',
  quorum_etcd_maintenance_: 'up{job="node-exporter"} * on () quorum:etcd_care_info{task="maintenance"}',
  quorum_restore_drill_: 'up{job="node-exporter"} * on () quorum:etcd_care_info{task="drill"}',
};

/** Caches of parsed strings that are the same for every stack in a process: most rules, and all panels. */
const readRules = new Map<string, readonly ParsedRule[]>();
const readExpressions = new Map<string, SyntaxNode>();

function remembered<Value>(all: Map<string, Value>, text: string, read: (text: string) => Value): Value {
  const value = all.get(text) ?? read(text);
  all.set(text, value);
  return value;
}

/** Returns a test for whether an expression can ever have a result in a stack, based on the sources of its series. */
export function seriesPresence({ jobs, rules }: SeriesSources): (expression: string) => boolean {
  const all = Object.entries(rules).flatMap(([file, text]) => remembered(readRules, text, () => rulesIn(text, file)));
  const recorded = Map.groupBy(all, ({ record }) => record);
  const known = new Map<string, boolean>();

  /** @param outer matchers on the labels of the result, which come from the inner expression */
  const canBe = (expression: string, outer: readonly Matcher[] = []): boolean => {
    const resultOf = (node: SyntaxNode): boolean | undefined => {
      if (node.name === "VectorSelector") return selected(expression, node, outer);
      if (node.name === "FunctionCall" && /^absent/.test(expression.slice(node.from, node.to))) return true;
      const parts = childrenOf(node).map(resultOf);
      if (node.name === "BinaryExpr" && node.getChild("Unless")) return parts[0];
      const found = parts.filter((part) => part !== undefined);
      if (found.length === 0) return undefined;
      return node.name === "BinaryExpr" && node.getChild("Or") ? found.includes(true) : !found.includes(false);
    };
    // An expression without series always has a result.
    return resultOf(remembered(readExpressions, expression, (text) => parser.parse(text).topNode)) ?? true;
  };

  const selected = (expression: string, node: SyntaxNode, outer: readonly Matcher[]): boolean => {
    const { name, matchers } = selectorOf(expression, node);
    const isIntended = ({ labels = {} }: ParsedRule) =>
      [...matchers, ...outer].every(({ label, fits }) => labels[label] === undefined || fits(labels[label]));
    if (name === "ALERTS") {
      const named = matchers.filter(({ label }) => label === "alertname");
      return all.some(
        (rule) =>
          rule.alert !== undefined &&
          named.every(({ fits }) => fits(rule.alert ?? "")) &&
          isIntended(rule) &&
          canBe(rule.expr),
      );
    }
    const rulesOfName = recorded.get(name);
    if (rulesOfName !== undefined)
      return rulesOfName.some((rule) => isIntended(rule) && canBe(rule.expr, [...matchers, ...outer]));
    // Series that are only recorded from the configuration do not exist if it has no rule for them.
    if (name.startsWith("quorum:")) return false;
    const ofJob = matchers.filter(({ label }) => label === "job");
    if (ofJob.length > 0) return jobs.some((job) => ofJob.every(({ fits }) => fits(job)));
    const maker = Object.entries(providersByName).find(([prefix]) => name.startsWith(prefix))?.[1];
    return maker === undefined || hasSeries(maker);
  };

  const hasSeries = (expression: string): boolean => {
    const before = known.get(expression);
    if (before !== undefined) return before;
    const result = canBe(expression);
    known.set(expression, result);
    return result;
  };
  return hasSeries;
}

function childrenOf(node: SyntaxNode): SyntaxNode[] {
  const children: SyntaxNode[] = [];
  for (let child = node.firstChild; child !== null; child = child.nextSibling) children.push(child);
  return children;
}

function selectorOf(expression: string, selector: SyntaxNode): { name: string; matchers: Matcher[] } {
  const textOf = (node: SyntaxNode | null) => (node === null ? "" : expression.slice(node.from, node.to));
  const matchers = (selector.getChild("LabelMatchers")?.getChildren("UnquotedLabelMatcher") ?? []).map(
    (matcher): Matcher => {
      const operator = textOf(matcher.getChild("MatchOp"));
      const desired = unquoted(textOf(matcher.getChild("StringLiteral")));
      const isPattern = operator.endsWith("~");
      // A dashboard variable can have any value.
      const isOpen = /\$\{?\w/.test(desired) || (isPattern && re2Error(desired) !== undefined);
      const pattern = isPattern && !isOpen ? inJavaScript(`^(?:${desired})$`) : undefined;
      const isSame = (value: string) => pattern?.test(value) ?? value === desired;
      return {
        label: textOf(matcher.getChild("LabelName")),
        fits: (value) => isOpen || isSame(value) !== operator.startsWith("!"),
      };
    },
  );
  return { name: textOf(selector.getChild("Identifier")), matchers };
}
