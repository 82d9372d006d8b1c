import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { fakeProgram } from "../../support/fake-program.ts";
import { FakeRegistry } from "../../support/fake-registry.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { Response } from "../../support/stored-cluster.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const registry = await FakeRegistry.start();
afterAll(() => registry.stop());

const app = {
  "node_modules/quorum/package.json": "{}",
  "Pulumi.dev.yaml": {},
  Dockerfile: 'FROM node:24\nUSER 1000\nCMD ["node", "web.js"]\n',
  "compose.yaml": `services:
  web: { build: ., ports: ["8080:3000"], environment: { PGHOST: db } }
  worker: { build: ., command: node worker.js, environment: { PGHOST: db } }
  db: { image: "postgres:18", environment: { POSTGRES_PASSWORD: example }, volumes: ["data:/var/lib/postgresql"] }
volumes: { data: {} }
`,
};
const description = (size = "2 4007000 41100000"): Response => ({
  code: 0,
  text: `quorum-operation\nsize ${size}\nmachine x86_64\naddress 203.0.113.11\nkey ssh-ed25519 AAAAC3NzaC1lZDI1NTE5\n`,
});

async function create(described: Response) {
  const scripts = await fakeSsh((_, script) => {
    if (script === "") return { code: 0, text: "user debian\nhostname 203.0.113.11\nport 22\n" };
    return script.includes("uname -m") ? described : undefined;
  });
  const object = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cert-manager" } };
  fakeProgram("helm", `cat >/dev/null; echo '${JSON.stringify(object)}'`);
  const { root: module } = temporaryWorkspace({
    "deploy/charts/cert-manager/Chart.yaml": "name: cert-manager\nversion: 1.0.0\n",
  });
  fakeProgram("go", `echo '${JSON.stringify({ Dir: module })}'`);
  fakeProgram("docker", "exit 1");
  // This server is no proxy, so no public registry is asked.
  const offline = { HTTPS_PROXY: `http://${registry.host}`, https_proxy: `http://${registry.host}` };
  const run = await runInClone("new prod --from . --host debian@203.0.113.11 --domain shop.example.com", app, offline);
  return { ...run, scripts, file: join(run.root, "Pulumi.prod.yaml") };
}

test("a Compose app and one server become a stack file", async () => {
  const { code, text, file, scripts } = await create(description());
  expect(readFileSync(file, "utf8")).toMatchInlineSnapshot(`
    "# yaml-language-server: $schema=./node_modules/quorum/stack.schema.json
    config:
      quorum:edition: 4
      quorum:controlPlane:
        mode: kubeadm
        install: true
        kubernetesVersion: 1.37.2
        clusterName: shop-prod
        ssh: { user: debian, agent: true }
        network: { plugin: wireguard }
        hosts:
          server-1:
            address: 203.0.113.11
            hostKey: ssh-ed25519 AAAAC3NzaC1lZDI1NTE5
            architecture: amd64
            cpus: 2
            memoryMiB: 3913
            diskGiB: 39
      quorum:ingress:
        controller: traefik
        expose: { hostPorts: true }
        acme: {}
      quorum:images:
        builds: { web: { context: "." } }
        digests: allowed
      quorum:services:
        # TODO: unlike in Docker, it cannot connect to the internet;
        #   if it needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443 }]
        web:
          image: web
          port: 3000
          env: { PGHOST: db }
          user: "1000"
          resources: { memoryMiB: 128, memoryLimitMiB: 4096 }
          calls: [db]
          ingress: { hostname: shop.example.com, tls: { issuer: letsencrypt } }
        # TODO: unlike in Docker, it cannot connect to the internet;
        #   if it needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443 }]
        # TODO: no port is known; if it listens: set port, and expose or the calls of its clients;
        #   if it runs once and ends: move it to quorum:jobs
        worker:
          image: web
          args: [node, worker.js]
          env: { PGHOST: db }
          user: "1000"
          resources: { memoryMiB: 128, memoryLimitMiB: 4096 }
          calls: [web, db]
        # TODO: the value of POSTGRES_PASSWORD is committed, so it is no secret;
        #   replace a placeholder with: npx quorum secret set
        db:
          image: postgres:18
          secrets: { env: { POSTGRES_PASSWORD: { secure: unset } } }
          volumes: { data: { mountPath: /var/lib/postgresql, storageGiB: 10 } }
      quorum:monitoring:
        prometheus: { storageGiB: 5 }
        alertmanager: { unattended: true }
        loki: { enabled: false }
        victoriaLogs: { enabled: true, storageGiB: 5 }
        zipkin: { enabled: false }
        grafana: { enabled: false }
        dashboards: { enabled: true }
      quorum:policy: { exceptions: [{ rule: backups, object: "*", reason: backups are not set up yet }] }
    "
  `);
  expect(text).toMatch(/^create the DNS record: shop.example.com A 203.0.113.11\n[^]*1\. backups.*\n.*2\. a receiver/m);
  expect(scripts.at(-1)).toContain("for port in 80 443");
  expect(code, text).toBe(0);
});

test.each<[string, Response, string]>([
  ["a refused key", { code: 255, text: "Permission denied (publickey).\n" }, "to your agent with ssh-add"],
  [
    "a password for sudo",
    { code: 1, text: "sudo: a password is required\n" },
    "let debian use sudo without a password",
  ],
  ["too little memory", description("2 1000000 41100000"), "memoryMiB is 976, but"],
])("%s leaves no stack file", async (_, response, message) => {
  const { code, text, file } = await create(response);
  expect(text).toContain(message);
  expect([code, existsSync(file)]).toEqual([1, false]);
});
