import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { objectsOf, runProgram } from "./run-program.ts";
import { runnableSections, type Sections } from "./stack-sections.ts";

/**
 * Traffic of every kind: versions with several ports or with `expose`, a call with paths, locality weights, an external host, and an edge
 * hostname.
 */
const meshed: Sections = {
  services: {
    metricsdemo: { image: "app", role: "web", port: 8080, ingress: { hostname: "shop.example.com", tls: {} } },
    svca: {
      image: "app",
      role: "svca",
      expose: { port: 9378 },
      versions: { v1: {} },
      route: { connections: { idleSeconds: 7200 } },
      calls: [{ service: "svcb", methods: ["GET"], paths: ["/notify"] }],
    },
    svcb: {
      image: "app",
      role: "svcb",
      calls: ["msgd", "bank", "shop", "vault", "queue"],
      ports: { http: 8080, grpc: 9090, "tcp-feed": 9091, admin: 9092 },
      versions: { "v0.1": { weight: 50 }, "v0.2": { weight: 50 } },
      route: { locality: { "eu/a": { "eu/a": 80, "eu/b": 20 }, us: { "*": 100 } } },
    },
  },
  ingress: { controller: "istio" },
  mesh: {
    mode: "install",
    kiali: { enabled: true },
    external: {
      msgd: { address: "192.0.2.7", port: 9997, protocol: "http" },
      bank: { address: "192.0.2.8", port: 9998, protocol: "http", gateway: true, timeoutMillis: 500 },
      shop: { host: "api.example.com", port: 443, protocol: "http", tls: {}, gateway: true },
      vault: { host: "vault.example.com", port: 8443, protocol: "tls", gateway: true },
      queue: { address: "192.0.2.9", port: 5672, protocol: "tcp", gateway: true },
    },
  },
};

function withoutIngress(part: unknown): unknown {
  if (typeof part !== "object" || part === null || Array.isArray(part)) return part;
  return Object.fromEntries(Object.entries(part).filter(([field]) => field !== "ingress"));
}

/** The sections of a stack that installs a mesh and has that traffic. */
export function meshedSections(stack: "dev" | "prod"): Sections {
  const sections = runnableSections(stack);
  // The mesh's gateway routes only to services, and the stack has different services here.
  const parts = Object.entries(sections["monitoring"] ?? {}).map(([name, part]) => [name, withoutIngress(part)]);
  return { ...sections, jobs: {}, ...meshed, monitoring: Object.fromEntries(parts) as Record<string, unknown> };
}

/** The objects of such a stack, including those of Istio's charts. */
export async function meshedObjects(stack: "dev" | "prod"): Promise<KubeObject[]> {
  return objectsOf(await runProgram(meshedSections(stack), { stack }), stack);
}
