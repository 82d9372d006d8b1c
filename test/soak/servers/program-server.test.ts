import { existsSync, readdirSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { packageRoot } from "../../../src/system/paths.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { backupDifferences } from "../../e2e/support/rented/differences.ts";
import { file, Internet, storeKey } from "../../e2e/support/rented/internet.ts";
import { SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { ownResources, typescriptProject, withoutTypeCheck } from "../support/typescript-project.ts";

/** The guide to one program, with the Hetzner example's stack file. Its resources call this test's "cloud". CI deploys, and commits nothing. */
const [internet, server, shop, cli] = [new Internet(), smallServer(1), new SmallShop(), new RealCli()];
const password = "password-of-the-test-backups";
let clone: SmallShop | undefined;

const calls: string[] = [];
const actions: Record<string, () => unknown> = {
  "/server": () => server.create().then(() => server.address),
  "/delete-server": () => server.remove(),
  "/dns": () => internet.setRecords({ "shop.example.com": [server.address] }),
  "/key": () => storeKey,
  "/password": () => password,
};
const cloud = createServer(({ url = "" }, response) => {
  calls.push(url);
  Promise.resolve(actions[url]?.()).then(
    (text) => response.end(text),
    (error: Error) => response.writeHead(500).end(error.message),
  );
});

const program = ({ image = "debian-13", address = "server.stdout" } = {}) => ({
  "cloud.ts": `import { local } from "@pulumi/command";

const call = (path: string) => \`curl -sS --fail-with-body --unix-socket ${file("cloud.sock")} http://cloud/\${path}\`;
const secret = (name: string) => new local.Command(name, { create: call(name), logging: "none" }, { additionalSecretOutputs: ["stdout"] }).stdout;
export const server = new local.Command("server", { create: call("server"), delete: call("delete-server"), environment: { IMAGE: "${image}" } }, { protect: true });
export const dns = new local.Command("dns", { create: call("dns") }, { dependsOn: server });
export const [key, password] = [secret("key"), secret("password")];
`,
  "index.ts": `import { deploy } from "quorum/stack";
import { dns, key, password, server } from "./cloud";

export = () =>
  deploy({
    config: {
      controlPlane: { hosts: { "server-1": { address: ${address} } } },
      services: {
        web: { ingress: { hostname: "shop.example.com" } },
        db: { secrets: { env: { POSTGRES_PASSWORD: password } } },
      },
      backup: { password, environment: { AWS_ACCESS_KEY_ID: key, AWS_SECRET_ACCESS_KEY: key } },
    },
    dependsOn: [dns],
  });
`,
});

const fromGuide = (text: string) => blockWith("docs/guides/pulumi-program.md", text).trimEnd();
const confirmed = (text: string) => fromGuide(text).replaceAll(/$/gm, " --yes");
const exported = () => shop.typed("pulumi stack export");
const expectPage = (text: string) =>
  expect.poll(() => shop.curl("https://shop.example.com"), { timeout: 30_000 }).toBe(text);

beforeAll(async () => {
  const example = readFileSync(join(packageRoot, "examples/hetzner/Pulumi.prod.yaml"), "utf8");
  shop.write({ ...typescriptProject, ...program(), "Pulumi.prod.yaml": example });
  await Promise.all([cli.start(), shop.create()]);
  await internet.start();
  await internet.startAccounts();
  cloud.listen(file("cloud.sock"));
  shop.edit({
    "images/builds/web/context": "app",
    "services/db": {
      image: "postgres:18",
      volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 1, backup: true } },
    },
    "backup/repository": "s3:https://s3.example.com:9000/quorum-prod/volumes",
    ...backupDifferences(),
  });
  await shop.adaptStack();
  await shop.shown(fromGuide("quorum pull"));
  await shop.commit();
  shop.env = {
    ...shop.env,
    ...cli.env,
    ...withoutTypeCheck,
    CI: "true",
    PULUMI_BACKEND_URL: `file://${shop.directory}/..`,
  };
  await shop.typed("pulumi stack init prod");
}, 3_600_000);

afterAll(async () => {
  cloud.close();
  await clone?.discard();
  await shop.discard();
  await server.remove();
  await internet.stop();
  cli.stop();
});

test("the first preview passes without a server, and says what it cannot plan", async () => {
  expect(await shop.shown("env -u PULUMI_NODEJS_TRANSPILE_ONLY pulumi preview")).toContain(
    "hosts.server-1.address of deploy() is only known during pulumi up",
  );
  expect(calls).toEqual([]);
});

test("one pulumi up ends with the app behind HTTPS, a first backup and the URLs", async () => {
  await shop.shown("pulumi up --yes");
  expect(await shop.curl("https://shop.example.com")).toBe("first");
  expect(JSON.parse(await shop.typed("pulumi stack output urls --json"))).toMatchObject({
    web: "https://shop.example.com",
  });
  expect(readdirSync(file("store/quorum-prod/volumes"), { recursive: true }).join("\n")).toMatch(/snapshots\/\w{64}/);
});

test("the second preview is empty, and neither the state nor a file that Git would take has a secret", async () => {
  await shop.shown("pulumi preview --expect-no-changes");
  const token = atob(await shop.kubectl("get secret -n kube-system quorum-pulumi -o jsonpath={.data.token}"));
  const visible = await shop.shell("git ls-files -co --exclude-standard | xargs cat ../.pulumi/stacks/shop/prod.json");
  for (const secret of [storeKey, password, btoa(storeKey), btoa(password), token])
    expect(visible.includes(secret)).toBe(false);
});

test("an unknown address is a warning that deletes nothing, and a changed one is refused", async () => {
  shop.write(program({ image: "debian-14" }));
  const preview = await shop.shown("pulumi preview");
  expect(preview).toContain(`host server-1 runs at ${server.address}, but its address is now unknown`);
  expect(preview).toMatch(/Resources:\s+~ 1 to update\s+\d+ unchanged/);
  shop.write(program({ address: `"${smallServer(2).address}"` }));
  const refusal = await shop.shown("! pulumi up --yes --skip-preview");
  shop.write(program());
  // The advice is followed in a copy of the backend.
  const forgotten =
    await shop.typed(`mkdir ../copy && cp -r ../.pulumi ../copy && export PULUMI_BACKEND_URL=file://$PWD/../copy
${/pulumi state delete .*/.exec(refusal)?.[0]} --yes >&2
pulumi stack export --stack prod`);
  expect(ownResources(forgotten).filter((urn) => urn.includes("::command:"))).toHaveLength(4);
  expect(forgotten).not.toMatch(/"type": "(kubernetes:|command:remote|pulumi:providers:kubernetes)/);
});

test("a new clone rolls a change back, and the user's resources are untouched", async () => {
  shop.write({ ...program(), "app/web.js": shop.read("app/web.js").replace('"first"', '"second"') });
  await shop.shown("git commit --quiet --message 'Change the page' app && pulumi up --yes --skip-preview");
  await expectPage("second");
  const before = [ownResources(await exported()), [...calls]];
  clone = await shop.clone();
  clone.env = { ...shop.env, ...clone.env, CI: undefined };
  expect(existsSync(join(clone.directory, ".quorum"))).toBe(false);
  expect(await clone.shown(fromGuide("quorum rollback"))).toMatch(/release 2 .*serves[^]*the shop is open/);
  await expectPage("first");
  expect([ownResources(await exported()), calls]).toEqual(before);
});

test("the server's disk moves to another address by the advice of the refusal, and Pulumi goes on there", async () => {
  const objects = () => shop.kubectl("get namespaces,pv -o 'jsonpath={..uid}'");
  const before = await objects();
  await server.move("10.211.1.77", 3820);
  internet.setRecords({ "shop.example.com": [server.address] });
  shop.write(program({ address: `server.stdout.apply(() => "${server.address}")` }));
  const refusal = await shop.shown("! pulumi up --yes --skip-preview");
  await shop.shown(`${/npx quorum control-plane resize --stack prod/.exec(refusal)?.[0]} --yes`);
  await expectPage("first");
  await shop.shown("pulumi up --yes --skip-preview");
  await expectPage("second");
  expect(await objects()).toBe(before);
});

test("destroy keeps the server and its volumes until they are unprotected, and then deletes the server last", async () => {
  await shop.typed("! pulumi destroy --yes");
  await shop.curl("https://shop.example.com");
  await shop.shown(confirmed("--exclude-protected"));
  expect(await shop.kubectl("get deployments,statefulsets,pvc -n apps -o name")).toMatch(
    /^persistentvolumeclaim\/\S*db\S*\n$/,
  );
  expect(await exported()).toContain("::program-config");
  expect(calls).not.toContain("/delete-server");
  await shop.shown(confirmed("unprotect"));
  expect(calls.at(-1)).toBe("/delete-server");
  expect(JSON.parse(await exported()).deployment.resources ?? []).toEqual([]);
});
