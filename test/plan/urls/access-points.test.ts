import { describe, expect, it } from "vitest";
import { accessPoints, type AccessPointSettings } from "../../../src/plan/urls/access-points.ts";
import { noMonitoring } from "../../support/monitoring-settings.ts";

const existing = { mode: "existing", context: "lab" } as const;
const hosts = { a: { address: "192.0.2.11" } };
const settings = (more: Partial<AccessPointSettings>): AccessPointSettings => ({
  services: {},
  monitoring: noMonitoring,
  ingress: { controller: "existing", expose: { httpPort: 80, httpsPort: 443 } },
  ui: { headlamp: { enabled: false } },
  controlPlane: existing,
  namespaces: {
    apps: "shop",
    appsBaseline: "shop-baseline",
    appsPrivileged: "shop-privileged",
    monitoring: "watch",
    agents: "agents",
    ingress: "ingress",
    registry: "registry",
    ui: "ui",
    mesh: "mesh",
    meshAgents: "mesh-agents",
  },
  ...more,
});
const reached = (more: Partial<AccessPointSettings>) =>
  accessPoints(settings(more), "prod").map(({ name, url, balanced, portForward }) => ({
    name,
    ...(url !== undefined && { url }),
    ...(balanced && { [`${balanced.namespace}/${balanced.service}`]: balanced.urlAt("lb.example.com") }),
    portForward,
  }));
const forward = "kubectl --context lab port-forward -n";

describe("user-facing entry points", () => {
  it.each<[string, Partial<AccessPointSettings>, object[]]>([
    [
      "a service at the address of its load balancer",
      { services: { web: { role: "web", port: 3000, expose: { port: 80 } } } },
      [{ name: "app", "shop/web": "http://lb.example.com", portForward: `${forward} shop service/web 8080:80` }],
    ],
    [
      "a service whose load balancer has a separate Service",
      { services: { db: { port: 5432, protocol: "tcp", servicePort: 5432, expose: { port: 15_432 } } } },
      [
        {
          name: "db",
          "shop/db-outside": "tcp://lb.example.com:15432",
          portForward: `${forward} shop service/db 5432`,
        },
      ],
    ],
    [
      "known immediately with a hostname, an address or an ingress",
      {
        services: {
          a: { port: 80, expose: { port: 80, hostname: "a.example.com" } },
          b: { port: 80, expose: { port: 80, address: "192.0.2.7" } },
          c: { port: 80, ingress: { hostname: "c.example.com", tls: {} } },
        },
      },
      [
        { name: "a", url: "http://a.example.com", portForward: `${forward} shop service/a 8080:80` },
        { name: "b", url: "http://192.0.2.7", portForward: `${forward} shop service/b 8080:80` },
        { name: "c", url: "https://c.example.com", portForward: `${forward} shop service/c 8080:80` },
      ],
    ],
    [
      "a command for a service that is not exposed",
      {
        services: { worker: {}, shop: { port: 8080, podSecurity: "baseline" } },
        monitoring: { ...noMonitoring, grafana: { enabled: true } },
        controlPlane: { ...existing, kubeconfig: "~/my configs/lab" },
      },
      [
        {
          name: "shop",
          portForward:
            "kubectl --kubeconfig ~/'my configs/lab' --context lab port-forward -n shop-baseline service/shop 8080",
        },
        {
          name: "grafana",
          portForward:
            "kubectl --kubeconfig ~/'my configs/lab' --context lab port-forward -n watch service/grafana 3000",
        },
      ],
    ],
    [
      "components, each with its UI path, behind separate Services",
      {
        monitoring: { ...noMonitoring, victoriaLogs: { enabled: true, expose: { port: 9428 } } },
        ui: { headlamp: { enabled: true, expose: { port: 4466 } } },
        mesh: { kiali: { enabled: true } },
      },
      [
        {
          name: "victoriaLogs",
          "watch/victoria-logs-public": "http://lb.example.com:9428/select/vmui/",
          portForward: `${forward} watch service/victoria-logs 9428`,
        },
        {
          name: "headlamp",
          "ui/headlamp": "http://lb.example.com:4466",
          portForward: `${forward} ui service/headlamp 4466`,
        },
        { name: "kiali", portForward: `${forward} watch service/kiali 20001` },
      ],
    ],
    [
      "all at one address on local hosts",
      {
        services: { web: { role: "web", port: 80, expose: { port: 9376 } } },
        controlPlane: { mode: "kubeadm", local: true, hosts },
      },
      [
        {
          name: "app",
          url: "http://localhost:9376",
          portForward: "kubectl --kubeconfig .quorum/prod.kubeconfig port-forward -n shop service/web 9376",
        },
      ],
    ],
    [
      "behind a load balancer of a kubeadm cluster",
      {
        services: { web: { port: 80, expose: { port: 80 } } },
        controlPlane: { mode: "kubeadm", local: false, hosts },
      },
      [
        {
          name: "web",
          "shop/web": "http://lb.example.com",
          portForward: "kubectl --kubeconfig .quorum/prod.kubeconfig port-forward -n shop service/web 8080:80",
        },
      ],
    ],
  ])("are %s", (_, more, expected) => {
    expect(reached(more)).toEqual(expected);
  });
});
