import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { clusterScript, parseControlPlaneStatus } from "../../../src/plan/control-plane/operations/cluster-state.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { wholeScript } from "../../../src/operations/hosts/run-operation.ts";
import { BareHost } from "./bare-host.ts";
import { members } from "./settings.ts";

const plan = planControlPlane(members(2));
const directory = "etc/kubernetes/quorum";

/** Output of etcdctl 3.7.0: of four members, h2 is stopped, and one has joined but never started. */
const memberList = `2943212f5e2cf73, started, h1, https://192.0.2.2:2380, https://192.0.2.2:2379, false
3760a4ec3b84f7fa, started, h2, https://192.0.2.3:2380, https://192.0.2.3:2379, false
5c1d9b6e3e0a4f21, unstarted, , https://192.0.2.9:2380, , true
bdae9bbc11dd390d, started, h0, https://192.0.2.1:2380, https://192.0.2.1:2379, false`;
const status = (endpoint: string, id: string, more = "") =>
  `[{"Endpoint":"${endpoint}","Status":{"header":{"cluster_id":17300438976491492131,"member_id":${id},"revision":1,"raft_term":3},"version":"3.7.0","dbSize":20480,"leader":185828541645115251,"raftIndex":9,"raftTerm":3,"raftAppliedIndex":9,"dbSizeInUse":16384,"storageVersion":"3.7.0","dbSizeQuota":2147483648,"downgradeInfo":{}${more}}}]`;
const etcdctl = `case "$*" in
*"member list"*) echo '${memberList}' ;;
*"192.0.2.1:2379"*) echo '${status("https://192.0.2.1:2379", "13668033151171901709", ',"errors":["memberID:185828541645115251 alarm:NOSPACE "]')}' ;;
*"192.0.2.2:2379"*) echo '${status("https://192.0.2.2:2379", "185828541645115251")}' ;;
*) echo null; exit 1 ;;
esac`;
/** kubectl's output for the fields that the script requests. */
const kubectl = `case "$*" in
*"get nodes"*) printf 'node h0\\t192.0.2.1\\t{"kubernetes.io/hostname":"h0","node-role.kubernetes.io/control-plane":""}\\t[{"effect":"NoSchedule","key":"node-role.kubernetes.io/control-plane"}]\\tTrue\\t\\tv1.37.2\\nnode w\\t192.0.2.12 10.0.0.12\\t{"kubernetes.io/hostname":"w"}\\t\\tUnknown\\ttrue\\tv1.36.1\\t203.0.113.12\\n' ;;
*"get pods"*) echo "keepalived h0" ;;
*"get configmap quorum-leaving"*) printf %s '{"h3":"{\\"address\\":\\"192.0.2.4\\",\\"to\\":\\"out\\"}"}' ;;
esac`;

let host: BareHost;
beforeEach(() => (host = new BareHost()));
afterEach(() => host.remove());
const ask = (name = "h0") => {
  const { code, stdout } = host.run(wholeScript(clusterScript(name)));
  expect(code).toBe(0);
  return new Map([[name, stdout]]);
};

describe("a host's report on its cluster", () => {
  beforeEach(() => {
    host.write(`${directory}/cluster`, "test\n");
    host.write(`${directory}/facts.applied`, "endpoint k8s.example.com:6443\nnetwork.podSubnet 10.244.0.0/16\n");
    host.write("etc/kubernetes/manifests/etcd.yaml", "");
    host.write("etc/kubernetes/admin.conf", "");
    host.program("kubectl", kubectl);
    host.program("etcdctl", etcdctl);
  });

  it("is parsed completely, including unreachable members", () => {
    const member = { cluster: "main", learner: false, answers: true, leads: false };
    expect(parseControlPlaneStatus(plan, ask())).toEqual({
      value: {
        hosts: [
          {
            host: "h0",
            cluster: "test",
            authorities: false,
            joined: undefined,
            pods: ["etcd"],
            facts: { endpoint: "k8s.example.com:6443", "network.podSubnet": "10.244.0.0/16" },
          },
        ],
        nodes: [
          {
            name: "h0",
            addresses: ["192.0.2.1"],
            labels: { "kubernetes.io/hostname": "h0", "node-role.kubernetes.io/control-plane": "" },
            taints: [{ effect: "NoSchedule", key: "node-role.kubernetes.io/control-plane" }],
            ready: true,
            unschedulable: false,
            kubelet: "1.37.2",
          },
          {
            name: "w",
            addresses: ["192.0.2.12", "10.0.0.12"],
            sshAddress: "203.0.113.12",
            labels: { "kubernetes.io/hostname": "w" },
            taints: [],
            ready: false,
            unschedulable: true,
            kubelet: "1.36.1",
          },
        ],
        members: [
          { ...member, name: "h1", host: "h1", peerUrl: "https://192.0.2.2:2380", leads: true },
          { ...member, name: "h2", host: "h2", peerUrl: "https://192.0.2.3:2380", answers: false },
          { ...member, name: "", host: "192.0.2.9", peerUrl: "https://192.0.2.9:2380", learner: true, answers: false },
          { ...member, name: "h0", host: "h0", peerUrl: "https://192.0.2.1:2380" },
        ],
        alarms: ["NOSPACE"],
        addressHolders: ["h0"],
        leaving: [{ host: "h3", address: "192.0.2.4", to: "out" }],
      },
    });
  });

  it("has only the members while no API server responds", () => {
    host.program("kubectl", "exit 1");
    expect(parseControlPlaneStatus(plan, ask())).toMatchObject({ value: { nodes: [], members: { length: 4 } } });
  });

  it("is an error reason once the quorum is lost", () => {
    host.program("etcdctl", "exit 1");
    expect(parseControlPlaneStatus(plan, ask())).toEqual({
      reason: "no etcd member reports the others, as after a lost quorum",
    });
  });

  it("counts only for the host's own cluster", () => {
    host.write(`${directory}/cluster`, "other\n");
    expect(parseControlPlaneStatus(plan, ask())).toEqual({ reason: "h0 belongs to other" });
  });
});

it("a new machine belongs to no cluster", () => {
  expect(parseControlPlaneStatus(plan, ask())).toBeUndefined();
});

it("a node has no address until its cloud provider sets it", () => {
  const answer = `cluster test\nmain-member ${memberList.split("\n")[0] ?? ""}\nnode h0\t\t\t\tFalse\t\tv1.37.2\nhost h0`;
  expect(parseControlPlaneStatus(plan, new Map([["h0", answer]]))).toMatchObject({
    value: { nodes: [{ addresses: [] }] },
  });
});

it("a truncated response is rejected", () => {
  expect(() => parseControlPlaneStatus(plan, new Map([["h0", "cluster test\nmain-member 29"]]))).toThrow(
    "the report of h0 is incomplete",
  );
});
