import { discoveryFile } from "../../../src/plan/control-plane/layout/host-paths.ts";
import { describe, expect, it } from "vitest";
import { parseAllDocuments } from "yaml";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { apiServerVolumes } from "../../../src/plan/control-plane/hardening/api-server-files.ts";
import {
  apiServerFlags,
  controllerManagerFlags,
  etcdFlags,
  schedulerFlags,
} from "../../../src/plan/control-plane/hardening/hardening.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { initDocuments, joinDocument, toYaml } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { kubeletDocument } from "../../../src/plan/control-plane/hardening/kubelet-config.ts";
import { members, settings } from "./settings.ts";

const documentsOf = (input: KubeadmSettings, mirror?: string) => initDocuments(input, planControlPlane(input), mirror);
const ofKind = (input: KubeadmSettings, kind: string, mirror?: string) =>
  documentsOf(input, mirror).find((document) => document["kind"] === kind)!;

describe("kubeadm init's configuration", () => {
  it("has every kind that one host needs", () => {
    const longLease = [
      { name: "leader-elect-lease-duration", value: "60s" },
      { name: "leader-elect-renew-deadline", value: "55s" },
    ];
    expect(documentsOf(settings({ certSans: ["k8s.example.com"] }))).toEqual([
      {
        apiVersion: "kubeadm.k8s.io/v1beta4",
        kind: "InitConfiguration",
        bootstrapTokens: [{ ttl: "1m0s" }],
        localAPIEndpoint: { advertiseAddress: "192.0.2.11", bindPort: 6443 },
        nodeRegistration: {
          name: "a",
          criSocket: "unix:///run/containerd/containerd.sock",
          taints: [],
          kubeletExtraArgs: [{ name: "node-ip", value: "192.0.2.11" }],
          ignorePreflightErrors: [],
        },
        patches: { directory: "/etc/kubernetes/quorum/patches" },
      },
      {
        apiVersion: "kubeadm.k8s.io/v1beta4",
        kind: "ClusterConfiguration",
        clusterName: "test",
        kubernetesVersion: "v1.37.2",
        controlPlaneEndpoint: "192.0.2.11:6443",
        networking: { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16" },
        certificateValidityPeriod: "8760h0m0s",
        caCertificateValidityPeriod: "87600h0m0s",
        apiServer: {
          certSANs: ["127.0.0.1", "localhost", "k8s.example.com"],
          extraArgs: apiServerFlags(settings()),
          extraVolumes: apiServerVolumes(settings()),
        },
        controllerManager: { extraArgs: [...controllerManagerFlags(settings()), ...longLease] },
        scheduler: { extraArgs: [...schedulerFlags(settings()), ...longLease] },
        etcd: { local: { extraArgs: etcdFlags(settings()) } },
      },
      kubeletDocument(settings()),
      { apiVersion: "kubeproxy.config.k8s.io/v1alpha1", kind: "KubeProxyConfiguration" },
    ]);
  });

  it("gives etcd the flags that differ from its defaults: quota in bytes, elections after ten heartbeats", () => {
    const flags = (quotaMiB: number, roundTripMillis: number) =>
      etcdFlags(settings({ etcd: { events: "shared", quotaMiB, roundTripMillis } })).slice(2);
    expect(flags(2048, 100)).toEqual([]);
    expect(flags(8192, 150)).toEqual([
      { name: "quota-backend-bytes", value: "8589934592" },
      { name: "heartbeat-interval", value: "150" },
      { name: "election-timeout", value: "1500" },
    ]);
  });

  describe("for metrics", () => {
    const input = settings({ metrics: true });

    it("binds the controller manager, the scheduler and kube-proxy's metrics to all addresses", () => {
      const address = { name: "bind-address", value: "0.0.0.0" };
      expect(controllerManagerFlags(input)).toContainEqual(address);
      expect(schedulerFlags(input)).toContainEqual(address);
      expect(ofKind(input, "KubeProxyConfiguration")["metricsBindAddress"]).toBe("0.0.0.0:10249");
    });

    it("binds etcd's metrics to the host's address, after the address that kubeadm's probes use", () => {
      expect(ofKind(input, "ClusterConfiguration")["etcd"]).toEqual({
        local: {
          extraArgs: [
            ...etcdFlags(input),
            { name: "listen-metrics-urls", value: "http://127.0.0.1:2381,http://$(HOST_IP):2381" },
          ],
          extraEnvs: [{ name: "HOST_IP", valueFrom: { fieldRef: { fieldPath: "status.hostIP" } } }],
        },
      });
    });

    it("keeps a kube-proxy address that the user has set", () => {
      const own = settings({ metrics: true, kubeProxy: { metricsBindAddress: "127.0.0.1:10249" } });
      expect(ofKind(own, "KubeProxyConfiguration")["metricsBindAddress"]).toBe("127.0.0.1:10249");
    });

    it("keeps kubeadm's default, loopback, if they are disabled", () => {
      const text = toYaml(documentsOf(settings({ metrics: false })));
      expect(text).not.toMatch(/bind-address|metrics/i);
    });
  });

  it("pulls every image from the mirror, CoreDNS from its upstream path", () => {
    expect(ofKind(settings(), "ClusterConfiguration", "localhost:5000")).toMatchObject({
      imageRepository: "localhost:5000",
      dns: { imageRepository: "localhost:5000/coredns" },
    });
  });

  it("leaves node CIDRs to another CNI plugin", () => {
    const network = { podSubnet: "10.244.0.0/16", serviceSubnet: "10.96.0.0/16", plugin: "none" as const };
    expect(controllerManagerFlags(settings({ network })).map(({ name }) => name)).not.toContain("allocate-node-cidrs");
  });

  it("accepts the user's kubelet and kube-proxy settings, but no other kind", () => {
    const input = settings({ kubelet: { maxPods: 50, kind: "Other" }, kubeProxy: { mode: "nftables", kind: "Other" } });
    expect(ofKind(input, "KubeletConfiguration")).toMatchObject({ maxPods: 50, serverTLSBootstrap: true });
    expect(ofKind(input, "KubeProxyConfiguration")).toMatchObject({ mode: "nftables" });
  });

  it("does not change when a host joins, so that nothing reruns on the others", () => {
    const three = members(3);
    const more = members(3, { hosts: { ...three.hosts, w: { address: "192.0.2.99", role: "worker" } } });
    const fixed = (input: KubeadmSettings) =>
      toYaml(documentsOf({ ...input, hosts: { ...input.hosts, h0: { ...input.hosts["h0"]!, schedulable: true } } }));
    expect(fixed(more)).toBe(fixed(three));
  });
});

describe("kubeadm join's configuration", () => {
  const plan = planControlPlane(
    members(3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } }),
  );

  it("joins a control-plane host as a member", () => {
    expect(joinDocument(settings(), plan.hosts[1]!)).toMatchObject({
      controlPlane: { localAPIEndpoint: { advertiseAddress: "192.0.2.2", bindPort: 6443 } },
      nodeRegistration: {
        name: "h1",
        taints: [{ key: "node-role.kubernetes.io/control-plane", effect: "NoSchedule" }],
      },
    });
  });

  it("does not join a worker as a member", () => {
    const document = joinDocument(settings(), plan.hosts[3]!);
    expect(document).not.toHaveProperty("controlPlane");
    expect(document).toMatchObject({
      discovery: { file: { kubeConfigPath: discoveryFile } },
      nodeRegistration: { taints: [] },
    });
  });
});

it("round-trips through YAML", () => {
  const documents = documentsOf(settings({ kubelet: { note: "a: b\n---\n'c'" } }));
  expect(parseAllDocuments(toYaml(documents)).map((document) => document.toJS() as unknown)).toEqual(documents);
});
