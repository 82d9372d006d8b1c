import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { diagnose } from "../../../src/engine/diagnosis/diagnose.ts";
import { Evidence } from "../../../src/engine/diagnosis/evidence.ts";
import { ApiError } from "../../../src/engine/kubernetes/kubectl.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { items, ok } from "../../support/fake-api/requests.ts";

type Fields = Record<string, unknown>;

// The clock stands still: the scenes are created long before their tests run on a busy machine.
const now = Date.parse("2026-03-01T12:00:00Z");
beforeEach(() => void vi.useFakeTimers({ now, toFake: ["Date"] }));
afterEach(() => void vi.useRealTimers());

const ago = (seconds: number) => new Date(now - seconds * 1000).toISOString();
const inApps = (kind: string, name: string, fields: Fields) => object(kind, name, { namespace: "apps", ...fields });

interface Scene {
  /** Of the container `web`. */
  readonly state?: Fields;
  readonly container?: Fields;
  readonly sidecar?: Fields;
  readonly pod?: Fields | false;
  readonly restartPolicy?: string;
  readonly volumes?: readonly Fields[];
  readonly claims?: readonly string[];
  readonly nodeConditions?: readonly object[];
  readonly isTerminating?: boolean;
  readonly workload?: Fields;
  readonly labels?: Fields;
  readonly log?: string;
  /** Rows of /proc/net/tcp; without them the image has no cat. */
  readonly sockets?: readonly string[];
  /** The error of exec otherwise. */
  readonly exec?: string;
  readonly events?: readonly Fields[];
  readonly egress?: readonly Fields[];
  readonly secret?: string | Error;
  readonly secretKey?: string;
}

const serviceOf = (name: string, namespace: string, address: string, port: number) =>
  object("Service", name, {
    namespace,
    spec: { clusterIPs: [address], selector: { app: name }, ports: [{ port, targetPort: port }] },
  });

async function linesOf(scene: Scene): Promise<string> {
  const { state, container, pod = {}, log = "", sockets, events = [], egress = [], secret = "s3cret-value" } = scene;
  const labels = { app: "web", ...scene.labels };
  const spec = { replicas: 1, selector: { matchLabels: { app: "web" } } };
  const workload = inApps("Deployment", "web", { metadata: { labels }, spec, ...scene.workload });
  const probe = { httpGet: { path: "/health", port: "http" }, periodSeconds: 1, failureThreshold: 300 };
  const main = {
    name: "web",
    image: "shop:1",
    ports: [{ name: "http", containerPort: 8080 }],
    envFrom: [{ secretRef: { name: "web-env" } }],
    resources: { requests: { memory: "64Gi", cpu: "2" }, limits: { memory: "96Mi" } },
    ...{ startupProbe: probe, readinessProbe: probe, livenessProbe: probe, ...container },
  };
  const status = { phase: "Running", containerStatuses: state && [{ name: "web", ready: false, ...state }], ...pod };
  const metadata = { labels, creationTimestamp: ago(60), ...(scene.isTerminating && { deletionTimestamp: ago(1) }) };
  const initContainers = scene.sidecar === undefined ? [] : [{ name: "istio-proxy", ...scene.sidecar }];
  const podSpec = { containers: [main], initContainers, restartPolicy: scene.restartPolicy, volumes: scene.volumes };
  const pods = pod === false ? [] : [inApps("Pod", "web-1", { metadata, spec: podSpec, status })];
  const lists: Readonly<Record<string, readonly object[]>> = {
    events: events.map((event) => ({
      involvedObject: { kind: "Pod", name: "web-1" },
      lastTimestamp: ago(0),
      ...event,
    })),
    persistentvolumeclaims: (scene.claims ?? []).map((name) => inApps("PersistentVolumeClaim", name, {})),
    services: [serviceOf("store", "apps", "10.96.0.7", 8200), serviceOf("redis", "data", "10.96.0.8", 6379)],
    pods: [
      inApps("Pod", "db-0", { metadata: { labels: { app: "db" } }, status: { phase: "Running", podIP: "10.244.0.9" } }),
    ],
    networkpolicies: [inApps("NetworkPolicy", "web", { spec: { podSelector: {}, policyTypes: ["Egress"], egress } })],
    nodes: [
      object("Node", "a", { status: { allocatable: { memory: "8Gi", cpu: "4" }, conditions: scene.nodeConditions } }),
    ],
  };
  const kubectl = fakeClient(({ verb, resource }) => {
    if (verb === "list") return items(lists[resource] ?? []);
    if (verb === "log") return ok(log);
    return sockets === undefined
      ? { exitCode: 1, stderr: scene.exec ?? 'exec: "cat": executable file not found' }
      : ok(sockets.join("\n"));
  });
  const get = (): Promise<KubeObject[]> =>
    secret instanceof Error
      ? Promise.reject(secret)
      : Promise.resolve([
          inApps("Secret", "web-env", { data: { [scene.secretKey ?? "KEY"]: Buffer.from(secret).toString("base64") } }),
        ]);
  const evidence = new Evidence(Object.assign(kubectl, { get }));
  const found = await diagnose(workload, {
    evidence,
    pods,
    services: new Map([["web", "apps"]]),
    checksConnections: true,
  });
  return found?.lines.join("\n") ?? "";
}

const hex = (address: string, port: number) =>
  `${Buffer.from(address.split(".").map(Number).reverse()).toString("hex")}:${port.toString(16)}`;
const listens = (address: string, port: number) => `0: ${hex(address, port)} 00000000:0000 0A 0:0 0:0 00000000`;
const attempts = (address: string, port: number, retries = 2) =>
  `1: 0100F40A:9C40 ${hex(address, port)} 02 0:0 0:0 ${retries}`;
const runs = (seconds: number, more: Fields = {}) => ({ state: { running: { startedAt: ago(seconds) } }, ...more });
const ended = (more: Fields = {}) => ({
  terminated: { exitCode: 1, startedAt: ago(23), finishedAt: ago(20), ...more },
});
const crashed = (more: Fields = {}) => ({ state: { waiting: { reason: "CrashLoopBackOff" } }, lastState: ended(more) });
const waits = (reason: string, message: string) => ({ state: { waiting: { reason, message } } });
const ready = { status: { replicas: 1, updatedReplicas: 1, availableReplicas: 1 } };
const serving = { workload: ready, state: runs(900, { ready: true }) };
const toStore = { to: [{ podSelector: { matchLabels: { app: "store" } } }], ports: [{ port: 8200 }] };

describe("a crash", () => {
  const crash = (log: string, more: Scene = {}) => linesOf({ state: crashed(), log, ...more });

  test("is quoted with its error, however long the stack trace is", async () => {
    const frames = Array.from({ length: 90 }, (_, index) => `\tat Shop.f${index}(Shop.java:1)`);
    expect(await crash(["java.lang.IllegalStateException: no prices", ...frames].join("\n"))).toBe(
      [
        "web exited with code 1 after 3 s; its last lines:",
        ...["java.lang.IllegalStateException: no prices", ...frames.slice(0, 3), "    …"].map((line) => `  | ${line}`),
      ].join("\n"),
    );
  });

  test("of a pod that is being replaced says nothing about its workload", async () => {
    expect(await crash("the old version's error", { isTerminating: true })).toBe("");
  });

  test("is quoted without secrets and without commands for the terminal", async () => {
    const secret = "postgres://shop:hunter22@db/shop";
    const log = `url ${secret}\npassword hunter22\n${encodeURIComponent(secret)}\n\x1b[2Jhun\x1b[0mter22\x07`;
    const quoted = (await crash(log, { secret })).split("\n").slice(1);
    expect(quoted).toEqual(["url [secret]", "password [secret]", "[secret]", "[secret]"].map((line) => `  | ${line}`));
  });

  test.each([
    ["NODE_ENV", "production", "production"],
    ["DB_USER", "web_db", "web_db"],
    ["DB_NAME", "orders", "orders"],
    ["POSTGRES_DB", "x7Kq92Lm", "x7Kq92Lm"],
    ["AWS_ACCESS_KEY_ID", "AKIASESAME", "[secret]"],
    ["SMTP_USER", "AKIASESAME", "[secret]"],
    ["KEY_HOST", "orders", "[secret]"],
    ["PAYMENT_KEY", "orders", "[secret]"],
    ["DB_PASSWORD", "production", "[secret]"],
  ])("with the secret %s=%s is quoted with %s", async (secretKey, secret, shown) => {
    expect(await crash(`File /srv/${secret}/app.py`, { secretKey, secret })).toContain(`/srv/${shown}/app.py`);
  });

  test("is not quoted if the Secrets cannot be read", async () => {
    expect(await crash("key abcdef", { secret: new ApiError({ reason: "Forbidden" }) })).not.toContain("abcdef");
  });

  test("is quoted from the pod's status if the log is gone", async () => {
    expect(await linesOf({ state: crashed({ message: "panic: no prices" }) })).toContain("| panic: no prices");
  });

  test.each([
    [
      'nginx: [emerg] mkdir() "/var/cache/nginx/client_temp" failed (13: Permission denied)',
      "writable: [/, /var/cache/nginx]",
    ],
    ["PermissionError: [Errno 13] Permission denied: '/app/data'", "writable: [/, /app/data]"],
    ["Error: EACCES: permission denied, mkdir '/app/.cache/next'", "writable: [/, /app/.cache]"],
    ["Permission denied @ rb_sysopen - /rails/log/production.log", "writable: [/, /rails/log]"],
    ["EACCES: permission denied, mkdir '/shop/tmp'\n    at main (/shop/index.js:1:1)", "writable: [/, /shop/tmp]"],
    ["EACCES: permission denied, open '/app/out.log'", "set services.web.user"],
    ["open /config.db: read-only file system", "set services.web.user"],
    ["KeyError: 'DATABASE_URL'", "variable DATABASE_URL, add it to services.web.env"],
    ["entrypoint.sh: line 4: API_TOKEN: unbound variable", "variable API_TOKEN"],
    ["FATAL ERROR: Reached heap limit - JavaScript heap out of memory", "services.web.resources.limits.memory"],
    ["exec /app/server: exec format error", "for another processor"],
    ["dial tcp 10.96.0.7:8200: i/o timeout", "add store to services.web.calls"],
  ])("%j has a fix", async (log, fix) => {
    expect(await crash(log)).toContain(fix);
  });

  test.each([
    "could not reach https://example.com/a: permission denied",
    "panic at /app/main.go:12",
    "Error: Cannot find module 'x'\n  code: 'MODULE_NOT_FOUND', required by main",
    "TypeError: Cannot read properties of undefined (reading 'rows')",
  ])("%j has none", async (log) => {
    expect(
      (await crash(log))
        .split("\n")
        .slice(1)
        .filter((line) => !line.startsWith("  | ")),
    ).toEqual([]);
  });

  test.each([
    ["getaddrinfo ENOTFOUND stor", "stor", "correct services.web.env.STORE_HOST: did you mean store?"],
    ["socket.gaierror: [Errno -2] Name or service not known", "stor", "did you mean store?"],
    ["psycopg.OperationalError: connection timeout expired", "store", "add store to services.web.calls"],
  ])("%j is traced to a variable", async (log, value, fix) => {
    expect(await crash(log, { container: { env: [{ name: "STORE_HOST", value }] } })).toContain(fix);
  });

  test("long after its start is not blamed on the probes of that start", async () => {
    const events = [{ message: "Startup probe failed: connection refused", lastTimestamp: ago(498) }];
    expect(await linesOf({ state: crashed({ exitCode: 137, startedAt: ago(500) }), events })).toContain("code 137");
  });

  test("by a liveness probe names that", async () => {
    const events = [{ message: "Liveness probe failed: HTTP probe failed with statuscode: 404" }];
    expect(await linesOf({ state: crashed({ exitCode: 137 }), events })).toMatch(
      /restarted after 3 s, as it answers 404 at \/health; set services\.web\.probes\.livenessPath/,
    );
  });
});

describe("a wrong address", () => {
  const hintsOf = async (log: string, more: Scene = {}) =>
    (await linesOf({ state: crashed(), log, ...more }))
      .split("\n")
      .slice(1)
      .filter((line) => !line.startsWith("  | "))
      .join("\n");
  const withEnv = (env: Record<string, string>) => ({
    container: { env: Object.entries(env).map(([name, value]) => ({ name, value })) },
  });
  const inCode = "its code, or services.web.env, .secrets or .config";
  const nginx = (upstream: string, host: string) =>
    `[error] 7#7: *1 connect() failed (111: Connection refused) while connecting to upstream, client: 10.0.0.1, upstream: "http://${upstream}/", host: "${host}"`;

  test.each([
    "Error: connect ECONNREFUSED 127.0.0.1:8200",
    "AggregateError [ECONNREFUSED]:\n    Error: connect ECONNREFUSED ::1:8200",
    'psycopg2.OperationalError: connection to server at "localhost" (::1), port 8200 failed: Connection refused',
    'psycopg.OperationalError: connection failed: connection to server at "127.0.0.1", port 8200 failed: Connection refused',
    'could not connect to server: Connection refused\n\tIs the server running on host "localhost" (127.0.0.1) and accepting\n\tTCP/IP connections on port 8200?',
    'PG::ConnectionBad: connection to server on socket "/var/run/postgresql/.s.PGSQL.8200" failed: No such file or directory',
    "OSError: [Errno 111] Connect call failed ('127.0.0.1', 8200)",
    "redis.exceptions.ConnectionError: Error 111 connecting to localhost:8200. Connection refused.",
    "redis.exceptions.ConnectionError: Error 99 connecting to localhost:8200. Cannot assign requested address.",
    "ConnectionError: HTTPConnectionPool(host='localhost', port=8200): Max retries exceeded with url: / ([Errno 111] Connection refused)",
    "dial tcp [::1]:8200: connect: connection refused",
    'Errno::ECONNREFUSED: Connection refused - connect(2) for "localhost" port 8200',
    "Mysql2::Error::ConnectionError: Can't connect to MySQL server on '127.0.0.1:8200' (111)",
    "org.postgresql.util.PSQLException: Connection to localhost:8200 refused. Check that the hostname and port are correct",
    "io.netty.channel.AbstractChannel$AnnotatedConnectException: Connection refused: localhost/127.0.0.1:8200",
    "RedisConnectionException: Unable to connect to localhost/<unresolved>:8200",
    "cURL error 7: Failed to connect to localhost port 8200 after 0 ms: Couldn't connect to server",
    "Predis\\Connection\\ConnectionException: Connection refused [tcp://127.0.0.1:8200]",
    nginx("127.0.0.1:8200", "shop.example.com"),
  ])("%j is localhost instead of a service", async (log) => {
    expect(await hintsOf(log)).toBe(
      `  it connects to localhost:8200, which is its own pod; use store:8200 in ${inCode}, and add store to services.web.calls`,
    );
  });

  test.each<[string, Record<string, string>]>([
    ["connect ECONNREFUSED 127.0.0.1:8200", { STORE: "http://localhost:8200/" }],
    ["SQLSTATE[HY000] [2002] Connection refused in /app/db.php:12", { STORE_HOST: "127.0.0.1", STORE_PORT: "8200" }],
    ["ConnectionRefusedError: [Errno 111] Connection refused", { STORE: "amqp://localhost:8200" }],
  ])("%j is traced to its variable", async (log, env) => {
    expect(await hintsOf(log, { ...withEnv(env), egress: [toStore] })).toMatch(
      /use store:8200 in services\.web\.env\.STORE(_HOST)?$/,
    );
  });

  test.each<[string, Scene]>([
    ["connect ECONNREFUSED 127.0.0.1:4318", {}],
    ["connect ECONNREFUSED 127.0.0.1:6379", {}],
    ["connect ECONNREFUSED 127.0.0.1:8200", { sidecar: { ports: [{ containerPort: 8200 }] } }],
    ["listening on localhost:8200\npanic: no prices", {}],
    [nginx("10.96.0.7:8200", "localhost:8200"), { egress: [toStore] }],
    ["[Errno 111] Connection refused", withEnv({ PUBLIC_URL: "http://localhost:8200" })],
    ["Connection to queue:5672 refused", withEnv({ STORE: "amqp://localhost:8200" })],
    ["getaddrinfo ENOTFOUND store", withEnv({ NODE_ENV: "production" })],
  ])("%j is none", async (log, scene) => {
    expect(await hintsOf(log, scene)).toBe("");
  });

  test.each([
    "Error: getaddrinfo ENOTFOUND stor",
    "Error: getaddrinfo EAI_AGAIN stor",
    'psycopg2.OperationalError: could not translate host name "stor" to address: Name or service not known',
    "psycopg.OperationalError: failed to resolve host 'stor': [Errno -2] Name or service not known",
    "redis.exceptions.ConnectionError: Error -2 connecting to stor:6379. Name or service not known.",
    "ConnectionError: HTTPConnectionPool(host='stor', port=80): Max retries exceeded ([Errno -2] Name or service not known)",
    "dial tcp: lookup stor on 10.96.0.10:53: no such host",
    "dial tcp: lookup stor on 10.96.0.10:53: server misbehaving",
    "Failed to open TCP connection to stor:80 (getaddrinfo: Name or service not known) (SocketError)",
    "getaddrinfo: Name or service not known (redis://stor:6379) (Redis::CannotConnectError)",
    "Mysql2::Error::ConnectionError: Unknown MySQL server host 'stor' (-2)",
    "Caused by: java.net.UnknownHostException: stor: Name or service not known",
    "java.net.UnknownHostException: Failed to resolve 'stor' [A(1)] after 4 queries",
    "php_network_getaddresses: getaddrinfo for stor failed: Name or service not known",
    "cURL error 6: Could not resolve host: stor (see https://curl.haxx.se/libcurl/c/libcurl-errors.html)",
    'nginx: [emerg] host not found in upstream "stor:80" in /etc/nginx/conf.d/default.conf:5',
    "[error] 7#7: *1 stor could not be resolved (3: Host not found), client: 10.0.0.1",
  ])("%j is an unknown host in the code", async (log) => {
    expect(await hintsOf(log, withEnv({ NODE_ENV: "production" }))).toBe(
      `  it cannot resolve the host stor; correct ${inCode}: did you mean store? Then also add store to services.web.calls`,
    );
  });

  test("that Node.js does not log is traced to a variable, or else is probable", async () => {
    const log =
      "TypeError: fetch failed\n  [cause]: AggregateError [ECONNREFUSED]: \n    [errors]: [ [Error], [Error] ]";
    const variable = withEnv({ API: "http://localhost:8200" });
    expect(await linesOf({ ...serving, log, ...variable })).toContain("use store:8200 in services.web.env.API");
    expect(await hintsOf(log)).toContain("it probably connects to localhost");
  });

  test("that is like no service's name gets the names, unless it is public", async () => {
    expect(await hintsOf("ENOTFOUND postgres")).toMatch(/: use store, and have that in services\.web\.calls$/);
    expect(await hintsOf("ENOTFOUND api.example.com")).toMatch(/api\.example\.com; correct its code.*config$/);
  });

  test("is named for a process that retries, instead of its slow start", async () => {
    const lines = await linesOf({ state: runs(30), sockets: [], log: "connect ECONNREFUSED 127.0.0.1:8200" });
    expect(lines).toMatch(/^web connects to localhost:8200, [^\n]*calls$/);
  });

  test("is named for a ready pod, but not a public name or a secret", async () => {
    expect(await linesOf({ ...serving, log: "ENOTFOUND stor" })).toMatch(/^web cannot resolve the host stor;/);
    expect(await linesOf({ ...serving, log: "ENOTFOUND hook.example.com" })).toBe("");
    expect(await linesOf({ ...serving, log: "ENOTFOUND s3cret-value" })).toBe("");
  });
});

const unschedulable = (message: string) => ({
  phase: "Pending",
  conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable", message }],
});
const asRoot = "container has runAsNonRoot and image";

test.each<[string, Scene, string | RegExp]>([
  ["memory", { state: crashed({ reason: "OOMKilled" }) }, /limit of 96Mi after 3 s; raise services\.web\.resources/],
  [
    "memory, in a manifest",
    { state: crashed({ reason: "OOMKilled" }), labels: { "quorum.dev/addition": "db" } },
    /^apps\/web .* resources\.limits\.memory \(in its manifest/,
  ],
  [
    "memory, some minutes ago",
    {
      workload: ready,
      state: runs(200, { ready: true, lastState: ended({ reason: "OOMKilled", startedAt: ago(9000) }) }),
    },
    "memory limit",
  ],
  ["a process that ends", { state: crashed({ exitCode: 0 }) }, "move it to quorum:jobs"],
  [
    "a command",
    { state: waits("RunContainerError", 'exec: "nod": executable file not found in $PATH: unknown') },
    "cannot run nod: executable file not found in $PATH; correct services.web.command",
  ],
  ["an image", { state: waits("ErrImagePull", "shop:1: not found") }, "push it, or correct services.web.image"],
  ["a Secret", { state: waits("CreateContainerConfigError", 'secret "web-env" not found') }, "services.web.envFrom"],
  [
    "a user's name",
    { state: waits("CreateContainerConfigError", `${asRoot} has non-numeric user (app), cannot verify`) },
    /services\.web\.user .* user app,.* id shop:1$/,
  ],
  [
    "root, in a manifest",
    {
      state: waits("CreateContainerConfigError", `${asRoot} will run as root`),
      labels: { "quorum.dev/addition": "db" },
    },
    /runAsUser: UID.*podSecurity: baseline in the entry db/,
  ],
  ["a port", { state: runs(5), sockets: [listens("0.0.0.0", 3000)] }, "services.web.port is 8080; set it to 3000"],
  [
    "port and address",
    { state: runs(5), sockets: [listens("127.0.0.1", 3000)] },
    "3000, and make it listen on 0.0.0.0",
  ],
  [
    "IPv6 loopback",
    { state: runs(5), sockets: ["0: 00000000000000000000000001000000:1F90 0:0 0A"] },
    "listens on [::1]:8080",
  ],
  [
    "a probe's path",
    {
      state: runs(5),
      sockets: [listens("0.0.0.0", 8080)],
      events: [{ message: "Startup probe failed: statuscode: 404" }],
    },
    "answers 404 at /health; set services.web.probes",
  ],
  [
    "a probe's timeout",
    {
      state: runs(30),
      sockets: [listens("0.0.0.0", 8080)],
      events: [{ message: "Startup probe failed: context deadline exceeded" }],
    },
    "raise services.web.probes.timeoutSeconds",
  ],
  ["a slow start", { state: runs(40), sockets: [] }, /after 4\d s of 300; .*services\.web\.probes\.startupSeconds/],
  ["an image without cat", { state: runs(40) }, /must listen on 0\.0\.0\.0, at services\.web\.port; .*startupSeconds/],
  [
    "a call",
    { ...serving, sockets: [attempts("10.96.0.7", 8200)] },
    "blocked from store:8200; add store to services.web.calls",
  ],
  ["a call's port", { ...serving, sockets: [attempts("10.96.0.7", 80)] }, "store:80, but store has port 8200"],
  [
    "another namespace",
    { ...serving, sockets: [attempts("10.96.0.8", 6379)] },
    "add redis.data:6379 to services.web.calls",
  ],
  ["a pod's address", { ...serving, sockets: [attempts("10.244.0.9", 5432)] }, "add db to services.web.calls"],
  ["a private host", { ...serving, sockets: [attempts("192.168.1.5", 25)] }, "{ subnet: 192.168.1.5/32, port: 25 }"],
  [
    "a public host",
    { ...serving, sockets: [attempts("203.0.113.5", 443)] },
    "{ subnet: 0.0.0.0/0, port: 443 } to services.web.outbound",
  ],
  [
    "an allowed call",
    { ...serving, sockets: [attempts("10.96.0.7", 8200, 5)], egress: [toStore] },
    "no answer from store:8200",
  ],
  [
    "a large request",
    { pod: unschedulable("0/1: Insufficient memory") },
    "requests 64Gi of memory, but the largest node has 8Gi",
  ],
  [
    "a full cluster",
    { pod: unschedulable("0/1: Insufficient cpu") },
    "lower services.web.resources.requests.cpu or add a node",
  ],
  [
    "an eviction",
    {
      pod: {
        phase: "Failed",
        reason: "Evicted",
        startTime: ago(30),
        message: "Pod ephemeral local storage usage exceeds 2Gi",
      },
    },
    "raise services.web.resources.limits.ephemeral-storage",
  ],
  [
    "an eviction from a node with a full disk",
    {
      pod: {
        phase: "Failed",
        reason: "Evicted",
        startTime: ago(30),
        message: "The node was low on resource: ephemeral-storage.",
      },
    },
    "free space on the node's disk",
  ],
  [
    "a full disk, whose taint the scheduler does not name",
    {
      pod: unschedulable("1 node(s) had untolerated taint(s)"),
      nodeConditions: [{ type: "DiskPressure", status: "True" }],
    },
    "cannot start, as the disk of a is full",
  ],
  [
    "a quota",
    {
      pod: false,
      workload: {
        status: {
          conditions: [
            {
              type: "ReplicaFailure",
              status: "True",
              message:
                'pods "web-1" is forbidden: exceeded quota: apps, requested: pods=1, used: pods=2, limited: pods=2',
            },
          ],
        },
      },
    },
    "quota of 2 pods is used up; raise security.quota.apps.pods",
  ],
])("names %s", async (_, scene, line) => {
  expect(await linesOf(scene)).toMatch(line);
});

test.each<[string, Scene]>([
  ["a ready service", { ...serving, sockets: [listens("0.0.0.0", 8080)] }],
  ["a container that is being created", { state: waits("ContainerCreating", "") }],
  [
    "the first seconds of a start",
    { state: runs(8), sockets: [], events: [{ message: "Startup probe failed: connection refused" }] },
  ],
  [
    "a 503 while starting",
    {
      state: runs(8),
      sockets: [listens("0.0.0.0", 8080)],
      events: [{ message: "Startup probe failed: statuscode: 503" }],
    },
  ],
  ["a container that has just ended", { state: runs(40), exec: "container not found" }],
  ["a debugger's port", { state: runs(8), sockets: [listens("127.0.0.1", 9229)] }],
  ["a crash that is over", { workload: ready, state: runs(15, { ready: true, lastState: ended() }) }],
  [
    "a restart of the node",
    { workload: ready, state: runs(5, { ready: true, lastState: ended({ reason: "Unknown" }) }) },
  ],
  [
    "a pod that was stopped as a whole",
    {
      workload: ready,
      state: runs(5, { ready: true, lastState: ended() }),
      pod: {
        conditions: [{ type: "PodReadyToStartContainers", status: "True", lastTransitionTime: "2100-01-01T00:00:00Z" }],
      },
    },
  ],
  ["one lost packet of an allowed call", { ...serving, sockets: [attempts("10.96.0.7", 8200, 1)], egress: [toStore] }],
  ["an SDK that tries the metadata service", { ...serving, sockets: [attempts("169.254.169.254", 80)] }],
  ["a node that is joining", { pod: unschedulable("untolerated taint {node.kubernetes.io/not-ready: }") }],
  ["a claim that is being bound", { pod: unschedulable("pod has unbound immediate PersistentVolumeClaims") }],
])("has no line for %s", async (_, scene) => {
  expect(await linesOf(scene)).toBe("");
});

describe("a pod in the mesh", () => {
  const accessLog = (response: string) =>
    `127.0.0.6 - - [01/Mar/2026:12:00:00 +0000] "GET / HTTP/1.1" ${response} "-" "curl"`;
  const lines = /`proxy_http_version 1.1;` and `proxy_set_header Host SERVICE;`/;
  const failed = (code: number, container = "web") => ({
    message: `Startup probe failed: HTTP probe failed with statuscode: ${code}`,
    involvedObject: { kind: "Pod", name: "web-1", fieldPath: `spec.containers{${container}}` },
  });
  const listening = { state: runs(30), sockets: [listens("0.0.0.0", 8080)], sidecar: {} };

  test("whose reverse proxy is refused by its sidecar gets the lines that nginx needs", async () => {
    for (const response of ["426 16", "502 0"])
      expect(await linesOf({ ...serving, sidecar: {}, log: accessLog(response) })).toMatch(lines);
    const reset = (address: string) =>
      `[error] 7#7: *8 recv() failed (104: Connection reset by peer) while reading response header from upstream, client: 127.0.0.6, server: , request: "GET / HTTP/1.1", upstream: "http://${address}:8000/"`;
    expect(await linesOf({ ...serving, sidecar: {}, log: reset("10.96.0.7") })).toMatch(lines);
    expect(await linesOf({ ...serving, sidecar: {}, log: reset("127.0.0.1") })).toBe("");
    expect(await linesOf({ ...listening, events: [failed(502)] })).toMatch(lines);
    // The error page of nginx itself, and a pod outside the mesh.
    expect(await linesOf({ ...serving, sidecar: {}, log: accessLog("502 157") })).toBe("");
    expect(await linesOf({ ...serving, log: accessLog("426 16") })).toBe("");
  });

  test("is asked again after a 500, which its sidecar also answers until the port is open", async () => {
    using answer = vi.spyOn(Evidence.prototype, "probeAnswer");
    answer.mockResolvedValueOnce(200).mockResolvedValueOnce(500);
    expect(await linesOf({ ...listening, events: [failed(500)] })).toBe("");
    expect(await linesOf({ ...listening, events: [failed(500)] })).toContain("answers 500 at /health");
  });

  test("is diagnosed by its own probes, not by those of its sidecar", async () => {
    const path = "/app-health/web/startupz";
    const probed = (original: Fields) => ({
      container: { startupProbe: { httpGet: { path, port: 15020 }, periodSeconds: 1, failureThreshold: 300 } },
      sidecar: { env: [{ name: "ISTIO_KUBE_APP_PROBERS", value: JSON.stringify({ [path]: original }) }] },
    });
    const events = [failed(404, "istio-proxy"), failed(500)];
    expect(await linesOf({ ...listening, ...probed({ tcpSocket: { port: 8080 } }), sockets: [], events })).toContain(
      "does not listen on port 8080 yet",
    );
    expect(await linesOf({ ...listening, ...probed({ httpGet: { path: "/up", port: 8080 } }), events })).toContain(
      "answers 500 at /up",
    );
    const starting = (seconds: number) => ({
      sidecar: {},
      events: [failed(500, "istio-proxy")],
      pod: { phase: "Pending", initContainerStatuses: [{ name: "istio-proxy", ready: false, ...runs(seconds) }] },
    });
    expect(await linesOf(starting(10))).toBe("");
    expect(await linesOf(starting(40))).toContain("(container istio-proxy) is not ready after 40 s");
  });
});

test("the exit of a sidecar is no cause once the job's own container has succeeded", async () => {
  const stopped = (exitCode: number) =>
    linesOf({
      restartPolicy: "Never",
      state: { state: ended({ exitCode }) },
      sidecar: { restartPolicy: "Always" },
      pod: { initContainerStatuses: [{ name: "istio-proxy", ready: false, state: ended({ exitCode: 143 }) }] },
    });
  expect(await stopped(0)).toBe("");
  expect(await stopped(1)).toContain("(container istio-proxy) exited with code 143");
});

test("a claim's warning is the cause, unless its controller has only met another write", async () => {
  const about = (message: string, seconds: number) => ({
    involvedObject: { kind: "PersistentVolumeClaim", name: "data" },
    message,
    lastTimestamp: ago(seconds),
  });
  const conflict = about("Error saving claim: the object has been modified; please apply your changes", 1);
  const scene = {
    pod: unschedulable("pod has unbound immediate PersistentVolumeClaims"),
    volumes: [{ persistentVolumeClaim: { claimName: "data" } }],
  };
  expect(await linesOf({ ...scene, events: [conflict] })).toBe("");
  expect(await linesOf({ ...scene, events: [conflict, about('storageclass "fast" not found', 5)] })).toContain(
    'has no volume: storageclass "fast" not found',
  );
});

test("a claim is only called missing until it exists", async () => {
  const message = '0/1 nodes are available: persistentvolumeclaim "data" not found. not found';
  const volumes = [{ persistentVolumeClaim: { claimName: "data" } }];
  const scene = { pod: unschedulable(message), volumes, events: [{ message }] };
  expect(await linesOf(scene)).toContain('has no volume: persistentvolumeclaim "data" not found; check');
  expect(await linesOf({ ...scene, claims: ["data"] })).toBe("");
});
