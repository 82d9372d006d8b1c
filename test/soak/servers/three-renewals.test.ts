import { afterAll, beforeAll, expect, test } from "vitest";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { failedVisits } from "../../e2e/support/rented/from-router.ts";
import { Internet } from "../../e2e/support/rented/internet.ts";
import { fromGuide, SmallShop, smallServer } from "../../e2e/support/rented/small-shop.ts";
import { stopAtFirstFailure } from "../../e2e/support/story.ts";
import { onServer } from "../support/journey/on-servers.ts";
import { awaitRenewals, issueFor, servedDays, setLifetime } from "../support/short-certificates.ts";

/** Three servers under the Pulumi CLI. They share two cores, so they run only the shop's first page, without monitoring. */
const [internet, cli, shop] = [new Internet(), new RealCli(), new SmallShop()];
const servers = [1, 2, 3].map(smallServer);
const onAll = (script: string) => Promise.all(servers.map((server) => onServer(server, script)));
const awaitAll = (count: number) => Promise.all(servers.map((server) => awaitRenewals(server, count)));
const inCi = (line: string) => shop.shown(`rm -f .quorum/prod.kubeconfig*; CI=true SSH_AUTH_SOCK= ${line}`);
const state = () => shop.typed("pulumi stack export --show-secrets");
const stateToken = async () => /token: (ey[\w.-]+)/.exec(await state())?.[1] ?? expect.fail("the state has no token");
const isAccepted = (token: string) =>
  shop.kubectl(`--token ${token} get nodes 2>&1 || true`).then((text) => !text.includes("must be logged in"));

stopAtFirstFailure();
beforeAll(async () => {
  await cli.start();
  await shop.create();
  await internet.start();
  await internet.startAccounts();
  for (const server of servers) await server.create();
  internet.setRecords({ "shop.example.com": servers.map(({ address }) => address) });
}, 3_600_000);

afterAll(async () => {
  await shop.discard();
  for (const server of servers) await server.remove();
  await internet.stop();
  cli.stop();
});

test("the state of the first up has no certificate that could expire, and nothing personal", async () => {
  shop.write({ "compose.yaml": 'services: { web: { build: app, ports: ["8080:8080"] } }\n' });
  await shop.typed(fromGuide("quorum init"));
  shop.addKeys("server-3");
  shop.edit({ monitoring: { prometheus: { enabled: false } }, policy: { enforcement: "advisory" } });
  await shop.adaptStack();
  shop.env = { ...shop.env, ...cli.env, PULUMI_BACKEND_URL: `file://${shop.directory}/..` };
  await shop.shown("pulumi stack init prod && pulumi up --yes --skip-preview");
  await expect.poll(() => shop.curl("https://shop.example.com"), { timeout: 120_000, interval: 2000 }).toBe("first");
  expect(await state()).not.toMatch(/client-key-data: \w{40}|ssh-login/);
});

test("hosts whose certificates end together renew them twice, one at a time, and no request fails", async () => {
  const members = await onAll("pgrep -x etcd");
  const failed = await failedVisits(servers, async () => {
    await onAll(`exec 8>/etc/kubernetes/quorum/lock; flock 8\n${issueFor("0h3m0s")}\n${setLifetime("0h9m0s")}`);
    await awaitAll(2);
    await onAll(setLifetime("8760h0m0s"));
    await awaitAll(3);
  });
  expect(failed).toEqual([]);
  expect(await onAll("pgrep -x etcd")).toEqual(members);
  for (const server of servers) expect(await servedDays(server)).toEqual([365, 365, 365]);
  const journals = await onAll(
    "journalctl --unit quorum-renew --output short-unix | grep -E 'are renewed$|are in use$' | head -n 4",
  );
  const events = journals.flatMap((text) => text.trim().split("\n")).sort();
  console.log(events.join("\n"));
  expect(events.map((line) => line.split(" ").at(-1)).join(" ")).toBe("renewed use ".repeat(6).trim());
});

test("a revoked token of the state is refused, and CI deploys with the new one, without SSH and without a replacement", async () => {
  const old = await stateToken();
  expect(await isAccepted(old)).toBe(true);
  await shop.shown("npx quorum credentials revoke pulumi --stack prod");
  await expect.poll(() => isAccepted(old), { timeout: 30_000, interval: 2000 }).toBe(false);
  await shop.release("second");
  expect(await inCi("pulumi up --yes --skip-preview")).not.toMatch(/kubernetes.*replace/);
  await expect.poll(() => shop.curl("https://shop.example.com"), { timeout: 20_000 }).toBe("second");
});

test("up replaces a token that the cluster has lost, and plain refresh and destroy work", async () => {
  const old = await stateToken();
  await shop.typed("npx quorum status --stack prod");
  await shop.kubectl("delete serviceaccount -n kube-system quorum-pulumi");
  await expect.poll(() => isAccepted(old), { timeout: 30_000, interval: 2000 }).toBe(false);
  expect(await shop.shown("npx quorum up --stack prod")).toContain("no longer works, so it is replaced");
  expect(await inCi("pulumi refresh --yes --skip-preview")).not.toMatch(/unreachable|replace/);
  await inCi("pulumi destroy --yes --skip-preview --exclude-protected");
  const [deployments] = await onAll("kubectl --kubeconfig /etc/kubernetes/admin.conf get deployments -A -o name");
  expect(deployments).not.toMatch(/\/web$/m);
});
