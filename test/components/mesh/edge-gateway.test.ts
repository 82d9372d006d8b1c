import { expect, it } from "vitest";
import { EdgeGateway } from "../../../components/mesh/edge-gateway.ts";
import { planEdge } from "../../../src/plan/mesh/edge.ts";
import { record } from "../../support/recorder.ts";

it.each([true, false])(
  "the edge gateway has one certificate for all hostnames that share a Secret (preview %s)",
  async (preview) => {
    const named = (hostname: string) => ({
      ingress: {
        hostname,
        path: "/",
        api: "Ingress" as const,
        tls: { secretName: "wild", issuer: "letsencrypt" },
      },
    });
    const services = { a: named("a.example.com"), b: named("b.example.com") };
    const edge = planEdge(services, { httpPort: 80, httpsPort: 443 });
    const recording = await record(() => void new EdgeGateway("edge", { ...edge, namespace: "door" }), { preview });
    expect(recording.names().slice(1).sort()).toEqual([
      "kubernetes:cert-manager.io/v1:Certificate::edge-wild",
      "kubernetes:networking.istio.io/v1:Gateway::edge-gateway",
      "quorum:mesh:EdgeGateway::edge",
    ]);
    expect(recording.get("edge-wild").inputs).toMatchObject({
      metadata: { name: "wild", namespace: "door" },
      spec: { secretName: "wild", dnsNames: ["a.example.com", "b.example.com"], issuerRef: { name: "letsencrypt" } },
    });
  },
);
