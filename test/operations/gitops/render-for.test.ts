import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { parse, parseAllDocuments } from "yaml";
import { render } from "../../../src/cli/commands/render.ts";
import { readRendered } from "../../../src/cli/diff/rendered.ts";
import { runGit } from "../../../src/system/run.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const digest = `sha256:${"a".repeat(64)}`;
const serverSideDiff = { "argocd.argoproj.io/compare-options": "ServerSideDiff=true" };
const web = { image: "shop", port: 8080 };
const delivery = { source: { repository: "https://git.example.com/shop/deploy.git" } };
const shop = {
  "quorum:controlPlane": { mode: "existing", context: "my-eks" },
  "quorum:platform": "shared",
  "quorum:images": { registry: "registry.example.com", builds: { shop: { context: "app", digest } } },
  "quorum:services": { web },
  "quorum:delivery": delivery,
};

/** A stack file with the record of its cluster, and a directory for its render. */
function stackOf(config: Readonly<Record<string, unknown>>, hasRecord = true) {
  const directory = temporaryDirectory();
  const file = join(directory, "Pulumi.shop.yaml");
  writeFileSync(file, JSON.stringify({ config }));
  if (hasRecord) writeFileSync(join(directory, "cluster.shop.yaml"), "format: 1\n");
  return { file, out: join(directory, "out") };
}

async function run(...args: string[]) {
  const written = { stdout: "", stderr: "" };
  for (const stream of ["stdout", "stderr"] as const)
    vi.spyOn(process[stream], "write").mockImplementation((text) => Boolean((written[stream] += String(text))));
  const code = await render(["--stack", "shop", ...args]).finally(() => vi.restoreAllMocks());
  return { code, ...written };
}

const renderFor = (tool: string, { file, out }: ReturnType<typeof stackOf>, ...more: string[]) =>
  run("--config-file", file, "--out", out, "--for", tool, ...more);

const pathsIn = (directory: string) =>
  (readdirSync(directory, { recursive: true }) as string[]).filter((path) => /\.yaml$/.test(path)).sort();

test("each object has its own file, whose path is stable when a service is added", async () => {
  const before = stackOf(shop);
  expect(await renderFor("argocd", before)).toMatchObject({ code: 0, stderr: "stack shop on context my-eks\n" });
  expect(pathsIn(before.out)).toMatchInlineSnapshot(`
    [
      "apps/apps/deployment-web.yaml",
      "apps/apps/limitrange-quorum.yaml",
      "apps/apps/networkpolicy-allow-dns.yaml",
      "apps/apps/networkpolicy-default-deny.yaml",
      "apps/apps/networkpolicy-service-web.yaml",
      "apps/apps/resourcequota-quorum.yaml",
      "apps/apps/role-quorum-developer.yaml",
      "apps/apps/role-quorum-operator.yaml",
      "apps/apps/role-quorum-viewer.yaml",
      "apps/apps/service-web.yaml",
      "apps/apps/serviceaccount-web.yaml",
      "argocd.yaml",
      "cluster/namespace-apps.yaml",
      "cluster/namespace-monitoring.yaml",
      "platform/monitoring/configmap-prometheus-config.yaml",
      "platform/monitoring/configmap-prometheus-rules.yaml",
      "platform/monitoring/limitrange-quorum.yaml",
      "platform/monitoring/networkpolicy-allow-dns.yaml",
      "platform/monitoring/networkpolicy-default-deny.yaml",
      "platform/monitoring/networkpolicy-part-prometheus-server.yaml",
      "platform/monitoring/resourcequota-quorum.yaml",
      "platform/monitoring/role-prometheus.yaml",
      "platform/monitoring/role-quorum-developer.yaml",
      "platform/monitoring/role-quorum-operator.yaml",
      "platform/monitoring/role-quorum-viewer.yaml",
      "platform/monitoring/rolebinding-prometheus.yaml",
      "platform/monitoring/service-prometheus-peers.yaml",
      "platform/monitoring/service-prometheus.yaml",
      "platform/monitoring/serviceaccount-prometheus.yaml",
      "platform/monitoring/statefulset-prometheus.yaml",
    ]
  `);
  const after = stackOf({ ...shop, "quorum:services": { web, api: web } });
  await renderFor("argocd", after);
  const text = (directory: string, path: string) =>
    existsSync(join(directory, path)) ? readFileSync(join(directory, path), "utf8") : undefined;
  const changed = pathsIn(after.out).filter((path) => text(before.out, path) !== text(after.out, path));
  expect(changed).toMatchInlineSnapshot(`
    [
      "apps/apps/deployment-api.yaml",
      "apps/apps/networkpolicy-service-api.yaml",
      "apps/apps/resourcequota-quorum.yaml",
      "apps/apps/service-api.yaml",
      "apps/apps/serviceaccount-api.yaml",
      "platform/monitoring/configmap-prometheus-rules.yaml",
    ]
  `);
  expect(pathsIn(before.out).filter((path) => !existsSync(join(after.out, path)))).toEqual([]);
});

test("Argo CD and Flux apply the directories in order, and never prune objects that can contain data", async () => {
  const stack = stackOf(shop);
  await renderFor("argocd", stack);
  const object = (path: string) =>
    parse(readFileSync(join(stack.out, path), "utf8")) as {
      metadata: { annotations: Record<string, string> };
      spec: object;
    };
  expect(object("cluster/namespace-apps.yaml").metadata.annotations).toEqual({
    "argocd.argoproj.io/sync-options": "Prune=false,Delete=false",
    "argocd.argoproj.io/sync-wave": "-1",
  });
  expect(object("platform/monitoring/statefulset-prometheus.yaml").spec).toMatchObject({
    persistentVolumeClaimRetentionPolicy: { whenDeleted: "Retain" },
  });
  const entries = (file: string) =>
    parseAllDocuments(readFileSync(join(stack.out, file), "utf8")).map(
      (document) => document.toJS() as { kind: string; metadata: object; spec: Record<string, unknown> },
    );
  expect(entries("argocd.yaml").map(({ metadata }) => metadata)).toEqual([
    { name: "shop-platform", namespace: "argocd", annotations: serverSideDiff },
    { name: "shop-apps", namespace: "argocd", annotations: serverSideDiff },
  ]);
  await renderFor("flux", stack);
  expect(existsSync(join(stack.out, "argocd.yaml"))).toBe(false);
  expect(entries("flux.yaml").map(({ kind, spec }) => [kind, spec["path"], spec["deletionPolicy"]])).toEqual([
    ["GitRepository", undefined, undefined],
    ["Kustomization", "./shop/cluster", "Orphan"],
    ["Kustomization", "./shop/platform", "Orphan"],
    ["Kustomization", "./shop/apps", "Orphan"],
  ]);
  expect(object("cluster/namespace-apps.yaml").metadata.annotations).toEqual({
    "kustomize.toolkit.fluxcd.io/prune": "disabled",
  });
});

test("every placeholder is reported at once, and nothing is written", async () => {
  const registry = await FakeRegistry.start();
  onTestFinished(() => registry.stop());
  const stack = stackOf(
    {
      ...shop,
      "quorum:images": {
        registry: registry.host,
        builds: { shop: { context: "app" }, other: { context: "app", digest: `sha256:${"0".repeat(64)}` } },
      },
      "quorum:services": {
        web: { ...web, secrets: { env: { API_KEY: "correct horse battery" } } },
        api: { ...web, image: "other", annotations: { token: { secure: "unset" } } },
      },
    },
    false,
  );
  const message = await failureOf(() => renderFor("flux", stack));
  expect(message).toMatchInlineSnapshot(`
    "stack shop is not deployable:
      image shop of this commit was never pushed; run render with --push, or set quorum:images.builds.shop.digest
      cluster.shop.yaml is missing, and the plan depends on properties of the cluster; write it with npx quorum inspect --stack shop, and commit it
      quorum:services.web.secrets.env.API_KEY is a secret in plain text, visible to everyone who can read the stack file; write { secure: unset }, and set the value as described in docs/apps/secrets.md
      quorum:images.builds.other.digest is all zeros, but it must be the digest of an image that was pushed; set it, or remove it to build the image
      apps/v1 Deployment apps/api contains the secret quorum:services.api.annotations.token, visible to everyone who can read the manifests; pass it as a Secret"
  `);
  expect(message).not.toContain("correct horse");
  expect(existsSync(stack.out)).toBe(false);
});

test("Secrets are listed with their keys instead of rendered", async () => {
  const env = { API_KEY: { secure: "unset" } };
  const stack = stackOf({ ...shop, "quorum:services": { web: { ...web, secrets: { env } } } });
  const { stdout } = await renderFor("kubectl", stack);
  expect(stdout.slice(stdout.indexOf("not in the manifests"))).toMatchInlineSnapshot(`
    "not in the manifests, so this Secret must exist in the cluster:
      apps/web-env
        API_KEY: <quorum:services.web.secrets.env.API_KEY>
    "
  `);
  expect(pathsIn(stack.out).filter((path) => path.includes("secret-"))).toEqual([]);
});

test("--check compares the directory with the commit, and unrelated files are kept", async () => {
  const stack = stackOf(shop);
  mkdirSync(join(stack.out, "apps"), { recursive: true });
  writeFileSync(join(stack.out, "apps/own.yaml"), "kind: Mine\n");
  await renderFor("argocd", stack);
  expect(await renderFor("argocd", stack, "--check")).toMatchObject({ code: 0 });
  const deployment = join(stack.out, "apps/apps/deployment-web.yaml");
  const edited = readFileSync(deployment, "utf8").replace(digest, `sha256:${"b".repeat(64)}`);
  writeFileSync(deployment, edited);
  cpSync(deployment, join(stack.out, "apps/apps/deployment-old.yaml"));
  const { code, stdout } = await renderFor("argocd", stack, "--check");
  expect(code).toBe(1);
  expect(stdout).toContain("~ apps/apps/deployment-web.yaml\n- apps/apps/deployment-old.yaml\n");
  expect(readFileSync(deployment, "utf8")).toBe(edited);
  await renderFor("argocd", stack);
  expect(await renderFor("argocd", stack, "--check")).toMatchObject({ code: 0 });
  expect(existsSync(join(stack.out, "apps/own.yaml"))).toBe(true);
});

test("diff reads a deployable render like one for review", async () => {
  const stack = stackOf(shop);
  const review = { ...stack, out: `${stack.out}-review` };
  await renderFor("argocd", stack);
  await run("--config-file", review.file, "--out", review.out);
  const [deployable, plain] = [readRendered(stack.out, "--base-dir"), readRendered(review.out, "--base-dir")];
  expect([...deployable.objects].sort()).toEqual([...plain.objects].sort());
});

test.each([
  [["--for", "helm"], '--for is "helm", but it must be argocd, flux or kubectl'],
  [
    ["--check"],
    "--check needs the tool that applies the manifests; add --for argocd, flux or kubectl, or set quorum:delivery.tool",
  ],
  [
    ["--for", "flux", "--check", "--push"],
    "--check writes nothing, so it cannot be used with --push; remove one of them",
  ],
])("%s is rejected", async (args, message) => {
  const { file, out } = stackOf(shop);
  expect(await failureOf(() => run("--config-file", file, "--out", out, ...args))).toBe(message);
});

const small = { ...shop, "quorum:monitoring": { prometheus: { enabled: false } } };

interface Written {
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly annotations?: Readonly<Record<string, string>> };
  readonly spec: Readonly<Record<string, unknown>>;
}

const objectsIn = (out: string, paths = pathsIn(out)) =>
  paths.flatMap((path) => parseAllDocuments(readFileSync(join(out, path), "utf8")).map((one) => one.toJS() as Written));

/** The sync wave of each object, by kind and name. */
const wavesIn = (out: string): Record<string, number> =>
  Object.fromEntries(
    objectsIn(out).map(({ kind, metadata: { name, annotations } }) => [
      `${kind} ${name}`,
      Number(annotations?.["argocd.argoproj.io/sync-wave"] ?? 0),
    ]),
  );

test("no object is a hook for Argo CD, which would delete it at every sync; waves keep the order of up", async () => {
  const hook = (name: string, when: string, weight = 0) => ({
    name,
    annotations: {
      "helm.sh/hook": when,
      "helm.sh/hook-weight": String(weight),
      "helm.sh/hook-delete-policy": "hook-succeeded",
    },
  });
  const job = (metadata: object, claimName?: string) => ({
    apiVersion: "batch/v1",
    kind: "Job",
    metadata,
    spec: {
      template: {
        spec: {
          restartPolicy: "Never",
          containers: [{ name: "run", image: "shop" }],
          ...(claimName && { volumes: [{ name: "data", persistentVolumeClaim: { claimName } }] }),
        },
      },
    },
  });
  const claim = (metadata: object) => ({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata,
    spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } },
  });
  const entries = {
    one: [
      claim(hook("data", "pre-install", -9)),
      claim(hook("later", "pre-install", -9)),
      job(hook("create", "pre-install", -5)),
      job(hook("migrate", "pre-install,pre-upgrade", 5), "data"),
      job({ name: "main" }, "later"),
      { apiVersion: "v1", kind: "ConfigMap", metadata: hook("rows", "post-install", 1) },
      job(hook("seed", "post-install", 2)),
      job(hook("index", "post-upgrade", 3)),
    ],
    two: [job(hook("other", "post-install", 7))],
  };
  const directory = temporaryDirectory();
  for (const [name, items] of Object.entries(entries))
    writeFileSync(join(directory, `${name}.yaml`), JSON.stringify({ apiVersion: "v1", kind: "List", items }));
  const manifests = { one: { files: [join(directory, "one.yaml")] }, two: { files: [join(directory, "two.yaml")] } };
  const stack = stackOf({ ...small, "quorum:manifests": manifests });
  await renderFor("argocd", stack);
  expect(JSON.stringify(objectsIn(stack.out))).not.toContain("helm.sh/hook");
  expect(wavesIn(stack.out)).toMatchObject({
    "Namespace apps": -5,
    "ServiceAccount web": -4,
    "Job create": -3,
    // A claim that waits for its first pod would block an earlier wave.
    "PersistentVolumeClaim data": -2,
    "Job migrate": -2,
    "PersistentVolumeClaim later": 0,
    "Job main": 0,
    "Deployment web": 0,
    "Job seed": 0,
    "Job other": 0,
    "Job index": 1,
  });
  await run("--config-file", stack.file, "--out", `${stack.out}-review`);
  const [deployable, review] = [stack.out, `${stack.out}-review`].map((out) => readRendered(out, "--base-dir").objects);
  expect(deployable?.get("batch/Job|apps|seed")?.metadata).toEqual(review?.get("batch/Job|apps|seed")?.metadata);
});

test("a class that a controller must accept is not in a wave before that controller", async () => {
  const file = join(temporaryDirectory(), "class.yaml");
  writeFileSync(file, "{ apiVersion: karpenter.k8s.aws/v1, kind: EC2NodeClass, metadata: { name: nodes } }");
  const stack = stackOf({
    ...small,
    "quorum:platform": "owned",
    "quorum:ingress": { controller: "traefik" },
    "quorum:manifests": { own: { files: [file] } },
    "quorum:services": { web: { ...web, ingress: { hostname: "web.example.com", api: "HTTPRoute" } } },
  });
  await renderFor("argocd", stack);
  const waves = Object.entries(wavesIn(stack.out));
  const of = (kind: string) => [...new Set(waves.flatMap(([key, wave]) => (key.startsWith(`${kind} `) ? wave : [])))];
  expect(["GatewayClass", "EC2NodeClass", "Deployment", "PriorityClass"].map(of)).toEqual([[0], [0], [0], [-1]]);
});

test.each([
  ["git@git.example.com:shop/deploy.git", undefined],
  ["ssh://git@git.example.com:2222/shop/deploy.git", undefined],
  ["http://git.example.com:3000/shop/deploy", undefined],
  ["https://me:p@ss@git.example.com:8443/shop/deploy.git", "https://git.example.com:8443/shop/deploy.git"],
  ["https://t0ken@git.example.com/shop/deploy.git", "https://git.example.com/shop/deploy.git"],
  ["ssh://git:pass@git.example.com/shop/deploy.git", "ssh://git@git.example.com/shop/deploy.git"],
])("Argo CD reads from the origin %s, without its credentials", async (origin, repoURL = origin) => {
  const stack = stackOf({ ...small, "quorum:delivery": {} });
  await runGit(dirname(stack.out), ["init"]);
  await runGit(dirname(stack.out), ["remote", "add", "origin", origin]);
  await renderFor("argocd", stack);
  expect(objectsIn(stack.out, ["argocd.yaml"]).at(-1)?.spec["sources"]).toMatchObject([{ repoURL }]);
});

test.each([
  ["git@git.example.com:shop/deploy.git", "v1.4.0", "ssh://git@git.example.com/shop/deploy.git", "tag"],
  ["git@git.example.com:/srv/deploy.git", "release/1.4.0", "ssh://git@git.example.com/srv/deploy.git", "branch"],
  ["ssh://git@git.example.com:22/deploy", "refs/tags/stable", "ssh://git@git.example.com:22/deploy", "name"],
  ["https://git.example.com/deploy", "a".repeat(40), "https://git.example.com/deploy", "commit"],
  ["oci://registry.example.com/deploy", "main", "oci://registry.example.com/deploy", "tag"],
  ["oci://registry.example.com/deploy", digest, "oci://registry.example.com/deploy", "digest"],
])("Flux reads %s at %s", async (repository, revision, url, field) => {
  const stack = stackOf({ ...small, "quorum:delivery": { source: { repository, revision } } });
  await renderFor("flux", stack);
  expect(objectsIn(stack.out, ["flux.yaml"])[0]?.spec).toEqual({ interval: "1m", url, ref: { [field]: revision } });
});

test("a directory that an earlier release has written is read, and updated", async () => {
  const stack = stackOf(small);
  const earlier = JSON.parse(readFileSync(join(import.meta.dirname, "layout-2.json"), "utf8")) as object;
  for (const [path, text] of Object.entries(earlier)) {
    mkdirSync(dirname(join(stack.out, path)), { recursive: true });
    writeFileSync(join(stack.out, path), String(text));
  }
  expect([...readRendered(stack.out, "--base-dir").objects.keys()]).toContain("apps/Deployment|apps|old");
  const { stdout } = await renderFor("argocd", stack, "--check");
  for (const line of ["~ argocd.yaml", "- apps/apps/deployment-old.yaml"]) expect(stdout).toContain(line);
  await renderFor("argocd", stack);
  expect(await renderFor("argocd", stack, "--check")).toMatchObject({ code: 0 });
  expect(pathsIn(stack.out).filter((path) => path.includes("-old"))).toEqual([]);
});
