import { expect, test, vi } from "vitest";
import { parse } from "yaml";
import { blocksIn } from "../support/code-blocks.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";

vi.setConfig({ testTimeout: 240_000 });
const runInClone = installedCopy();
const digest = `sha256:${"a".repeat(64)}`;
const ingress = { hostname: "shop.example.com", tls: { issuer: "letsencrypt" } };

type Sections = Readonly<Record<string, Readonly<Record<string, object>>>>;

/** The sections of a page's first example. */
const exampleOf = (page: string): Sections =>
  parse((blocksIn(page, "yaml")[0] ?? "").replaceAll("quorum:", "")) as Sections;

/** An empty cluster, and commands for a stack whose image has an entrypoint. */
async function project() {
  const { cluster } = await fakeKubectl();
  const run = async (line: string, sections: object, variables = "", expectedCode = 0): Promise<string> => {
    const { code, text } = await runInClone(`${line} --stack dev`, {
      Dockerfile: 'FROM python:3.13\nENTRYPOINT ["/entrypoint.sh"]\n',
      ".dockerignore": "**/.quorum\n",
      "values.env": variables,
      "cluster.dev.yaml": "format: 1\n",
      "Pulumi.dev.yaml": {
        ...{ edition: 5, platform: "shared", controlPlane: { mode: "existing", context: "team" } },
        images: { registry: "registry.example.com", digests: "allowed", builds: { web: { context: ".", digest } } },
        monitoring: { prometheus: { enabled: false } },
        ...sections,
      },
    });
    expect(code, text).toBe(expectedCode);
    return text;
  };
  return { run, cluster, ofKind: (kind: string) => cluster.objects.filter((object) => object.kind === kind) };
}

test("the maintenance page takes the hostname and the certificate of the app, which keeps running", async () => {
  const { run, cluster, ofKind } = await project();
  const web = { image: "web", port: 8000 };
  const routeTo = (name: string) => [
    {
      spec: {
        rules: [{ host: "shop.example.com", http: { paths: [{ backend: { service: { name } } }] } }],
        tls: [{ secretName: `${name}-tls` }],
      },
    },
  ];
  await run("up", { services: { web: { ...web, ingress } } });
  const data = { "tls.crt": btoa("the certificate"), "tls.key": btoa("its key") };
  const namespace = ofKind("Ingress")[0]?.metadata.namespace ?? "";
  cluster.put({ apiVersion: "v1", kind: "Secret", metadata: { name: "web-tls", namespace }, data });
  await run("up", { services: { web, ...exampleOf("docs/apps/maintenance.md")["services"] } });
  expect(ofKind("Secret").find(({ metadata }) => metadata.name === "maintenance-tls")).toMatchObject({ data });
  expect(ofKind("Ingress")).toMatchObject(routeTo("maintenance"));
  const [page, kept] = ofKind("Deployment");
  expect(kept).toMatchObject({ metadata: { name: "web" }, spec: { replicas: 1 } });
  expect(JSON.stringify(page)).toMatch(
    /^(?=.*"containerPort":80,)(?=.*"\/etc\/nginx\/conf.d\/default.conf")(?!.*httpGet)/,
  );
  await run("up", { services: { web: { ...web, ingress } } });
  expect(ofKind("Ingress")).toMatchObject(routeTo("web"));
});

test("a service that is renamed by the page keeps its claim, its secret and the repository of its backups", async () => {
  const { run, ofKind } = await project();
  const { shop = {} } = exampleOf("docs/apps/renaming.md")["services"] ?? {};
  const volumes = { uploads: { mountPath: "/data", storageGiB: 5, backup: true } };
  const backup = { repository: "s3:https://s3.example.com/shop", password: "a long password for the test" };
  const stack = (services: object) => ({ services, backup });
  const repositories = () =>
    ofKind("Secret").flatMap(({ data }) =>
      Object.entries(data ?? {}).flatMap(([key, value]) =>
        key.startsWith("repository.") ? atob(String(value)).replace(/.*\//, "") : [],
      ),
    );
  const before = stack({ web: { ...shop, ingress, volumes } });
  await run("secret set --env-file values.env", before, "API_KEY=the-key\n");
  await run("up", before);
  expect(repositories()).toEqual(["dev.web-uploads"]);
  await run("secret set --env-file values.env", stack({ shop }), "services.shop.secrets.env.API_KEY=the-key\n");
  expect(await run("up", stack({ shop: { ...shop, volumes } }), "", 3)).toContain("claimName: web-uploads");
  await run("up", stack({ shop }));
  const names = (kind: string) => ofKind(kind).map(({ metadata }) => metadata.name);
  expect([names("Deployment"), names("PersistentVolumeClaim"), repositories()]).toEqual([
    ["shop"],
    ["web-uploads"],
    ["dev.web-uploads"],
  ]);
  expect(ofKind("Secret").find(({ metadata }) => metadata.name === "shop-env")?.["data"]).toEqual({
    API_KEY: btoa("the-key"),
  });
});

test("the jobs of the page keep the entrypoint of a built image", async () => {
  const { run } = await project();
  const examples = blocksIn("docs/apps/jobs.md", "yaml").filter((block) => block.includes("like: web"));
  const jobs = examples.flatMap((block) => Object.entries((parse(block) as Sections)["quorum:jobs"] ?? {}));
  expect(jobs.length).toBeGreaterThan(2);
  const sections = { services: { web: { image: "web", port: 8000 } }, jobs: Object.fromEntries(jobs) };
  expect(await run("preview", sections)).not.toContain("ENTRYPOINT");
});
