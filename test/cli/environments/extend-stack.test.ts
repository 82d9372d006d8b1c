import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { parse } from "yaml";
import { ownSettings } from "../../../src/cli/environments/own-settings.ts";
import { imageCatalog } from "../../../src/config/catalog.ts";
import type { Config } from "../../../src/config/parse.ts";
import { parseValues } from "../../../src/engine/stack-file/load-stack.ts";
import { readStack, readStackSource } from "../../../src/engine/stack-file/read-stack.ts";
import type { ClusterChoice } from "../../../src/import/stack/cluster-choice.ts";
import { stackText } from "../../../src/import/stack/stack-file-text.ts";
import { catalogRelease } from "../../../src/plan/images/index.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

type Sections = Readonly<Record<string, unknown>>;

const web = {
  image: "web",
  port: 3000,
  expose: { port: 3000 },
  env: { DATABASE_URL: "postgres://shop@db/shop", PUBLIC_URL: "http://localhost:3000" },
  secrets: { env: { API_KEY: { secure: "unset" } } },
  resources: { cpuMillis: 20 },
  calls: ["db"],
};
const db = { image: "postgres:18", volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 10 } } };
/** As `init` writes it for the local cluster. */
const dev = {
  edition: 4,
  controlPlane: {
    mode: "kubeadm",
    local: true,
    kubernetesVersion: catalogRelease(imageCatalog()),
    clusterName: "shop-dev",
    hosts: { "local-1": { address: "10.210.0.11" } },
  },
  images: { registry: "localhost:5000", mirror: "localhost:5000", builds: { web: { context: "." } } },
  services: { web, db },
};

describe("new --from STACK", { timeout: 120_000 }, () => {
  const quorum = installedCopy();
  const app = {
    "Pulumi.dev.yaml": dev,
    ".quorum/secrets.dev.yaml": "services.web.secrets.env.API_KEY: value-of-dev\n",
    Dockerfile: "FROM node:24-slim\nCOPY . .\n",
    ".dockerignore": ".quorum\n.pulumi\nPulumi*.yaml\ncluster.*.yaml\nquorum.?js\nquorum-charts\nnode_modules\n",
  };
  const filesIn = (directory: string): Record<string, string> =>
    Object.fromEntries(
      readdirSync(directory, { recursive: true, withFileTypes: true })
        .filter((entry) => entry.isFile())
        .map(({ parentPath, name }) => join(parentPath, name))
        .map((path) => [path.slice(directory.length + 1), readFileSync(path, "utf8")]),
    );
  const render = async (stack: string, files: Parameters<typeof quorum>[1]): Promise<string> => {
    const { code, text, root } = await quorum(`render --stack ${stack} --out .quorum/out`, files);
    expect(code, text).toBe(0);
    return JSON.stringify(filesIn(join(root, ".quorum/out")));
  };
  beforeEach(() => {
    const view = JSON.stringify({ "current-context": "eks", contexts: [{ name: "eks", context: {} }] });
    fakeProgram("kubectl", `case "$*" in "config view"*) echo '${view}';; *) echo refused >&2; exit 1;; esac`);
  });

  test("writes a stack that renders, lists what it needs, and leaves the first as it is", async () => {
    const { code, text, root } = await quorum("new prod --from dev --context eks", app);
    expect(code, text).toBe(0);
    const needs = [...text.matchAll(/^ {2}(\w+: (?:[\w-]+: )?)/gm)].map(([, topic]) => topic);
    expect(needs.join("")).toBe(
      "secrets: registry: hostnames: addresses: resources: alerts: policy: pinned-images: policy: backups: ",
    );
    expect(text).toContain("set services.web.secrets.env.API_KEY with npx quorum secret set KEY --stack prod");
    expect(text).toContain("dev has the same in services.web.env.PUBLIC_URL;");
    const { "Pulumi.yaml": project, ...after } = filesIn(root);
    expect(project).toContain("name: shop");
    expect(Object.keys(after).filter((name) => after[name]?.includes("value-of-dev"))).toEqual([
      ".quorum/secrets.dev.yaml",
    ]);
    expect(await render("dev", after)).toBe(await render("dev", app));
    const prod = await render("prod", after);
    expect(prod).toContain("namespace: shop-prod");
    expect(prod).not.toMatch(/localhost:5000|namespace: (apps|monitoring)\b|kind: ClusterRole/);
  });

  test("gives a build and a service their own values: those of --env-file, and the new hostname", async () => {
    const args = { VITE_SITE: "https://dev.example.com/a", VITE_THEME: "dark", VITE_MAP: "outdoors" };
    const env = { ALLOWED_HOSTS: "dev.example.com,api.dev.example.com", SENDER: "shop@dev.example.com" };
    const first = {
      ...dev,
      images: { ...dev.images, builds: { web: { context: ".", args } } },
      ingress: { controller: "traefik" },
      services: { web: { image: "web", port: 3000, env, ingress: { hostname: "dev.example.com" } } },
    };
    const line = "new staging --from dev --context eks --env-file a.env";
    const run = (text: string) => quorum(line, { ...app, "Pulumi.dev.yaml": first, "a.env": text });
    const { text, root } = await run("VITE_THEME=light\nAPI_KEY=value-of-staging\n");
    const { config } = parse(readFileSync(join(root, "Pulumi.staging.yaml"), "utf8"));
    expect(config["quorum:images"].builds.web.args).toEqual({
      VITE_SITE: "https://staging.example.com/a",
      VITE_THEME: "light",
    });
    expect(config["quorum:services"].web.env).toEqual({ ALLOWED_HOSTS: "staging.example.com,api.dev.example.com" });
    expect(text).toContain("dev has the same in images.builds.web.args.VITE_MAP;");
    const refused = await run("VITE_SITE=https://a:hunter22@example.com\n");
    expect(refused.text).toMatch(/^(?![^]*hunter22)[^]*VITE_SITE of --env-file looks like a secret/);
    expect([refused.code, existsSync(join(refused.root, "Pulumi.staging.yaml"))]).toEqual([1, false]);
  });

  test.each([
    [
      "--from Pulumi.dev.yaml",
      "--context is not set, but stack prod does not inherit a cluster; add --context NAME, such as eks",
    ],
    [
      "--from Pulumi.deb.yaml --context eks",
      "--from is Pulumi.deb.yaml, but that is no stack of this project; use dev",
    ],
    [
      "--from dev --from Dockerfile --context eks",
      "remove any other --from, --service, --build-stage, --profile and --plain",
    ],
    [
      "--from dev --context eks --registry https://x/",
      "Pulumi.prod.yaml is not written, as it cannot extend Pulumi.dev.yaml",
    ],
  ])("%s is refused, and writes nothing", async (flags, message) => {
    const { code, text, root } = await quorum(`new prod ${flags}`, app);
    expect(text).toContain(message);
    expect([code, existsSync(join(root, "Pulumi.prod.yaml"))]).toEqual([1, false]);
  });

  test("a directory with the name of a stack is still an app", async () => {
    const files = { ...app, "dev/map.yaml": "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\n" };
    const { root } = await quorum("new prod --from dev --context eks", files);
    expect(readFileSync(join(root, "Pulumi.prod.yaml"), "utf8")).toContain("quorum:manifests");
  });
});

describe("the new stack", () => {
  const local = { context: "admin@shop-dev", registry: "localhost:5000", mirror: "localhost:5000", isLocal: true };

  /** Extends dev with these sections, on its own cluster unless that is the local one. */
  function extend(more: Sections, cluster: ClusterChoice = { context: "eks" }): { config: Config; own: Sections } {
    const files = { "Pulumi.yaml": "name: shop\n", "Pulumi.dev.yaml": stackText([], { ...dev, ...more }) };
    const load = (stack: string, all: Record<string, string>) =>
      parseValues(readStack(temporaryWorkspace(all), { stack, secrets: "placeholder" }));
    const source = readStackSource(temporaryWorkspace(files), { stack: "dev" });
    const first = { name: "dev", source, config: load("dev", files) };
    const { sections } = ownSettings({
      stack: "prod",
      cluster,
      first,
      neighbors: cluster.isLocal ? [first.config] : [],
    });
    const text = stackText([], { extends: "Pulumi.dev.yaml", ...sections });
    const own = (parse(text) as { config: Sections }).config;
    return { config: load("prod", { ...files, "Pulumi.prod.yaml": text }), own };
  }

  test("has none of the first one's secrets, encrypted or in plain text", () => {
    const secrets = { env: { A: { secure: "v1:abc:def" }, B: "plain-value" } };
    const { config, own } = extend({ services: { db, web: { ...web, secrets, args: ["-p", { secure: "v1:a:b" }] } } });
    expect(JSON.stringify([config.services, own])).not.toMatch(/v1:|plain-value/);
    expect(config.services["web"]?.args).toEqual(["-p", "unset:services.web.args[1]"]);
  });

  test.each([
    ["dev.example.com", "prod.example.com"],
    ["api-dev.example.com", "api-prod.example.com"],
    ["example.dev", "prod.example.dev"],
    ["*.example.com", "*.prod.example.com"],
  ])("has another hostname than %s", (hostname, own) => {
    const { config } = extend({ services: { db, web: { ...web, ingress: { hostname: [hostname] } } } });
    expect([config.services["web"]?.ingress?.hostname].flat()).toEqual([own]);
  });

  test("inherits names that already depend on the stack", () => {
    const namespaces = { apps: "a-${stack}", monitoring: "m-${stack}" };
    const services = { db, web: { ...web, ingress: { hostname: "${stack}.example.com" } } };
    const { own } = extend({ extends: [], namespaces, services });
    expect(Object.keys(own)).toEqual(["quorum:extends", "quorum:controlPlane", "quorum:images", "quorum:platform"]);
  });

  test("opens none of the first one's ports of the hosts", () => {
    const controlPlane = { ...dev.controlPlane, local: false, ssh: { agent: true } };
    const services = { db: { ...db, expose: { hostPorts: [5432] }, exposedTo: ["outside"] } };
    const { config } = extend({
      controlPlane,
      services,
      images: { ...dev.images, digests: "allowed" },
      monitoring: { alertmanager: { unattended: true } },
    });
    expect(config.services["db"]).toMatchObject({ port: 5432 });
    expect(config.services["db"]).not.toHaveProperty("hostPorts");
  });

  const traefik = { ingress: { controller: "traefik" }, monitoring: { grafana: { expose: { port: 3001 } } } };

  test("on the first one's cluster has free ports, and nothing cluster-wide", () => {
    const { config } = extend(traefik, local);
    expect(config).toMatchObject({ platform: "shared", ingress: { controller: "existing" } });
    expect(config.services["web"]).toMatchObject({ expose: { port: 3002 }, servicePort: 3000 });
    expect(config.images).toMatchObject({ registry: "localhost:5000", mirror: "localhost:5000" });
  });

  test("on another cluster keeps the ingress controller, but not the developers' load balancers and policy", () => {
    const { config } = extend({ ...traefik, policy: { enforcement: "advisory" } });
    expect(config).toMatchObject({ platform: "owned", ingress: { controller: "traefik" } });
    expect([config.monitoring.grafana.expose, config.policy.enforcement]).toEqual([undefined, undefined]);
    expect(config.services["web"]?.expose?.port).toBe(3000);
  });

  test("names its cluster, even if that is the first one's", () => {
    const controlPlane = { mode: "existing", context: "eks" };
    const { own } = extend({ controlPlane, platform: "shared", services: {} });
    expect(own["quorum:controlPlane"]).toEqual(controlPlane);
  });
});
