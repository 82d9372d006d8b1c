import { describe, expect, it } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { planConnections } from "../../../src/plan/connections/connections.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { openPorts } from "../../../src/plan/control-plane/firewall.ts";
import { withLayout } from "../../../src/plan/control-plane/balancer/balancer-jobs.ts";
import { members } from "./settings.ts";

const kubeadm = {
  mode: "kubeadm",
  kubernetesVersion: "1.37.2",
  clusterName: "try",
  endpoint: "k8s.example.com:6443",
  ssh: { privateKey: "KEY", port: 2222 },
};
const hosts = (...names: string[]) =>
  Object.fromEntries(
    names.map((name, index) => {
      const role = { c: "control-plane", e: "etcd", w: "worker" }[name.charAt(0)];
      return [name, { address: `192.0.2.${index + 1}`, role }];
    }),
  );

/** The allowed clients by port, in a stack with these sections. */
function table(sections: { readonly controlPlane: object } & Record<string, object>): Record<string, string> {
  const config = parseConfig({
    images: { registry: "registry.example.com" },
    services: {},
    monitoring: { alertmanager: { unattended: true } },
    ...sections,
    controlPlane: { ...kubeadm, ...sections.controlPlane },
  });
  if (config.controlPlane.mode === "existing") throw new Error("there are no hosts");
  const rows = openPorts(
    planControlPlane(config.controlPlane),
    planConnections(withLayout(config)),
    config.controlPlane.ssh.port,
  );
  return Object.fromEntries(rows.map(({ port, on, from }) => [port, `${on} <- ${from}`]));
}

describe("the firewall table", () => {
  it("has every connection of the hosts and of the stack's pods", () => {
    expect(table({ controlPlane: { hosts: hosts("c1", "c2", "e1", "e2", "e3", "w1", "w2") } })).toEqual({
      "6443": "c1, c2 <- all nodes, users, load balancer",
      // A joining member connects to the existing members.
      "2379": "e1, e2, e3 <- c1, c2, e1, e2, e3",
      // etcd maintenance checks the certificates on this port.
      "2380": "e1, e2, e3 <- c1, c2, e1, e2, e3",
      "2381": "e1, e2, e3 <- all workers",
      "10250": "c1, c2, w1, w2 <- all nodes",
      "10257, 10259": "c1, c2 <- all workers",
      "10249": "c1, c2, w1, w2 <- all workers",
      "9100": "c1, c2, w1, w2 <- all workers",
      any: "pod addresses <- all nodes, pod addresses",
      "30000-32767": "all nodes <- load balancers",
      "2222": "all hosts <- the machine that runs up",
    });
  });

  it("stays readable with many hosts", () => {
    const many = table({ controlPlane: { hosts: hosts("c1", "w1", "w2", "w3", "w4", "w5", "w6", "w7", "w8") } });
    expect(many["9100"]).toBe("all hosts <- all workers");
    expect(many["6443"]).toBe("c1 <- all hosts, users, load balancer");
  });

  it("has no port without clients", () => {
    const off = { enabled: false };
    const one = { controlPlane: { hosts: hosts("c1") } };
    expect(Object.keys(table({ ...one, monitoring: { prometheus: off } }))).toEqual(
      expect.not.arrayContaining(["2381", "9100", "10249", "10257, 10259", "any"]),
    );
    expect(Object.keys(table({ controlPlane: { ...one.controlPlane, metrics: false } }))).toEqual(
      expect.not.arrayContaining(["2381", "10249", "10257, 10259"]),
    );
  });

  it("leaves pod traffic between hosts to a third-party CNI plugin", () => {
    const { network } = members(2);
    const rows = openPorts(planControlPlane(members(3, { network: { ...network, plugin: "none" } })));
    expect(rows).toContainEqual({
      port: "see the CNI plugin",
      protocol: "any",
      on: "all hosts",
      from: "all hosts",
      what: "pods, as the CNI plugin's documentation says",
    });
  });
});
