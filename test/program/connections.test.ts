import { describe, expect, it } from "vitest";
import { planConnections } from "../../src/plan/connections/connections.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { runProgram } from "../support/run-program.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";
import { rich, service, templates } from "./connections-stack.ts";

const byName = (part: string) => ({
  ...(runnableSections("dev")["monitoring"]?.[part] as object | undefined),
  ingress: { hostname: `${part}.example.com` },
});

/** A stack with every platform component that has pods. */
const platform: Sections = {
  ...rich,
  controlPlane: runnableSections("dev")["controlPlane"] ?? {},
  monitoring: {
    ...runnableSections("dev")["monitoring"],
    ...Object.fromEntries(["prometheus", "alertmanager", "grafana", "zipkin"].map((part) => [part, byName(part)])),
    signIn: {
      issuerUrl: "https://id.example.com",
      clientId: "quorum",
      clientSecret: "secret",
      authUrl: "https://id.example.com/auth",
      tokenUrl: "https://id.example.com/token",
      apiUrl: "https://id.example.com/me",
    },
  },
  services: {
    ...rich["services"],
    web: service({ port: 80, ingress: { hostname: "shop.example.com" } }),
    store: service({ kind: "StatefulSet", volumes: { data: { mountPath: "/data", storageGiB: 1, backup: true } } }),
  },
  jobs: {},
  ingress: { controller: "traefik" },
  ui: { headlamp: { enabled: true, expose: { port: 4466 } } },
  security: { generatedSecrets: { database: {} } },
  registry: { kind: "distribution", hostname: "registry.example.com", htpasswd: `robot:$2y$05$${"a".repeat(53)}` },
  backup: { repository: "rest:https://backup.example.com/quorum", password: "secret" },
};
const stacks = {
  dev: () => runnableSections("dev"),
  prod: () => runnableSections("prod"),
  rich: () => rich,
  "every part": () => platform,
};

describe("the pods that a stack creates", () => {
  it.each(Object.entries(stacks))(
    "of %s each match exactly one declared peer, and depend on its policies",
    async (_, sectionsOf) => {
      const sections = sectionsOf();
      const config = parseConfig(sections);
      const places = Object.entries(config.namespaces);
      const { parties, connections } = planConnections(config);
      const recording = await runProgram(sections);
      const urnOf = new Map(
        recording.ofType(":NetworkPolicy").map(({ inputs, urn }) => {
          const { name, namespace } = inputs["metadata"] as { name: string; namespace: string };
          return [`${namespace}/${name}`, urn];
        }),
      );
      const made = templates(recording).filter((pod) => places.some(([, other]) => other === pod.namespace));
      expect(made.length).toBeGreaterThan(1);
      for (const pod of made) {
        const place = places.find(([, other]) => other === pod.namespace)?.[0];
        const peer = parties.filter((one) => one.place === place && one.app === pod.labels["app"]);
        expect(peer, `${pod.namespace}/${pod.name}`).toEqual([expect.objectContaining({ account: pod.account })]);
        const own = `${peer[0]?.kind}-${peer[0]?.app}`;
        for (const policy of ["default-deny", "allow-dns", own])
          expect(pod.after, `${pod.name} comes after ${policy}`).toContain(urnOf.get(`${pod.namespace}/${policy}`));
        for (const { to, port } of connections)
          if (to === peer[0]) expect(pod.containerPorts, pod.name).toContain(port);
      }
    },
  );
});
