// Calls as programs for c3725c9 and ff2fb6a make them. Literal results are those of these releases. The declarations are checked in
// test/tools/package.
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import * as catalog from "../../components/compat/catalog.ts";
import * as controlPlane from "../../components/compat/control-plane.ts";
import * as resources from "../../components/compat/resources.ts";
import * as stackInputs from "../../components/compat/stack-inputs.ts";
import * as workloads from "../../components/compat/workloads.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { planControlPlane } from "../../src/plan/control-plane/control-plane.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";
import { members } from "../plan/control-plane/settings.ts";
import { meshedSections } from "../support/meshed-stack.ts";
import { record } from "../support/recorder.ts";

/** Calls a function as JavaScript does. */
function call(module: object, name: string, ...args: unknown[]): unknown {
  return (Reflect.get(module, name) as (...args: unknown[]) => unknown)(...args);
}

/** A copy without the properties of these names, at any depth. */
const without = <Value>(value: Value, ...names: string[]): Value =>
  JSON.parse(JSON.stringify(value, (key, item: unknown) => (names.includes(key) ? undefined : item))) as Value;

/** Rows for `test.each`, from the arguments of functions by their names. */
const rowsOf = (calls: Readonly<Record<string, readonly unknown[]>>) =>
  Object.entries(calls).flatMap(([names, args]) => names.split(" ").map((name) => [name, args] as const));

describe("the control plane", () => {
  const balancer = { kind: "kube-vip", address: "192.0.2.100" } as const;
  const settings = members(3, { metrics: true, endpoint: undefined, balancer });
  const plan = planControlPlane(settings);
  const releasedPlan = withoutKeys({ ...plan }, "network", "metrics") as controlPlane.ControlPlanePlan;
  const [host, other] = [plan.first, plan.hosts[1]];
  const upgrade = { from: "1.37.2", to: "1.37.3" };
  const findings = plan.hosts.map(({ name }) => ({
    ...{ host: name, cluster: "test", authorities: true, keys: true, expired: false, joining: false },
    ...{ etcd: "off", data: "sound", revision: 7, pods: [], copies: [], versions: {}, releases: {} },
  }));
  const images = { "kube-vip": "kube-vip:1" };
  const health = { alive: 3, voters: 3, quorum: 2, tolerance: 1 };
  const source = { kind: "survivor", host: host.name, revision: 7 } as const;
  const recoveryWith = (plan: controlPlane.ControlPlanePlan) =>
    ({ context: { settings, plan, images }, findings, id: "1", source }) as controlPlane.Recovery;
  const callsWith = (plan: controlPlane.ControlPlanePlan) => {
    const [context, recovery] = [{ settings, plan, images }, recoveryWith(plan)];
    return rowsOf({
      "balancerBegunLines endpointLines joinedOperation machinesOf renewOperation undoneSteps openPorts": [plan],
      "apiEndpointLines balancerAuthorityLines balancerRestartLines etcdCertificateLines isBeyond": [plan, host],
      "memberRestartLines noBalancerLines renewEtcdCertificates renewEtcdHostScript restartLines": [plan, host],
      "secondSetLines signingLines": [plan, host],
      "generatedMembers replaceProblems": [plan, host.name],
      formatPlan: [plan, "markdown"],
      generatedRemovals: [plan, host, health, health],
      isBeingLetIn: [plan, host, findings[0]],
      mendOperation: [plan, host, other, "1"],
      mendProblems: [plan, host.name, findings],
      planChange: [plan, planControlPlane(members(5, { endpoint: undefined, balancer })), []],
      settleScript: [plan, upgrade.to],
      stepsOf: [plan, [host.name]],
      upgradeOutline: [plan, upgrade],
      "certificateDocuments factsOf initDocuments": [settings, plan],
      replaceOperation: [settings, plan, other],
      upgradeProblems: [settings, plan, upgrade.to, findings],
      "authoritiesScript beginEncryption bundleFiles changeScript encryptionSteps firstReads hostScripts initScript": [
        context,
      ],
      "balancerScript etcdDefinitions etcdHostScript joinScript networkScript nodeScript prepareScript ticketScript": [
        context,
        other,
      ],
      "etcdStepLines memberReads membersScript upgradeScript": [context, host, upgrade.to],
      recoverProblems: [context, findings, "survivor"],
      sealEncryption: [context, "/tmp"],
      sourceProblems: [context, findings, source],
      upgradeOperation: [context, upgrade],
      "allMembers recoverOperation shownSource": [recovery],
      notesOf: [recovery, findings, []],
      restoreScript: [recovery, host, plan.etcd, plan.etcd, false],
    });
  };

  const today = new Map(callsWith(plan));
  test.each(callsWith(releasedPlan))("%s takes a plan without network and metrics", (name, args) => {
    const [result, expected] = [args, today.get(name) ?? []].map((given) => call(controlPlane, name, ...given));
    expect(JSON.stringify(result)).toBe(JSON.stringify(expected));
  });

  test.each(["RecoveryScripts", "RecoverAllScripts"] as const)("%s takes such a plan", (name) => {
    expect(new controlPlane[name](recoveryWith(releasedPlan))).toMatchObject(
      new controlPlane[name](recoveryWith(plan)),
    );
  });

  test("openPorts derives the nodes, and opens the ports for Prometheus", () => {
    const ports = controlPlane.openPorts(without(releasedPlan, "hosts"));
    const ofHosts = ({ what }: { what: string }) => !what.startsWith("pods");
    expect(ports.filter(ofHosts)).toEqual(controlPlane.openPorts(plan).filter(ofHosts));
    expect(ports.map(({ port }) => port).join()).toContain("10259");
  });

  test("formatChange shows steps that do not name their command", () => {
    const change = controlPlane.planChange(
      releasedPlan,
      planControlPlane(members(5, { endpoint: undefined, balancer })),
      ["h1"],
    );
    const text = controlPlane.formatChange(without(change, "by", "differences"), "markdown");
    expect(text).toBe(controlPlane.formatChange({ ...change, differences: [] }, "markdown"));
    expect(text).toContain("add learner");
  });

  test("existingReport takes a cluster without images", () => {
    const unknown = { reason: "forbidden" };
    const cluster = {
      version: { value: "v1.37.2" },
      nodes: unknown,
      etcd: unknown,
      failing: unknown,
      backups: unknown,
    };
    const report = controlPlane.existingReport({ ...cluster, certificates: [] }, new Date(0), () => true);
    expect(JSON.stringify(report)).toContain("v1.37.2");
  });

  test("the checks place the components themselves", () => {
    expect([...controlPlane.layoutProblems(settings), ...controlPlane.balancerProblems(settings)]).toEqual([]);
    const taken = { ...settings, balancer: { ...balancer, address: host.address } };
    expect(controlPlane.balancerProblems(taken)).toMatchObject([{ key: "quorum:controlPlane.balancer.address" }]);
    const redundant = members(1, { goal: "control-plane-redundancy", endpoint: undefined });
    expect(controlPlane.layoutProblems(redundant)).toMatchObject([{ key: "quorum:controlPlane.balancer" }]);
  });

  test("kubeVipManifest sets the node's name only if it is given", () => {
    const variables = (...host: string[]) =>
      parse(call(controlPlane, "kubeVipManifest", plan.balancer, "image", "eth0", ...host) as string).spec.containers[0]
        .env;
    expect(variables()).toContainEqual({ name: "address", value: balancer.address });
    expect(variables("h0")).toEqual([{ name: "vip_nodename", value: "h0" }, ...variables()]);
  });
});

describe("sections of a stack", () => {
  const sections = meshedSections("prod");
  const off = { enabled: false };
  const config = parseConfig({
    ...sections,
    monitoring: { ...sections["monitoring"], dashboards: off, victoriaLogs: off },
  });
  const released = {
    ...config,
    namespaces: withoutKeys(config.namespaces, "appsBaseline", "appsPrivileged"),
    monitoring: withoutKeys(config.monitoring, "dashboards", "victoriaLogs"),
  } as typeof config;
  const plan = stackInputs.planConnections(config);
  const places = ["apps", "appsBaseline", "monitoring"];
  const callsWith = (stack: typeof config) => {
    const { monitoring, namespaces, ingress } = stack;
    const counted =
      stack === config ? stack : without(withoutKeys({ ...stack }, "namespaces"), "resources", "activeDeadlineSeconds");
    return rowsOf({
      namespaceProblems: [namespaces],
      serverName: ["loki", namespaces],
      egressObjects: ["bank", { host: "bank.example.com", port: 443, protocol: "https", gateway: true }, namespaces],
      "hasServer monitoringImages monitoringParts monitoringSecrets nodePods ownPods partsBehindSignIn": [monitoring],
      "partsWithIngress scrapedParts tlsProblems": [monitoring],
      "accessProblems monitoringProblems": [
        monitoring,
        { ...stack, ingress, hostnames: {}, services: [], complete: true },
      ],
      isThere: ["victoriaLogs", monitoring],
      "meshJobs planCertificates planConnections platformProblems requiredImages scrapeJobs stackUrls": [stack],
      connectionProblems: [stack, { declared: Object.keys(stack.services) }],
      "monitoringPart platformParts": [stack, plan.network, { kind: "api-server" }],
      "egressGateObjects planAuthorization planOutbound planSidecars planTraffic tracePorts": [plan, stack],
      principalOf: [{ place: "appsBaseline", account: "web" }, stack],
      "containerRange securityProblems": [stack],
      "needOf quotaOf": ["apps", stack, 3],
      "planNamespaces planSecurity": [stack, places, "registry.example.com/shop"],
      "estimatedSeries linesPerDay logSizing logSizingProblems nodesOf partsOf prometheusProblems sizing streamsOf": [
        counted,
      ],
      "podsOfCluster podsOfStack": [counted, 3],
    });
  };

  const today = new Map(callsWith(config));
  test.each(callsWith(released))("%s takes them without later namespaces and components", (name, args) => {
    expect(call(stackInputs, name, ...args)).toEqual(call(stackInputs, name, ...(today.get(name) ?? [])));
  });

  test("functions that return the monitoring keep its components", () => {
    const { monitoring } = released;
    const options = {
      keep: (_: boolean, name: string) => name !== "zipkin",
      skipped: [],
      volumes: true,
      unserved: false,
    };
    const left = { zipkin: off, loki: { enabled: true } };
    expect(stackInputs.withoutParts(monitoring, options)).toMatchObject(left);
    expect(stackInputs.withoutUnavailable(released, ["zipkin"]).config.monitoring).toMatchObject(left);
    const stack = { platform: "owned", controlPlane: { mode: "existing" } } as const;
    expect(stackInputs.presentParts({ ...monitoring, zipkin: off, loki: {} }, stack)).toMatchObject(left);
    expect(stackInputs.withSizes(config.monitoring, {}, released)).toEqual(
      stackInputs.withSizes(config.monitoring, {}, config),
    );
  });

  test("pods and scrape jobs are counted with the settings of the first release", () => {
    expect(stackInputs.podsOf({ kind: "DaemonSet", volumes: {}, scrape: true }, 4)).toBe(4);
    const jobs = ["web", "coredns"].map((name) => ({ job_name: name }));
    expect(call(stackInputs, "expectedJobs", jobs, { controlPlane: { mode: "existing" } })).toEqual(["web"]);
    const refuses = stackInputs.refusalsElsewhere(without(released, "activeDeadlineSeconds"), ["apps"]);
    expect(refuses?.("other", "evil.example.com/a:1")).toBe(true);
  });
});

describe("the tables of components", () => {
  test("have the fields usual and there", () => {
    const stack = { owned: true, ownControlPlane: false, watched: true, taken: false, grafana: false, builds: true };
    expect(catalog.parts.loki.usual).toMatchObject({ retentionDays: 14, storageGiB: 10 });
    expect([catalog.rows.dashboards.there?.(stack), catalog.parts.metricsServer.there(stack)]).toEqual([true, false]);
    expect(catalog.platformParts.traefik.there({ ingress: { controller: "traefik" } })).toBe(true);
    expect(catalog.partsWith("usual")).toContain("loki");
    expect(catalog.partsWith("there")).toContain("gateway");
  });

  test.each(["prometheus", "shop"])("signInProxy takes the Service %s", (name) => {
    expect(catalog.signInProxy(name).app).toBe(`${name}-sign-in`);
  });
});

describe("workloads", () => {
  test("a canary's figures take the number of failed requests", () => {
    expect(workloads.figuresOf(200, 3, 0.2)).toEqual({ requests: 200, errorPercent: 1.5, p95Seconds: 0.2 });
    expect(workloads.figuresOf(0, undefined, undefined)).toEqual({ requests: 0, errorPercent: 0 });
  });

  test("namespaceRules lets developers write, except in privileged namespaces", () => {
    const writes = (rules: ReturnType<typeof workloads.namespaceRules>) =>
      rules.some(({ resources, verbs }) => resources.includes("deployments") && verbs.includes("create"));
    const { namespaceRules } = workloads;
    expect(
      [namespaceRules("developer"), namespaceRules("operator", false), namespaceRules("developer", "apps", true)].map(
        writes,
      ),
    ).toEqual([true, true, true]);
    expect(
      [namespaceRules("viewer"), namespaceRules("operator", true), namespaceRules("developer", "mesh", true)].map(
        writes,
      ),
    ).toEqual([false, false, false]);
  });

  test("affinityAnnotations takes only seconds", () => {
    const nginx = "nginx.ingress.kubernetes.io";
    expect(workloads.affinityAnnotations(60)).toEqual({
      [`${nginx}/affinity`]: "cookie",
      [`${nginx}/session-cookie-max-age`]: "60",
      [`${nginx}/session-cookie-expires`]: "60",
    });
    expect(workloads.affinityAnnotations(undefined)).toEqual({});
    expect(workloads.affinityAnnotations("web", 60)).toHaveProperty([`${nginx}/session-cookie-name`], "web-pod");
  });

  test("jobRules and serviceRules take namespaces, or one namespace", () => {
    const times = { schedule: "0 3 * * *", timeZone: "UTC", startingDeadlineSeconds: 60, activeDeadlineSeconds: 600 };
    const jobs = { nightly: times, once: { ...times, schedule: undefined } };
    const labels = (text: string) =>
      parse(text).groups.flatMap((group: { rules: { labels: object }[] }) => group.rules.map((rule) => rule.labels));
    const expected = workloads.jobRules([
      { source: "job", kind: "CronJob", namespace: "shop", name: "nightly", times },
      { source: "job", kind: "Job", namespace: "shop", name: "once" },
      { source: "backup", kind: "CronJob", namespace: "shop", name: "backup-db", times },
    ]);
    expect(expected).toMatch(/nightly.*backup-db.*once/s);
    expect(workloads.jobRules("shop", jobs, [{ cronJob: "backup-db", ...times }])).toBe(expected);
    const backups = [{ cronJob: "backup-db", place: "appsBaseline", ...times }];
    expect(call(workloads, "jobRules", { apps: "shop", appsBaseline: "shop" }, jobs, backups)).toBe(expected);
    expect(labels(workloads.serviceRules("shop", { web: { scrape: true } }))).toEqual([
      { namespace: "shop", service: "web" },
    ]);
  });

  test("scales have least and most", () => {
    const settings = { autoscale: { minReplicas: 3, maxReplicas: 9 } };
    for (const scale of [workloads.scaleOf(settings), workloads.planWorkload(settings).scale]) {
      expect([scale?.least, scale?.most]).toEqual([3, 9]);
      expect(scale).toEqual(settings.autoscale);
    }
    expect([1, 2].map((least) => workloads.budgetOf("Deployment", { least, most: 2 }))).toEqual([undefined, 1]);
  });

  test("workloadWarnings takes only services, whatever their names", () => {
    const warnings = workloads.workloadWarnings({ services: { replicas: 1 }, controlPlane: {} });
    expect(warnings).toEqual([expect.stringContaining("quorum:services.services has one pod")]);
    const local = { mode: "kubeadm", local: true } as const;
    expect(
      workloads.workloadWarnings({ services: { web: { role: "web", replicas: 1 } }, controlPlane: local }),
    ).toEqual([]);
  });

  test("service and job take only a name", () => {
    expect(["web"].map(workloads.service)).toEqual([{ kind: "service", place: "apps", app: "web", account: "web" }]);
    expect(workloads.job("sync")).toEqual({ kind: "job", place: "apps", app: "sync", account: "sync" });
  });

  test("trafficWarnings takes services without image and kind", () => {
    const services = {
      web: { port: 80, calls: [], route: { api: "istio", matches: [], connections: { retries: 0 } } },
    };
    const stack = { mesh: { mode: "install", external: {} }, services, ingress: { controller: "istio" } };
    expect(call(workloads, "trafficWarnings", stack)).toContainEqual(
      expect.stringContaining("web.route.connections.retries"),
    );
  });

  test("manifests are completed and checked without known images and an ingress controller", () => {
    const spec = { template: { spec: { containers: [{ name: "a", image: "nginx:1" }] } } };
    const rest = [{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "a", namespace: "apps" }, spec }];
    const source = {
      key: "quorum:manifests.a",
      namespace: "apps",
      calls: [],
      outbound: [],
      objects: { first: [], rest },
    };
    const images = { builds: [], catalog: {}, registry: "registry.example.com" };
    const setting = { ingress: { controller: "traefik" }, mesh: { mode: "off" } };
    expect(JSON.stringify(call(workloads, "settled", "a", source, setting, images))).toContain('"runAsNonRoot":true');
    const stack = { platform: "owned", services: {}, jobs: {}, mesh: { external: {} }, namespaces: { apps: "apps" } };
    expect(call(workloads, "additionProblems", { a: source }, stack, { complete: true })).toEqual([]);
  });

  test("a site has no runbooks unless it says so", () => {
    const settings = { scrapeIntervalSeconds: 15, stack: { name: "dev", urls: {}, skipped: [] }, links: {} };
    expect(workloads.planSite([], settings)).toEqual({ ...settings, dashboards: [], hasRunbooks: false });
  });
});

describe("resources", () => {
  const namespace = "shop";
  const parentOf = () => new pulumi.ComponentResource("test:index:Parent", "parent");
  /** Runs a program, and returns its resources and the plain form of its result. */
  async function run(program: (parent: pulumi.Resource) => unknown) {
    const made = await record(() => ({ result: program(parentOf()) }));
    return { made, result: made.outputs["result"] };
  }
  const permissions = { configmaps: ["get"] };

  test.each([permissions, { access: permissions }])("makeAccount grants %j", async (args) => {
    const { made } = await run((parent) => resources.makeAccount("web", { name: "web", namespace }, args, parent));
    expect(made.ofType(":Role").map(({ inputs }) => inputs["rules"])).toEqual([
      [{ apiGroups: [""], resources: ["configmaps"], verbs: ["get"] }],
    ]);
    expect([args, undefined, {}].map(resources.needsToken)).toEqual([true, false, false]);
  });

  test("makeAccount takes no permissions", async () => {
    const { made } = await run((parent) => resources.makeAccount("web", { name: "web", namespace }, undefined, parent));
    expect([made.ofType(":ServiceAccount").length, made.ofType(":Role").length]).toEqual([1, 0]);
  });

  test("a workload's objects take a plan with least and most", async () => {
    const args = { namespace, image: "web:1", role: "web", port: 80, autoscale: { minReplicas: 3, maxReplicas: 9 } };
    const plan = { ...workloads.planWorkload(args), scale: { least: 3, most: 9 } };
    const { made } = await run((parent) => {
      const files = resources.workloadFiles("web", "web", args, parent);
      const template = resources.podTemplate(
        { serviceName: "web", account: pulumi.output("web"), files, claimed: [] },
        plan,
        args,
      );
      const parts = { name: "web", serviceName: "web", governingService: "web", template };
      resources.makeScaling(
        "web",
        resources.makeController(parts, plan, args, { parent }),
        plan,
        { ...args, serviceName: "web" },
        { parent },
      );
    });
    expect(made.ofType(":HorizontalPodAutoscaler")[0]?.inputs["spec"]).toMatchObject(args.autoscale);
    expect(made.get("web-deployment").inputs["spec"]).not.toHaveProperty("minReadySeconds");
  });

  test("accounts have metadata, and jobs take the parts of the first release", async () => {
    const secretEnv = [{ name: "TOKEN", value: "t" }];
    const { result } = await run((parent) => {
      const parts = resources.makeJobParts("sync", { namespace, secrets: { env: { TOKEN: "t" } } }, parent);
      const reader = resources.readingAccount("agent", { app: "agent", account: "agent" }, namespace, "pods", {
        parent,
      });
      const account = new k8s.core.v1.ServiceAccount("own", { metadata: { name: "own" } });
      const own = { name: "own", labels: {}, account, secretEnv, script: undefined };
      return {
        names: [parts.account, parts.account.metadata.name, reader.account.metadata.name],
        secretEnv: parts.secretEnv,
        spec: resources.jobSpec({ namespace, image: "job:1", command: ["true"] }, own),
      };
    });
    expect(result).toMatchObject({
      names: ["sync", "sync", "agent"],
      secretEnv: [{ name: "TOKEN" }],
      spec: {
        template: { spec: { serviceAccountName: "own", containers: [{ env: expect.arrayContaining(secretEnv) }] } },
      },
    });
  });

  test("volumes for TLS are also two lists", () => {
    const tls = { secretName: "certificate", serves: false };
    const { volumes, mounts } = resources.tlsVolume(tls);
    expect(volumes).toEqual([
      {
        name: "tls",
        secret: { secretName: "certificate", items: [{ key: "ca.crt", path: "ca.crt" }], defaultMode: 288 },
      },
    ]);
    expect(mounts).toEqual([{ name: "tls", mountPath: expect.any(String), readOnly: true }]);
    expect(resources.webVolume(tls, pulumi.output("web")).mounts.map(({ name }) => name)).toEqual(["tls", "web"]);
  });

  test("pods are whole PodSpecs if an account is given", async () => {
    const args = { namespace, image: "image:1", receivers: {}, served: {} };
    const { result } = await run(() => {
      const [account, name] = [pulumi.output("account"), pulumi.output("config")];
      const mounted = { config: name, files: [], client: pulumi.output("client"), tls: undefined, dashboards: [] };
      return {
        alertmanager: resources.alertmanagerPod(args, account, name),
        grafana: call(resources, "grafanaPod", args, account, mounted),
        traefik: resources.traefikPod({ ...args, expose: { httpPort: 80, httpsPort: 443 } }, account, name),
        part: resources.alertmanagerPod(args, name),
      };
    });
    const pod = { serviceAccountName: "account", containers: [{ image: "image:1" }] };
    const secret = (secretName: string) => expect.objectContaining({ secret: expect.objectContaining({ secretName }) });
    expect(result).toMatchObject({
      alertmanager: { ...pod, volumes: [secret("config")] },
      traefik: pod,
      grafana: pod,
      part: { container: { image: "image:1" }, volumes: [{ source: secret("config") }, { name: "data" }] },
    });
    expect(JSON.stringify(result)).toContain('"client"');
  });
});
