import { readFileSync } from "node:fs";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { ownCertificate } from "../../support/own-certificate.ts";
import { earlierArchive, packageArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { startRelay } from "../support/kubeconfigs/gateways.ts";
import { type Access, context, type Variant, variants, writeKubeconfig } from "../support/kubeconfigs/variants.ts";
import { removeRemains } from "../support/remove-remains.ts";
import { lonePrometheus } from "../support/small-sections.ts";

/** The kinds of kubeconfig that teams have, against the real API server. The released package shows that each has worked before. */
const stack = "kubeconfigs";
const accounts = `${stack}-accounts`;
const user = new UserRepository("shop");
const launcher = "node node_modules/quorum/src/cli/launch.js";
let access: Access;
let number = 0;

function writeStack(text: string): void {
  const web = {
    image: "busybox",
    command: ["sh", "-c", "echo started as $TEXT; trap exit TERM; busybox httpd -f -p 8080 & wait"],
    ...{ port: 8080, scrape: false, replicas: 1, resources: { cpuMillis: 5 }, env: { TEXT: text } },
  };
  const config = {
    "quorum:owner": "shop-3f9a1c",
    "quorum:platform": "shared",
    "quorum:controlPlane": { mode: "existing", context },
    "quorum:namespaces": { apps: stack, monitoring: `${stack}-monitoring` },
    "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000", digests: "allowed" },
    "quorum:storage": { provisioner: "existing", className: "local-path", retain: false },
    "quorum:monitoring": lonePrometheus,
    "quorum:services": { web },
  };
  user.write({ [`Pulumi.${stack}.yaml`]: stringify({ config }, { aliasDuplicateObjects: false }) });
}

const use = (variant: Variant): void => void (user.env = writeKubeconfig(access, variant));
const quorum = (command: string): Promise<string> => user.shown(`${launcher} ${command}`);

async function tokenOf(account: string, role: string): Promise<string> {
  await kubectl(["create", "serviceaccount", account, "-n", accounts]);
  const binding = [`${accounts}-${account}`, `--clusterrole=${role}`, `--serviceaccount=${accounts}:${account}`];
  await kubectl(["create", "clusterrolebinding", ...binding]);
  return (await kubectl(["create", "token", account, "-n", accounts])).trim();
}

async function removeAll(): Promise<void> {
  const bindings = ["admin", "impersonator"].map((account) => `clusterrolebinding/${accounts}-${account}`);
  await kubectl(["delete", `namespace/${accounts}`, `clusterrole/${accounts}`, ...bindings, "--ignore-not-found"]);
  await removeRemains(stack);
}

beforeAll(async () => {
  await Promise.all([ensureImages(["busybox"], console.log), removeAll()]);
  await kubectl(["create", "namespace", accounts]);
  await kubectl(["create", "clusterrole", accounts, "--verb=impersonate", "--resource=users,groups"]);
  const { clusters, users } = parse(readFileSync(kubeconfig, "utf8"));
  const { hostname, port } = new URL(clusters[0].cluster.server);
  access = {
    ...{ host: hostname, port: Number(port), ca: atob(clusters[0].cluster["certificate-authority-data"]) },
    ...{ certificate: atob(users[0].user["client-certificate-data"]), key: atob(users[0].user["client-key-data"]) },
    token: await tokenOf("admin", "cluster-admin"),
    impersonator: await tokenOf("impersonator", accounts),
  };
  writeStack("first");
  await user.shell("git init --quiet");
});

afterAll(async () => {
  user.remove();
  await removeAll();
});

describe.each([
  ["0.4.0", () => earlierArchive("999bd35e")],
  ["this checkout", packageArchive],
])("with the package of %s", (_title, archive) => {
  test("the stack is deployed", async () => {
    use({});
    await user.shell(`npm install -D ${await archive()} && { [ -e Pulumi.yaml ] || npx --no quorum init; }`);
    const path = "jsonpath={.metadata.uid} {.metadata.generation} {.metadata.managedFields[*].manager}";
    const web = () => kubectl(["get", "deployment", "web", "-n", stack, "-o", path]);
    const before = number === 0 ? undefined : await web();
    await quorum("up");
    expect(await web()).toMatch(/^\S+ \d+ .*quorum/);
    if (before !== undefined) expect(await web()).toBe(before);
  });

  test.each(Object.entries(variants))(
    "%s: up writes, and logs, exec and a forward reach the pods",
    async (_name, create) => {
      const variant = await create(access);
      const text = `text-${++number}`;
      use(variant);
      writeStack(text);
      if (variant.needsTerminal === true)
        await user.shell(
          `echo sesame | script --quiet --return --command ${shellQuote(`${launcher} up --yes`)} /dev/null`,
        );
      else await quorum("up");
      expect(await quorum("exec web -- sh -c 'echo $TEXT'")).toContain(text);
      expect(await quorum("logs web")).toContain(`started as ${text}`);
      expect(JSON.parse(await user.shell(`${launcher} status web --json`)).metrics).toHaveProperty("alerts");
    },
  );

  test.each<[string, () => Variant | Promise<Variant>]>([
    [
      "a certificate of another CA",
      () => ({ cluster: { "certificate-authority-data": btoa(ownCertificate("ca").cert) } }),
    ],
    ["a certificate for another name", async () => ({ cluster: { server: await startRelay(access) } })],
    ["a refused token", () => ({ user: { token: `${access.token}x` } })],
    ["an account that does not impersonate", () => ({ user: { token: access.impersonator } })],
  ])("%s changes nothing, and prints no credential", async (_name, create) => {
    use(await create());
    writeStack("refused");
    for (const command of ["up --verbose", "status", "logs web"]) {
      const { code, stdout, stderr } = await user.tryShell(`${launcher} ${command}`);
      expect(code, stdout + stderr).toBe(1);
      for (const token of [access.token, access.impersonator]) expect(stdout + stderr).not.toContain(token.slice(-40));
    }
    expect(await kubectl(["get", "deployment", "web", "-n", stack, "-o", "json"])).not.toContain("refused");
    writeStack(`text-${number}`);
  });
});
