import { describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { namedImages } from "../../../src/plan/features/named-images.ts";
import { isTrusted } from "../../../src/plan/images/trusted-images.ts";

const places = { builds: ["app"], catalog: { perl: { image: "docker.io/library/perl", tag: "5" } }, registry: "r.io" };

it("named images are the images of services, versions and jobs that are neither built nor in the catalog", () => {
  const services = {
    web: { image: "app", versions: { v1: {}, v2: { image: "ghcr.io/example/web:2" } } },
    db: { image: "postgres:18", pod: { initContainers: [{ name: "wait", image: "busybox:1.37" }] } },
  };
  const jobs = { call: { call: "web" }, pi: { image: "perl" }, dump: { image: "postgres:18" } };
  const named = namedImages({ services, jobs }, { ...places, mirror: "localhost:5000" });
  expect(named.map(({ key, reference }) => [key, reference])).toEqual([
    ["quorum:services.web.versions.v2.image", "localhost:5000/example/web:2"],
    ["quorum:services.db.image", "localhost:5000/library/postgres:18"],
    ["quorum:services.db.pod.initContainers.0.image", "localhost:5000/library/busybox:1.37"],
    ["quorum:jobs.dump.image", "localhost:5000/library/postgres:18"],
  ]);
  expect(named[1]).toMatchObject({ written: "postgres:18", upstream: "docker.io/library/postgres:18" });
});

describe("trusted", () => {
  const trusts = (images: object, image: string) => {
    const config = parseConfig({
      images: { registry: "registry.example.com", digests: "allowed", ...images },
      services: { db: { image: "postgres:18", role: "db" } },
      monitoring: { alertmanager: { unattended: true } },
      controlPlane: { mode: "existing", context: "kind" },
    });
    return isTrusted(image, config.images.trusted);
  };
  const mirror = "mirror.example.com";
  const list = ["docker.io/library/postgres"];

  it.each([
    ["a service's image, if no list is set", {}, "docker.io/library/postgres:17", true],
    ["nothing else of its registry", {}, "docker.io/library/redis:8", false],
    ["the mirror", { mirror }, `${mirror}/library/redis:8`, true],
    ["the stack's own components, in addition to a list", { trusted: list }, "docker.io/prom/prometheus:v3", true],
    [
      "built images, in addition to a list",
      { trusted: list, builds: { app: { context: "app" } } },
      "registry.example.com/quorum/app:dev",
      true,
    ],
    [
      "no other image of the stack's registry in that case",
      { trusted: list },
      "registry.example.com/team/app:1",
      false,
    ],
    [
      "no image of data/images.yaml that only jobs and services might run",
      { trusted: list },
      "docker.io/library/perl:5",
      false,
    ],
  ])("is %s", (_, images, image, expected) => expect(trusts(images, image)).toBe(expected));

  it("rejects a service's image that is not in the list", () => {
    expect(() => trusts({ trusted: ["ghcr.io/example"] }, "")).toThrow(
      'quorum:services.db.image is "postgres:18", but images must come from ghcr.io/example (quorum:images.trusted)',
    );
  });
});
