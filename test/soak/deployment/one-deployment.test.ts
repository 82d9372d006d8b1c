import { generateKeyPairSync } from "node:crypto";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { parse } from "yaml";
import { ensureImages } from "../../../src/local/local-images.ts";
import {
  answerAt,
  editedDev,
  eventually,
  kubeconfig,
  kubectl,
  list,
  objectsOf,
  succeed,
} from "../../e2e/support/quorum.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { smallMesh } from "../support/small-sections.ts";
import {
  appSource,
  backedUp,
  backupPassword,
  busybox,
  type Change,
  TeamShop,
  volume,
  type Way,
} from "../support/team-shop.ts";

/**
 * One table of stories for each way to deploy, with the installed package, and each step in a new clone. Every story can run alone after
 * the first deployment: `-t "plain pulumi up"` selects a way, `-t drift` a story.
 *
 * Plain `pulumi up` runs the checks that all ways share. The other ways run what depends on their engine, and have their other refusals
 * in test/cli/refusals.test.ts.
 */
const ways: readonly Way[] = [
  { name: "the direct engine", stack: "prod-direct", port: 9510 },
  { name: "quorum up on a backend", stack: "prod-backend", port: 9513, provider: "real" },
  { name: "plain pulumi up", stack: "prod-plain", port: 9516, provider: "real", isPlain: true },
  { name: "newer provider, quorum", stack: "prod-newer", port: 9519, provider: "stand-in" },
];

/** The stand-in only runs the stories that depend on how a provider creates, replaces and refreshes objects. */
type Kind = "plain" | "direct" | "backend" | "stand-in";

interface Refusal {
  readonly of: string;
  /** Causes the refusal. @returns the change that is refused */
  readonly arrange: (shop: TeamShop) => Change["set"] | Promise<Change["set"]>;
  /** Parts of the message, the same for every way. */
  readonly says: (stack: string) => readonly string[];
  /** The ways that run it besides plain `pulumi up`. */
  readonly also?: readonly Kind[];
}

const renamedVolume = { "services.files.volumes": { uploads: backedUp } };

const refusals: readonly Refusal[] = [
  {
    of: "a violation of a mandatory policy",
    arrange: () => ({ "policy.enforcement": undefined }),
    says: (stack) => [
      `stack ${stack} violates the policy, so nothing was changed; fix it, or add an exception with a reason to quorum:policy.exceptions:`,
      "protected-data",
    ],
  },
  {
    of: "an empty volume in place of data",
    also: ["direct", "backend"],
    arrange: () => renamedVolume,
    says: () => ["is refused; no object was changed:", "set claimName: files-data"],
  },
  {
    of: "an impossible size",
    arrange: () => ({ "services.db.volumes.data.storageGiB": 2 }),
    says: () => ["is refused; no object was changed:", "quorum:services.db.volumes.data.storageGiB is 2Gi"],
  },
  {
    of: "an immutable field of a workload with data",
    also: ["stand-in"],
    arrange: () => ({ "services.db.podManagement": "OrderedReady" }),
    says: (stack) => [
      "the API server rejects 1 object:",
      `is immutable; delete it without its claims (kubectl delete statefulset db -n ${stack} --cascade=orphan), then its pods, and run up again`,
    ],
  },
  {
    of: "a foreign object",
    also: ["stand-in"],
    arrange: async (shop) => {
      await shop.kubectl("create", "serviceaccount", "extra");
      onTestFinished(async () => void (await shop.kubectl("delete", "serviceaccount", "extra")));
      return { "services.extra": busybox };
    },
    says: (stack) => [
      "1 object of the program already exists in the cluster, but does not belong to the stack; use other names, or let the stack adopt them",
      `ServiceAccount ${stack}/extra`,
    ],
  },
  {
    of: "an unsigned image",
    arrange: async (shop) => {
      const digest = await shop.runningDigest();
      const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
      const signatures = { publicKey: publicKey.export({ type: "spki", format: "pem" }) };
      // Only a cluster's owner can require signatures.
      const owned = { platform: "owned", "monitoring.alertmanager.unattended": true };
      return { ...owned, "images.builds.shop.digest": digest, "security.signatures": signatures };
    },
    says: () => [
      "images are not signed with the key in quorum:security.signatures, so nothing was changed; sign them with",
      "quorum:images.builds.shop.digest is sha256:",
    ],
  },
  {
    of: "another run's Lease",
    arrange: async ({ way: { stack } }) => {
      const now = new Date().toISOString().replace("Z", "000Z");
      const lease = JSON.stringify({
        apiVersion: "coordination.k8s.io/v1",
        kind: "Lease",
        metadata: { name: `quorum-${stack}`, namespace: "quorum-system" },
        spec: { holderIdentity: "a colleague", leaseDurationSeconds: 3600, acquireTime: now, renewTime: now },
      });
      await kubectl(["create", "--filename=-"], lease);
      onTestFinished(async () => void (await kubectl(["delete", "--filename=-"], lease)));
      return {};
    },
    says: (stack) => [`stack ${stack} is being changed by a colleague (since `, "this run has waited"],
  },
  {
    of: "a mistake in the stack file",
    arrange: () => ({ "services.web.replicas": "many" }),
    says: () => [
      'quorum:services.web.replicas is "many", but it must be an integer from 0 to 1000; set it, for example to 2',
    ],
  },
];

const installed = new UserRepository("shop", smallApp("unused", 8080));
/** Whether this file has added Istio to stack dev. The shops use it as an existing mesh. */
let installsMesh = false;
/** Stack dev lets only its own pods connect to istiod. */
const istiodAccess = JSON.stringify({
  apiVersion: "networking.k8s.io/v1",
  kind: "NetworkPolicy",
  metadata: { name: "istiod-for-shops", namespace: "istio-system" },
  spec: { podSelector: { matchLabels: { app: "istiod" } }, ingress: [{ ports: [{ port: 15012 }] }] },
});

beforeAll(async () => {
  await ensureImages(["busybox", "node", "restic"], console.log);
  installsMesh = (await kubectl(["get", "deployments", "--all-namespaces", "--selector=app=istiod"])) === "";
  const withMesh = editedDev("with-mesh", (config) => void (config["quorum:mesh"] = smallMesh));
  if (installsMesh) await succeed(["up", "--config-file", withMesh]);
  await kubectl(["apply", "--filename=-"], istiodAccess);
  installed.env = { KUBECONFIG: kubeconfig };
  await installed.shell(`git init --quiet && npm install -D ${await packageArchive()} && npx --no quorum init`);
});

afterAll(async () => {
  installed.remove();
  await kubectl(["delete", "--filename=-"], istiodAccess);
  if (installsMesh) await succeed(["up"]);
});

describe.each(ways)("$name:", (way) => {
  const { stack, port, isPlain = false } = way;
  const isDirect = way.provider === undefined;
  const ownKind: Kind = isPlain ? "plain" : isDirect ? "direct" : way.provider === "real" ? "backend" : "stand-in";
  /** Declares a story for these ways only, as a skipped test fails a soak run. */
  const testOn =
    (...kinds: Kind[]) =>
    (name: string, body: () => Promise<void>) => {
      if (kinds.includes(ownKind)) test(name, body);
    };
  const story = testOn("plain", "backend", "direct");
  const pulumiStory = testOn("plain", "backend");
  const url = `http://localhost:${port}`;
  let shop: TeamShop;
  let firstOutput: string;

  const quorum = (command: string, change?: Change) => shop.run(`npx --no quorum ${command}`, change);
  const answer = async (path = "") => (await fetch(url + path, { signal: AbortSignal.timeout(20_000) })).text();
  const inPod = (workload: string, script: string) => shop.kubectl("exec", workload, "--", "sh", "-c", script);
  const claims = async () => (await list("persistentvolumeclaims", stack)).map(({ metadata }) => metadata.name);
  const uidOf = (object: string) => shop.kubectl("get", object, "--output=jsonpath={.metadata.uid}");

  /** The stand-in for the newer provider waits for no rollout. */
  async function rolledOut(): Promise<void> {
    for (const workload of (await shop.kubectl("get", "deployments,statefulsets", "--output=name")).trim().split("\n"))
      await shop.kubectl("rollout", "status", workload, "--timeout=180s");
  }

  /** Deploys a change together with a new variable, and waits until the app answers with it. @returns the output */
  async function deploy(mode: string, { set, version }: Change = {}, flags = ""): Promise<string> {
    const change = { set: { ...set, "services.web.env.MODE": mode }, ...(version !== undefined && { version }) };
    const output = await shop.run(`${shop.up} ${flags}`, change);
    await rolledOut();
    await expect.poll(() => answer(), { timeout: 60_000 }).toMatch(new RegExp(`^${version ?? "v\\d"} ${mode}$`));
    return output;
  }

  /** The objects of the apps, without their status. */
  async function objects(): Promise<Record<string, unknown>> {
    const kinds = "deployments,statefulsets,cronjobs,services,pvc,serviceaccounts,networkpolicies,virtualservices";
    return Object.fromEntries(
      (await list(kinds, stack)).map(({ kind, metadata: { name, uid, labels }, spec }) => [
        `${kind} ${name}`,
        { uid, labels, spec },
      ]),
    );
  }

  /** The harmless change beside the refused one shows whether the run has begun to apply objects. */
  async function expectRefusal(set: Change["set"], says: readonly string[], fails = true): Promise<string> {
    const before = await objects();
    const { code, output } = await shop.try(shop.up, { set: { ...set, "services.web.env.MODE": "refused" } });
    expect(code !== 0, output).toBe(fails);
    for (const part of says) expect(output).toContain(part);
    // Neither a stack trace, nor a dump of an error's properties, nor colours.
    expect(output).not.toMatch(/^\s+at .*:\d+:\d+\)?( \{)?$|^\s+problems: \[|\p{Cc}\[\d+m/mu);
    expect(await objects()).toEqual(before);
    return output;
  }

  async function expectData(): Promise<void> {
    for (const workload of ["deployment/files", "statefulset/db"])
      expect(await inPod(workload, "cat /data/orders")).toBe("3 orders\n");
  }

  beforeAll(async () => {
    shop = new TeamShop(way, installed);
    await shop.create();
    firstOutput = await shop.run(shop.up);
    await rolledOut();
    for (const workload of ["deployment/files", "statefulset/db"]) await inPod(workload, "echo 3 orders >/data/orders");
  });
  afterAll(() => shop.remove());

  test("the first deployment runs the built image, the cron job and the route", async () => {
    await answerAt(url, "v1 first");
    expect(await answer("/route")).toBe("504");
    await shop.kubectl("create", "job", "tick-now", "--from=cronjob/tick");
    await shop.kubectl("wait", "job/tick-now", "--for=condition=Complete", "--timeout=120s");
    await shop.kubectl("delete", "job/tick-now");
    const managers = ["--show-managed-fields", "--output=jsonpath={..manager}"];
    expect(await shop.kubectl("get", "deployment/web", ...managers)).toMatch(isDirect ? /quorum/ : /pulumi-kubernetes/);
  });

  testOn("plain")("the first backup is verified, and fails the run if its store rejects it", async () => {
    expect(firstOutput).toContain("files/data: first backup with these settings");
    // The run fails after its release is deployed, and later runs are refused if their clone lacks that commit.
    await shop.push({ set: { "backup.password": "another password altogether" } });
    const { code, output } = await shop.try(shop.up);
    await shop.push({ set: { "backup.password": backupPassword } });
    expect(code, output).not.toBe(0);
    expect(output).toContain("the stack is deployed, but its backups do not work");
  });

  pulumiStory("the outputs have the URLs of the app and the dashboards", async () => {
    const json = isPlain ? await shop.run("pulumi stack output --json") : await quorum("output --json");
    const { urls } = JSON.parse(json.slice(json.indexOf("{"), json.lastIndexOf("}") + 1)) as {
      urls: Record<string, string>;
    };
    await answerAt(urls["web"] ?? "", await answer());
    const site = await eventually("the dashboards", 60, async () =>
      (await fetch(`${urls["dashboards"]}/dashboards/data/site.json`)).json(),
    );
    expect(JSON.stringify(site)).toContain(stack);
  });

  test("a change of the code and of a variable is deployed, and keeps the data", async () => {
    await deploy("second", { version: "v2" });
    await expectData();
  });

  story("drift is quiet for an unchanged stack", async () => {
    const clone = await shop.clone();
    expect(await clone.shell(`npx --no quorum drift ${stack}`)).toContain(`no drift in ${stack}`);
    if (!isDirect) await shop.run("pulumi preview --expect-no-changes");
  });

  test("drift reports a deleted object and a changed field, and a deployment restores both", async () => {
    const schedule = () => shop.kubectl("get", "cronjob/tick", "--output=jsonpath={.spec.schedule}");
    await shop.kubectl("delete", "networkpolicy/default-deny");
    await shop.kubectl("patch", "cronjob/tick", "--patch", JSON.stringify({ spec: { schedule: "0 0 2 2 *" } }));
    const { code, stdout, stderr } = await (await shop.clone()).tryShell(`npx --no quorum drift ${stack}`);
    expect(code, stdout + stderr).toBe(1);
    for (const name of [/default-deny/, /tick/]) expect(stdout + stderr).toMatch(name);
    // Pulumi's engine compares the program with its state, unless it is told to read the cluster.
    await shop.run(isPlain ? `${shop.up} --refresh` : shop.up);
    expect(await uidOf("networkpolicy/default-deny")).not.toBe("");
    expect(await schedule()).toBe("0 0 1 1 *");
  });

  for (const { of, arrange, says, also = [] } of refusals) {
    testOn("plain", ...also)(`refuses ${of}`, async () => {
      await expectRefusal(await arrange(shop), says(stack));
      await expectData();
    });
  }

  testOn("plain")("refuses to start a service whose restore is unfinished", async () => {
    await quorum("backup run files/data");
    const restore = "backup restore files/data --overwrite --yes";
    const stopped = `kubectl wait deployment/files --namespace ${stack} --for=jsonpath={.spec.replicas}=0 --timeout=180s`;
    const clone = await shop.clone();
    await clone.shell(`setsid npx --no quorum ${restore} --stack ${stack} & ${stopped}; kill -KILL -- -$!`);
    await expectRefusal({}, [
      `no object was changed: deployment ${stack}/files is stopped by an unfinished restore, so its volume may be incomplete`,
      `to finish it, run npx quorum ${restore} --stack ${stack}`,
    ]).finally(() => quorum(restore));
    await rolledOut();
    await expectData();
  });

  story("history has each release, and rollback restores the code and the variable", async () => {
    const good = await answer();
    await deploy("bad", { version: "v3" });
    const json = await (await shop.clone()).shell(`npx --no quorum history --json --stack ${stack}`);
    const [last, previous] = (JSON.parse(json) as { releases: { result: string; changes: string[] }[] }).releases;
    expect(last).toMatchObject({ result: "deployed", changes: ["image shop", "services.web.env.MODE"] });
    expect(previous).toMatchObject({ result: "deployed" });
    await quorum("rollback");
    await answerAt(url, good);
    await expectData();
  });

  pulumiStory("the changes of quorum dev are undone by the next deployment", async () => {
    await deploy("before-dev");
    const deployed = await answer();
    const clone = await shop.clone();
    clone.write({ "app/server.cjs": appSource("draft") });
    await clone.shell(`setsid npx --no quorum dev --stack ${stack} >../dev.log 2>&1 & echo $! >../dev.pid
      until grep --quiet watching ../dev.log; do kill -0 $! || { cat ../dev.log; exit 1; }; sleep 1; done
      kill -INT -- -$!; wait $! || true`);
    await answerAt(url, "draft before-dev");
    await shop.run(shop.up);
    await answerAt(url, deployed);
  });

  pulumiStory("a worker without a probe that crashes after 3 s fails the run", async () => {
    // Pulumi's provider accepts a StatefulSet as soon as its pod is ready. For a Deployment, it fails by itself after ten minutes.
    const command = ["sh", "-c", "sleep 3; echo no queue; exit 1"];
    const worker = { ...busybox, kind: "StatefulSet", port: undefined, protocol: undefined, command };
    const { code, output } = await shop.try(shop.up, { set: { "services.worker": worker } });
    expect(code, output).not.toBe(0);
    expect(output).toMatch(/worker[^]*no queue/);
    await deploy("without-worker");
    expect(await shop.kubectl("get", "statefulsets", "--output=name")).not.toContain("worker");
  });

  testOn("plain", "stand-in")("before edition 4, a replacement that loses no data only gets a warning", async () => {
    const ordered = { "services.cache.podManagement": "OrderedReady" };
    await expectRefusal(ordered, ["the API server rejects 1 object:", `StatefulSet ${stack}/cache`]);
    const before = await uidOf("statefulset/cache");
    expect(await deploy("replaced", { set: { ...ordered, edition: 3 } })).toMatch(
      /warning: [^]*StatefulSet \S+\/cache/,
    );
    expect(await uidOf("statefulset/cache")).not.toBe(before);
    const withData = { "services.db.podManagement": "OrderedReady" };
    await expectRefusal(withData, ["the API server rejects 1 object:", `StatefulSet ${stack}/db`]);
    await expectData();
  });

  testOn("plain")(
    "before edition 4, a policy that is mandatory only by default is a warning for Pulumi's own commands",
    async () => {
      const byDefault = { edition: 3, "policy.enforcement": undefined };
      const says = [`stack ${stack} violates the policy, so nothing was changed`];
      await expectRefusal({ ...byDefault, "policy.enforcement": "mandatory" }, says);
      expect(await deploy("violating", { set: byDefault })).toMatch(/warning: [^]*protected-data/);
    },
  );

  /** Undoes the stories of edition 3. */
  const current = { edition: 4, "policy.enforcement": "advisory" };

  testOn("plain", "stand-in")("an empty volume is deployed with the line that its refusal prints", async () => {
    const refused = await expectRefusal({ ...current, ...renamedVolume }, ["quorum:allowEmptyVolumes: {"]);
    const allowEmptyVolumes: unknown = parse(/quorum:allowEmptyVolumes: (\{ .*? \})/.exec(refused)?.[1] ?? "");
    await deploy("emptied", { set: { ...current, ...renamedVolume, allowEmptyVolumes } });
    expect(await inPod("deployment/files", "ls /data")).toBe("");
    expect(await claims()).toContain("files-uploads");
  });

  testOn("backend", "direct")("an empty volume is deployed with --allow-empty-volumes", async () => {
    await inPod("deployment/files", "touch /data/old");
    await deploy("flagged", { set: { "services.files.volumes": { other: backedUp } } }, "--allow-empty-volumes");
    expect(await inPod("deployment/files", "ls /data")).toBe("");
    expect(await claims()).toContain("files-other");
  });

  story("the claim of a removed StatefulSet stays, with its data", async () => {
    await deploy("without-db", { set: { "services.db": undefined } });
    expect(await shop.kubectl("get", "statefulsets", "--output=name")).not.toContain("/db");
    await shop.kubectl("wait", "pod/db-0", "--for=delete", "--timeout=120s");
    await deploy("with-db", { set: { "services.db": { ...busybox, kind: "StatefulSet", volumes: { data: volume } } } });
    expect(await inPod("statefulset/db", "cat /data/orders")).toBe("3 orders\n");
  });

  pulumiStory("a variable can become a secret", async () => {
    const secrets = { env: { HANGING_URL: "http://secret" } };
    await deploy("secret", { set: { "services.web.env.HANGING_URL": undefined, "services.web.secrets": secrets } });
    const variable = () => inPod("deployment/web", "printenv HANGING_URL");
    await expect.poll(variable, { timeout: 60_000 }).toBe("http://secret\n");
  });

  story("refuses a stack that was handed over, until it is handed back", async () => {
    // Manifests in Git need a digest, and cannot have secrets in plain text.
    const withoutSecrets = { backup: undefined, "services.files": undefined, "services.web.secrets": undefined };
    await deploy("pinned", { set: { ...withoutSecrets, "images.builds.shop.digest": await shop.runningDigest() } });
    await quorum("handover argocd --yes");
    const web = await uidOf("deployment/web");
    try {
      const says = [`Argo CD delivers stack ${stack}; change its manifests with npx quorum render`];
      // The direct engine skips the objects, but succeeds, as it still updates images and hosts.
      await expectRefusal({}, says, !isDirect);
    } finally {
      await quorum("handover quorum --yes");
      // Only quorum's command imports objects into Pulumi's state.
      await quorum("up");
    }
    await deploy("handed-back");
    expect(await uidOf("deployment/web")).toBe(web);
  });

  test("the removal leaves nothing", async () => {
    await (isPlain ? shop.run("pulumi destroy --yes --skip-preview") : quorum("down --yes"));
    await expect.poll(() => objectsOf(stack), { timeout: 120_000, interval: 5000 }).toEqual([]);
    // `pulumi destroy` does not run the program, so it leaves the releases.
    if (isPlain) await quorum("down --yes");
    const records = await kubectl(["get", "configmaps,leases", "--namespace=quorum-system", "--output=name"]);
    expect(records).not.toContain(stack);
  });
});
