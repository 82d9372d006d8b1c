import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { describe, expect, it } from "vitest";
import { z } from "zod";
import { sections } from "../../src/config/schema/sections.ts";
import { formsOf } from "../../src/config/schema-walk.ts";
import { descriptionOf, type JsonSchema, stackSchema } from "../../tools/docs/stack-schema.ts";
import { configurationPages } from "../../tools/docs/configuration.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { generatedFiles, obsoleteFiles } from "../../tools/docs/generated-files.ts";
import { parsePage } from "./runbooks/pages.ts";
import { packageRoot } from "../../src/system/paths.ts";

const schema = stackSchema();
/** zod's own JSON schema reader: an independent check of what the schema accepts. */
const reader = z.fromJSONSchema(schema as Parameters<typeof z.fromJSONSchema>[0]);
const stackFile = (stack: string) =>
  parse(readFileSync(join(packageRoot, `Pulumi.${stack}.yaml`), "utf8")) as {
    config: Record<string, Record<string, unknown>>;
  };

/** Keys without a description. */
function silentKeys(schema: z.core.$ZodType, path: string): string[] {
  return formsOf(schema).flatMap((form) => {
    if (form instanceof z.ZodArray) return silentKeys(form.element, `${path}[]`);
    if (form instanceof z.ZodRecord) return silentKeys(form.valueType, `${path}.NAME`);
    if (!(form instanceof z.ZodObject)) return [];
    return Object.entries(form.shape as Readonly<Record<string, z.ZodType>>).flatMap(([key, one]) => [
      ...(descriptionOf(one) === "" ? [`${path}.${key}`] : []),
      ...silentKeys(one, `${path}.${key}`),
    ]);
  });
}

it("generated documents are up to date", () => {
  const files = generatedFiles(packageRoot);
  expect(obsoleteFiles(packageRoot, files), "run npm run docs").toEqual([]);
  for (const { path, text } of files)
    expect(readFileSync(join(packageRoot, path), "utf8") === text, `${path} is out of date; run npm run docs`).toBe(
      true,
    );
  const unmarked = ["ls-files", ...files.map(({ path }) => `:(attr:!linguist-generated)${path}`)];
  expect(execFileSync("git", unmarked, { cwd: packageRoot, encoding: "utf8" }), "add them to .gitattributes").toBe("");
});

describe("the stack file reference", () => {
  const pages = configurationPages(schema);
  const page = (name: string): string => pages[`docs/reference/configuration/${name}.md`] ?? "";

  it("names every key of the schema", () => {
    const namesIn = (value: unknown): string[] =>
      typeof value === "object" && value !== null
        ? [...Object.keys((value as JsonSchema).properties ?? {}), ...Object.values(value).flatMap(namesIn)]
        : [];
    const text = Object.values(pages).join("");
    expect(namesIn(schema.properties).filter((name) => !text.includes(`\`${name}\``))).toEqual([]);
  });

  it("has no two headings with the same anchor on a page", () => {
    for (const [path, text] of Object.entries(pages)) {
      const { anchors } = parsePage(path, text);
      expect(anchors, path).toEqual([...new Set(anchors)]);
    }
  });

  it("states a range once, and a key of both services and jobs once", () => {
    expect(
      Object.values(pages)
        .join("")
        .match(/\b(\d+ to \d+)\b.*\b\1\b.*/g),
    ).toBeNull();
    expect(`${page("services")}${page("jobs")}`.match(/^- `mountPath`/gm)).toHaveLength(1);
    expect(page("jobs")).toContain("[`volumes`](services.md#volumesname)");
  });

  it("lists the keys of each variant separately", () => {
    expect(page("registry")).toMatch(/`hostname`.*kind: distribution`.*`htpasswd`.*kind: harbor`.*`internalSecret`/s);
  });

  it("needs a page for a new section", () => {
    const properties = { ...schema.properties?.["config"]?.properties, "quorum:queues": {} };
    expect(() => configurationPages({ properties: { config: { properties } } })).toThrow("quorum:queues has no page");
  });

  it("finds the page of a removed section", () => {
    const path = "docs/reference/configuration/queues.md";
    expect(obsoleteFiles(temporaryWorkspace({ [path]: "" }).root, [])).toEqual([path]);
  });
});

describe("the stack file schema", () => {
  it.each(["dev", "prod", "mesh"])("is referenced by stack %s, and accepts it", (stack) => {
    const text = readFileSync(join(packageRoot, `Pulumi.${stack}.yaml`), "utf8");
    expect(text.split("\n")[0]).toBe("# yaml-language-server: $schema=./stack.schema.json");
    expect(reader.safeParse(stackFile(stack)).error).toBeUndefined();
  });

  it.each([
    ["an unknown key", "services", { shop: { image: "app", role: "web", replicaz: 2 } }],
    ["a number out of its range", "services", { shop: { image: "app", role: "web", replicas: -1 } }],
    ["an invalid enum value", "images", { registry: "localhost:5000", digests: "sometimes" }],
    [
      "an invalid enum value of a key that several mappings share",
      "services",
      { shop: { image: "app", placement: { spreadHosts: "sometimes" } } },
    ],
    ["an unknown section", "servises", {}],
  ])("rejects %s", (_, section, value) => {
    const file = stackFile("dev");
    expect(reader.safeParse({ ...file, config: { ...file.config, [`quorum:${section}`]: value } }).success).toBe(false);
  });

  it("documents every key", () => {
    const silent = Object.entries(sections).flatMap(([name, section]) => silentKeys(section, name));
    expect(silent, "describe each in src/config/schema, then run npm run docs").toEqual([]);
  });

  it("repeats nothing in a key's description", () => {
    const texts = [...readFileSync(join(packageRoot, "stack.schema.json"), "utf8").matchAll(/"description": "(.*)"/g)];
    const twice = texts.filter(([, text = ""]) => /(^|\. )([^.]{20,}\.) \2/.test(text));
    expect(texts.length).toBeGreaterThan(100);
    expect(twice.map(([, text]) => text)).toEqual([]);
  });

  it("rejects a file without the required keys", () => {
    const sections = Object.entries(stackFile("dev").config);
    const config = Object.fromEntries(sections.filter(([key]) => key !== "quorum:controlPlane"));
    expect(reader.safeParse({ config }).success).toBe(false);
  });

  it("accepts a secret in place of a string", () => {
    const file = stackFile("dev");
    const env = { TOKEN: { secure: "v1:abc" } };
    const shop = { image: "app", role: "web", env };
    expect(
      reader.safeParse({ ...file, config: { ...file.config, "quorum:services": { shop } } }).error,
    ).toBeUndefined();
  });

  it("accepts Kubernetes field names and quantities", () => {
    const file = stackFile("dev");
    const services = {
      web: {
        image: "app",
        ingress: { host: "shop.example.com" },
        env: [{ name: "A", value: "b" }, "C=d"],
        ports: [{ name: "http", containerPort: 80 }, 9090],
        resources: { requests: { cpu: 1, memory: "512Mi" }, limits: { memory: "1Gi" }, ephemeralMiB: "1Gi" },
        volumes: { data: { mountPath: "/data", storageGiB: "10Gi", accessModes: ["ReadWriteOnce"] } },
        strategy: { type: "Recreate" },
        terminationGracePeriodSeconds: 60,
      },
      worker: { like: "web", command: ["work"] },
    };
    const takes = (one: object) =>
      reader.safeParse({ ...file, config: { ...file.config, "quorum:services": one } }).success;
    expect(takes(services)).toBe(true);
    expect(takes({ web: { image: "app", resources: { memoryMiB: "512MB" } } })).toBe(false);
  });

  it("includes the fields of Kubernetes pods", () => {
    const file = stackFile("dev");
    const takes = (shop: object) =>
      reader.safeParse({
        ...file,
        config: { ...file.config, "quorum:services": { shop: { image: "app", role: "web", ...shop } } },
      }).success;
    const proxy = {
      name: "proxy",
      image: "proxy:1",
      env: [{ name: "A", $patch: "delete" }],
      resources: { limits: { memory: "1Gi", cpu: 1 } },
    };
    expect(takes({ pod: { initContainers: [proxy], hostUsers: null }, container: { livenessProbe: null } })).toBe(true);
    expect(takes({ pod: { initContainer: [proxy] } })).toBe(false);
    expect(takes({ pod: { initContainers: [{ ...proxy, imagePullPolicy: "always" }] } })).toBe(false);
    expect(takes({ container: { env: [{ name: "A", value: { secure: "v1:abc" } }] } })).toBe(false);
    expect(schema.definitions?.["core.v1.Container"]?.properties?.["livenessProbe"]?.description).toMatch(/liveness/);
  });

  it("describes each key, including keys that objects share", () => {
    const images = schema.properties?.["config"]?.properties?.["quorum:images"]?.properties;
    expect(images?.["mirror"]?.description).toMatch(/^Registry that replaces the host of all third-party/);
    expect(images?.["trusted"]?.description).toMatch(/Default: registry, mirror/);
    const mesh = schema.properties?.["config"]?.properties?.["quorum:mesh"]?.properties;
    expect(mesh?.["proxyImages"]?.description).toMatch(/^With mode existing: proxy images that istiod injects/);
    const service = schema.properties?.["config"]?.properties?.["quorum:services"]?.additionalProperties as JsonSchema;
    expect(service.properties?.["port"]?.description).toMatch(
      /^Main port of the container.* Default: the one of ports/,
    );
    const { resources, versions } = service.properties ?? {};
    expect(resources?.properties?.["cpuLimitMillis"]?.description).toMatch(
      /Default: twice cpuMillis, at least 1000\.$/,
    );
    const version = versions?.additionalProperties as JsonSchema;
    expect(version.properties?.["labels"]?.description).toMatch(/^Overrides labels of the service/);
  });
});
