import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { type KubernetesObject, kubectl, objectsOf, succeed } from "../../e2e/support/quorum.ts";

/** A stack that Argo CD's field manager takes over through kubectl: Argo CD itself does not run here. */
const stack = new OwnStack("delivered");
const out = mkdtempSync(join(tmpdir(), "quorum-delivered-"));

const sections = (env: object): Sections => ({
  services: { web: { image: "app", role: "web", port: 8080, scrape: false, env, resources: { cpuMillis: 20 } } },
  delivery: { source: { repository: "https://git.example.com/shop/deploy.git" } },
});
const both = { KEPT: "1", REMOVED: "1" };
const about = (given: Sections) => stack.flags(given).slice(0, 4);

const own = async (): Promise<KubernetesObject[]> =>
  (await objectsOf(stack.name)).filter(({ kind }) => !/^(Pod|ReplicaSet|Endpoint.*)$/.test(kind));
const ids = async () => (await own()).map(({ kind, metadata: { name, uid } }) => `${kind} ${name} ${uid}`).sort();
/** The field managers that have applied an object, with the kinds of those objects. */
const appliers = async () => {
  const entries = (await own()).flatMap(({ metadata }) => metadata.managedFields ?? []) as {
    manager: string;
    operation: string;
  }[];
  return [...new Set(entries.flatMap(({ manager, operation }) => (operation === "Apply" ? [manager] : [])))];
};
const variables = () =>
  kubectl([
    "get",
    "deployment",
    "web",
    "-n",
    stack.apps,
    "-o",
    "jsonpath={.spec.template.spec.containers[0].env[*].name}",
  ]);

let before: readonly string[];
beforeAll(async () => {
  await succeed(["inspect", ...about(sections(both))]);
  await stack.up(sections(both));
  before = await ids();
});
afterAll(async () => {
  await succeed(["handover", "quorum", ...about(sections(both)), "--yes"]);
  await stack.down();
  rmSync(out, { recursive: true, force: true });
});

describe("a stack that is handed over to Argo CD", () => {
  test("has no field with a second manager, so that removals in Git reach the cluster", async () => {
    await succeed(["handover", "argocd", ...about(sections(both)), "--yes"]);
    expect(await appliers()).toEqual(["argocd-controller"]);
    await succeed(["render", ...about(sections({ KEPT: "1" })), "--for", "argocd", "--out", out]);
    const apply = ["apply", "--server-side", "--force-conflicts", "--field-manager=argocd-controller", "-R", "-f"];
    for (const layer of ["cluster", "platform", "apps"]) await kubectl([...apply, join(out, layer)]);
    expect(await variables()).toMatch(/KEPT/);
    expect(await variables()).not.toMatch(/REMOVED/);
    expect(await ids()).toEqual(before);
    expect(await appliers()).toEqual(["argocd-controller"]);
  });

  test("continues an interrupted handover, and returns to up", async () => {
    const back = await succeed(["handover", "quorum", ...about(sections(both)), "--yes"]);
    expect(back.stdout).toMatch(/handed over from Argo CD/);
    expect(await appliers()).toEqual(["quorum"]);
    // As after an interruption: one object was transferred, but not those that record who manages the stack.
    // A patch, as the Deployment's controller may change its status at any time, and `replace` would then conflict.
    const web = ["deployment", "web", "-n", stack.apps];
    const fields = await kubectl(["get", ...web, "--show-managed-fields", "-o", "jsonpath={.metadata.managedFields}"]);
    const moved = fields.replace('"manager":"quorum"', '"manager":"argocd-controller"');
    await kubectl(["patch", ...web, "--type=merge", "--patch", `{"metadata":{"managedFields":${moved}}}`]);
    expect((await appliers()).sort()).toEqual(["argocd-controller", "quorum"]);
    await succeed(["handover", "argocd", ...about(sections(both)), "--yes"]);
    expect(await appliers()).toEqual(["argocd-controller"]);
    await succeed(["handover", "quorum", ...about(sections(both)), "--yes"]);
    expect((await stack.up(sections({ KEPT: "1" }))).stdout).toMatch(/0 created, \d+ changed, 0 deleted/);
    expect(await variables()).not.toMatch(/REMOVED/);
    expect(await ids()).toEqual(before);
  });
});
