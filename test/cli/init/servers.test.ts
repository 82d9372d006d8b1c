import { Resolver } from "node:dns/promises";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { parse } from "yaml";
import { mapOf, mapValues, valueAt } from "../../../src/plan/util/index.ts";
import { operatorKinds } from "../../support/fake-api/client.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import type { Response, StoredObject } from "../../support/stored-cluster.ts";
import { app, create, description, offline, registry, runInClone } from "./on-server.ts";

test("a Compose app and one server become a stack file", async () => {
  const { code, text, file, scripts } = await create(description());
  expect(readFileSync(file, "utf8")).toMatchInlineSnapshot(`
    "# yaml-language-server: $schema=./node_modules/quorum/stack.schema.json
    # TODO: unlike in Docker, web, worker cannot connect to the internet;
    #   add to each that needs to: outbound: [{ subnet: 0.0.0.0/0, port: 443, reason: it calls other sites }]
    config:
      quorum:edition: 6
      quorum:controlPlane:
        mode: kubeadm
        install: true
        securityUpdates: true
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
        # TODO: the files that it writes are lost with its pod, at each release;
        #   for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }
        web:
          image: web
          port: 3000
          env: { PGHOST: db }
          user: "1000"
          resources: { requests: { memory: 128Mi }, limits: { memory: 1536Mi } }
          calls: [db]
          ingress: { hostname: shop.example.com, tls: { issuer: letsencrypt } }
        # TODO: no port is known; if it listens: set port, and expose or the calls of its clients;
        #   if it runs once and ends: move it to quorum:jobs
        # TODO: the files that it writes are lost with its pod, at each release;
        #   for uploads or SQLite, add: volumes: { data: { mountPath: DIRECTORY, storageGiB: 10 } }
        worker:
          image: web
          args: [node, worker.js]
          env: { PGHOST: db }
          user: "1000"
          resources: { requests: { memory: 128Mi }, limits: { memory: 1536Mi } }
          calls: [web, db]
        # TODO: the value of POSTGRES_PASSWORD is committed, so it is no secret;
        #   replace it, and its copies in clients, in one step: npx quorum secret set --env-file FILE
        db:
          image: postgres:18
          secrets: { env: { POSTGRES_PASSWORD: { secure: unset } } }
          volumes:
            data: { mountPath: /var/lib/postgresql, storageGiB: 10 }
            shm: { mountPath: /dev/shm, emptyDir: { medium: Memory } }
      quorum:monitoring:
        alertmanager: { unattended: true }
        loki: { enabled: false }
        victoriaLogs: { enabled: true, storageGiB: 5 }
        zipkin: { enabled: false }
        grafana: { enabled: false }
        dashboards:
          enabled: true
          # To publish them, add a DNS record and these lines;
          #   then run npx quorum secret set monitoring.dashboards.ingress.basicAuth.admin
          # ingress:
          #   hostname: dashboards.shop.example.com
          #   tls: { issuer: letsencrypt }
          #   basicAuth: { admin: { secure: unset } }
      quorum:policy:
        exceptions:
          - { rule: pinned-images, object: Deployment apps/db, reason: the app was imported like this }
          - { rule: backups, object: quorum:controlPlane.etcd.backup, reason: backups are not set up yet }
          - { rule: backups, object: quorum:services.*.volumes, reason: backups are not set up yet }
    "
  `);
  expect(text).toMatch(/^create the DNS record: shop.example.com A 203.0.113.11\n[^]*1\. backups.*\n.*2\. a receiver/m);
  expect(scripts.at(-1)).toContain("for port in 80 443");
  expect(text).not.toContain("is not checked");
  expect(code, text).toBe(0);
  const policy = await runInClone(
    "policy --stack prod",
    { ...app, ".dockerignore": ".quorum\n", "Pulumi.prod.yaml": readFileSync(file, "utf8") },
    offline,
  );
  expect(policy.code, policy.text).toBe(0);
  const published = readFileSync(file, "utf8").replaceAll(/# (?=ingress:| {2}(hostname|tls|basicAuth):)/g, "");
  const shown = await runInClone("config --stack prod", { ...app, "Pulumi.prod.yaml": published }, offline);
  expect([shown.code, shown.text]).toEqual([0, expect.stringContaining("dashboards.shop.example.com")]);
});

test("memory limits fit the server, unless Compose sets them or the service needs more", async () => {
  const compose = `services:
  web: { build: ., ports: ["8080:3000"] }
  given: { build: ., command: node a.js, mem_limit: 8g }
  heap: { build: ., command: node --max-old-space-size=2048 a.js }
  search: { image: "elasticsearch:9.1.0" }
`;
  const { file } = await create(description(), { ...app, "compose.yaml": compose });
  const text = readFileSync(file, "utf8");
  const limits = mapValues(mapOf(parse(text).config["quorum:services"]), (service) =>
    valueAt(service, ["resources", "limits", "memory"]),
  );
  expect(limits).toEqual({ web: "1536Mi", given: "8Gi", heap: "3Gi", search: "2Gi" });
  expect(text.match(/(?<=TODO: its memory limit is )\d+(?= MiB, but the server has 1536 MiB)/g)?.sort()).toEqual([
    "2048",
    "3072",
    "8192",
  ]);
  const large = await create(description("8 32000000 41100000"));
  expect(readFileSync(large.file, "utf8")).toContain("limits: { memory: 4Gi }");
});

test.each<[string, Response, string]>([
  ["a refused key", { code: 255, text: "Permission denied (publickey).\n" }, "to your agent with ssh-add"],
  [
    "a password for sudo",
    { code: 1, text: "sudo: a password is required\n" },
    "let debian use sudo without a password",
  ],
  ["too little memory", description("2 1000000 41100000"), "memoryMiB is 976, but"],
  ["a small disk", description("2 4007000 7000000"), "; use a larger server\n"],
])("%s leaves no stack file", async (_, response, message) => {
  const { code, text, file } = await create(response);
  expect(text).toContain(message);
  expect([code, existsSync(file)]).toEqual([1, false]);
});

test("the file deploys before its DNS record exists, and a colleague works from new clones", async () => {
  let holdsAtIngress: number | undefined;
  const { cluster } = await fakeKubectl((request, { respond }) => {
    const { verb, resource, dryRun } = request;
    if (verb !== "apply" || dryRun) return undefined;
    if (resource === "ingresses") holdsAtIngress ??= holds().length;
    const response = respond(request);
    const status = { conditions: [{ type: "Available", status: "True" }] };
    if (resource === "apiservices") cluster.put({ ...(response.body as StoredObject), status });
    return response;
  });
  cluster.kinds.push(...operatorKinds.filter(({ apiVersion }) => apiVersion.includes("cert-manager.io/")));
  const holds = (): StoredObject[] => cluster.objects.filter(({ metadata }) => metadata.name === "quorum-acme-hold");
  const image = `${registry.host}/shop:1@${registry.image("shop", "1", ["shop"])}`;
  const compose = `services: { web: { image: "${image}", user: "1000", ports: ["80:3000"], environment: { API_TOKEN: "\${TOKEN}" } } }`;
  const { file, root, text } = await create(description("4 8100000 82000000"), {
    "compose.yaml": compose,
    ".env": "TOKEN=only-the-owner-has-this\n",
  });
  using resolve4 = vi.spyOn(Resolver.prototype, "resolve4");
  using _resolve6 = vi.spyOn(Resolver.prototype, "resolve6").mockResolvedValue([]);
  const committed = { "Pulumi.prod.yaml": readFileSync(file, "utf8") };
  const run = (line: string, records = ["203.0.113.11"], own = {}) => {
    resolve4.mockResolvedValue(records);
    return runInClone(line, { ...committed, ...own }, offline);
  };

  const secrets = ".quorum/secrets.prod.yaml";
  const first = await run("up --timeout 5", ["203.0.113.11", "198.51.100.7"], {
    [secrets]: readFileSync(join(root, secrets), "utf8"),
  });
  expect(first.code, text + first.text).toBe(0);
  expect(first.text).toContain("points to 198.51.100.7; set the DNS record: shop.example.com A 203.0.113.11");
  expect(holdsAtIngress).toBe(2);

  const status = await run("status");
  expect(existsSync(join(status.root, ".quorum/prod.kubeconfig")), status.text).toBe(true);
  expect(status.text).toContain("release 1");
  const conditions = [{ type: "Ready", status: "True" }];
  cluster.put({
    kind: "Certificate",
    metadata: { name: "web" },
    spec: { dnsNames: ["shop.example.com"] },
    status: { conditions },
  });
  const scripts = await fakeSsh();
  const second = await run("up --timeout 5");
  expect(second.code, second.text).toBe(0);
  expect(holds()).toEqual([]);
  expect(scripts.filter((script) => script.includes("quorum-reached"))).toHaveLength(1);

  await fakeSsh(() => ({ code: 255, text: "Permission denied (publickey).\n" }));
  expect((await run("logs web")).text).toMatch(/cannot be read from its hosts: .*Permission denied.*ssh-add/);
});

test("without cert-manager's chart, the rest of the stack is still checked", async () => {
  const large = app["compose.yaml"].replace("worker: {", "worker: { mem_reservation: 6g, mem_limit: 6g,");
  const { text, file } = await create(description(), { ...app, "compose.yaml": large }, false);
  expect(readFileSync(file, "utf8")).toContain("{ rule: backups, object: quorum:services.*.volumes,");
  expect(readFileSync(file, "utf8")).not.toContain('"*"');
  expect(text).toContain("checked without its charts");
  expect(text).toContain("the size of stack prod");
});
