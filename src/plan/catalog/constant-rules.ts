import { stringify } from "yaml";

/** A recording rule with a constant value: a setting of the stack as a series, which alerts join. */
export function constantRule(record: string, value: number, labels?: Readonly<Record<string, string>>) {
  return { record, expr: `vector(${value})`, ...(labels && { labels }) };
}

/** A rule file with one group of such rules. */
export function constantRuleFile(topic: string, rules: readonly ReturnType<typeof constantRule>[]): string {
  return stringify({ groups: [{ name: `quorum-${topic}-configured`, rules }] });
}
