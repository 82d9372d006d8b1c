import { beforeAll, describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { analyse, type Packet } from "../../support/cyclonus.ts";
import type { Point } from "../../plan/connections/policy-evaluator.ts";
import { runProgram } from "../../support/run-program.ts";
import type { Recording } from "../../support/recorder.ts";
import { rich, templates, type Template } from "../../program/connections-stack.ts";

const partner = "198.51.100.9";
const stranger = "203.0.113.7";

/** The expected connections, written by hand from the settings above. */
const ports = [25, 53, 80, 443, 5432, 6443, 8080, 8081, 8082, 9090, 9115, 9376, 10_250];
const calls = [
  "web → orders:8081",
  "web → mail:8082",
  "orders → store:5432",
  "orders → stock:8081",
  "stock → orders:8081",
  // Cluster members connect to each other on undeclared ports.
  ...ports.map((port) => `store → store:${port}`),
  "nightly → orders:8081",
  "report → stock:8081",
  "prometheus → web:80",
  "prometheus → orders:8081",
  "prometheus → prometheus:9090",
  "prometheus → blackbox-exporter:9115",
  "blackbox-exporter → web:80",
];
const out = ["mail → partner:25", "report → partner:443", "report → outside:443", "report → apiServer:443"];
/** The API server's host has a kubelet too. */
const api = ["prometheus → apiServer:6443", "prometheus → apiServer:10250"];
const own = [
  "web",
  "orders",
  "stock",
  "store",
  "mail",
  "alone",
  "nightly",
  "report",
  "prometheus",
  "blackbox-exporter",
  "strangerInside",
];
const foreign = ["strangerElsewhere", "outside", "partner", "apiServer", "dns"];
const dns = own.map((name) => `${name} → dns:53`);
const exposed = ["web:80", "prometheus:9090"];

function policiesOf(recording: Recording) {
  return recording.ofType(":NetworkPolicy").map(({ inputs }) => ({
    apiVersion: "networking.k8s.io/v1",
    kind: "NetworkPolicy",
    metadata: inputs["metadata"] as { name: string; namespace: string },
    spec: inputs["spec"] as { podSelector: { matchLabels?: Record<string, string> } },
  }));
}

describe("cyclonus, given the rendered policies", () => {
  const questions: [string, string, Packet][] = [];
  let passing: Record<"egress" | "ingress" | "both", string[]>;
  let namespaces: { apps: string; monitoring: string };

  beforeAll(async () => {
    namespaces = parseConfig(rich).namespaces;
    const recording = await runProgram(rich);
    const world = worldOf(templates(recording));
    for (const [from, source] of Object.entries(world)) {
      for (const [to, target] of Object.entries(world)) {
        // A connection from a service to itself goes to another of its pods.
        const other = from === to ? { ...target, ip: "10.244.9.9" } : target;
        for (const port of ports)
          questions.push([from, to, { from: source, to: other, port, protocol: port === 53 ? "UDP" : "TCP" }]);
      }
    }
    const verdicts = analyse(
      policiesOf(recording),
      questions.map(([, , question]) => question),
    );
    const those = (allowed: (verdict: (typeof verdicts)[number]) => boolean) =>
      questions.flatMap(([from, to, { port }], index) =>
        allowed(verdicts[index]!) ? [`${from} → ${to}:${port}`] : [],
      );
    passing = {
      egress: those(({ egress }) => egress),
      ingress: those(({ ingress }) => ingress),
      both: those(({ egress, ingress }) => egress && ingress),
    };
  });

  function worldOf(pods: readonly Template[]): Record<string, Point> {
    let last = 0;
    const pod = (namespace: string, labels: Readonly<Record<string, string>>): Point => ({
      ip: `10.244.0.${++last}`,
      namespace,
      labels,
    });
    const made = pods
      .filter(({ namespace }) => Object.values(namespaces).includes(namespace))
      .map(({ name, namespace, labels }): [string, Point] => [name, pod(namespace, labels)]);
    return {
      ...Object.fromEntries(made),
      strangerInside: pod(namespaces.apps, { app: "stranger" }),
      strangerElsewhere: pod("default", { app: "web" }),
      dns: pod("kube-system", { "k8s-app": "kube-dns" }),
      outside: { ip: stranger },
      partner: { ip: partner },
      apiServer: { ip: "10.210.0.11" },
    };
  }

  const everyone = [...own, ...foreign];
  const all = (froms: readonly string[], tos: readonly string[]) =>
    froms.flatMap((from) => tos.map((to) => `${from} → ${to}`));
  /** Foreign pods can send and receive anything: no generated policy selects them. */
  const unwatched = (pairs: (foreigner: string, port: number) => string[]) =>
    foreign.flatMap((name) => ports.flatMap((port) => pairs(name, port)));
  const sorted = (lines: readonly string[]) => [...new Set(lines)].sort();

  it("covers every pair of the stack's pods", () => {
    expect(new Set(questions.map(([from]) => from))).toEqual(new Set(everyone));
    expect(questions).toHaveLength(everyone.length ** 2 * ports.length);
  });

  it("allows only the declared egress", () => {
    const leave = unwatched((name, port) => everyone.map((to) => `${name} → ${to}:${port}`));
    expect(sorted(passing.egress)).toEqual(sorted([...calls, ...out, ...api, ...dns, ...leave]));
  });

  it("allows only the declared ingress", () => {
    const enter = unwatched((name, port) => everyone.map((from) => `${from} → ${name}:${port}`));
    expect(sorted(passing.ingress)).toEqual(sorted([...calls, ...all(everyone, exposed), ...enter]));
  });

  it("allows exactly the declared connections", () => {
    const between = unwatched((name, port) => foreign.map((to) => `${name} → ${to}:${port}`));
    expect(sorted(passing.both)).toEqual(
      sorted([...calls, ...out, ...api, ...dns, ...all(foreign, exposed), ...between]),
    );
  });
});
