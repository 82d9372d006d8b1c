import type { PolicySpec } from "../../src/plan/connections/network-policies.ts";
import type { Point, Policy } from "../plan/connections/policy-evaluator.ts";
import { monitoringOff } from "../support/monitoring-settings.ts";
import type { Recording } from "../support/recorder.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

export const service = (more: object) => ({ image: "app", role: "web", scrape: false, ...more });
export const base: Sections = {
  ...runnableSections("dev"),
  monitoring: monitoringOff,
  jobs: {},
  ui: {},
};

export function policiesOf(recording: Recording): Policy[] {
  return recording.ofType(":NetworkPolicy").map(({ inputs }) => ({
    namespace: (inputs["metadata"] as { namespace: string }).namespace,
    spec: inputs["spec"] as PolicySpec,
  }));
}

export interface Made {
  readonly metadata: { readonly namespace?: string; readonly [field: string]: unknown };
  readonly spec: {
    readonly hard?: Readonly<Record<string, string>>;
    readonly template: {
      readonly metadata: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: Readonly<Record<string, unknown>>;
    };
  };
}
export const made = (recording: Recording, name: string) => recording.get(name).inputs as unknown as Made;

/** The pod that a workload creates. */
export function podOf(recording: Recording, name: string): Point {
  const { metadata, spec } = made(recording, name);
  return { ip: "10.244.9.9", namespace: metadata.namespace ?? "", labels: spec.template.metadata.labels };
}
