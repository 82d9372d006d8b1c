import { cpSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Sections } from "../../e2e/support/own-stack.ts";
import { eventually, kubectl, type KubernetesObject, list, tryKubectl } from "../../e2e/support/quorum.ts";
import { gateway } from "../../e2e/support/restic-server.ts";
import { FaultyStack, paymentKey, server, type Started, worker } from "../support/faulty-app.ts";

const stack = new FaultyStack("diagnosis");
const aimSeconds = 15;

afterAll(() => stack.down());

/** The time from which the cluster shows the cause of a fault; undefined until then. */
type Sign = (app: string) => Promise<number | undefined>;

interface Container {
  readonly state: { waiting?: { reason: string }; running?: { startedAt: string }; terminated?: object };
  readonly lastState: { terminated?: object };
}

const ofPod =
  (shows: (container: Container | undefined, pod: KubernetesObject) => unknown): Sign =>
  async (app) => {
    const pods = await list("pods", stack.apps, `app=${app}`);
    const isShown = pods.some((pod) => shows((pod.status["containerStatuses"] as Container[] | undefined)?.[0], pod));
    return isShown ? Date.now() : undefined;
  };
const exit = ofPod((container) => container?.state.terminated ?? container?.lastState.terminated);
const unscheduled = ofPod((_, { status }) => JSON.stringify(status).includes("Unschedulable"));
const waiting = ofPod((container) => container?.state.waiting?.reason.endsWith("Error"));
/** A start counts as slow after 20 s. */
const slow = ofPod((container) => Date.now() - Date.parse(container?.state.running?.startedAt ?? "") > 20_000);
const logged =
  (word: string): Sign =>
  async (app) => {
    const { stdout } = await tryKubectl(["logs", "-n", stack.apps, "-l", `app=${app}`, "--timestamps"]);
    const time = new RegExp(`^(\\S+) ${word}$`, "m").exec(stdout)?.[1];
    return time === undefined ? undefined : Date.parse(time);
  };

/** A service with a fault, what shows it, and the lines that must name its cause and its key. */
type Fault = readonly [app: string, service: Sections | undefined, sign: Sign, ...lines: RegExp[]];

async function expectNamed(command: Started, [app, , sign, ...lines]: Fault): Promise<void> {
  const visibleAt = await eventually(`the fault of ${app}`, 600, () => sign(app));
  const namedAt = Math.max(...(await Promise.all(lines.map((line) => command.hears(line)))));
  const seconds = (namedAt - visibleAt) / 1000;
  console.log(`${app}: named ${seconds.toFixed(1)} s after its cause could be seen`);
  expect.soft(seconds, app).toBeLessThanOrEqual(aimSeconds);
}

const healthy = { store: server({ probes: "/healthz" }) };
const withFaults = (faults: readonly Fault[]) => ({
  services: {
    ...healthy,
    ...Object.fromEntries(faults.flatMap(([app, service]) => (service ? [[app, service]] : []))),
  },
});
const fault = (name: string, env: Sections = {}) => server({ env: { FAULT: name, ...env } });
const diagnosed = /^\s*(store|worker|web|migrate) (exited|listens|does not|is blocked|gets no|answers|cannot|was )/m;

test("a healthy app gets no line", async () => {
  const web = server({ probes: "/healthz", env: { STORE_URL: "http://store:8200/" }, calls: ["store"] });
  const migrate = { like: "web", command: ["node", "shop.cjs", "migrate"], before: ["web"] };
  const sections = { services: { ...healthy, web, worker: worker() }, jobs: { migrate } };
  const up = await stack.run(["up"], sections);
  expect(up.code, up.output).toBe(0);
  expect(up.output).toMatch(/^\s*migrate \| migrated$/m);
  expect(up.output).not.toMatch(diagnosed);
  expect(up.output).not.toContain("may not call");
  const { code, output } = await stack.run(["status"], sections);
  expect(code, output).toBe(0);
  expect(output).not.toMatch(diagnosed);
});

describe("up names, and status names again,", () => {
  const secrets = { env: { PAYMENT_KEY: { secure: "unset" } } };
  test.each<[string, Fault[]]>([
    [
      "crashes",
      [
        [
          "web",
          { ...fault("crash"), secrets },
          exit,
          /\| TypeError: Cannot read properties/,
          /\| paying with \[secret\]$/,
        ],
        ["no-env", fault("env"), exit, /needs the variable PAYMENT_KEY, add it to services\.no-env\.env/],
        ["read-only", fault("write"), exit, /set services\.read-only\.writable: \[\/, \/app\/cache\]/],
        ["memory", fault("memory"), exit, /memory limit of 96Mi.*raise services\.memory\.resources\.limits\.memory/],
      ],
    ],
    [
      "failed connections, and a late crash",
      [
        [
          "wrong-name",
          fault("needs-store", { STORE_URL: "http://stor.diagnosis-apps.svc.cluster.local.:8200/" }),
          exit,
          /correct services\.wrong-name\.env\.STORE_URL: did you mean store\?/,
        ],
        [
          "no-calls",
          fault("needs-store", { STORE_URL: "http://store:8200/" }),
          logged("connecting"),
          /is blocked from store:8200; add store to services\.no-calls\.calls/,
        ],
        ["late", worker({ env: { FAULT: "late-crash" } }), exit, /late exited with code 1/, /\| TypeError/],
      ],
    ],
    [
      "addresses in the code",
      [
        [
          "local",
          worker({ env: { FAULT: "localhost" } }),
          exit,
          /connects to localhost:8200, .* use store:8200 in its code.* add store to services\.local\.calls/,
        ],
        [
          "in-code",
          worker({ env: { FAULT: "host-in-code" } }),
          exit,
          /cannot resolve the host stor; .* did you mean store\? Then also add store to services\.in-code\.calls/,
        ],
      ],
    ],
    [
      "pods that never get ready",
      [
        ["port", fault("port"), logged("listening"), /listens on port 8201, but services\.port\.port is 8200/],
        ["loopback", fault("loopback"), logged("listening"), /listens on 127\.0\.0\.1:8200.*listen on 0\.0\.0\.0/],
        // By then the kubelet reports no more events of the pod.
        [
          "path",
          server({ probes: "/health", env: { START_SECONDS: "30" } }),
          logged("listening"),
          /answers 404 at \/health; set services\.path\.probes/,
        ],
        ["slow", server({ env: { START_SECONDS: "1000" } }), slow, /raise services\.slow\.probes\.startupSeconds/],
      ],
    ],
    [
      "pods that do not start",
      [
        [
          "no-secret",
          server({ envFrom: [{ secretRef: { name: "payment" } }] }),
          waiting,
          /secret "payment" not found.*services\.no-secret\.envFrom/,
        ],
        [
          "large",
          server({ resources: { requests: { cpu: "2m", memory: "4000Gi" }, limits: { memory: "4000Gi" } } }),
          unscheduled,
          /but the largest node has .*; lower services\.large\.resources\.requests\.memory/,
        ],
      ],
    ],
  ])("%s", async (_, faults) => {
    const sections = withFaults(faults);
    const up = stack.start(["up"], sections, "--timeout", "90");
    try {
      await Promise.all(faults.map((each) => expectNamed(up, each)));
      expect(await up.ended).toBe(1);
      expect(up.output()).not.toContain(paymentKey);
      expect(up.output()).not.toMatch(/^\s*store (exited|listens|is blocked|answers)/m);
      const watch = stack.start(["status", "--watch"], sections);
      await Promise.all(faults.flatMap(([, , , ...lines]) => lines.map((line) => watch.hears(line)))).finally(() =>
        watch.stop(),
      );
      expect(watch.output()).not.toContain(paymentKey);
    } finally {
      await up.stop();
      await kubectl(["delete", "deploy,services", "-n", stack.apps, "-l", "app!=store", "--cascade=foreground"]);
    }
  });
});

test("the advised directory lets the app start", async () => {
  const { code, output } = await stack.run(["up"], {
    services: { ...healthy, "read-only": { ...fault("write"), writable: ["/", "/app/cache"] } },
  });
  expect(code, output).toBe(0);
});

test("up and status name the faults of ready pods, until the advised volume keeps the database", async () => {
  const notes = worker({ env: { FAULT: "sqlite", DATABASE: "/app/data/notes" }, writable: ["/app/data"] });
  const retries = worker({ env: { FAULT: "retries", STORE_URL: "http://localhost:8200/" } });
  const sections = { services: { ...healthy, notes, retries } };
  const database = /warning: notes writes the SQLite database \/app\/data\/notes .* services\.notes\.volumes\.sqlite/;
  const address = /retries connects to localhost:8200, .* use store:8200 in services\.retries\.env\.STORE_URL/;
  const up = await stack.run(["up"], sections);
  expect(up.code, up.output).toBe(0);
  const status = await stack.run(["status"], sections);
  for (const { output } of [up, status]) for (const line of [database, address]) expect(output).toMatch(line);
  expect((await stack.run(["up"], sections)).output).not.toMatch(database);
  const volumes = { sqlite: { mountPath: "/app/data", storageGiB: 1 } };
  const fixed = { services: { ...healthy, notes: { ...notes, writable: [], volumes } } };
  for (const command of ["up", "status"]) {
    const { code, output } = await stack.run([command], fixed);
    expect(code, output).toBe(0);
    expect(output).not.toContain("SQLite");
  }
  await stack.down();
});

test("a failing migration shows its error, runs once, and can be repeated", async () => {
  const migrate = { like: "store", command: ["node", "shop.cjs", "migrate"], env: { FAULT: "sql" }, before: ["store"] };
  const sections = { services: healthy, jobs: { migrate } };
  await kubectl(["delete", "jobs", "--all", "-n", stack.apps, "--cascade=foreground"]);
  const up = stack.start(["up"], sections);
  await expectNamed(up, ["migrate", undefined, exit, /^\s*migrate \| Error: migration 0007 failed/]);
  expect(await up.ended).toBe(1);
  expect(up.output()).toMatch(/migrate exited with code 1[^]*npx quorum job run migrate/);
  const [first, ...others] = await list("pods", stack.apps, "app=migrate");
  expect(others).toEqual([]);
  const again = await stack.run(["job", "run", "migrate"], sections);
  expect(again.output).toMatch(/migration 0007 failed[^]*failed with exit code 1/);
  expect((await list("pods", stack.apps, "app=migrate")).map(({ metadata }) => metadata.uid)).not.toContain(
    first?.metadata.uid,
  );
  expect((await stack.run(["up"], sections)).output).toMatch(/migrate failed/);
});

describe("before any change, up names", () => {
  const refusal = async (sections: Sections) => {
    const before = await kubectl(["get", "deployments", "-n", stack.apps, "-o", "name"]);
    const { code, output } = await stack.run(["up"], sections);
    expect(code, output).toBe(1);
    expect(await kubectl(["get", "deployments", "-n", stack.apps, "-o", "name"])).toBe(before);
    return output;
  };

  test("a missing tag", async () => {
    const services = { ...healthy, tag: server({ image: "localhost:5000/quorum/faulty:missing" }) };
    expect(await refusal({ services })).toMatch(/services\.tag\.image.*faulty:missing/);
  });

  test("a quota that is too small", async () => {
    const sections = {
      services: { ...healthy, more: server({ replicas: 3 }) },
      security: { quota: { apps: { pods: 2 } } },
    };
    expect(await refusal(sections)).toMatch(/security\.quota\.apps\.pods is 2/);
  });

  test("a failing Dockerfile", async () => {
    const { context } = stack;
    stack.context = mkdtempSync(join(tmpdir(), "quorum-faulty-"));
    try {
      cpSync(context, stack.context, { recursive: true });
      writeFileSync(join(stack.context, "Dockerfile"), "RUN node -e \"require('left-pad')\"\n", { flag: "a" });
      expect(await refusal({ services: healthy })).toMatch(/fix the Dockerfile[^]*left-pad/);
    } finally {
      rmSync(stack.context, { recursive: true });
      stack.context = context;
    }
  });
});

test("status names the key of a blocked request, and preview warns of one", async () => {
  const api = createServer((_, response) => response.end("paid"));
  await new Promise<void>((resolve) => api.listen(0, gateway(), resolve));
  const { address, port } = api.address() as AddressInfo;
  const env = { STORE_URL: "http://store:8200/healthz", PAY_URL: `http://${address}:${port}/` };
  const sections = { services: { ...healthy, web: server({ env }) } };
  const warning = "quorum:services.web.env.STORE_URL refers to store, but web may not call it";
  expect((await stack.run(["preview"], sections)).output).toContain(warning);
  expect((await stack.run(["up"], sections)).code).toBe(0);
  const [open, watch] = [stack.start(["open", "web"], sections), stack.start(["status", "--watch"], sections)];
  try {
    await Promise.all([open.hears(/^http:/), watch.hears(/web +1\/1 .* ready/)]);
    const url = /^http:\S+/m.exec(open.output())?.[0] ?? "";
    const ask = async (path: string) => (await fetch(`${url}${path}`)).text();
    const entry = `{ subnet: ${address}/32, port: ${port} }`;
    for (const [path, line] of [
      ["/", /web is blocked from store:8200; add store to services\.web\.calls/],
      ["/pay", new RegExp(`add \\${entry} to services\\.web\\.outbound`)],
    ] as const) {
      const [askedAt, answer] = [Date.now(), ask(path)];
      await expectNamed(watch, [`web ${path}`, undefined, () => Promise.resolve(askedAt), line]);
      expect(await answer).toBe("fetch failed");
    }
    const web = server({ env, calls: ["store"], outbound: [{ subnet: `${address}/32`, port }] });
    expect((await stack.run(["up"], { services: { ...healthy, web } })).code).toBe(0);
    await expect.poll(() => Promise.all([ask("/"), ask("/pay")]), { timeout: 60_000 }).toEqual(["ok\n", "paid"]);
  } finally {
    await Promise.all([open.stop(), watch.stop()]);
    api.close();
  }
});

test("preview and status name fields that were changed or added by hand", async () => {
  const sections = { services: healthy };
  expect((await stack.run(["up"], sections)).code).toBe(0);
  await kubectl(["scale", "deployment/store", "-n", stack.apps, "--replicas=2"]);
  await kubectl(["set", "env", "deployment/store", "-n", stack.apps, "DEBUG=1"]);
  const { output } = await stack.run(["preview"], sections);
  expect(output).toMatch(/replicas\W+2 → 1/);
  expect(output).toMatch(/store has env\[DEBUG\] from kubectl/);
  expect((await stack.run(["status"], sections)).output).toMatch(/store has .*env\[DEBUG\].* from kubectl/);
});
