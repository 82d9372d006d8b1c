import { contentHash, parseYaml } from "../../util/index.ts";
import { inJavaScript, re2Error } from "../promql/index.ts";
import { type RequiredSeries, requiredSeries, type Selector } from "./required-series.ts";

/** The sources of a stack's series. */
export interface SeriesSources {
  /** Names of its scrape jobs. */
  readonly jobs: readonly string[];
  /** Its rule files, by name: those of data/rules, the user's, and generated ones. They are already checked. */
  readonly rules: Readonly<Record<string, string>>;
  /** Rules and expressions that need not be parsed again. @default none */
  readonly parsed?: ParsedQueries | undefined;
}

/** Rule files by the hash of their content, and expressions by their text. */
export interface ParsedQueries {
  readonly rules: readonly (readonly [string, readonly ParsedRule[]])[];
  readonly expressions: readonly (readonly [string, RequiredSeries])[];
}

/** Parses rule files with their expressions, and further expressions. */
export function parseQueries(ruleFiles: readonly string[], others: readonly string[]): ParsedQueries {
  const rules = ruleFiles.map((text) => [contentHash({ text }), rulesIn(text, "a rule file")] as const);
  const ofRules = rules.flatMap(([, all]) => all.map(({ expr }) => expr));
  const expressions = new Set([...ofRules, ...Object.values(providersByName), ...others]);
  return { rules, expressions: [...expressions].map((text) => [text, requiredSeries(text)]) };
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
const readExpressions = new Map<string, RequiredSeries>();

function remembered<Value>(all: Map<string, Value>, text: string, read: (text: string) => Value): Value {
  const value = all.get(text) ?? read(text);
  all.set(text, value);
  return value;
}

/** Returns a test for whether an expression can ever have a result in a stack, based on the sources of its series. */
export function seriesPresence({ jobs, rules, parsed }: SeriesSources): (expression: string) => boolean {
  for (const [hash, found] of parsed?.rules ?? []) readRules.set(hash, found);
  for (const [text, required] of parsed?.expressions ?? []) readExpressions.set(text, required);
  const all = Object.entries(rules).flatMap(([file, text]) =>
    remembered(readRules, contentHash({ text }), () => rulesIn(text, file)),
  );
  const recorded = Map.groupBy(all, ({ record }) => record);
  const known = new Map<string, boolean>();

  /** @param outer matchers on the labels of the result, which come from the inner expression */
  const canBe = (expression: string, outer: readonly Matcher[] = []): boolean => {
    const exists = (required: RequiredSeries): boolean => {
      if ("all" in required) return required.all.every(exists);
      return "any" in required ? required.any.some(exists) : selected(required, outer);
    };
    return exists(remembered(readExpressions, expression, requiredSeries));
  };

  const selected = ({ name, matchers: written }: Selector, outer: readonly Matcher[]): boolean => {
    const matchers = written.map(matcherOf);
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

function matcherOf([label, operator, desired]: Selector["matchers"][number]): Matcher {
  const isPattern = operator.endsWith("~");
  // A dashboard variable can have any value.
  const isOpen = /\$\{?\w/.test(desired) || (isPattern && re2Error(desired) !== undefined);
  const pattern = isPattern && !isOpen ? inJavaScript(`^(?:${desired})$`) : undefined;
  const isSame = (value: string) => pattern?.test(value) ?? value === desired;
  return { label, fits: (value) => isOpen || isSame(value) !== operator.startsWith("!") };
}
