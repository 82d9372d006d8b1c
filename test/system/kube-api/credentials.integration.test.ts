import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TLSSocket } from "node:tls";
import { describe, expect, test, vi } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { failureOf } from "../../support/failure.ts";
import { refuse } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { ownCertificate } from "../../support/own-certificate.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { routes, tlsApi, token } from "../../support/fake-api/tls-api.ts";

const apiVersion = "client.authentication.k8s.io/v1";
const execOf = (script: string) => ({
  exec: { apiVersion, command: fakeProgram("login", script), interactiveMode: "IfAvailable" },
});

/** A plugin whose n-th run gives the token `token-n`. */
function countingPlugin(status: object = {}) {
  const log = join(temporaryDirectory(), "logins");
  writeFileSync(log, "");
  const credential = JSON.stringify({ apiVersion, kind: "ExecCredential", status: { token: "token-%s", ...status } });
  const user = execOf(`echo $KUBERNETES_EXEC_INFO >>${log}; printf '${credential}' $(wc -l <${log})`);
  return { user, logins: () => readFileSync(log, "utf8").split("\n").filter(Boolean) };
}

const burst = (kubectl: Kubectl) => Promise.all(Array.from({ length: 20 }, () => kubectl.read("/version")));

describe.each(routes)("over %s", (route) => {
  test("a login plugin runs once for all requests of all clients, and for exec", async () => {
    const { user, logins } = countingPlugin();
    const { kubectl, settings } = await tlsApi(route, () => undefined, { user });
    await Promise.all([burst(kubectl), burst(new Kubectl(settings))]);
    await kubectl.exec({ name: "web", container: "c" }, ["true"]);
    expect(logins().map((line) => JSON.parse(line))).toEqual([
      { apiVersion, kind: "ExecCredential", spec: { interactive: false } },
    ]);
  });

  test("it runs again after a refusal, also for a creation", async () => {
    const { user, logins } = countingPlugin();
    const { kubectl, seen } = await tlsApi(
      route,
      () => (seen.requests.at(-1)?.headers.authorization === "Bearer token-1" ? refuse("Unauthorized") : undefined),
      { user },
    );
    await kubectl.create({ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "c" } });
    await burst(kubectl);
    expect(logins()).toHaveLength(2);
  });

  test("it runs again after its credential has expired", async () => {
    const { user, logins } = countingPlugin({ expirationTimestamp: "2020-01-01T00:00:00Z" });
    const { kubectl, seen } = await tlsApi(route, () => undefined, { user });
    await kubectl.read("/version");
    const first = logins().length;
    const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + 60_000);
    await kubectl.read("/version").finally(() => clock.mockRestore());
    expect(logins().length).toBeGreaterThan(first);
    expect(new Set(seen.requests.map(({ headers }) => headers.authorization)).size).toBe(2);
  });

  test("its certificate is that of the connection", async () => {
    const { cert, key } = ownCertificate("me", "/CN=me");
    const file = join(temporaryDirectory(), "credential");
    const status = { clientCertificateData: cert, clientKeyData: key };
    writeFileSync(file, JSON.stringify({ apiVersion, kind: "ExecCredential", status }));
    const names: unknown[] = [];
    const gateway = ({ socket }: { socket: unknown }) =>
      names.push((socket as TLSSocket).getPeerCertificate().subject.CN) < 0;
    await (await tlsApi(route, () => undefined, { user: execOf(`cat ${file}`), gateway })).kubectl.read("/version");
    expect(names).toEqual(["me"]);
  });

  test.each([
    "ModuleNotFoundError: awscli",
    "An error occurred (ResourceNotFoundException)",
    "403 Forbidden",
    "Error from server (NotFound): secrets token not found",
    "dial tcp 127.0.0.1:8000: connection refused",
  ])("a plugin that fails with %s is reported, and no object is absent", async (line) => {
    const { kubectl } = await tlsApi(route, () => undefined, { user: execOf(`echo '${line}' >&2; exit 1`) });
    await expect(kubectl.find("pods", { name: "web" })).rejects.toThrow(`(kubectl get ns must work):\n${line}\n`);
  });

  test("a refused token is one message without it", async () => {
    const { kubectl } = await tlsApi(route, () => refuse("Unauthorized"));
    const failure = await failureOf(() => kubectl.read("/version"));
    expect(failure).toMatch(/^the cluster of context "c" does not accept the credentials[^\n]*$/);
    expect(failure).not.toContain(token);
  });

  test.each([
    [
      "of another CA",
      () => ({ "certificate-authority-data": btoa(ownCertificate("other").cert) }),
      "unknown authority",
    ],
    ["for another name", () => ({ "tls-server-name": "other" }), "not other"],
  ])("a certificate %s gets no request, even if Node is told to accept any", async (_title, cluster, cause) => {
    vi.stubEnv("NODE_TLS_REJECT_UNAUTHORIZED", "0");
    const { kubectl, seen } = await tlsApi(route, () => undefined, { cluster: cluster() });
    const failure = await failureOf(() => kubectl.read("/version")).finally(() => vi.unstubAllEnvs());
    expect(failure).toMatch(new RegExp(`^the certificate of the cluster of context "c" is not accepted \\(.*${cause}`));
    expect(seen.requests).toEqual([]);
  });

  test("the target of a redirect gets no request", async () => {
    const target = await tlsApi(route, () => undefined);
    const headers = { location: `https://127.0.0.1:${target.port}/version?code=secret` };
    const { kubectl } = await tlsApi(route, () => ({ code: 307, headers, body: headers.location }));
    expect(await failureOf(() => kubectl.read("/version"))).toBe(
      "Error from server: status 307; a redirect is not followed, so set its target as the server in the kubeconfig",
    );
    expect(target.seen.sockets).toEqual([]);
  });
});

test("a plugin whose every credential is refused does not ask the user in a loop", async () => {
  const { user, logins } = countingPlugin();
  const { kubectl } = await tlsApi("HTTP/2", () => refuse("Unauthorized"), { user });
  for (let round = 0; round < 3; round++)
    await expect(burst(kubectl)).rejects.toThrow("does not accept the credentials");
  expect(logins()).toHaveLength(2);
});

test("a plugin that is not installed is named with its hint", async () => {
  const user = { exec: { apiVersion, command: "no-such-login", installHint: "brew install no-such-login" } };
  const { kubectl } = await tlsApi("HTTP/2", () => undefined, { user });
  await expect(kubectl.read("/version")).rejects.toThrow(
    ":\nbrew install no-such-login\nthe plugin no-such-login was not found",
  );
});

test("a context that the kubeconfig lacks is one message", async () => {
  const { settings } = await tlsApi("HTTP/2", () => undefined);
  expect(
    await failureOf(() => new Kubectl({ ...settings, access: { ...settings.access, context: "x" } }).read("/")),
  ).toBe('context "x" is not in the kubeconfig; list its contexts with kubectl config get-contexts');
});
