import type { Registration } from "../../src/engine/runtime/registration.ts";
import type { Recording } from "../support/recorder.ts";
import { monitoringOff } from "../support/monitoring-settings.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

export const service = (more: object) => ({ image: "app", role: "web", scrape: false, ...more });

/** A stack with every kind of connection: call chains, fan-outs and cycles, and services without callers. */
export const rich: Sections = {
  ...runnableSections("dev"),
  monitoring: {
    ...monitoringOff,
    prometheus: { expose: { port: 9090 } },
  },
  services: {
    web: service({ port: 80, expose: { port: 9376 }, scrape: true, calls: ["orders", "mail"] }),
    orders: service({ port: 8081, scrape: true, calls: ["store", "stock"] }),
    stock: service({ port: 8081, calls: ["orders"] }),
    store: service({ kind: "StatefulSet", port: 5432, calls: ["store"] }),
    mail: service({ port: 8082, outbound: [{ subnet: "198.51.100.0/24", port: 25 }] }),
    alone: service({ port: 8081 }),
  },
  // etcd maintenance has its own test.
  controlPlane: { ...runnableSections("dev")["controlPlane"], etcd: { maintenance: { enabled: false } } },
  ui: {},
  jobs: {
    nightly: { schedule: "5 3 * * *", call: "orders/api/job/run/wakeUp" },
    report: {
      schedule: "5 4 * * *",
      image: "app",
      command: ["node", "report.js"],
      calls: ["stock"],
      outbound: [{ subnet: "0.0.0.0/0", port: 443 }],
    },
  },
};

export interface Template {
  readonly name: string;
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  readonly account: string;
  readonly containerPorts: readonly number[];
  /** URNs of their dependencies. */
  readonly after: readonly string[];
}

interface PodTemplate {
  readonly metadata: { readonly labels: Readonly<Record<string, string>> };
  readonly spec: {
    readonly serviceAccountName: string;
    readonly containers?: readonly { readonly ports?: readonly { readonly containerPort: number }[] }[];
  };
}

interface ObjectWithPods {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec?: {
    readonly template?: PodTemplate;
    readonly jobTemplate?: { readonly spec: { readonly template: PodTemplate } };
  };
}

/** The transitive dependencies of a resource. */
function allBefore(recording: Recording, dependencies: readonly string[]): string[] {
  const byUrn = new Map(recording.resources.map((one) => [one.urn, one.dependencies]));
  const found = new Set(dependencies);
  for (const urn of found) for (const before of byUrn.get(urn) ?? []) found.add(before);
  return [...found];
}

/** The pod templates of all objects that create pods. */
export function templates(recording: Recording): Template[] {
  return recording.resources.flatMap(({ type, inputs, dependencies }: Registration) => {
    if (!type.startsWith("kubernetes:")) return [];
    const { metadata, spec } = inputs as unknown as ObjectWithPods;
    const template = spec?.jobTemplate?.spec.template ?? spec?.template;
    if (template?.spec.containers === undefined) return [];
    const { containers } = template.spec;
    return [
      {
        name: metadata.name,
        namespace: metadata.namespace,
        labels: template.metadata.labels,
        account: template.spec.serviceAccountName,
        after: allBefore(recording, dependencies),
        containerPorts: containers.flatMap((one) => (one.ports ?? []).map(({ containerPort }) => containerPort)),
      },
    ];
  });
}
