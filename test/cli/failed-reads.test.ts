import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { refuse } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

const run = installedCopy();
const record = "format: 2\nid: 11111111-1111-4111-8111-111111111111\n";
const stack = {
  controlPlane: { mode: "existing", context: "team" },
  platform: "shared",
  services: { web: { image: `nginx:1.29@sha256:${"a".repeat(64)}`, secrets: { env: { KEY: { secure: "unset" } } } } },
};

const failWith = (stderr: string) =>
  fakeProgram("kubectl", `case "$*" in *"config view"*) echo '{}';; *) cat >&2 <<'END'\n${stderr}\nEND\nexit 1;; esac`);

const login = `ModuleNotFoundError: No module named 'awscli'
Unable to connect to the server: getting credentials: exec: executable aws failed with exit code 1`;
const expired =
  "Unable to connect to the server: tls: failed to verify certificate: x509: certificate has expired or is not yet valid";

type Arrange = () => Promise<Record<string, string>> | undefined;

const inKubectl =
  (stderr: string): Arrange =>
  () =>
    void failWith(stderr);

const behindGateway: Arrange = async () => {
  const gateway = createServer((_, response) => response.writeHead(404).end("404 page not found"));
  await once(gateway.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void gateway.close().closeAllConnections());
  const file = join(temporaryDirectory(), "kubeconfig");
  const clusters = [{ name: "a", cluster: { server: `http://127.0.0.1:${(gateway.address() as AddressInfo).port}` } }];
  writeFileSync(file, JSON.stringify({ clusters, contexts: [{ name: "team", context: { cluster: "a" } }] }));
  failWith("unused");
  return { KUBECONFIG: file };
};

const withoutKey: Arrange = async () => {
  await serveApi(() => refuse("InternalError", "Internal error occurred: failed to decrypt"));
  return {};
};

test.each([
  ["status", "No module named 'awscli'", inKubectl(login)],
  ["inspect", "No module named 'awscli'", inKubectl(login)],
  ["inspect", "no API server is behind that address", behindGateway],
  ["up", "control-plane renew", inKubectl(expired)],
  ["up", "failed to decrypt", withoutKey],
])("%s fails with '%s', advises no repair of what is intact, and keeps the record", async (command, cause, arrange) => {
  const env = await arrange();
  const files = { "Pulumi.shop.yaml": stack, "cluster.shop.yaml": record };
  const { code, text, root } = await run(`${command} --stack shop`, files, env);
  expect(text).toContain(cause);
  expect(text).not.toMatch(/quorum inspect|secret set|another cluster/);
  expect(code).not.toBe(0);
  expect(readFileSync(join(root, "cluster.shop.yaml"), "utf8")).toBe(record);
});

test.each(["up", "credentials revoke deploy"])(
  "%s does not take a server that refuses the login for a new one",
  async (command) => {
    failWith("unused");
    fakeProgram("ssh", "echo 'Permission denied (publickey).' >&2; exit 255");
    const controlPlane = {
      mode: "kubeadm",
      clusterName: "shop",
      kubernetesVersion: "1.37.2",
      ssh: { agent: true },
      hosts: { a: { address: "192.0.2.1" } },
    };
    const files = {
      "Pulumi.shop.yaml": { controlPlane, services: stack.services, monitoring: { prometheus: { enabled: false } } },
    };
    const { code, text } = await run(`${command} --stack shop`, files, { SSH_AUTH_SOCK: "/dev/null" });
    expect(text).toContain("cannot be read from its hosts");
    expect(text).not.toMatch(/not deployed|secret set/);
    expect(code).not.toBe(0);
  },
);

test.each(["status", "history", "up"])("%s names the renewal of a server's expired certificate", async (command) => {
  failWith(expired);
  fakeProgram("ssh", "echo 'Permission denied (publickey).' >&2; exit 255");
  const controlPlane = {
    ...{ mode: "kubeadm", clusterName: "shop", kubernetesVersion: "1.37.2", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.1" } },
  };
  const { code, text } = await run(`${command} --stack shop`, {
    "Pulumi.shop.yaml": { controlPlane, services: stack.services, monitoring: { prometheus: { enabled: false } } },
    ".quorum/shop.kubeconfig": "{}",
  });
  expect(text).toMatch(/has expired.*npx quorum control-plane renew --stack shop/);
  expect(code).not.toBe(0);
});
