import { describe, expect, it } from "vitest";
import { skippedJobs, skippedServices, withoutServices } from "../../../src/plan/features/skipped-services.ts";

const images = { builds: { app: {} }, catalog: { redis: { image: "docker.io/library/redis", tag: "8.2" } } };
const services = {
  shop: { image: "app", calls: ["cache", "store"] },
  cache: { image: "redis", calls: [] },
  store: { image: "app", calls: ["shop"], volumes: { data: {} } },
  fast: { image: "app", calls: [], volumes: { data: { className: "fast" } } },
};

describe("skipped services", () => {
  it("are those whose image or volumes are unavailable", () => {
    const skipped = skippedServices(services, images, { unavailable: ["redis"], volumes: false });
    expect([...skipped.values()]).toEqual([
      { name: "service cache", reason: "image redis is unavailable here" },
      { name: "service store", reason: "its volumes need local-path-provisioner, which is skipped" },
    ]);
    expect(skippedServices(services, images, { unavailable: [], volumes: true }).size).toBe(0);
  });

  it("are removed from the calls of others, and jobs that only call them are skipped too", () => {
    const skipped = new Map([["cache", true]]);
    expect(withoutServices(services, skipped)).toEqual({
      shop: { image: "app", calls: ["store"] },
      store: services.store,
      fast: services.fast,
    });
    const jobs = { warm: { call: "cache/warm", calls: [] }, sweep: { call: "shop/sweep", calls: ["cache"] } };
    expect([...skippedJobs(jobs, skipped).values()]).toEqual([
      { name: "job warm", reason: "service cache is skipped" },
    ]);
  });
});
