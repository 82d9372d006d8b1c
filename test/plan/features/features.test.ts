import { describe, expect, it } from "vitest";
import { stackUrls } from "../../../src/plan/urls/urls.ts";
import { parseConfig } from "../../../src/config/parse.ts";
import { runnableSections, type Sections } from "../../support/stack-sections.ts";

function dev(more: Sections, unavailable: readonly string[] = []) {
  const sections = runnableSections("dev");
  const images = { ...(sections["images"] as object), unavailable };
  return parseConfig({ ...sections, images, ...more });
}

describe("the cluster's UI", () => {
  const ui = { headlamp: { enabled: true, expose: { port: 4466 } } };

  it("is deployed with a URL if its image is available", () => {
    const config = dev({ ui });
    expect(config.skipped).toEqual([]);
    expect(stackUrls(config)).toMatchObject({ headlamp: "http://localhost:4466" });
  });

  it("is skipped and listed if its image is unavailable", () => {
    const config = dev({ ui }, ["headlamp"]);
    expect(config.skipped).toEqual([{ name: "headlamp", reason: "image headlamp is unavailable here" }]);
    expect(stackUrls(config)).not.toHaveProperty("headlamp");
  });
});

describe("ingress settings", () => {
  const services = {
    shop: { image: "app", role: "web", ingress: { hostname: "shop.example.com", basicAuth: { anna: "x" } } },
  };

  it("are skipped along with their controller", () => {
    const config = dev({ services, jobs: {}, ingress: { controller: "traefik" } }, ["traefik"]);
    expect(config.skipped).toEqual([
      { name: "ingress-controller", reason: "image traefik is unavailable here" },
      { name: "ingress of shop", reason: "the ingress controller is skipped" },
    ]);
    expect(config.services["shop"]?.ingress).toBeUndefined();
  });

  it("are validated with everything else", () => {
    expect(() => dev({ services, jobs: {} })).toThrow(
      /quorum:services\.shop\.ingress\.basicAuth is set, but an Ingress/,
    );
  });

  it.each(["/a b", "a", "/a//b", "/../b", "/a?b", "/a(b)", "/a/./b"])("reject the path %j", (path) => {
    const ingress = { hostname: "shop.example.com", path };
    expect(() => dev({ services: { shop: { image: "app", role: "web", ingress } }, jobs: {} })).toThrow(
      `quorum:services.shop.ingress.path is "${path}", but`,
    );
  });

  it.each(["/", "/a", "/a/", "/.well-known/x", "/a/v1.2_b-c"])("accept the path %j", (path) => {
    const ingress = { hostname: "shop.example.com", path };
    expect(
      dev({ services: { shop: { image: "app", role: "web", ingress } }, jobs: {} }).services["shop"]?.ingress?.path,
    ).toBe(path);
  });

  it("cannot use a port that is already taken on a local cluster", () => {
    const ingress = { controller: "traefik", expose: { httpPort: 9376 } };
    expect(() => dev({ ingress })).toThrow(/9376, but quorum:ingress\.expose\.httpPort already has that port/);
  });
});

describe("a service that alerts are sent to", () => {
  const services = {
    shop: { image: "app", role: "web" },
    bot: { image: "node", role: "bot" },
  };
  const receivers = { one: { webhook: { call: "bot/alerts" } }, other: { webhook: { call: "shop/alerts" } } };
  const monitoring = { alertmanager: { receivers, deadMansSwitch: { call: "bot/heartbeat" } } };

  it("is no longer notified if it is skipped", () => {
    const images = { digest: `sha256:${"a".repeat(64)}` };
    const sections = runnableSections("dev");
    const config = parseConfig({
      ...sections,
      images: { ...sections["images"], builds: { app: { context: "app", ...images } }, unavailable: ["node"] },
      services,
      monitoring,
      jobs: {},
    });
    expect(config.skipped).toEqual(
      expect.arrayContaining([
        { name: "service bot", reason: "image node is unavailable here" },
        { name: "alerts to one", reason: "service bot is skipped" },
        { name: "dead man's switch", reason: "service bot is skipped" },
      ]),
    );
    expect(Object.keys(config.monitoring.alertmanager.receivers)).toEqual(["other"]);
    expect(config.monitoring.alertmanager.deadMansSwitch).toBeUndefined();
  });

  it("is notified if it is deployed", () => {
    const { alertmanager } = dev({ services, monitoring, jobs: {} }).monitoring;
    expect(Object.keys(alertmanager.receivers)).toEqual(["one", "other"]);
    expect(alertmanager.deadMansSwitch).toMatchObject({ call: "bot/heartbeat", intervalSeconds: 60 });
  });
});
