import { describe, expect, it } from "vitest";
import type { Skipped } from "../../../src/plan/features/features.ts";
import { signInProxyImages } from "../../../src/plan/catalog/monitoring-images.ts";
import { withoutParts } from "../../../src/plan/features/skipped-components.ts";
import { partNames, rows, titleOf } from "../../../src/plan/catalog/monitoring-parts.ts";
import { everyPart } from "../../support/monitoring-settings.ts";

const there = { enabled: true };
const address = { ingress: { hostname: "x.example.com" } };
const whole = {
  ...everyPart(there),
  prometheus: { ...there, ...address },
  alertmanager: { ...there, ...address },
  grafana: { ...there, ...address },
  zipkin: { ...there, ...address },
  signIn: {},
};

interface Site {
  readonly lacks?: readonly string[];
  readonly volumes?: boolean;
  readonly unserved?: boolean;
}

function skip({ lacks = [], volumes = true, unserved = false }: Site) {
  const skipped: Skipped[] = [];
  const keep = (expected: boolean, name: string, images: readonly string[]) => {
    const missing = images.filter((image) => lacks.includes(image));
    if (expected && missing.length > 0) skipped.push({ name, reason: `no ${missing.join(", ")}` });
    return expected && missing.length === 0;
  };
  return { monitoring: withoutParts(whole, { keep, skipped, volumes, unserved }), skipped };
}

const gone = (name: string, reason: string): Skipped => ({ name, reason });

describe("monitoring components", () => {
  it("are all kept if their requirements are available", () => {
    expect(skip({})).toEqual({ monitoring: whole, skipped: [] });
  });

  const images = partNames.map((name): [string, readonly string[]] => [titleOf(name), rows[name].images]);
  it.each([...images, ["sign-in proxy", signInProxyImages] as const])("are listed as skipped: %s", (name, needed) => {
    for (const image of needed) {
      const { skipped } = skip({ lacks: [image] });
      expect(skipped).toContainEqual(gone(name, `no ${image}`));
    }
  });

  it("are skipped along with their destination", () => {
    const { monitoring, skipped } = skip({ lacks: ["loki", "victoria-logs", "zipkin"] });
    // Prometheus still receives metrics from the gateway.
    expect(monitoring.collector).toEqual({ agent: { enabled: false }, gateway: { enabled: true } });
    expect(skipped).toEqual([
      gone("loki", "no loki"),
      gone("victoria-logs", "no victoria-logs"),
      gone("zipkin", "no zipkin"),
      gone("log collector", "loki and victoria-logs are left out"),
    ]);
    const without = skip({ lacks: ["loki", "victoria-logs", "zipkin", "prometheus"] });
    expect(without.monitoring.collector.gateway.enabled).toBe(false);
    expect(without.skipped).toContainEqual(
      gone("trace collector", "loki, victoria-logs, zipkin and prometheus are left out"),
    );
    expect(skip({ lacks: ["zipkin"] }).monitoring.collector).toEqual(whole.collector);
  });

  it("are skipped if their volumes are unavailable", () => {
    const { skipped } = skip({ volumes: false });
    expect(
      skipped
        .filter(({ reason }) => reason.includes("its volume needs"))
        .map(({ name }) => name)
        .sort(),
    ).toEqual(["alertmanager", "grafana", "loki", "prometheus", "victoria-logs"]);
  });

  it("have no ingress without the controller", () => {
    const { monitoring, skipped } = skip({ unserved: true, lacks: ["grafana"] });
    for (const part of ["prometheus", "alertmanager", "zipkin"] as const) {
      expect(monitoring[part]).toEqual({ enabled: true, ingress: undefined });
      expect(skipped).toContainEqual(gone(`ingress of ${part}`, "the ingress controller is skipped"));
    }
    expect(skipped).not.toContainEqual(gone("ingress of grafana", "the ingress controller is skipped"));
  });

  it("are not exposed without their sign-in proxy", () => {
    const { monitoring, skipped } = skip({ lacks: ["oauth2-proxy", "zipkin"] });
    expect(monitoring.prometheus.ingress).toBeUndefined();
    expect(monitoring.alertmanager.ingress).toBeUndefined();
    expect(monitoring.grafana).toEqual(whole.grafana);
    expect(skipped).toEqual([
      gone("zipkin", "no zipkin"),
      gone("sign-in proxy", "no oauth2-proxy"),
      gone("ingress of prometheus", "the sign-in proxy is skipped"),
      gone("ingress of alertmanager", "the sign-in proxy is skipped"),
    ]);
  });
});
