import { beforeAll, describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { runProgram } from "../support/run-program.ts";
import type { Recording } from "../support/recorder.ts";
import { runnableSections, type Sections } from "../support/stack-sections.ts";

const prod = runnableSections("prod");
const { monitoring = {} } = prod;
const withIngress = (part: string, ingress: object) => ({ ...(monitoring[part] as object | undefined), ingress });
const signIn = {
  issuerUrl: "https://id.example.com",
  clientId: "quorum",
  clientSecret: "hidden away",
  authUrl: "https://id.example.com/auth",
  tokenUrl: "https://id.example.com/token",
  apiUrl: "https://id.example.com:8443/me",
  replicas: 2,
};
const issued = { tls: { issuer: "letsencrypt" } };
const reached: Sections = {
  ...prod,
  ingress: { controller: "traefik" },
  monitoring: {
    ...monitoring,
    prometheus: withIngress("prometheus", { hostname: "prometheus.example.com", ...issued }),
    grafana: withIngress("grafana", { hostname: "grafana.example.com", tls: { secretName: "watch-certificate" } }),
    signIn,
  },
};

const run = (sections: Sections, stack = "prod") => runProgram(sections, { stack, secretSections: ["monitoring"] });

describe("components exposed by hostname", () => {
  let made: Recording;
  beforeAll(async () => {
    made = await run(reached);
  });
  const ingress = (name: string) =>
    made.ofType(":Ingress").find(({ inputs }) => (inputs["metadata"] as { name: string }).name === name)?.inputs;

  it("have their URLs in the stack outputs", () => {
    expect(made.outputs["urls"]).toMatchObject({
      prometheus: "https://prometheus.example.com",
      grafana: "https://grafana.example.com",
    });
    expect(made.outputs["urls"]).not.toHaveProperty("alertmanager");
    expect(made.outputs["skipped"]).toEqual([]);
  });

  it("get certificates from the issuer annotation, or use an existing one", () => {
    expect(ingress("prometheus-sign-in")).toMatchObject({
      metadata: { namespace: "monitoring", annotations: { "cert-manager.io/cluster-issuer": "letsencrypt" } },
      spec: {
        ingressClassName: "traefik",
        tls: [{ hosts: ["prometheus.example.com"], secretName: "prometheus-tls" }],
      },
    });
    const grafana = ingress("grafana");
    expect(grafana).toMatchObject({ spec: { tls: [{ secretName: "watch-certificate" }] } });
    expect(grafana?.["metadata"]).not.toHaveProperty(["annotations", "cert-manager.io/cluster-issuer"]);
  });

  it("get a sign-in proxy only if they have no authentication", () => {
    const backends = made.ofType(":Ingress").map(({ inputs }) => {
      const { rules } = inputs["spec"] as {
        rules: { host: string; http: { paths: { backend: { service: { name: string; port: object } } }[] } }[];
      };
      const service = rules[0]?.http.paths[0]?.backend.service;
      return [rules[0]?.host, service?.name, service?.port];
    });
    expect(backends.sort()).toEqual([
      ["grafana.example.com", "grafana", { number: 3000 }],
      ["pay.example.com", "svca", { number: 8080 }],
      ["prometheus.example.com", "prometheus-sign-in", { number: 4180 }],
    ]);
    expect(made.ofType("quorum:monitoring:SignInProxy").map(({ name }) => name)).toEqual(["prometheus-sign-in"]);
  });

  it("give the ingress controller access to their namespace", async () => {
    const traefikRoles = (recording: Recording) =>
      recording
        .ofType(":Role")
        .map(({ inputs }) => inputs["metadata"] as { name: string; namespace: string })
        .flatMap(({ name, namespace }) => (name === "traefik" ? [namespace] : []))
        .sort();
    const watches = (recording: Recording) =>
      JSON.stringify(recording.get("ingress-controller-deployment").inputs).match(
        /"NAMESPACES","value":"([^"]*)"/,
      )?.[1];
    expect(traefikRoles(made)).toEqual(["apps", "ingress", "monitoring"]);
    expect(watches(made)).toBe("apps,monitoring,ingress");
    const monitoring = { ...prod["monitoring"], grafana: {} };
    const others = await run({ ...prod, monitoring, ingress: { controller: "traefik" } });
    expect(traefikRoles(others)).toEqual(["apps", "ingress"]);
    expect(watches(others)).toBe("apps,ingress");
  });

  it("can connect to the identity provider on each of its ports", () => {
    const policy = made
      .ofType(":NetworkPolicy")
      .find(({ inputs }) => (inputs["metadata"] as { name: string }).name === "part-grafana");
    const { egress } = policy?.inputs["spec"] as {
      egress: { ports: { port: number }[]; to: { ipBlock?: object }[] }[];
    };
    const outside = egress.filter(({ to }) => to.some(({ ipBlock }) => ipBlock !== undefined));
    expect(outside.flatMap(({ ports }) => ports.map(({ port }) => port)).sort()).toEqual([443, 8443]);
  });

  it("have the client secret only in Secrets", () => {
    const secrets = made.ofType(":Secret").filter(({ inputs }) => JSON.stringify(inputs).includes("hidden away"));
    expect(secrets.map(({ name }) => name).sort()).toEqual(["grafana-sign-in", "prometheus-sign-in-client"]);
    for (const { secretPaths } of secrets) expect(secretPaths.map(([key]) => key)).toContain("stringData");
    const others = made.resources.filter((one) => !secrets.includes(one)).map(({ inputs }) => inputs);
    expect(JSON.stringify(others)).not.toContain("hidden away");
  });

  it("have their internal secrets generated in the cluster", () => {
    expect(Object.keys(parseConfig(reached).security.generatedSecrets).sort()).toEqual([
      "grafana-admin",
      "grafana-encryption",
      "sign-in",
    ]);
  });
});

describe("a configuration", () => {
  const problem = (change: object) => {
    try {
      parseConfig({ ...reached, monitoring: { ...reached["monitoring"], ...change } });
      return "";
    } catch (error) {
      return (error as Error).message;
    }
  };

  it.each<[string, object, string]>([
    [
      "a component without sign-in",
      { signIn: undefined },
      "quorum:monitoring.prometheus.ingress is prometheus.example.com, but prometheus has no authentication",
    ],
    [
      "a missing dashboard",
      { grafana: { dashboards: ["dashboards/shop.json"] } },
      'quorum:monitoring.grafana.dashboards[0] is "dashboards/shop.json", but the project has no such file',
    ],
    [
      "a dashboard with a duplicate uid",
      { grafana: { dashboards: ["test/fixtures/dashboards/cart.json"] } },
      'test/fixtures/dashboards/cart.json: uid is "Dm0tD0Qik", but data/dashboards/',
    ],
    [
      "a dashboard outside the project",
      { grafana: { dashboards: ["../shop.json"] } },
      "quorum:monitoring.grafana.dashboards.0 ",
    ],
    ["an ingress for logs", { loki: { ingress: { hostname: "loki.example.com" } } }, "quorum:monitoring.loki.ingress"],
    [
      "a group name that would break out of an expression",
      { signIn: { ...signIn, groups: ["a') || 'Admin"] } },
      "quorum:monitoring.signIn.groups.0 ",
    ],
    [
      "a sign-in without its secret",
      { signIn: { ...signIn, clientSecret: undefined } },
      "quorum:monitoring.signIn.clientSecret ",
    ],
  ])("is rejected with %s", (_, change, expected) => {
    expect(problem(change)).toContain(expected);
  });

  it("cannot reuse a Secret name that monitoring needs", () => {
    const security = { ...reached["security"], generatedSecrets: { "sign-in": {} } };
    expect(() => parseConfig({ ...reached, security })).toThrow(
      "quorum:security.generatedSecrets.sign-in has the name of a Secret of the monitoring; rename it",
    );
  });
});
