import { beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { runProgram } from "../support/run-program.ts";
import type { Recording } from "../support/recorder.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

function run(
  stack: "dev" | "prod",
  preview: boolean,
  sections: Sections = runnableSections(stack),
): Promise<Recording> {
  return runProgram(sections, { stack, preview });
}

describe.each(["dev", "prod"] as const)("the stack %s", (stack) => {
  let up: Recording;
  let preview: Recording;
  beforeAll(async () => {
    up = await run(stack, false);
    preview = await run(stack, true);
  });

  it("has the same resources in a preview and in up", () => {
    expect(preview.names().sort()).toEqual(up.names().sort());
  });

  const objects = () => up.resources.filter((resource) => resource.type.startsWith("kubernetes:"));

  it("labels every object", () => {
    for (const { inputs } of objects()) {
      expect(inputs["metadata"]).toMatchObject({
        labels: { "app.kubernetes.io/managed-by": "quorum", "quorum.dev/stack": stack },
      });
    }
  });

  it("creates every object through the cluster's provider, with an explicit name", () => {
    const provider = up.get("cluster", "pulumi:providers:kubernetes");
    for (const one of objects()) {
      expect(one.provider).toBe(`${provider.urn}::id-cluster`);
      expect(one.inputs["metadata"]).toHaveProperty("name");
    }
    expect(provider.inputs).toMatchObject({
      enableConfigMapMutable: "true",
      enableSecretMutable: "true",
      enableServerSideApply: "true",
      enablePatchForce: "true",
      clusterIdentifier: `quorum-${stack}`,
      kubeconfig: "output of control-plane-kubeconfig",
    });
    expect(provider.secretPaths).toContainEqual(["kubeconfig"]);
  });

  it("enforces Pod Security restricted in every namespace, except for the volume provisioner and node agents", () => {
    const levels = up.ofType(":Namespace").map(({ inputs }) => {
      const { name, labels } = inputs["metadata"] as { name: string; labels: Record<string, string> };
      return [name, labels["pod-security.kubernetes.io/enforce"]];
    });
    expect(Object.fromEntries(levels)).toEqual({
      apps: "restricted",
      monitoring: "restricted",
      "monitoring-agents": "privileged",
      ...(stack === "dev" && { "cluster-ui": "restricted" }),
      "local-path-storage": "privileged",
    });
  });

  it("pulls every image by tag from the configured source, and its own by digest", () => {
    const images = [...JSON.stringify(objects().map((one) => one.inputs)).matchAll(/"image":"([^"]+)"/g)].map(
      ([, image]) => image ?? "",
    );
    expect(images.length).toBeGreaterThan(3);
    for (const image of images) {
      expect(image).toMatch(/^[^/]+\/.+:[^:]+$/);
      if (stack === "dev") expect(image).toMatch(/^localhost:5000\//);
      if (image.includes("/quorum/")) expect(image).toMatch(/@sha256:[0-9a-f]{64}$/);
    }
  });

  it("creates the StorageClass before its users", () => {
    const needs = up.get("prometheus-server").dependencies;
    expect(needs).toContain(up.get("local-path-class").urn);
  });
});

describe("the outputs", () => {
  it("of dev are the sample's addresses", async () => {
    const { outputs } = await run("dev", false);
    expect(outputs).toEqual({
      urls: {
        app: "http://localhost:9376",
        dashboards: "http://localhost:3001",
        prometheus: "http://localhost:9090",
        alertmanager: "http://localhost:9093",
        grafana: "http://localhost:3000",
        victoriaLogs: "http://localhost:9428/select/vmui/",
        zipkin: "http://localhost:9411",
        headlamp: "http://localhost:4466",
      },
      portForward: { loki: "kubectl --kubeconfig .quorum/dev.kubeconfig port-forward -n monitoring service/loki 3100" },
      image: `localhost:5000/quorum/app:dev@sha256:${"a".repeat(64)}`,
      images: { app: `localhost:5000/quorum/app:dev@sha256:${"a".repeat(64)}` },
      controlPlane: {
        mode: "kubeadm",
        endpoint: "10.210.0.11:6443",
        members: ["local-1"],
        quorum: 1,
        tolerance: 0,
        warnings: [],
      },
      skipped: [],
    });
  });

  it.each([[["web", "shop"]], [[]]])("name the user's builds %j, and never quorum's own image", async (names) => {
    const sections = runnableSections("dev");
    const builds = {
      ...Object.fromEntries(names.map((name) => [name, { context: "app" }])),
      "quorum-dashboards": { context: "src/dashboards-ui" },
    };
    const images = { ...sections["images"], builds, unavailable: ["grafana"] };
    const { outputs, resources } = await runProgram({ ...sections, images, services: {}, jobs: {} });
    const reference = (name: string) => `localhost:5000/quorum/${name}:dev@sha256:${"a".repeat(64)}`;
    expect(resources.map(({ name }) => name)).toContain("quorum-dashboards-image");
    expect(outputs["images"]).toEqual(Object.fromEntries(names.map((name) => [name, reference(name)])));
    expect(outputs["image"]).toBe(names.length === 0 ? null : reference("shop"));
  });

  it("list skipped components, which are then not created", async () => {
    const sections = runnableSections("dev");
    const images = { ...sections["images"], unavailable: ["metrics-server", "prometheus"] };
    const { outputs, ofType, resources } = await run("dev", false, { ...sections, images }).then((recording) => ({
      outputs: recording.outputs,
      ofType: (type: string) => recording.ofType(type),
      resources: recording.resources,
    }));
    expect(outputs["skipped"]).toEqual([
      { name: "prometheus", reason: "image prometheus is unavailable here" },
      { name: "metrics-server", reason: "image metrics-server is unavailable here" },
    ]);
    expect(outputs["urls"]).not.toHaveProperty("prometheus");
    expect(ofType("StatefulSet").map(({ name }) => name)).not.toContain("prometheus-server");
    expect(resources.some((one) => one.name.startsWith("metrics-server"))).toBe(false);
  });
});

describe("the monitoring of a stack on an existing cluster", () => {
  const { images } = runnableSections("dev");
  const part = { enabled: true };
  const sections = {
    platform: "shared",
    images,
    services: {},
    storage: { provisioner: "existing", className: "standard" },
    monitoring: { prometheus: part, alertmanager: part, grafana: part, loki: part, zipkin: part },
    controlPlane: { mode: "existing", context: "another" },
  } as unknown as Sections;

  it.each([true, false])("creates nothing outside its own namespaces (preview %s)", async (preview) => {
    const recording = await run("dev", preview, sections);
    const objects = recording.resources.filter(({ type }) => type.startsWith("kubernetes:"));
    const outside = objects.filter(({ inputs }) => {
      const { namespace } = inputs["metadata"] as { namespace?: string };
      return namespace === undefined || !["apps", "monitoring"].includes(namespace);
    });
    expect(outside.map(({ type, name }) => `${type.split(":").at(-1) ?? ""} ${name}`).sort()).toEqual([
      "Namespace namespaces-apps",
      "Namespace namespaces-monitoring",
    ]);
  });

  it("refers to no PriorityClass, which might not exist", async () => {
    const recording = await run("dev", false, sections);
    const names = ["StatefulSet", "Deployment"].flatMap((type) => recording.ofType(`:${type}`));
    expect(names.map(({ name }) => name).sort()).toEqual([
      "alertmanager-server",
      "grafana-server",
      "loki-server",
      "otel-gateway-deployment",
      "prometheus-server",
      "zipkin-deployment",
    ]);
    for (const { inputs } of names) expect(JSON.stringify(inputs)).not.toContain("priorityClassName");
  });
});

describe("services of every kind", () => {
  const app = { image: "app", role: "web" };
  const services = {
    two: app,
    one: { ...app, replicas: 1, priority: "batch" },
    many: { ...app, autoscale: { maxReplicas: 5 } },
    data: { ...app, kind: "StatefulSet", replicas: 2, volumes: { data: { mountPath: "/data", storageGiB: 1 } } },
    each: { ...app, kind: "DaemonSet" },
    other: { image: "busybox", role: "web", replicas: 1, volumes: { data: { mountPath: "/data", storageGiB: 1 } } },
  };
  const podOf = (recording: Recording, name: string) =>
    (recording.get(name).inputs as { spec: { template: { spec: Record<string, unknown> } } }).spec.template.spec;

  it.each([true, false])(
    "have their associated objects, and a warning with a single pod (preview %s)",
    async (preview) => {
      const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
      const elsewhere = {
        controlPlane: { mode: "existing", context: "kind-kind" },
        storage: { provisioner: "local-path" },
      };
      const recording = await run("prod", preview, { ...runnableSections("dev"), services, jobs: {}, ...elsewhere });
      const warnings = warn.mock.calls.flat().join("\n");
      warn.mockRestore();
      const names = recording.names().map((name) => name.replace(/^.*::/, ""));
      expect(names.filter((name) => /-budget$/.test(name)).sort()).toEqual([
        "data-budget",
        "many-budget",
        "two-budget",
      ]);
      expect(names).toEqual(
        expect.arrayContaining([
          "many-autoscaler",
          "data-stateful-set",
          "data-peers",
          "each-daemon-set",
          "other-volume-data",
        ]),
      );
      expect(warnings).toMatch(/quorum:services\.one has one pod[^]*quorum:services\.other has one pod/);
      expect(warnings).not.toMatch(/services\.(two|many|data|each)/);
      expect(podOf(recording, "one-deployment")).toMatchObject({ priorityClassName: "quorum-batch" });
      expect(podOf(recording, "two-deployment")).toMatchObject({ priorityClassName: "quorum-standard" });
      expect(podOf(recording, "other-deployment")["containers"]).toMatchObject([
        { image: expect.stringMatching(/^localhost:5000\/library\/busybox:/) },
      ]);
      expect(recording.get("other-volume-data").inputs["spec"]).toMatchObject({ storageClassName: "local-path" });
    },
  );

  it("are spread strictly if the stack knows that there are enough hosts", async () => {
    const rules = async (stack: "dev" | "prod") => {
      const services = { shop: { image: "app", role: "web", replicas: 3 } };
      const recording = await run(stack, false, { ...runnableSections(stack), services, jobs: {} });
      const pod = podOf(recording, "shop-deployment");
      return (pod["topologySpreadConstraints"] as { whenUnsatisfiable: string }[]).map((one) => one.whenUnsatisfiable);
    };
    expect(await rules("dev")).toEqual(["ScheduleAnyway", "ScheduleAnyway"]);
    expect(await rules("prod")).toEqual(["DoNotSchedule", "DoNotSchedule"]);
  });
});

describe("an existing cluster", () => {
  it("gets no control plane, StorageClass or metrics-server", async () => {
    const sections = { ...runnableSections("dev"), controlPlane: { mode: "existing", context: "kind-kind" } };
    const recording = await run("dev", false, sections);
    expect(recording.ofType("command:remote:Command")).toEqual([]);
    expect(recording.ofType("StorageClass")).toEqual([]);
    expect(recording.ofType("APIService")).toEqual([]);
    expect(recording.get("cluster", "pulumi:providers:kubernetes").inputs).toMatchObject({ context: "kind-kind" });
  });

  it.each([undefined, "~/.kube/team"])(
    "has no path of this machine in the state, with kubeconfig %s",
    async (kubeconfig) => {
      vi.stubEnv("KUBECONFIG", "/home/runner/kubeconfig");
      onTestFinished(() => void vi.unstubAllEnvs());
      const controlPlane = { mode: "existing", context: "team", kubeconfig };
      const recording = await run("dev", true, { ...runnableSections("dev"), controlPlane });
      expect(recording.get("cluster", "pulumi:providers:kubernetes").inputs["kubeconfig"]).toBe(kubeconfig);
    },
  );

  it("can have a node-local DNS cache, which every pod can query", async () => {
    const recording = await run("dev", true, {
      ...runnableSections("dev"),
      controlPlane: { mode: "existing", context: "kubespray" },
    });
    const policies = recording
      .ofType(":NetworkPolicy")
      .filter(({ inputs }) => (inputs["metadata"] as { name: string }).name === "allow-dns");
    expect(policies.length).toBeGreaterThan(1);
    for (const { inputs } of policies)
      for (const address of ["169.254.20.10/32", "169.254.25.10/32"])
        expect(JSON.stringify(inputs["spec"])).toContain(address);
  });
});

describe("an encrypted value in the stack file", () => {
  const sections = runnableSections("dev");

  it("stays secret as a build argument; arguments that the stack adds stay plain", async () => {
    const builds = { app: { context: "app", args: { NPM_TOKEN: "t0ken", BASE: "own:1" } } };
    const images = { ...sections["images"], builds };
    const secret = async (secretSections: string[]) => {
      const made = (await runProgram({ ...sections, images }, { secretSections })).get("app-image");
      expect((made.inputs["build"] as { args: object }).args).toMatchObject({ NPM_TOKEN: "t0ken", BASE_NAME: "own:1" });
      return made.secretPaths.map((path) => path.join(".")).sort();
    };
    expect(await secret(["images"])).toEqual(["build.args.BASE", "build.args.NPM_TOKEN"]);
    expect(await secret([])).toEqual([]);
  });

  it("reaches a job through a Secret, and generated secrets exist before the job", async () => {
    const job = { schedule: "@daily", image: "app" };
    const secrets = { env: { TOKEN: "hunter2" }, generated: { DB: "shop-database/password" } };
    const recording = await runProgram({
      ...sections,
      jobs: { report: { ...job, secrets }, plain: job },
      security: { generatedSecrets: { "shop-database": {} } },
    });
    const generator = recording.get("generated-secrets-apps-job").urn;
    expect(recording.get("report-cronjob").dependencies).toContain(generator);
    expect(recording.get("plain-cronjob").dependencies).not.toContain(generator);
    expect(recording.get("report-secret-env").secretPaths.map(([field]) => field)).toContain("data");
    const others = recording.resources.filter(({ name }) => name !== "report-secret-env");
    expect(JSON.stringify(others.map(({ inputs }) => inputs))).not.toContain("hunter2");
  });
});

it("rejects an invalid configuration before anything is registered", async () => {
  const sections = { ...runnableSections("dev"), services: { shop: { role: "web", replicaz: 2 } } };
  await expect(run("dev", false, sections)).rejects.toThrow(
    /quorum:services\.shop\.image is missing[^]*did you mean replicas\?/,
  );
});

describe("the warning that etcd's backups are not monitored", () => {
  async function isGiven(stack: "dev" | "prod"): Promise<boolean> {
    const warn = vi.spyOn(console, "warn").mockImplementation(() => undefined);
    const sections = runnableSections(stack);
    try {
      await run(stack, true, { ...sections, images: { ...sections["images"], unavailable: ["prometheus"] } });
      return warn.mock.calls.flat().join("\n").includes("etcd.backup is not monitored");
    } finally {
      warn.mockRestore();
    }
  }

  it("is given if Prometheus is unavailable", async () => expect(await isGiven("prod")).toBe(true));
  it("is not given while its image is built for local hosts", async () => expect(await isGiven("dev")).toBe(false));
});
