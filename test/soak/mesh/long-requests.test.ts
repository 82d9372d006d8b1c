import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { Agent } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, expect, test } from "vitest";
import { run } from "../../../src/system/run.ts";
import { askShortly, type Edge, holdRequests, longServices, names } from "../support/long-requests.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { beginWait } from "../support/begin-wait.ts";
import { noMonitoring, smallMesh } from "../support/small-sections.ts";

/** How long each request is held open. */
const seconds = 600;
const common = { services: longServices, monitoring: noMonitoring };
const ingress = { replicas: 1, gracePeriodSeconds: 900 };
const edges = {
  traefik: {
    address: "10.210.0.83",
    sections: { ...common, ingress: { controller: "traefik", ...ingress } },
    deployment: "traefik",
    port: "websecure",
    secrets: "apps",
  },
  istio: {
    address: "10.210.0.84",
    sections: { ...common, ingress: { controller: "istio", ...ingress }, mesh: smallMesh },
    deployment: "istio-ingress",
    port: "https",
    secrets: "ingress",
  },
};
type Name = keyof typeof edges;
const whole = Object.fromEntries(
  ["upload", "idle WebSocket", "busy gRPC stream", "idle gRPC stream"].map((kind) => [kind, "whole"]),
);
const clusters = new Map<Name, OwnHosts>();
const places = new Map<Name, Edge>();

beforeAll(async () => {
  const directory = mkdtempSync(join(tmpdir(), "quorum-long-"));
  try {
    const [key, certificate] = [join(directory, "key.pem"), join(directory, "certificate.pem")];
    const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"];
    const subject = ["-subj", "/CN=long", "-addext", `subjectAltName=DNS:${names.web},DNS:${names.grpc}`];
    await run("openssl", ["req", "-x509", ...curve, ...subject, "-keyout", key, "-out", certificate]);
    for (const [name, { address, sections, deployment, port, secrets }] of Object.entries(edges)) {
      const own = await OwnHosts.make({ name: `long-${name}`, hosts: { [`long-${name}-1`]: address }, sections });
      clusters.set(name as Name, own);
      await own.up();
      const files = ["--key", key, "--cert", certificate];
      await own.kubectl(["create", "secret", "tls", "long-tls", "--namespace", secrets, ...files]);
      const path = `jsonpath={.spec.ports[?(@.name=="${port}")].nodePort}`;
      const nodePort = await own.kubectl(["get", "service", deployment, "--namespace", "ingress", "--output", path]);
      const place = { host: address, port: Number(nodePort), ca: readFileSync(certificate, "utf8") };
      places.set(name as Name, place);
      await eventually(`the first answer through ${name}`, 60, async () =>
        (await askShortly(place)) === "200" ? true : undefined,
      );
    }
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
});

afterAll(async () => {
  for (const own of clusters.values()) await own.remove();
});

/** Replaces an edge's pods during requests, on new connections and on a keep-alive one. @returns the failures */
async function rollOut(name: Name, edge: Edge): Promise<string[]> {
  const own = clusters.get(name);
  let rolling = true;
  const failed: string[] = [];
  const load = async (agent?: Agent) => {
    while (rolling) {
      const answer = await askShortly(edge, agent && { agent });
      if (answer !== "200") failed.push(answer);
      await sleep(50);
    }
  };
  const kept = new Agent({ keepAlive: true, maxSockets: 1 });
  const clients = [load(), load(kept)];
  const deployment = [`deployment/${edges[name].deployment}`, "--namespace", "ingress"];
  await own?.kubectl(["rollout", "restart", ...deployment]);
  await own?.kubectl(["rollout", "status", ...deployment, "--timeout=300s"]);
  // The old pod keeps serving for a while before it stops accepting requests.
  await sleep(20_000);
  rolling = false;
  await Promise.all(clients);
  kept.destroy();
  return failed;
}

test("a service finishes in-flight requests during its rollout, also in a mesh", async () => {
  const seen = [...places].map(async ([name, edge]) => {
    const held = holdRequests(edge, 120);
    await sleep(5000);
    await clusters
      .get(name)
      ?.kubectl(["rollout", "restart", "deployment/web", "deployment/grpc", "--namespace", "apps"]);
    return [name, await held] as const;
  });
  expect(Object.fromEntries(await Promise.all(seen))).toEqual({ traefik: whole, istio: whole });
});

test("ten-minute requests complete through each edge, whether they start before or after its rollout", async () => {
  let rollouts = places.size;
  const seen = [...places].map(async ([name, edge]) => {
    const before = holdRequests(edge, seconds);
    await sleep(10_000);
    const failed = await rollOut(name, edge);
    const after = holdRequests(edge, seconds);
    if (--rollouts === 0) beginWait();
    return [name, { before: await before, failed, after: await after }] as const;
  });
  const expected = { before: whole, failed: [], after: whole };
  expect(Object.fromEntries(await Promise.all(seen))).toEqual({ traefik: expected, istio: expected });
});
