import { describe, expect, it } from "vitest";
import type { KubeObject } from "../../src/engine/runtime/objects.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

const sectionsOf = (services: object, more: Sections = {}): Sections => ({
  images: { registry: "registry.example.com/team", digests: "allowed", trusted: ["docker.io", "ghcr.io"] },
  services: services as Sections[string],
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  ...more,
});

/* eslint-disable @typescript-eslint/no-explicit-any -- objects of many kinds */
/** The objects of a stack with these services, by kind and name. */
async function objects(services: object, more: Sections = {}): Promise<Record<string, any>> {
  const made = objectsOf(await runProgram(sectionsOf(services, more)));
  return Object.fromEntries(made.map((object: KubeObject) => [`${object.kind}/${object.metadata.name}`, object]));
}
const podOf = (object: any) => object.spec.template.spec;
const refusal = (services: object) =>
  runProgram(sectionsOf(services)).then(
    () => "",
    (error: unknown) => (error as Error).message,
  );

const image = "ghcr.io/example/api:1.0.0";

describe("an arbitrary app", () => {
  it("needs only an image", async () => {
    const made = await objects({ worker: { image } });
    const pod = podOf(made["Deployment/worker"]);
    expect(made["Deployment/worker"].spec.replicas).toBe(1);
    expect(made["Service/worker"]).toBeUndefined();
    expect(made["Deployment/worker"].metadata.labels).not.toHaveProperty("instancetype");
    const [container] = pod.containers;
    for (const field of ["ports", "readinessProbe", "livenessProbe", "startupProbe", "lifecycle"])
      expect(container).not.toHaveProperty(field);
    expect(container.securityContext.readOnlyRootFilesystem).toBe(false);
    expect(container.env).toEqual([
      { name: "HOME", value: "/tmp" },
      { name: "USER", value: "worker" },
    ]);
    expect(container.resources).toMatchObject({ requests: { memory: "128Mi" }, limits: { memory: "1Gi" } });
  });

  it("can write to directories of group root, and starts even if its binary has a file capability", async () => {
    const made = await objects({ site: { image, port: 80 }, own: { image, port: 8080, user: 1000 } });
    const site = podOf(made["Deployment/site"]);
    expect(site.securityContext).toMatchObject({ runAsUser: 10_001, runAsGroup: 10_001, supplementalGroups: [0] });
    expect(site.containers[0].securityContext.capabilities).toEqual({ drop: ["ALL"], add: ["NET_BIND_SERVICE"] });
    const own = podOf(made["Deployment/own"]);
    expect(own.securityContext).not.toHaveProperty("supplementalGroups");
    expect(own.containers[0].securityContext.capabilities).toEqual({ drop: ["ALL"] });
  });

  it("has a home directory that matches its mounts", async () => {
    const volume = (mountPath: string) => ({ volumes: { data: { mountPath, storageGiB: 1 } } });
    const made = await objects({
      models: { image, ...volume("/root/.ollama") },
      flows: { image, ...volume("/home/node/.n8n") },
      sync: { image, secrets: { files: { "/root/.aws/credentials": "a" } } },
      other: { image, ...volume("/home/app/uploads") },
      known: { image, user: 1000, ...volume("/home/node/.n8n") },
    });
    const container = (name: string) => podOf(made[`Deployment/${name}`]).containers[0];
    const home = (name: string) => container(name).env.find((one: any) => one.name === "HOME")?.value;
    expect(["models", "flows", "sync", "other", "known"].map(home)).toEqual([
      "/root",
      "/home/node",
      "/root",
      "/tmp",
      undefined,
    ]);
    expect(container("models").volumeMounts).toContainEqual({ name: "writable", mountPath: "/root", subPath: "root" });
    expect(container("flows").volumeMounts).toHaveLength(2);
  });

  it("sets its command, arguments and environment sources", async () => {
    const made = await objects(
      {
        api: {
          image,
          port: 3000,
          command: ["gunicorn"],
          args: ["--workers", "4"],
          env: {
            WORKERS: 4,
            DEBUG: true,
            "discovery.type": "single-node",
            DATABASE_URL: "postgres://shop:$(DB_PASSWORD)@db/shop",
            HOST_IP: { valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
          },
          envFrom: [{ secretRef: { name: "shop" } }],
          secrets: { generated: { DB_PASSWORD: "db/password" } },
        },
      },
      { security: { generatedSecrets: { db: {} } } },
    );
    const [container] = podOf(made["Deployment/api"]).containers;
    expect(container).toMatchObject({
      command: ["gunicorn"],
      args: ["--workers", "4"],
      envFrom: [{ secretRef: { name: "shop" } }],
      readinessProbe: { tcpSocket: { port: "portapi" } },
    });
    const names = container.env.map(({ name }: { name: string }) => name);
    expect(names.indexOf("DB_PASSWORD")).toBeLessThan(names.indexOf("DATABASE_URL"));
    expect(container.env).toEqual(
      expect.arrayContaining([
        { name: "PORT", value: "3000" },
        { name: "WORKERS", value: "4" },
        { name: "DEBUG", value: "true" },
        { name: "HOST_IP", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } },
      ]),
    );
  });

  it("accepts the declared callers at each of its ports", async () => {
    const made = await objects({
      broker: { image, kind: "StatefulSet", replicas: 3, ports: { amqp: 5672, syslog: "514/UDP" } },
      caller: { image, calls: ["broker"] },
    });
    expect(made["Service/broker"].spec.ports).toEqual([
      { name: "amqp", protocol: "TCP", port: 5672, targetPort: "amqp" },
      { name: "syslog", protocol: "UDP", port: 514, targetPort: "syslog" },
    ]);
    const { ingress } = made["NetworkPolicy/service-broker"].spec;
    expect(ingress.map(({ ports }: any) => ports)).toEqual([
      undefined,
      [{ port: 514, protocol: "UDP" }],
      [{ port: 5672, protocol: "TCP" }],
    ]);
    const [container] = podOf(made["StatefulSet/broker"]).containers;
    expect(container.env[0]).toEqual({ name: "POD_NAME", valueFrom: { fieldRef: { fieldPath: "metadata.name" } } });
  });

  it("gets the port, user and directories that its known image needs", async () => {
    const volumes = { data: { mountPath: "/var/lib/postgresql", storageGiB: 10 } };
    const made = await objects({
      site: { image: "docker.io/library/nginx:1.29" },
      db: { image: "docker.io/library/postgres:18", volumes },
    });
    const site = podOf(made["Deployment/site"]);
    expect(site.securityContext).toMatchObject({ runAsUser: 101, runAsGroup: 101, sysctls: [{ value: "80" }] });
    expect(site.containers[0].volumeMounts).toEqual(
      expect.arrayContaining([
        { name: "writable", mountPath: "/var/cache/nginx", subPath: "var/cache/nginx" },
        { name: "writable", mountPath: "/run", subPath: "run" },
      ]),
    );
    const db = made["Deployment/db"];
    expect(db.spec).toMatchObject({ replicas: 1, strategy: { type: "Recreate" } });
    expect(podOf(db).securityContext).toMatchObject({ runAsUser: 999, fsGroup: 999 });
    expect(podOf(db).containers[0].ports).toEqual([{ name: "portapi", containerPort: 5432, protocol: "TCP" }]);
    expect(podOf(db).containers[0].volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual([
      "/tmp",
      "/var/run/postgresql",
      "/var/lib/postgresql",
    ]);
  });

  it("mounts external volumes, and shares a ReadWriteMany volume", async () => {
    const made = await objects({
      blog: {
        image,
        replicas: 3,
        writable: ["/var/cache"],
        volumes: {
          uploads: { mountPath: "/uploads", storageGiB: 20, accessMode: "ReadWriteMany" },
          memory: { mountPath: "/dev/shm", emptyDir: { medium: "Memory" } },
        },
      },
    });
    expect(made["Deployment/blog"].spec).toMatchObject({ replicas: 3, strategy: { type: "RollingUpdate" } });
    expect(made["PersistentVolumeClaim/blog-uploads"].spec.accessModes).toEqual(["ReadWriteMany"]);
    const pod = podOf(made["Deployment/blog"]);
    expect(pod.volumes).toContainEqual({ name: "volume-memory", emptyDir: { medium: "Memory" } });
    expect(pod.containers[0].securityContext.readOnlyRootFilesystem).toBe(true);
  });

  it("is scraped at the configured port and path", async () => {
    const { monitoring, ...base } = runnableSections("dev");
    const services = { orders: { image: "app", port: 8080, scrape: { path: "/actuator/prometheus", port: 9001 } } };
    const made = objectsOf(await runProgram({ ...base, monitoring: monitoring ?? {}, services, jobs: {} }));
    const config = JSON.stringify(made.filter(({ kind }) => kind === "ConfigMap"));
    expect(config).toMatch(/regex: orders;\(\.\+\)[^]*replacement: \$1:9001[^]*replacement: \/actuator\/prometheus/);
    const policy = made.find(({ metadata }) => metadata.name === "service-orders");
    expect(JSON.stringify(policy)).toContain('"port":9001');
  });
});

describe("a service", () => {
  it("mounts single files into the image's directories, and others as a separate directory", async () => {
    const config = { "/etc/nginx/conf.d/default.conf": "server {}", "a.txt": { file: ".prettierrc.json" } };
    const made = await objects({ site: { image: "docker.io/library/nginx:1.29", config } });
    const { data } = made["ConfigMap/site-config"];
    const key = Object.keys(data).find((one) => one.endsWith("-default.conf"));
    expect(data).toMatchObject({ [key ?? ""]: "server {}", "a.txt": expect.stringContaining("printWidth") });
    const pod = podOf(made["Deployment/site"]);
    expect(pod.containers[0].volumeMounts).toEqual(
      expect.arrayContaining([
        { name: "config-files", mountPath: "/etc/nginx/conf.d/default.conf", subPath: key, readOnly: true },
        { name: "config", mountPath: "/etc/site", readOnly: true },
      ]),
    );
    expect(pod.volumes).toContainEqual({
      name: "config",
      configMap: { name: "site-config", items: [{ key: "a.txt", path: "a.txt" }] },
    });
  });

  it("accepts labels, annotations, a rollout strategy and load balancer settings", async () => {
    const made = await objects({
      api: {
        image,
        port: 80,
        labels: { team: "shop", app: "other" },
        annotations: { "example.com/reload": "true" },
        strategy: "Recreate",
        expose: { port: 443, annotations: { "example.com/internal": "true" } },
      },
    });
    const { metadata, spec } = made["Deployment/api"];
    for (const one of [metadata, spec.template.metadata]) {
      expect(one.labels).toMatchObject({ team: "shop", app: "api" });
      expect(one.annotations).toMatchObject({ "example.com/reload": "true" });
    }
    expect(spec.strategy).toEqual({ type: "Recreate" });
    expect(made["Service/api"].metadata.annotations).toMatchObject({ "example.com/internal": "true" });
  });

  it("gets only the declared Kubernetes API permissions", async () => {
    const access = { configmaps: ["get", "update"], leases: ["create"], "widgets.example.com": ["list"] };
    const made = await objects({ operator: { image, access } });
    expect(made["Role/operator"].rules).toEqual([
      { apiGroups: [""], resources: ["configmaps"], verbs: ["get", "update"] },
      { apiGroups: ["coordination.k8s.io"], resources: ["leases"], verbs: ["create"] },
      { apiGroups: ["example.com"], resources: ["widgets"], verbs: ["list"] },
    ]);
    expect(made["RoleBinding/operator"].subjects).toEqual([
      { kind: "ServiceAccount", name: "operator", namespace: "apps" },
    ]);
    expect(podOf(made["Deployment/operator"]).automountServiceAccountToken).toBe(true);
    expect(JSON.stringify(made["NetworkPolicy/service-operator"].spec.egress)).toContain("6443");
  });

  it("runs another service's image with its own command", async () => {
    const made = await objects({
      web: { image, port: 8000, env: { A: "1", B: "2" }, config: { "app.yaml": "x" }, calls: ["db"], replicas: 3 },
      worker: { like: "web", command: ["work"], env: { B: "3" } },
      db: { image, port: 5432 },
    });
    const worker = made["Deployment/worker"];
    expect(worker.spec.replicas).toBe(1);
    expect(made["Service/worker"]).toBeUndefined();
    const [container] = podOf(worker).containers;
    expect(container).toMatchObject({ image, command: ["work"] });
    expect(container.env).toEqual(
      expect.arrayContaining([
        { name: "A", value: "1" },
        { name: "B", value: "3" },
      ]),
    );
    expect(container.volumeMounts.map(({ mountPath }: any) => mountPath)).toContain("/etc/web/app.yaml");
    expect(JSON.stringify(made["NetworkPolicy/service-worker"].spec.egress)).toContain('"app":"db"');
    expect(await refusal({ worker: { like: "wep" } })).toContain(
      'quorum:services.worker.like is "wep", but it must be',
    );
  });
});

it("runs root in a user namespace", async () => {
  const pod = podOf((await objects({ agent: { image, user: "root" } }))["Deployment/agent"]);
  expect(pod).toMatchObject({ hostUsers: false, securityContext: { runAsUser: 0, runAsNonRoot: false } });
});

describe("a job", () => {
  it("accepts the same settings as services", async () => {
    const jobs = {
      dump: {
        schedule: "0 3 * * *",
        image,
        args: ["--all"],
        concurrencyPolicy: "Replace",
        parallelism: 2,
        completions: 4,
        completionMode: "Indexed",
        user: 1000,
        writable: ["/var/cache"],
        config: { "a.txt": "a" },
        secrets: { files: { id_rsa: "key" } },
        volumes: { dumps: { mountPath: "/dumps", storageGiB: 20 } },
        placement: { nodeSelector: { pool: "batch" } },
      },
    };
    const made = await objects({}, { jobs });
    const { concurrencyPolicy, jobTemplate } = made["CronJob/dump"].spec;
    expect(concurrencyPolicy).toBe("Replace");
    expect(jobTemplate.spec).toMatchObject({ parallelism: 2, completions: 4, completionMode: "Indexed" });
    const pod = jobTemplate.spec.template.spec;
    expect(pod).toMatchObject({ nodeSelector: { pool: "batch" }, securityContext: { runAsUser: 1000 } });
    expect(pod.containers[0]).toMatchObject({ args: ["--all"] });
    expect(pod.containers[0].volumeMounts.map(({ mountPath }: any) => mountPath)).toEqual([
      "/tmp",
      "/var/cache",
      "/etc/dump",
      "/etc/dump-secrets",
      "/dumps",
    ]);
    expect(made["PersistentVolumeClaim/dump-dumps"].spec.resources.requests.storage).toBe("20Gi");
  });
});

describe("alternative syntax", () => {
  it("is accepted if unambiguous", async () => {
    const made = await objects({
      broker: { image, ports: [{ name: "amqp", port: 5672 }, 15672], env: ["A=1", { name: "B", value: "2" }] },
    });
    expect(made["Service/broker"].spec.ports.map(({ name, port }: any) => [name, port])).toEqual([
      ["amqp", 5672],
      ["port-15672", 15672],
    ]);
    expect(podOf(made["Deployment/broker"]).containers[0].env).toEqual(
      expect.arrayContaining([
        { name: "A", value: "1" },
        { name: "B", value: "2" },
      ]),
    );
  });

  it("is accepted for resources in Kubernetes' format", async () => {
    const resources = { requests: { cpu: "300m", memory: "1Gi" }, limits: { cpu: 2, memory: "1.5Gi" } };
    const made = await objects({ api: { image, resources } });
    expect(podOf(made["Deployment/api"]).containers[0].resources).toMatchObject({
      requests: { cpu: "300m", memory: "1Gi" },
      limits: { cpu: "2", memory: "1536Mi" },
    });
  });

  it.each([
    [
      { resources: { limits: { "nvidia.com/gpu": 1 } } },
      "resources.limits is not a known key; set resources other than cpu and memory in container: { resources: { limits: … } }",
    ],
    [{ command: "npm start" }, 'command is "npm start", but it must be a list of arguments; write [npm, start]'],
    [{ healthcheck: {} }, "healthcheck is not a known key; write probes, a path such as /healthz or"],
    [{ depends_on: ["db"] }, "depends_on is not a known key; write calls: [db]"],
    [
      { env: { RATE: 1.5 } },
      "env.RATE is a value not shown here, but it must be a string or an integer; put it in quotes",
    ],
    [{ expose: { port: 80 } }, "expose is set, but api has no port for it; set quorum:services.api.port"],
    [{ calls: ["worker"] }, "calls.0 refers to worker, which has no port; set quorum:services.worker.port"],
  ])("is rejected with the correct syntax: %o", async (more, message) => {
    expect(await refusal({ api: { image, ...more }, worker: { image } })).toContain(`quorum:services.api.${message}`);
  });
});
