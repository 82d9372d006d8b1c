import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { dataRulesOf } from "../../src/config/data-rules.ts";
import { addLineNumbers, sourceOfKey } from "../../src/config/stack-lines.ts";
import { imagesOfStack, writeDigests } from "../../src/operations/images/stack-digests.ts";
import { parseValues } from "../../src/engine/stack-file/load-stack.ts";
import {
  clusterRecord,
  readCliStack,
  readStack,
  readStackSource,
  replacedSections,
} from "../../src/engine/stack-file/read-stack.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

const base = `config:
  quorum:controlPlane: { mode: existing, context: "shop-\${stack}" }
  quorum:images: { registry: registry.example.com, digests: allowed }
  quorum:services:
    web:
      image: nginx:1.29
      args: [a, b]
      env: { MODE: base, NAME: "$\${stack}" }
      pod: { hostname: web, nodeSelector: { pool: a } }
    debug: { image: "busybox:1.37" }
`;
const project = (own: string, files: Record<string, string> = {}) =>
  temporaryWorkspace({
    "Pulumi.yaml": "name: shop\n",
    "base.yaml": base,
    "Pulumi.dev.yaml": `config:\n  ${own}\n`,
    ...files,
  });
const merged = (...given: Parameters<typeof project>) => readStackSource(project(...given), { stack: "dev" }).values;

/** The message that a command prints. */
function messageOf(run: () => unknown): string {
  try {
    run();
  } catch (error) {
    return (addLineNumbers(error) as Error).message;
  }
  return "no failure";
}

describe("a stack file that extends another", () => {
  test("merges mappings, replaces lists, removes with null except in Kubernetes' fields, and has its name filled in", () => {
    const values = merged(`quorum:extends: base.yaml
  quorum:services: { debug: null, web: { args: [c], env: { MODE: null, "ON_\${stack}": x }, pod: { nodeSelector: null } } }`);
    expect(values["quorum:controlPlane"]).toEqual({ mode: "existing", context: "shop-dev" });
    expect(values["quorum:services"]).toEqual({
      web: {
        image: "nginx:1.29",
        args: ["c"],
        env: { NAME: "${stack}", ON_dev: "x" },
        pod: { hostname: "web", nodeSelector: null },
      },
    });
    expect(values).not.toHaveProperty(["quorum:extends"]);
  });

  test("takes later files over earlier ones, each relative to the file that names it, and a shared one only once", () => {
    const mode = (value: string) => `config:\n  extends: ../base.yaml\n  services: { web: { env: { ${value} } } }\n`;
    const values = merged("quorum:extends: [in/a.yaml, in/b.yaml]", {
      "in/a.yaml": mode("MODE: a, B: a"),
      "in/b.yaml": mode("B: b"),
    });
    expect(values["quorum:services"]).toMatchObject({ web: { env: { MODE: "a", B: "b" } } });
    expect(["MODE", "B", "NAME"].map((name) => sourceOfKey(`quorum:services.web.env.${name}`))).toEqual([
      "in/a.yaml:3",
      "in/b.yaml:3",
      "base.yaml:8",
    ]);
  });

  test("reaches the Pulumi CLI merged", () => {
    const { document } = readCliStack(project("quorum:extends: base.yaml"), { stack: "dev", env: {} });
    expect(Object.keys(document["config"] as object)).toEqual([
      "quorum:controlPlane",
      "quorum:images",
      "quorum:services",
    ]);
  });

  test("without extends, keeps ${stack} as it is", () => {
    expect(merged('quorum:text: "${stack}"')).toEqual({ "quorum:text": "${stack}" });
  });

  test("has each problem reported in the file with the value", () => {
    const workspace = project("quorum:extends: base.yaml\n  quorum:services: { web: { replicas: -1 } }", {
      "base.yaml": base.replace("args: [a, b]", "port: 70000"),
    });
    const message = messageOf(() => parseValues(readStack(workspace, { stack: "dev", env: {} })));
    expect(message).toContain("base.yaml:7: quorum:services.web.port is 70000");
    expect(message).toContain("Pulumi.dev.yaml:3: quorum:services.web.replicas is -1");
  });

  test.each([
    [
      "a missing file",
      "quorum:extends: [bas.yaml]",
      {},
      /Pulumi\.dev\.yaml:2: quorum:extends is "bas\.yaml", but there is no file bas\.yaml/,
    ],
    ["a number", "quorum:extends: 3", {}, /quorum:extends is 3, but it must be a file, or a list of files/],
    [
      "a cycle",
      "quorum:extends: a.yaml",
      { "a.yaml": "config:\n  extends: Pulumi.dev.yaml" },
      /a\.yaml:2: .*cycle: Pulumi\.dev\.yaml → a\.yaml → Pulumi\.dev\.yaml/,
    ],
    [
      "sections outside config",
      "quorum:extends: a.yaml",
      { "a.yaml": "quorum:services: {}" },
      /a\.yaml:1: quorum:services is next to config:/,
    ],
    [
      "a key of a provider",
      "quorum:extends: a.yaml",
      { "a.yaml": "config:\n  aws:region: x" },
      /a\.yaml:2: aws:region cannot be inherited/,
    ],
    [
      "another stack's secret",
      "quorum:extends: a.yaml",
      { "a.yaml": "config:\n  backup: { password: { secure: 'v1:abc' } }" },
      /a\.yaml:2: quorum:backup\.password is encrypted in an extended file/,
    ],
  ])("is rejected for %s", (_, own, files, message) => {
    expect(messageOf(() => merged(own, files))).toMatch(message);
  });

  test("gets its own value for a secret that a base declares", () => {
    const workspace = project("quorum:extends: a.yaml", {
      "a.yaml": "config:\n  backup: { password: { secure: unset } }",
    });
    const { values, secretKeys } = readStack(workspace, {
      stack: "dev",
      env: { QUORUM_SECRET_BACKUP_PASSWORD: "${stack}" },
    });
    expect([values["quorum:backup"], secretKeys]).toEqual(['{"password":"${stack}"}', ["quorum:backup"]]);
  });

  test("has a tag pinned where it stands, unless the stack overrides it", () => {
    const workspace = project('quorum:extends: base.yaml\n  quorum:services: { debug: { image: "busybox:1.38" } }');
    const digest = `sha256:${"a".repeat(64)}`;
    for (const image of imagesOfStack(readStackSource(workspace, { stack: "dev" })))
      writeDigests(image.file, [{ ...image, digest }]);
    expect(readFileSync(join(workspace.root, "base.yaml"), "utf8")).toBe(
      base.replace("nginx:1.29", `nginx:1.29@${digest}`),
    );
    expect(readFileSync(join(workspace.root, "Pulumi.dev.yaml"), "utf8")).toContain(`busybox:1.38@${digest}`);
  });

  test("is warned that it replaces a section of Pulumi.yaml", () => {
    const files = {
      "Pulumi.yaml":
        "name: shop\nconfig:\n  quorum:owner: shop-1\n  quorum:services: { value: { api: { image: api } } }\n",
    };
    expect(replacedSections(readStackSource(project("quorum:extends: base.yaml", files), { stack: "dev" }))).toEqual([
      expect.stringMatching(/^quorum:services of Pulumi\.yaml has no effect/),
    ]);
  });
});

describe("a key without a value", () => {
  const store = (edition: number) => `config:
  quorum:edition: ${edition}
  quorum:extends: base.yaml
  quorum:services:
    store: { image: a, volumes: { data: { mountPath: /data, storageGiB: 1 }, logs: { mountPath: /logs, storageGiB: 1 } } }
`;
  const read = (edition: number, own: string, middle = "{}") => {
    const files = { "store.yaml": store(edition), "middle.yaml": `config:\n  ${middle}\n` };
    const workspace = project(`quorum:extends: [store.yaml, middle.yaml]\n  ${own}`, files);
    const source = readStackSource(workspace, { stack: "dev" });
    const { guardedVolumes } = dataRulesOf(readStack(workspace, { stack: "dev", source }).values);
    return { warnings: source.emptyKeys?.warnings, guardedVolumes, values: source.values };
  };

  test.each<[string, string, string?]>([
    ["Pulumi.dev.yaml:3: quorum:services", "quorum:services:\n    # web: { replicas: 2 }"],
    ["Pulumi.dev.yaml:4: quorum:services.web", "services:\n    web:\n      # replicas: 2"],
    ["Pulumi.dev.yaml:3: quorum:services.web.env.MODE", "quorum:services: { web: { env: { MODE } } }"],
    ["Pulumi.dev.yaml:3: quorum:services.web.pod.nodeSelector", "quorum:services: { web: { pod: { nodeSelector: } } }"],
    ["Pulumi.dev.yaml:3: quorum:edition", "quorum:edition:"],
    ["Pulumi.dev.yaml:3: quorum:services.debug.env", "quorum:services: { web: &a { env: }, debug: { <<: *a } }"],
    [
      "middle.yaml:2: quorum:services.web.env",
      "quorum:services: { web: { env: { A: b } } }",
      "services: { web: { env: } }",
    ],
  ])("is an error in edition 4, and a warning before: %s", (place, own, middle) => {
    const message = `${place} has no value, which removes whatever is inherited there; delete the line to keep that, or write null to remove it`;
    expect(messageOf(() => read(4, own, middle))).toContain(message);
    expect(read(3, own, middle).warnings).toContain(message);
  });

  test("is neither a written null, an empty string, a key of another program, nor in a stack without extends", () => {
    const own = 'aws:profile:\n  quorum:services: { debug: null, store: ~, web: { env: { MODE: "" } } }';
    expect(read(4, own).values["quorum:services"]).not.toHaveProperty("store");
    expect(read(3, own)).toMatchObject({ warnings: [], guardedVolumes: [] });
    expect(merged("quorum:edition: 4\n  quorum:jobs:")).toHaveProperty(["quorum:jobs"], null);
    expect(messageOf(() => merged("quorum:edition: 4\n  quorum:extends:"))).toContain("so nothing is inherited");
  });

  test.each<[string, string[], string?]>([
    ["{ volumes: }", ["store/data", "store/logs"]],
    ["{ volumes: { data:, logs: null } }", ["store/data"]],
    ["{ volumes: { data: { storageGiB:, emptyDir: {} } } }", ["store/data"]],
    ["{ image: b }", ["store/data", "store/logs"], "services: { store: }"],
    ["{ env:, volumes: null }", []],
    ["{ volumes: { data: { retain: } } }", []],
  ])("before edition 4, up keeps the volumes that it removes: %s", (service, guarded, middle) => {
    expect(read(3, `quorum:services: { store: ${service} }`, middle).guardedVolumes).toEqual(guarded);
  });
});

describe("an ephemeral stack", () => {
  const prod = `config:
  quorum:extends: base.yaml
  quorum:storage: { retain: true }
  quorum:backup: { repository: "s3:https://s3.example.com/prod", password: { secure: unset } }
  quorum:services: { web: { ingress: { hostname: shop.example.com }, volumes: { data: { mountPath: /data, storageGiB: 1, backup: true, retain: true } } } }
`;
  const own = 'quorum:services: { web: { ingress: { hostname: "${stack}.example.com" } } }';
  function preview(settings: string, stack = "pr-1") {
    const file = `config:\n  quorum:extends: Pulumi.prod.yaml\n  quorum:ephemeral: true\n  ${settings}\n`;
    const workspace = project("", { "Pulumi.prod.yaml": prod, "Pulumi.preview.yaml": file });
    const options = { stack, configFile: join(workspace.root, "Pulumi.preview.yaml"), env: {} };
    return { config: parseValues(readStack(workspace, options)), record: clusterRecord(workspace, options) };
  }

  test("has its own namespaces, keeps nothing, writes no backup, and shares the file's record", () => {
    const { config, record } = preview(own);
    expect(config).toMatchObject({
      platform: "shared",
      namespaces: { apps: "pr-1", monitoring: "pr-1-monitoring" },
      storage: { retain: false },
    });
    expect([config.backup, config.services["web"]?.volumes["data"]?.backup]).toEqual([undefined, false]);
    expect(config.services["web"]?.volumes["data"]?.retain).toBe(false);
    expect(record).toMatch(/cluster\.preview\.yaml$/);
  });

  test.each([
    [
      "",
      /Pulumi\.prod\.yaml:5: quorum:services\.web\.ingress\.hostname is "shop\.example\.com", but an ephemeral stack needs one of its own/,
    ],
    [`${own}\n  quorum:namespaces: { apps: pr-12 }`, /quorum:namespaces\.apps is "pr-12"/],
    [
      `${own}\n  quorum:manifests: { a: { files: [a.yaml], clusterWide: true } }`,
      /quorum:manifests\.a\.clusterWide is true/,
    ],
    [
      `${own}\n  quorum:jobs: { a: { volumes: { b: { nfs: { server: a, path: /b } } } } }`,
      /quorum:jobs\.a\.volumes\.b\.nfs is set/,
    ],
    [`${own}\n  quorum:controlPlane: { mode: kubeadm }`, /quorum:controlPlane\.mode is "kubeadm"/],
  ])("cannot reach what another stack has: %s", (settings, message) => {
    expect(messageOf(() => preview(settings))).toMatch(message);
  });

  test("cannot have the name of a stack with a file", () => {
    expect(messageOf(() => preview(own, "prod"))).toMatch(/--stack is prod, which has its own Pulumi\.prod\.yaml/);
  });
});

test.each(["saas", "shop", "teams"])(
  "the company %s has the same settings from a base, in less than half of the lines",
  (name) => {
    const directory = join(packageRoot, "test/fixtures/companies", name);
    const files = (path: string) => readdirSync(path).filter((file) => file.endsWith(".yaml"));
    const lines = (path: string) =>
      files(path).reduce((sum, file) => sum + readFileSync(join(path, file), "utf8").trimEnd().split("\n").length, 0);
    const before = join(directory, "before");
    for (const file of files(before)) {
      const [after, earlier] = [directory, before].map(
        (path) =>
          readStackSource(project(""), { stack: file.split(".")[1] ?? "", configFile: join(path, file) }).values,
      );
      expect(after).toEqual(earlier);
    }
    expect(lines(directory)).toBeLessThan(lines(before) / 2);
  },
);
