import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { connectionProblems } from "../../../src/plan/connections/connections-checks.ts";
import { formatProblem } from "../../../src/plan/util/problems.ts";
import { aJob, anySettings, aService, connectionSettings, namespaces, type Settings } from "./connection-settings.ts";

function problems(more: Partial<Settings>, declared = Object.keys(more.services ?? {})): string[] {
  return connectionProblems(connectionSettings(more), { declared }).map(formatProblem);
}

const one = (more: Parameters<typeof aService>[0]) => ({ services: { shop: aService(more), svcb: aService() } });
const jobs = (more: Parameters<typeof aJob>[0]) => ({ services: { svcb: aService() }, jobs: { nightly: aJob(more) } });
const to = (subnet: string, port = 443) => ({ subnet, port, protocol: "TCP" as const });

describe("connection settings are rejected for", () => {
  it.each<[string, Partial<Settings>, string[]]>([
    [
      "a call to an undeclared service, with the closest name",
      one({ calls: ["svcc"] }),
      ['quorum:services.shop.calls.0 is "svcc", but svcc must be one of quorum:services; did you mean svcb?'],
    ],
    [
      "a call to a name without a close match",
      one({ calls: ["svcb", "payments"] }),
      [
        'quorum:services.shop.calls.1 is "payments", but payments must be one of quorum:services; declare it in quorum:services, write payments.NAMESPACE for one in another namespace, or use outbound for what is outside the cluster',
      ],
    ],
    [
      "a limited call to itself",
      one({ calls: [{ service: "shop", methods: ["GET"] }] }),
      [
        'quorum:services.shop.calls.0 is "shop", but requests between the pods of one service cannot be limited; write only its name',
      ],
    ],
    [
      "calls into namespaces of the stack, and keys without effect",
      {
        ...one({
          calls: [
            "svcb.shop",
            "prometheus.watch:9090",
            { namespace: "data", methods: ["GET"] },
            { service: "svcb", port: 80 },
            { methods: ["GET"] },
            "redis.data:6379",
            { namespace: "data", service: "redis", port: 6379 },
          ],
        }),
        namespaces,
      },
      [
        'quorum:services.shop.calls.0 is "svcb.shop", but shop is the namespace of the services; write svcb',
        'quorum:services.shop.calls.1 is "prometheus.watch:9090", but that is quorum:namespaces.monitoring, which allows only clients that the stack declares; remove it',
        "quorum:services.shop.calls.2 restricts requests in data, but only that namespace can; remove methods and paths",
        "quorum:services.shop.calls.3.port is set, but only has an effect with namespace; remove it",
        "quorum:services.shop.calls.4.service is missing, so the call has no target; set it, or namespace",
        'quorum:services.shop.calls.6.service is "redis.data:6379", but it is already listed; remove it',
      ],
    ],
    [
      "the same call twice",
      one({ calls: ["svcb", "svcb"] }),
      ['quorum:services.shop.calls.1 is "svcb", but it is already listed; remove it'],
    ],
    [
      "expose without outside",
      one({ expose: {}, exposedTo: [] }),
      [
        "quorum:services.shop.exposedTo is empty, but expose makes the service available externally; add outside, or remove expose or exposedTo",
      ],
    ],
    [
      "ingress without ingress",
      one({ expose: {}, ingress: {}, exposedTo: ["outside"] }),
      [
        "quorum:services.shop.exposedTo is [outside], but the service has an ingress; add ingress, or remove the section ingress or exposedTo",
      ],
    ],
    [
      "outside without expose",
      one({ exposedTo: ["outside"] }),
      [
        "quorum:services.shop.exposedTo is [outside], but without expose external clients cannot connect to the service; set expose, or remove outside",
      ],
    ],
    [
      "outside without expose, where the controller is the stack's own pods",
      { ...one({ ingress: {}, exposedTo: ["ingress", "outside"] }), ingress: { controller: "traefik" } },
      [
        "quorum:services.shop.exposedTo is [ingress, outside], but without expose external clients cannot connect to the service; set expose, or remove outside",
      ],
    ],
    [
      "a source that is listed twice",
      one({ exposedTo: ["ingress", "ingress"] }),
      ['quorum:services.shop.exposedTo.1 is "ingress", but it is already listed; remove it'],
    ],
    [
      "the pod or Service range as an outbound subnet",
      one({ outbound: [to("198.51.100.0/24"), to("10.244.7.0/24"), to("10.96.0.1/32")] }),
      [
        'quorum:services.shop.outbound.1.subnet is "10.244.7.0/24", but that is within the cluster\'s own 10.244.0.0/16; add the service to calls instead, as NAME.NAMESPACE:443 for another namespace',
        'quorum:services.shop.outbound.2.subnet is "10.96.0.1/32", but that is within the cluster\'s own 10.96.0.0/16; add the service to calls instead, as NAME.NAMESPACE:443 for another namespace',
      ],
    ],
    [
      "the same outbound subnet twice",
      jobs({ outbound: [to("198.51.100.0/24"), to("198.51.100.0/24", 80), to("198.51.100.0/24")] }),
      ["quorum:jobs.nightly.outbound.2 is 198.51.100.0/24 443/TCP, but it is already listed; remove it"],
    ],
    [
      "a job's call to a service that is not declared",
      jobs({ call: "svcd/wakeUp" }),
      ['quorum:jobs.nightly.call is "svcd/wakeUp", but svcd must be one of quorum:services; did you mean svcb?'],
    ],
    [
      "a job's call that is also in its calls",
      jobs({ call: "svcb/wakeUp", calls: ["svcb"] }),
      ['quorum:jobs.nightly.calls.0 is "svcb", but call already includes it; remove it'],
    ],
    [
      "a backup destination inside its own cluster",
      { backup: { outbound: to("10.96.0.0/24") } },
      [
        'quorum:backup.outbound.subnet is "10.96.0.0/24", but that is within the cluster\'s own 10.96.0.0/16, and backups must be stored outside the cluster; set the subnet of an external repository',
      ],
    ],
    [
      "a service with the name of a platform component",
      {
        services: { "acme-solver": aService(), shop: aService({ ingress: { tls: { issuer: "ca" } } }) },
      },
      [
        "quorum:services.acme-solver is a name that is not allowed; it must differ from that of a component of the platform, as NetworkPolicies select pods by it",
      ],
    ],
    [
      "a job with the name of a service",
      { services: { nightly: aService() }, jobs: { nightly: aJob() } },
      [
        "quorum:jobs.nightly is a name that is not allowed; it must differ from that of a service, as NetworkPolicies select pods by it",
      ],
    ],
  ])("%s", (_, more, expected) => {
    expect(problems(more)).toEqual(expected);
  });

  it("nothing if a callee is declared but has its own problems", () => {
    expect(problems({ services: { shop: aService({ calls: ["broken"] }) } }, ["shop", "broken"])).toEqual([]);
  });

  it.each<[string, Partial<Settings>]>([
    ["the pods of a StatefulSet that call each other", one({ kind: "StatefulSet", calls: ["shop"] })],
    ["a scrape without a Prometheus", one({ scrape: true })],
    ["an Ingress that someone else created", one({ exposedTo: ["ingress"] })],
    ["an existing ingress controller outside the pod network", one({ ingress: {}, exposedTo: ["ingress", "outside"] })],
    ["an outbound subnet of the whole internet", one({ outbound: [to("0.0.0.0/0")] })],
    [
      "any outbound subnet, if the cluster's subnets are unknown",
      { ...one({ outbound: [to("10.244.7.0/24")] }), controlPlane: { mode: "existing" } },
    ],
  ])("nothing in %s", (_, more) => {
    expect(problems(more)).toEqual([]);
  });

  it("nothing that the property tests generate", async () => {
    await fc.assert(
      fc.property(anySettings, (settings) => {
        expect(connectionProblems(settings, { declared: Object.keys(settings.services) })).toEqual([]);
      }),
    );
  });
});
