import { appImages, requiredImages } from "../../../src/plan/features/required-images.ts";
import { describe, expect, it } from "vitest";
import { parseConfig, imageCatalog } from "../../../src/config/parse.ts";
import { controlPlaneImages, digestOf, imageReference, mirrorRepository } from "../../../src/plan/images/images.ts";
import { recipes } from "../../../src/local/image-recipes.ts";
import { stackSections } from "../../support/stack-sections.ts";

const catalog = imageCatalog();

describe("the catalog", () => {
  it.each(Object.entries(catalog))("has the full name of %s, and an existing recipe", (name, entry) => {
    expect(entry.image).toMatch(/^[a-z0-9.-]+\.[a-z]+(\/[a-z0-9._-]+)+$/);
    expect(entry.tag).not.toMatch(/^latest$|^$/);
    // An image whose source is in no package registry cannot be built here; its component is skipped if it cannot be
    // pulled.
    if (/^(headlamp|grafana|loki|kiali|kube-vip|harbor-.*)$/.test(name)) return expect(entry.recipe).toBeUndefined();
    expect(entry.recipe).toBe(name);
    expect(recipes).toHaveProperty([name]);
  });

  it("has the same version for every Kubernetes component", () => {
    expect(new Set(controlPlaneImages.slice(0, 4).map((name) => catalog[name]?.tag))).toEqual(new Set(["v1.37.2"]));
  });
});

describe("a reference", () => {
  it.each([
    ["node", undefined, "docker.io/library/node:24.21.0-bookworm-slim"],
    ["node", "localhost:5000", "localhost:5000/library/node:24.21.0-bookworm-slim"],
    ["coredns", "registry.example.com/mirror", "registry.example.com/mirror/coredns/coredns:v1.14.6"],
    ["kube-apiserver", "localhost:5000", "localhost:5000/kube-apiserver:v1.37.2"],
  ])("of %s through mirror %s is %s", (name, mirror, reference) => {
    expect(imageReference(catalog, name, mirror)).toBe(reference);
  });

  it("has the upstream digest, except through a mirror, which might have its own build", () => {
    const digest = `sha256:${"0".repeat(64)}`;
    const own = { tool: { image: "example.com/tool", tag: "v1", digest } };
    expect(imageReference(own, "tool")).toBe(`example.com/tool:v1@${digest}`);
    expect(imageReference(own, "tool", "localhost:5000")).toBe("localhost:5000/tool:v1");
  });

  it("of an image that is not in the catalog is rejected", () => {
    expect(() => imageReference(catalog, "cobol")).toThrow('image "cobol" is not in data/images.yaml; add it there');
  });

  it("keeps the path on a mirror", () => {
    expect(mirrorRepository("registry.k8s.io/coredns", "localhost:5000")).toBe("localhost:5000/coredns");
  });
});

const monitoringImages = [
  "prometheus",
  "alertmanager",
  "grafana",
  "caddy",
  "loki",
  "victoria-logs",
  "opentelemetry-collector",
  "zipkin",
  "kube-state-metrics",
  "node-exporter",
  "blackbox-exporter",
  "metrics-server",
];

describe("required images", () => {
  it("of dev are those of its cluster, its components and its jobs, each once", () => {
    expect(requiredImages(parseConfig(stackSections("dev"))).sort()).toEqual(
      [
        ...controlPlaneImages,
        "node",
        "local-path-provisioner",
        "busybox",
        "kube-network-policies",
        "headlamp",
        "perl",
        ...monitoringImages,
      ].sort(),
    );
  });

  it("of dev's apps are all except the monitoring images", () => {
    const config = parseConfig(stackSections("dev"));
    expect(
      requiredImages(config)
        .filter((name) => !appImages(config).includes(name))
        .sort(),
    ).toEqual([...monitoringImages].sort());
  });

  it("of prod include no base image without jobs or generated secrets, since it builds nothing", () => {
    const { monitoring, controlPlane, ...others } = stackSections("prod");
    const sections = {
      ...others,
      controlPlane: { ...controlPlane, etcd: { maintenance: { enabled: false } } },
      monitoring: { ...monitoring, grafana: { enabled: false } },
    };
    expect(requiredImages(parseConfig({ ...sections, jobs: {} }))).not.toContain("node");
    expect(requiredImages(parseConfig(sections))).toContain("node");
    expect(requiredImages(parseConfig({ ...stackSections("prod"), jobs: {} }))).toContain("node");
  });

  it("of a job are the image for its call, or its own image unless that is built", () => {
    const jobs = { a: { call: "metricsdemo/" }, b: { image: "perl" }, c: { image: "app" } };
    const config = parseConfig({ ...stackSections("dev"), jobs: {} });
    const builds = { app: { digest: "sha256:0" } };
    const needed = (more: object) => requiredImages({ ...config, images: { builds, catalog }, jobs, ...more });
    expect(needed({})).toEqual(expect.arrayContaining(["node", "perl"]));
    expect(needed({ jobs: { b: jobs.b }, images: { builds: { perl: builds.app }, catalog } })).not.toContain("perl");
  });

  it("of an existing cluster include no control-plane images", () => {
    const sections = { ...stackSections("dev"), controlPlane: { mode: "existing", context: "kind-kind" } };
    expect(requiredImages(parseConfig(sections)).sort()).toEqual(
      ["node", "headlamp", "perl", ...monitoringImages.filter((name) => name !== "metrics-server")].sort(),
    );
  });
});

describe("the digest of a push", () => {
  const digest = `sha256:${"a".repeat(64)}`;

  it("is at the end of its reference", () => {
    expect(digestOf(`localhost:5000/quorum/app@${digest}`)).toBe(digest);
  });

  it.each([digest, "localhost:5000/app:dev", "localhost:5000/app@sha256:short", ""])("is not in %j", (reference) => {
    expect(() => digestOf(reference)).toThrow(
      `the build returned "${reference}", but a reference with a digest is needed; check that the push succeeded`,
    );
  });
});
