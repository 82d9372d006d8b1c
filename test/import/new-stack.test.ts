import { mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, it } from "vitest";
import { appOf } from "../../src/import/import-app.ts";
import { openSource } from "../../src/import/sources/sources.ts";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { withDigests } from "../../src/import/stack/digests.ts";
import { stackText } from "../../src/import/stack/stack-file-text.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { resources } from "./translate-text.ts";

const digest = `sha256:${"a".repeat(64)}`;

function projectWith(files: Readonly<Record<string, string>>): string {
  const root = temporaryDirectory();
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(root, name)), { recursive: true });
    writeFileSync(join(root, name), text);
  }
  return root;
}

describe("a new stack", () => {
  it.each([
    [
      "k8s/all.yaml",
      "kind: Service\napiVersion: v1\n---\nkind: Pod\n",
      "k8s/all.yaml",
      { manifests: { all: "k8s/all.yaml" } },
    ],
    ["k8s/reports/a.yaml", "kind: Service\n", "k8s/reports", { manifests: { reports: "k8s/reports" } }],
    [
      "shop/Dockerfile",
      "FROM node\nEXPOSE 3000\n",
      "shop",
      {
        images: { builds: { shop: { context: "shop" } } },
        services: { shop: { image: "shop", port: 3000, expose: { port: 3000 }, resources } },
      },
    ],
    [
      "shop/compose.yml",
      "services: { a: { build: src } }",
      "shop",
      { images: { builds: { a: { context: "shop/src" } } }, services: { a: { image: "a", resources } } },
    ],
  ])("is generated from %s", (file, text, from, sections) => {
    const root = projectWith({ [file]: text });
    expect(appOf(openSource(join(root, from), { root }), { stack: "prod" }).sections).toEqual(sections);
  });

  it.each([
    ["kustomization.yaml", { manifests: { x: "x" } }],
    ["Chart.yaml", { charts: { x: { chart: "x" } } }],
  ])("is generated from a directory with %s", (file, sections) => {
    const root = projectWith({ [`x/${file}`]: "a: 1\n" });
    expect(appOf(openSource(join(root, "x"), { root }), {}).sections).toEqual(sections);
  });

  it.each([
    ["Procfile", /; add a Dockerfile, or a Compose file that names an image$/],
    ["README.md", /no Compose file, no manifests and no Dockerfile/],
    ["overlays/prod/kustomization.yaml", /has the kustomizations overlays\/prod; name the one to use/],
  ])("a directory with only %s is rejected with the fix", (file, message) => {
    const root = projectWith({ [`x/${file}`]: "a: 1\n" });
    expect(() => openSource(join(root, "x"), { root })).toThrow(message);
  });

  it("has the manifests of a directory as kubectl applies them, without variants in subdirectories", () => {
    const service = "kind: Service\n";
    const root = projectWith({ "x/a.yaml": service, "x/values.yaml": "a: 1\n", "x/dev/a.yaml": service });
    expect(appOf(openSource(join(root, "x"), { root }), {}).sections).toEqual({ manifests: { x: "x/a.yaml" } });
  });

  it.each(["x", "x/k8s"])("has the manifests and the image of a Dockerfile next to them, in %s", (place) => {
    const root = projectWith({
      "x/Dockerfile": "FROM node\n",
      [`${place}/a.yaml`]: "apiVersion: v1\nkind: Pod\nspec: { containers: [] }\n",
    });
    expect(appOf(openSource(join(root, "x"), { root }), {}).sections).toEqual({
      images: { builds: { x: { context: "x" } } },
      manifests: { x: place === "x" ? "x/a.yaml" : "x/k8s" },
    });
  });

  it("without a source fits on half a screen", () => {
    const sections = withCluster(appOf(undefined, {}).sections, { context: "kind-x", registry: "localhost:5001" });
    expect(stackText([], sections)).toMatchInlineSnapshot(`
      "config:
        quorum:controlPlane: { mode: existing, context: kind-x }
        quorum:platform: shared
        quorum:images: { registry: localhost:5001 }
        quorum:services: { web: { image: nginx:1.29, expose: { port: 80 } } }
        quorum:monitoring:
          prometheus: { memoryMiB: 256, storageGiB: 2 }
          kubeStateMetrics: { enabled: true, memoryMiB: 64 }
          collector: { gateway: { enabled: true } }
          alertmanager: { enabled: true }
      "
    `);
  });
});

describe("a Compose file", () => {
  const servicesOf = (files: Readonly<Record<string, string>>, from = ".") => {
    const root = projectWith(files);
    const { sections, todos: remarks } = appOf(openSource(join(root, from), { root }), {});
    return { services: sections["services"], remarks: remarks.map(({ text }) => text) };
  };

  it("can use as many YAML aliases as a large project needs", () => {
    const names = Array.from({ length: 150 }, (_, index) => `V${index}: *one`);
    const { services } = servicesOf({
      "compose.yaml": `x-one: &one [a]\nservices:\n  web: { image: "x/y:1", x-all: { ${names.join(", ")} } }\n`,
    });
    expect(services).toEqual({ web: { image: "x/y:1" } });
  });

  it("is merged with its override file, as in Compose, unless it is specified explicitly", () => {
    const files = {
      "compose.yml": `services:
  web: { image: "x/web:1", environment: [A=1, B=2], command: [serve], volumes: ["data:/data"] }
  db: { image: "redis:8" }
`,
      "compose.override.yml": `services:
  web: { ports: ["80:8000"], environment: { B: 3 }, command: [dev], depends_on: [db], volumes: ["fast:/data"] }
`,
    };
    expect(servicesOf(files)).toEqual({
      services: {
        web: {
          image: "x/web:1",
          port: 8000,
          expose: { port: 80 },
          env: { A: "1", B: "3" },
          args: ["dev"],
          volumes: { fast: { mountPath: "/data", storageGiB: 10 } },
          after: ["db"],
          calls: ["db"],
        },
        db: { image: "redis:8" },
      },
      remarks: [expect.stringMatching(/^unlike in Docker/)],
    });
    expect(servicesOf(files, "compose.yml").services).toMatchObject({ web: { args: ["serve"] } });
  });

  it("has all services of the files that it includes and extends, with their paths", () => {
    const { services } = servicesOf({
      "compose.yaml": `include: [parts/db.yaml]
services:
  web: { extends: { file: parts/base.yaml, service: base }, environment: { B: 2 } }
  worker: { extends: web, command: work }
`,
      "parts/base.yaml": 'services: { base: { image: "x/web:1", env_file: base.env, environment: { A: 1, path: a } } }',
      "parts/base.env": "C=3",
      "parts/db.yaml": 'services: { db: { image: "redis:8", volumes: ["./db.conf:/db.conf"] } }',
      "parts/db.conf": "save",
    });
    const env = { C: "3", A: "1", path: "a", B: "2" };
    expect(services).toEqual({
      db: { image: "redis:8", config: { "/db.conf": { file: "parts/db.conf" } } },
      web: { image: "x/web:1", env, calls: ["db"] },
      worker: { image: "x/web:1", args: ["work"], env, calls: ["db"] },
    });
  });

  it.each([
    ["extends: none", /extends the service none, which does not exist/],
    ["extends: web", /extends the service web, which extends itself/],
    ["extends: { file: none.yaml, service: x }", /includes none.yaml, which does not exist/],
  ])("is rejected if something that it refers to is missing: %s", (keys, message) => {
    expect(() => servicesOf({ "compose.yaml": `services:\n  web: { ${keys} }\n` })).toThrow(message);
  });

  it.each([
    ["extends", "services: { web: { extends: { file: other.yaml, service: web } } }", /web, which extends itself; use/],
    ["include", "include: [other.yaml]", /other.yaml, which includes itself; remove one include/],
  ])("is rejected if files form a cycle through %s", (_, text, message) => {
    const other = text.replace("other.yaml", "compose.yaml");
    expect(() => servicesOf({ "compose.yaml": text, "other.yaml": other })).toThrow(message);
  });
});

it.each([
  [undefined, "20m"],
  ["100m", "20m"],
  ["500m", "500m"],
])("on the local cluster, the CPU request %s becomes %s, and the other resources stay", (cpu, expected) => {
  const resources = (cpu?: string) => ({ requests: { cpu, memory: "128Mi" }, limits: { memory: "4Gi" } });
  const sections = withCluster({ services: { web: { resources: resources(cpu) } } }, { context: "x", isLocal: true });
  expect(sections["services"]).toEqual({ web: { resources: resources(expected) } });
});

describe("third-party images", () => {
  const sections = {
    services: { web: { image: "nginx:1.29" }, own: { image: "app" } },
    images: { builds: { app: {} } },
  };

  it("are pinned by digest if their registries provide it", async () => {
    expect(withDigests(sections, () => digest)).toEqual({
      images: { builds: { app: {} } },
      services: { web: { image: `nginx:1.29@${digest}` }, own: { image: "app" } },
    });
  });

  it("keep their tags in manifests, which are unchanged", async () => {
    const { images } = withDigests({ manifests: { a: "k8s" } }, () => digest);
    expect(images).toEqual({ digests: "allowed" });
  });

  it("otherwise keep their tags, and the stack allows that explicitly", async () => {
    const { images, services } = withDigests(sections, () => undefined);
    expect(images).toEqual({ builds: { app: {} }, digests: "allowed" });
    expect(services).toEqual(sections.services);
  });
});

it("the search for manifests skips broken links and installed packages", () => {
  const job = 'apiVersion: v1\nkind: Pod\nspec: { "containers": [] }\n';
  const root = projectWith({
    "shop/Dockerfile": "FROM scratch\n",
    "shop/k8s/a.yaml": job,
    "site/node_modules/a/a.yaml": job,
  });
  for (const directory of ["shop", "site"]) symlinkSync("missing", join(root, directory, "result"));
  expect(openSource(join(root, "shop"), { root })).toMatchObject({ kind: "manifests", paths: ["shop/k8s"] });
  expect(() => openSource(join(root, "site"), { root })).toThrow(
    "it has no Compose file, no manifests and no Dockerfile",
  );
});
