import { beforeAll, describe } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { RentedServer } from "../../e2e/support/rented/servers.ts";
import { journey } from "../support/journey/journey.ts";
import { OnServers } from "../support/journey/on-servers.ts";
import { callSteps } from "../support/mesh-and-alerts/calls.ts";
import { outageSteps } from "../support/mesh-and-alerts/outages.ts";
import { routeSteps } from "../support/mesh-and-alerts/routes.ts";
import { Sample } from "../support/mesh-and-alerts/sample.ts";
import { traceSteps } from "../support/mesh-and-alerts/traces.ts";

/** A server that is sold with 8 GiB, as a mesh needs. */
const server = new RentedServer(1, 7800);
const fixture = new OnServers({
  servers: [server],
  // The mesh's build `stock` needs a mirror. Added later, that would replace every pod.
  prepare: (shop) => shop.edit({ "images/mirror": "registry.example.com" }),
});
const sample = new Sample(fixture, server);

beforeAll(() => ensureImages(["istiod", "istio-proxy", "istio-cni", "zipkin"], console.log));

journey("mesh-and-alerts", fixture, (step) => {
  describe("calls", () => callSteps(step, sample));
  describe("traces", () => traceSteps(step, sample));
  describe("routes", () => routeSteps(step, sample));
  describe("outages", () => outageSteps(step, sample));
});
