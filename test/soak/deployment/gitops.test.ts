import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { kubectl, objectsOf, pods, quorum, refusal, succeed } from "../../e2e/support/quorum.ts";
import { Flux } from "../support/flux.ts";

/** A stack that moves from `up` to Flux and back, with Flux's own kustomize-controller. */
const stack = new OwnStack("gitops");
const directory = mkdtempSync(join(tmpdir(), "quorum-gitops-"));
const out = join(directory, stack.name);
let flux: Flux | undefined;

const small = { image: "app", role: "web", port: 8080, scrape: false, resources: { cpuMillis: 20, memoryMiB: 64 } };
const sections = (env: object, more: object = {}): Sections => ({
  services: {
    web: {
      ...small,
      replicas: 2,
      env: { ...env, LOGIN: { valueFrom: { secretKeyRef: { name: "login", key: "password" } } } },
      config: { "run.sh": "echo ${HOME}" },
    },
    scaled: { ...small, autoscale: { minReplicas: 2, maxReplicas: 3, cpuPercent: 80 } },
    ledger: { ...small, kind: "StatefulSet", replicas: 1, volumes: { data: { mountPath: "/data", storageGiB: 1 } } },
    ...more,
  },
  security: { generatedSecrets: { login: { keys: ["password"] } } },
});
const both = { KEPT: "1", REMOVED: "1" };

/** The arguments for commands without an engine. */
const about = (given: Sections) => stack.flags(given).slice(0, 4);
const render = (given: Sections) => succeed(["render", ...about(given), "--for", "flux", "--out", out]);

/** The UID of each object that the stack has created, except pods. */
async function uids(): Promise<Record<string, string>> {
  const objects = await objectsOf(stack.name);
  return Object.fromEntries(
    objects
      .filter(({ kind }) => !/^(Pod|Event|ReplicaSet|ControllerRevision|Endpoint.*)$/.test(kind))
      .map(({ kind, metadata: { namespace = "", name, uid } }) => [`${kind} ${namespace}/${name}`, uid]),
  );
}
const podsOf = async () =>
  (await Promise.all(["web", "scaled", "ledger"].map((name) => pods(name, stack.apps))))
    .flat()
    .map(({ uid }) => uid)
    .sort();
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

let before: Awaited<ReturnType<typeof uids>>;
let podsBefore: readonly string[];

beforeAll(async () => {
  flux = await Flux.start();
  await succeed(["inspect", ...about(sections(both))]);
  await stack.up(sections(both));
  [before, podsBefore] = [await uids(), await podsOf()];
});
afterAll(async () => {
  await flux?.stop();
  await quorum(["handover", "quorum", ...about({}), "--yes"]);
  await stack.down();
  rmSync(directory, { recursive: true, force: true });
});

describe("a stack that is handed over to Flux", () => {
  test("keeps each object and each pod", async () => {
    const shown = await succeed(["handover", "flux", ...about(sections(both)), "--show"]);
    expect(shown.stdout).toMatch(/objects would be handed over to Flux/);
    expect(shown.stdout).not.toMatch(/replaces the pods/);
    const { stdout } = await succeed(["handover", "flux", ...about(sections(both)), "--yes"]);
    expect(stdout).toMatch(/objects handed over to Flux; nothing was restarted/);
    await render(sections(both));
    await flux?.publish(out);
    expect(await uids()).toEqual(before);
    expect(await podsOf()).toEqual(podsBefore);
  });

  test("is changed by no other command", async () => {
    const up = await stack.up(sections({ KEPT: "2" }));
    expect(up.stdout).toMatch(/no object was changed: Flux delivers stack gitops/);
    expect(refusal(await quorum(["down", ...stack.flags(sections(both))]))).toMatch(
      /Flux delivers stack gitops; return it first/,
    );
    expect(await variables()).toContain("REMOVED");
  });

  test("gets new secrets and files without conflicts with Flux", async () => {
    const [web, ledger] = [await pods("web", stack.apps), await pods("ledger", stack.apps)];
    await succeed(["secret", "rotate", "login", ...about(sections(both))]);
    const files = join(directory, "files");
    mkdirSync(files, { recursive: true });
    writeFileSync(join(files, "a.txt"), "a");
    await succeed(["fill", "ledger/data", files, ...about(sections(both)), "--yes"]);
    const rotated = (await pods("web", stack.apps)).map(({ uid }) => uid);
    expect(rotated).not.toEqual(web.map(({ uid }) => uid));
    expect((await pods("ledger", stack.apps)).map(({ uid }) => uid)).not.toEqual(ledger.map(({ uid }) => uid));
    // The next sync finds nothing to revert, which would replace the pods again.
    await flux?.reconcile();
    expect((await pods("web", stack.apps)).map(({ uid }) => uid).sort()).toEqual(rotated.sort());
    expect(await uids()).toEqual(before);
  });

  test("drops a variable that is removed in Git, and keeps an autoscaled service's replica count", async () => {
    await render(
      sections({ KEPT: "1" }, { scaled: { ...small, autoscale: { minReplicas: 2, maxReplicas: 4, cpuPercent: 80 } } }),
    );
    await flux?.publish(out);
    expect((await variables()).split(" ")).toEqual(expect.not.arrayContaining(["REMOVED"]));
    expect((await variables()).split(" ")).toContain("KEPT");
    expect(await kubectl(["get", "deployment", "scaled", "-n", stack.apps, "-o", "jsonpath={.spec.replicas}"])).toBe(
      "2",
    );
    expect(await uids()).toEqual(before);
  });

  test("returns to up only once its Kustomizations are deleted, and again keeps each object", async () => {
    const back = ["handover", "quorum", ...about(sections({ KEPT: "1" })), "--yes"];
    expect(refusal(await quorum(back))).toMatch(/kubectl delete kustomization gitops-apps -n flux-system/);
    await flux?.deleteEntries();
    await succeed(back);
    const { stdout } = await stack.up(sections({ KEPT: "1", LATER: "1" }));
    expect(stdout).toMatch(/0 created, \d+ changed, 0 deleted/);
    expect(await uids()).toEqual(before);
    expect(await variables()).toContain("LATER");
    await stack.up(sections({ KEPT: "1" }));
    expect(await variables()).not.toContain("LATER");
    const managers = (await objectsOf(stack.name)).flatMap(({ metadata }) => metadata.managedFields ?? []);
    expect(managers.map(({ manager }) => manager)).not.toContain("kustomize-controller");
  });
});
