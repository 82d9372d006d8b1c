import { spawnSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { existsSync, statSync } from "node:fs";
import { createServer } from "node:http";
import http2 from "node:http2";
import type { AddressInfo } from "node:net";
import { dirname } from "node:path";
import { PassThrough } from "node:stream";
import { setImmediate } from "node:timers/promises";
import { gzipSync } from "node:zlib";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { run } from "../../../src/system/run.ts";
import { forwardPort } from "../../../src/system/service-forward.ts";
import { type ApiRequest, lineOf, notFound, ok, readFrom, refuse } from "../../support/fake-api/requests.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { routes, tlsApi, token } from "../../support/fake-api/tls-api.ts";

const web = { namespace: "apps", name: "web" };
const settings = { apiVersion: "v1", kind: "ConfigMap", metadata: web };

describe.each(routes)("over %s", (route) => {
  test("requests go side by side, with the credential, and start kubectl only as the proxy", async () => {
    const all = Promise.withResolvers<undefined>();
    const { kubectl, seen, starts } = await tlsApi(route, async ({ verb, body }) => {
      if (seen.requests.length === 21) all.resolve(undefined);
      return verb === "apply" ? all.promise.then(() => ok(body)) : undefined;
    });
    await kubectl.read("/version");
    const objects = Array.from({ length: 20 }, (_, index) => ({ ...settings, metadata: { name: `c${index}` } }));
    expect(await kubectl.apply(objects, { dryRun: true })).toEqual(objects);
    expect(new Set(seen.requests.map(({ headers }) => headers.authorization))).toEqual(new Set([`Bearer ${token}`]));
    expect(seen.requests.at(-1)?.url).toMatch(/^\/api\/v1\/namespaces\/own\/configmaps\/c\d+\?dryRun=All/);
    expect(starts().map(([, verb]) => verb)).toEqual(route === "kubectl proxy" ? ["proxy"] : []);
    if (route !== "HTTP/1.1") expect(seen.sockets).toHaveLength(1);
  });

  test("each write has its method, its field manager and every field of its object", async () => {
    const sent: ApiRequest[] = [];
    const { kubectl } = await tlsApi(route, (request) => {
      sent.push(request);
      return ok({ metadata: { resourceVersion: "7" } });
    });
    const spec = { ingress: [{ from: [{ podSelector: {} }] }], unknown: "é\u2028" };
    const policy = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy", metadata: web, spec };
    await kubectl.apply([policy], { dryRun: false });
    await kubectl.create(policy);
    await kubectl.replace([policy], { dryRun: false });
    await kubectl.patch("pods", web, { spec }, { type: "strategic-merge", subresource: "status" });
    await kubectl.delete("pods", web, { preconditions: { uid: "1" } });
    expect(sent.map((request) => `${lineOf(request)} ${request.query.toString()}`)).toEqual([
      "apply networkpolicies apps/web fieldManager=quorum&fieldValidation=Ignore&force=true",
      "create networkpolicies apps/web fieldManager=kubectl-create&fieldValidation=Strict",
      "get networkpolicies apps/web ",
      "update networkpolicies apps/web fieldManager=kubectl-replace&fieldValidation=Ignore",
      "patch pods apps/web fieldManager=kubectl-patch",
      "delete pods apps/web ",
    ]);
    expect(sent.map(({ body }) => body["spec"])).toEqual([spec, spec, undefined, spec, spec, undefined]);
    expect(sent[3]?.body.metadata["resourceVersion"]).toBe("7");
    expect(sent[4]).toMatchObject({ patchType: "strategic-merge", subresource: "status" });
    expect(sent[5]?.body).toMatchObject({ propagationPolicy: "Background", preconditions: { uid: "1" } });
  });

  test("a list has all its pages, and objects have the sorted keys that stored hashes depend on", async () => {
    const item = (name: string) => ({ metadata: { name, managedFields: [] }, data: { b: "1", a: "2" } });
    const { kubectl } = await tlsApi(route, ({ query }) =>
      ok(query.has("continue") ? { items: [item("b")] } : { metadata: { continue: "next" }, items: [item("a")] }),
    );
    const text = (name: string) =>
      `{"apiVersion":"v1","data":{"a":"2","b":"1"},"kind":"ConfigMap","metadata":{"name":"${name}"}}`;
    expect(JSON.stringify(await kubectl.list("configmaps"))).toBe(`[${text("a")},${text("b")}]`);
  });

  test("a packed response is unpacked, under the path of the server", async () => {
    const {
      settings: own,
      port,
      cert,
    } = await tlsApi(route, () => undefined, {
      gateway: ({ url = "" }, response) =>
        Boolean(response.writeHead(200, { "content-encoding": "gzip" }).end(gzipSync(url))),
    });
    const cluster = { server: `https://127.0.0.1:${port}/k8s/c-1/`, "certificate-authority-data": btoa(cert) };
    const { kubectl } = await tlsApi(route, () => undefined, { cluster });
    expect([await new Kubectl(own).read("/version"), await kubectl.read("/version")]).toEqual([
      "/version",
      "/k8s/c-1/version",
    ]);
  });

  test("a refusal has the server's code, reason and causes", async () => {
    const causes = [{ reason: "FieldValueInvalid", field: "data", message: "no" }];
    const body = { kind: "Status", code: 422, reason: "Invalid", message: "it is invalid", details: { causes } };
    const { kubectl } = await tlsApi(route, () => ({ code: 422, body }));
    await expect(kubectl.create(settings)).rejects.toMatchObject({
      ...{ reason: "Rejected", message: "Error from server (Invalid): it is invalid" },
      status: { code: 422, reason: "Invalid", details: { causes } },
    });
  });

  test("a watch and a log deliver each line as it comes, until their signal", async () => {
    const [events, log] = [new PassThrough({ objectMode: true }), new PassThrough({ objectMode: true })];
    const { kubectl, seen } = await tlsApi(route, ({ verb }) => ({ lines: verb === "watch" ? events : log }));
    const end = new AbortController();
    const watch = kubectl.watch("pods", { namespace: "apps", labels: "app=web" }, end.signal);
    const lines = kubectl.followLog({ ...web, container: "c" }, { timestamps: true }, end.signal);
    for (const type of ["ADDED", "DELETED"]) {
      events.write(JSON.stringify({ type, object: settings }));
      log.write(`${type} é`);
      expect([(await watch.next()).value, (await lines.next()).value]).toEqual([
        { type, object: settings },
        `${type} é`,
      ]);
    }
    const last = Promise.all([watch.next(), lines.next()]);
    end.abort();
    expect((await last).map(({ done }) => done)).toEqual([true, true]);
    expect(seen.requests.map(({ url }) => url)).toEqual([
      "/api/v1/namespaces/apps/pods?labelSelector=app%3Dweb&watch=true",
      "/api/v1/namespaces/apps/pods/web/log?container=c&timestamps=true&follow=true",
    ]);
  });

  test("exec runs in the default container with its whole input, and reports an exit code", async () => {
    const annotations = { "kubectl.kubernetes.io/default-container": "app" };
    const pod = {
      kind: "Pod",
      metadata: { ...web, annotations },
      spec: { containers: [{ name: "proxy" }, { name: "app" }] },
    };
    const { kubectl, starts } = await tlsApi(route, (request) => {
      const { verb, name, query, command, input } = request;
      if (verb !== "exec") return readFrom([pod], request);
      if (name !== "web") return notFound(request);
      return command[0] === "false"
        ? { exitCode: 3, stderr: "connection refused" }
        : ok(`${query.get("container")} ${command.join()} ${input}`);
    });
    const input = randomBytes(100_000).toString("hex");
    expect(await kubectl.exec(web, ["cat", "a&b c"], { input })).toBe(`app cat,a&b c ${input}`);
    await expect(kubectl.exec(web, ["false"])).rejects.toMatchObject({
      name: "ExecError",
      message: "connection refused\ncommand terminated with exit code 3",
    });
    await expect(kubectl.exec({ ...web, name: "gone", container: "app" }, ["true"])).rejects.toMatchObject({
      reason: "NotFound",
    });
    expect(starts().map(([, verb]) => verb)).not.toContain("exec");
  });

  test("a forward to a Service carries large bodies both ways, and ends if the pod refuses", async () => {
    const echo = createServer((request, response) => request.pipe(response));
    await once(echo.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void echo.close());
    const pod = (name: string, status: string) => ({
      ...{ kind: "Pod", metadata: { ...web, name, labels: { app: "web" } } },
      spec: { containers: [{ ports: [{ name: "http", containerPort: 8080 }] }] },
      status: { phase: "Running", conditions: [{ type: "Ready", status }] },
    });
    const service = {
      kind: "Service",
      metadata: web,
      spec: { selector: { app: "web" }, ports: [{ port: 80, targetPort: "http" }] },
    };
    const { kubectl } = await tlsApi(route, (request) => {
      const isServed = request.name === "ready" && request.query.get("ports") === "8080";
      const { port } = echo.address() as AddressInfo;
      return readFrom([service, pod("starting", "False"), pod("ready", "True")], request) ?? (isServed ? { port } : {});
    });
    using forward = await forwardPort(kubectl, { namespace: "apps", service: "web", port: 80 });
    const body = randomBytes(4_000_000).toString("hex");
    const post = async (port: number) => (await fetch(`http://127.0.0.1:${port}`, { method: "POST", body })).text();
    expect((await Promise.all([post(forward.port), post(forward.port)])).map((text) => text === body)).toEqual([
      true,
      true,
    ]);
    expect(forward.hasEnded()).toBe(false);
    using closed = await kubectl.forward({ ...web, name: "ready" }, 1);
    await expect(post(closed.port)).rejects.toThrow();
    expect(closed.hasEnded()).toBe(true);
  });

  test("kubectl takes over an exec where a gateway has no WebSockets", async () => {
    const { kubectl, starts } = await tlsApi(route, () => refuse("BadRequest", "Upgrade request required"), {
      hasWebSockets: false,
    });
    await expect(kubectl.exec({ ...web, container: "c" }, ["true"])).rejects.toMatchObject({ reason: "BadRequest" });
    expect(starts().at(-1)?.slice(1).join(" ")).toBe("exec web -n apps -c c -- true");
  });

  test("a process ends after its last request, and leaves no proxy and no socket", async () => {
    const { settings: own, starts } = await tlsApi(route, () => undefined);
    const client = new URL("../../../src/system/kubectl.ts", import.meta.url).href;
    const script = `const { KubectlClient } = await import("${client}");
console.log(await new KubectlClient(${JSON.stringify(own)}).read("/version"));`;
    expect(await run(process.execPath, ["--input-type=module", "-e", script])).toContain("v1.37.0");
    for (const [id, , socket = ""] of starts()) {
      expect(existsSync(dirname(socket.replace("--unix-socket=", "")))).toBe(false);
      await expect.poll(() => spawnSync("sh", ["-c", `kill -0 ${id}`]).status, { timeout: hangMillis }).not.toBe(0);
    }
  });
});

test("only this user can reach the socket of the proxy, which starts again after its end", async () => {
  const { kubectl, starts } = await tlsApi("kubectl proxy", () => undefined);
  await kubectl.read("/version");
  const [[id, , socket = ""] = []] = starts();
  expect(statSync(dirname(socket.replace("--unix-socket=", ""))).mode & 0o777).toBe(0o700);
  process.kill(Number(id), "SIGINT");
  expect(await kubectl.read("/version")).toContain("v1.37.0");
});

test("on Windows, the proxy only serves requests that know its random path", async () => {
  const { kubectl, starts } = await tlsApi("kubectl proxy", () => undefined);
  const platform = vi.spyOn(process, "platform", "get").mockReturnValue("win32");
  onTestFinished(() => platform.mockRestore());
  expect(await kubectl.read("/version")).toContain("v1.37.0");
  const [[, , ...flags] = []] = starts();
  expect(flags.slice(0, 2)).toEqual(["--port=0", expect.stringMatching(/^--api-prefix=\/[0-9a-f]{32}\/$/)]);
});

test("a watch is not reset in the turn of its event, in which Node 20 would free the stream that it is parsing", async () => {
  const events = new PassThrough({ objectMode: true });
  const { kubectl } = await tlsApi("HTTP/2", ({ verb }) => (verb === "watch" ? { lines: events } : undefined));
  const connect = vi.spyOn(http2, "connect");
  await kubectl.read("/version");
  const request = vi.spyOn(connect.mock.results[0]?.value as http2.ClientHttp2Session, "request");
  connect.mockRestore();
  const watch = kubectl.watch("pods", {}, new AbortController().signal);
  events.write(JSON.stringify({ type: "ADDED", object: settings }));
  await watch.next();
  const stream = request.mock.results[0]?.value as http2.ClientHttp2Stream;
  const nextTurn = setImmediate().then(() => stream.destroyed);
  await watch.return(undefined);
  expect(await nextTurn).toBe(false);
  await expect.poll(() => stream.destroyed, { timeout: hangMillis }).toBe(true);
});
