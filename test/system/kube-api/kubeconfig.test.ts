import { delimiter, join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { readContext } from "../../../src/system/kube-api/kubeconfig.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

afterEach(() => void vi.unstubAllEnvs());

const pem = "-----BEGIN CERTIFICATE-----\n";
const server = "https://api.example.com";

function configOf({ cluster = {}, user = { token: "t" } }: { cluster?: object; user?: object }): string {
  return JSON.stringify({
    clusters: [{ name: "c", cluster: { server, "certificate-authority-data": btoa(pem), ...cluster } }],
    users: [{ name: "u", user }],
    contexts: [{ name: "team", context: { cluster: "c", user: "u", namespace: "own" } }],
  });
}

function read(parts: Parameters<typeof configOf>[0]) {
  const { root } = temporaryWorkspace({ config: configOf(parts) });
  return readContext({ kubeconfig: join(root, "config"), context: "team" });
}

test("of merged files the first entry of a name counts, with paths from its own directory", () => {
  const exec = { apiVersion: "v1", command: "./login", provideClusterInfo: false, env: null };
  const { root } = temporaryWorkspace({
    "first/users": JSON.stringify({ "current-context": "team", users: [{ name: "u", user: { exec } }] }),
    "second/config": configOf({ cluster: { "certificate-authority-data": undefined, "certificate-authority": "ca" } }),
    "second/ca": pem,
  });
  vi.stubEnv("KUBECONFIG", ["missing", "first/users", "second/config"].map((name) => join(root, name)).join(delimiter));
  vi.stubEnv("NO_PROXY", "*");
  expect(readContext({})).toMatchObject({
    namespace: "own",
    endpoint: { server, ca: pem, credential: { token: undefined }, plugin: { command: join(root, "first/login") } },
  });
});

test.each<[string, Parameters<typeof configOf>[0]]>([
  ["a token file", { user: { tokenFile: "token" } }],
  ["impersonation", { user: { token: "t", as: "deployer" } }],
  ["an auth-provider", { user: { "auth-provider": { name: "oidc" } } }],
  ["a plugin that wants the cluster", { user: { exec: { command: "login", provideClusterInfo: true } } }],
  ["a token and a plugin", { user: { token: "t", exec: { command: "login" } } }],
  ["no credential", { user: {} }],
  ["a certificate file that is missing", { user: { "client-certificate": "gone", "client-key": "gone" } }],
  ["proxy-url", { cluster: { "proxy-url": "socks5://127.0.0.1:1080" } }],
  ["insecure-skip-tls-verify", { cluster: { "insecure-skip-tls-verify": true } }],
  ["the CAs of the system", { cluster: { "certificate-authority-data": undefined } }],
  ["a token for plain HTTP", { cluster: { server: "http://api.example.com" } }],
  ["a field of a later kubectl", { cluster: { future: "x" } }],
])("%s is left to kubectl, in the context's namespace", (_title, parts) => {
  vi.stubEnv("NO_PROXY", "*");
  expect(read({}).endpoint).toBeDefined();
  expect(read(parts)).toMatchObject({ endpoint: undefined, namespace: "own" });
});

test.each(["http://proxy.example.com:3128", "socks5://proxy.example.com:1080"])(
  "HTTPS_PROXY=%s is never bypassed",
  (proxy) => {
    for (const name of ["NO_PROXY", "no_proxy"]) vi.stubEnv(name, "");
    vi.stubEnv("HTTPS_PROXY", proxy);
    expect(read({})).toMatchObject({ endpoint: undefined, isBehindProxy: true });
  },
);

test("copies of a kubeconfig share a proxy, unless they name files beside them", () => {
  const isShared = (user: object) => read({ user }).key === read({ user }).key;
  expect([isShared({ token: "t", as: "deployer" }), isShared({ tokenFile: "token" })]).toEqual([true, false]);
});
