import { afterAll, beforeAll, expect, test } from "vitest";
import { eventually, kubectl, list, only, pods } from "../../e2e/support/quorum.ts";
import { FaultyStack, paymentKey, server } from "../support/faulty-app.ts";

const stack = new FaultyStack("daily");
const web = server({
  replicas: 2,
  probes: "/healthz",
  env: { STORE_URL: "http://store:8200/healthz" },
  calls: ["store"],
  secrets: { env: { PAYMENT_KEY: { secure: "unset" } } },
});
const store = server({ volumes: { data: { mountPath: "/data", storageGiB: 1, backup: false } } });
const sections = { services: { web, store } };

async function succeed(words: string[], given = sections, ...rest: string[]): Promise<string> {
  const { code, output } = await stack.run(words, given, ...rest);
  expect(code, output).toBe(0);
  return output;
}

beforeAll(() => succeed(["up"]).then(() => undefined));
afterAll(() => stack.down());

test("exec and run have the service's secrets and connections, and return the exit code", async () => {
  const script = `fetch(process.env.STORE_URL).then(() => { console.log(process.env.PAYMENT_KEY, "$(HOME) $$"); process.exit(7) })`;
  for (const verb of ["exec", "run"]) {
    const { code, output } = await stack.run([verb, "web"], sections, "--", "node", "-e", script);
    expect(output).toContain(`${paymentKey} $(HOME) $$`);
    expect(code).toBe(7);
  }
  expect(await list("pods", stack.apps, "quorum.dev/run")).toEqual([]);
  expect(await succeed(["exec", "web"], sections, "--", "node", "--help")).toContain("Usage: node");
});

test("the pod of run gets no requests, blocks no eviction, is no problem for status, and ends with Ctrl-C", async () => {
  const run = stack.start(["run", "web"], sections, "--", "node", "shop.cjs", "web");
  try {
    await run.hears(/^listening$/);
    const { status } = await only("pods", stack.apps, "quorum.dev/run");
    const slices = await list("endpointslices", stack.apps, "kubernetes.io/service-name=web");
    const endpoints = slices.flatMap(
      (slice) => (slice as { endpoints?: { addresses: string[]; conditions: { ready: boolean } }[] }).endpoints ?? [],
    );
    const served = endpoints.filter(({ conditions }) => conditions.ready).flatMap(({ addresses }) => addresses);
    expect(served).toHaveLength(2);
    expect(served).not.toContain(status["podIP"]);
    expect(await kubectl(["get", "pdb", "web", "-n", stack.apps, "-o", "jsonpath={.status.disruptionsAllowed}"])).toBe(
      "1",
    );
    expect(await succeed(["status", "web"])).toMatch(/web +2\/2 .* ready/);
  } finally {
    await run.stop();
  }
  expect(await list("pods", stack.apps, "quorum.dev/run")).toEqual([]);
});

test("restart replaces the pods, while logs --follow and open go on, and leaves nothing for up to do", async () => {
  const before = (await pods("web", stack.apps)).map(({ name }) => name);
  const [logs, open] = [stack.start(["logs", "web", "-f"], sections), stack.start(["open", "web"], sections)];
  try {
    await Promise.all([logs.hears(/\| listening$/), open.hears(/^http:/)]);
    await succeed(["restart", "web"]);
    const after = (await pods("web", stack.apps)).map(({ name }) => name);
    expect(after.filter((name) => !before.includes(name))).toHaveLength(2);
    for (const name of after) await logs.hears(new RegExp(`^web-${name.slice(-5)} +\\| listening$`));
    const url = /^http:\S+/m.exec(open.output())?.[0] ?? "";
    await eventually("the old pods are gone", 120, async () => {
      const names = await kubectl(["get", "pods", "-n", stack.apps, "-o", "name"]);
      return before.every((name) => !names.includes(name)) || undefined;
    });
    await eventually("an answer of a new pod", 120, async () => (await fetch(`${url}/${paymentKey}`)).status);
    await logs.hears(/\| GET \/\[secret\]$/);
    expect(logs.lines.filter(({ text }) => text.endsWith("| listening"))).toHaveLength(4);
  } finally {
    expect(await Promise.all([logs.stop(), open.stop()])).toEqual([0, 0]);
  }
  const generation = () =>
    kubectl(["get", "deployment/web", "-n", stack.apps, "-o", "jsonpath={.metadata.generation}"]);
  const restarted = await generation();
  await succeed(["up"]);
  expect(await generation()).toBe(restarted);
});

test("replicas: 0 pauses a service and keeps its data, which run can then use", async () => {
  await succeed(["exec", "store"], sections, "--", "sh", "-c", "echo 42 > /data/rows");
  expect((await stack.run(["run", "store"], sections, "--", "true")).output).toContain("use npx quorum exec store");
  const paused = { services: { web, store: { ...store, replicas: 0 } } };
  await succeed(["up"], paused);
  expect(await succeed(["status"], paused)).toMatch(/store +0\/0 .* paused/);
  expect(await succeed(["run", "store"], paused, "--", "cat", "/data/rows")).toMatch(/^42$/m);
  await succeed(["up"]);
  expect(await succeed(["exec", "store"], sections, "--", "cat", "/data/rows")).toMatch(/^42$/m);
});

test("the commands work after a handover", async () => {
  await succeed(["handover", "kubectl", "--yes", "--engine", "direct"]);
  try {
    expect(await succeed(["status"])).toMatch(/web +2\/2 .* ready/);
    expect(await succeed(["logs", "store"])).toContain("store | listening");
    expect(await succeed(["run", "web"], sections, "--", "echo", "ran")).toMatch(/^ran$/m);
    expect(await succeed(["restart", "store"])).toContain("ready after");
  } finally {
    await succeed(["handover", "quorum", "--yes", "--engine", "direct"]);
  }
});
