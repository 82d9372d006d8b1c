import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { findPulumi } from "../../../src/program/project/find-pulumi.ts";
import { runProcess } from "../../../src/system/process.ts";
import { secretVariable } from "../../../src/engine/stack-file/read-stack.ts";
import { dockerHost } from "../../../src/local/tools.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { kubectl, succeed } from "../../e2e/support/quorum.ts";
import { fileLogin } from "../../e2e/support/real-engine/real-cli.ts";
import { stateDir } from "../../../src/system/paths.ts";

/**
 * The program with the Pulumi CLI itself and its own providers, if a machine has them. Everything else is tested with
 * the direct engine, and `test/engine/pulumi-cli/pulumi-cli.test.ts` with a fake CLI.
 */
const pulumi = findPulumi();
if (pulumi === undefined) console.log("the story of the Pulumi CLI is skipped: it is not installed");
else for (const [name, value] of Object.entries(fileLogin())) vi.stubEnv(name, value);
afterAll(() => void vi.unstubAllEnvs());

const stack = new OwnStack("pulumi-cli");
const password = "not to be read in any state";
const service = {
  image: "app",
  role: "web",
  port: 8080,
  scrape: false,
  resources: { cpuMillis: 20, memoryMiB: 64 },
  secrets: { env: { PASSWORD: { secure: "unset" } } },
};
/** A service with data, so that its namespace is protected. */
const store = {
  ...{ image: "app", role: "web", port: 8080, scrape: false, resources: service.resources },
  kind: "StatefulSet",
  volumes: { data: { mountPath: "/var/lib/data", storageGiB: 1 } },
};
/** The digest of the image that stack dev runs: an image that is not built yet is unknown in a preview. */
let digest = "";
const sections = (replicas: number, retain = true): Sections => ({
  images: { ...stack.images, builds: { app: { context: "app", digest } } },
  services: { web: { ...service, replicas }, store },
  storage: { provisioner: "existing", className: "local-path", retain },
});

interface Step {
  readonly op: string;
  readonly urn: string;
}

/** Runs the CLI as a user would by hand, on the project and the state of quorum's commands. */
async function byHandOn(name: string, ...args: string[]) {
  const host = await dockerHost();
  return runProcess(pulumi ?? "pulumi", [...args, "--stack", name, "--non-interactive"], {
    cwd: join(stateDir, "pulumi"),
    env: {
      ...(host !== undefined && { DOCKER_HOST: host }),
    },
  });
}

const manually = (...args: string[]) => byHandOn(stack.name, ...args);

/** The changes of a preview. @throws if it fails */
async function changesOf(name: string, ...args: string[]): Promise<string[]> {
  const { code, stdout, stderr } = await byHandOn(name, "preview", "--json", ...args);
  if (code !== 0) throw new Error(`preview ended with ${code}\n${stdout}\n${stderr}`);
  const { steps } = JSON.parse(stdout) as { steps: Step[] };
  return steps.filter(({ op }) => !["same", "read", "refresh"].includes(op)).map(({ op, urn }) => `${op} ${urn}`);
}

const changes = (...args: string[]) => changesOf(stack.name, ...args);

/** The UIDs, which change if an object is re-created under the same name. */
const uids = () => {
  const path = "jsonpath={range .items[*]}{.kind}/{.metadata.name} {.metadata.uid}{'\\n'}{end}";
  const selector = `quorum.dev/stack=${stack.name}`;
  return kubectl(["get", "deployments,services,secrets", "-n", stack.apps, "-l", selector, "-o", path]);
};

describe.skipIf(pulumi === undefined)("a stack under the Pulumi CLI", () => {
  beforeAll(async () => {
    const path = "jsonpath={.spec.template.spec.containers[0].image}";
    const image = await kubectl(["get", "deployment", "metricsdemo", "-n", "apps", "-o", path]);
    digest = image.slice(image.indexOf("@") + 1);
    process.env[secretVariable("services.web.secrets.env.PASSWORD")] = password;
    stack.engine = "cli";
  });
  afterAll(async () => {
    stack.engine = "cli";
    await stack.up(sections(1, false));
    await stack.down();
  });

  test("is previewed before it exists, and comes up", async () => {
    expect((await stack.preview(sections(1))).stdout).toMatch(/\+ \d+ to create/);
    await stack.up(sections(1));
    const path = "jsonpath={.status.readyReplicas}";
    expect(await kubectl(["get", "deployment", "web", "-n", stack.apps, "-o", path])).toBe("1");
  });

  test("has no drift after its up, with a refresh", async () => {
    expect(await changes("--refresh", "--expect-no-changes")).toEqual([]);
  });

  test("keeps secrets encrypted, in its configuration and in its state", async () => {
    const { stdout } = await manually("stack", "export");
    expect(stdout).toContain(`${stack.apps}/web`);
    const inSecret = Buffer.from(password).toString("base64");
    for (const form of [password, inSecret]) expect(stdout).not.toContain(form);
    const file = join(stateDir, "pulumi", `Pulumi.${stack.name}.yaml`);
    expect(readFileSync(file, "utf8")).not.toContain(password);
    expect((await manually("stack", "export", "--show-secrets")).stdout).toContain(inSecret);
  });

  test("moves to the direct engine and back, and no object is re-created", async () => {
    const before = await uids();
    stack.engine = "direct";
    await stack.up(sections(2));
    expect(await uids()).toBe(before);
    stack.engine = "cli";
    await stack.up(sections(2));
    expect(await uids()).toBe(before);
    expect(await changes()).toEqual([]);
  });

  test("leaves the replica count to an autoscaler from the start", async () => {
    const withWeb = (more: object): Sections => {
      const before = sections(2);
      return { ...before, services: { ...(before["services"] as object), web: { ...service, ...more } } };
    };
    const replicas = async () =>
      Number(await kubectl(["get", "deployment", "web", "-n", stack.apps, "-o", "jsonpath={.spec.replicas}"]));
    // Long enough that no autoscaler scales in during the test.
    const autoscale = { minReplicas: 2, maxReplicas: 4, cpuPercent: 80, scaleInSeconds: 3600 };
    await stack.up(withWeb({ replicas: 3 }));
    for (const progressSeconds of [301, 302]) {
      await stack.up(withWeb({ autoscale, progressSeconds }));
      expect(await replicas()).toBe(3);
    }
    await stack.up(sections(2));
  });

  test("finds its namespaces under their former URNs, so that none is replaced", async () => {
    const { stdout } = await manually("stack", "export");
    const former = stdout.replaceAll(
      "quorum:platform:SecurityBaseline$quorum:platform:Namespaces",
      () => "quorum:platform:Namespaces",
    );
    expect(former).not.toBe(stdout);
    const file = join(stateDir, "pulumi-cli-former.json");
    writeFileSync(file, former);
    expect((await manually("stack", "import", "--file", file)).code).toBe(0);
    rmSync(file);
    expect(await changes()).toEqual([]);
  });

  test("is not destroyed while its data is protected; down keeps the data, and the next up adopts it", async () => {
    const refused = await manually("destroy", "--yes");
    expect(refused.code).not.toBe(0);
    expect(refused.stdout + refused.stderr).toMatch(/protect/);
    const namespace = () => kubectl(["get", "namespace", stack.apps, "-o", "jsonpath={.metadata.uid}"]);
    const before = await namespace();
    await stack.down();
    expect(await namespace()).toBe(before);
    expect(await uids()).toBe("");
    await stack.up(sections(1));
    expect(await namespace()).toBe(before);
  });
});

describe.skipIf(pulumi === undefined)("a control plane under the Pulumi CLI", () => {
  let own: OwnHosts;
  const node = () => own.kubectl(["get", "nodes", "-o", "jsonpath={.items[*].metadata.uid}"]);
  beforeAll(async () => {
    own = await OwnHosts.make({ name: "cli-hosts", hosts: { "cli-1": "10.210.0.78" } }, console.log);
    own.engine = "cli";
  });
  afterAll(async () => {
    await byHandOn(own.name, "stack", "rm", "--yes", "--force");
    await own.remove();
  });

  test("is previewed before the cluster exists, and comes up", async () => {
    expect((await succeed(["preview", ...own.flags()])).stdout).toMatch(/\+ \d+ to create/);
    await own.up();
    expect(await node()).not.toBe("");
  });

  test("has no further changes, with a refresh", async () => {
    expect(await changesOf(own.name, "--refresh", "--expect-no-changes")).toEqual([]);
  });

  test("has its certificates renewed, and remains the same cluster", async () => {
    const before = await node();
    await own.operate("renew");
    await own.up();
    expect(await node()).toBe(before);
    expect(await changesOf(own.name)).toEqual([]);
  });
});
