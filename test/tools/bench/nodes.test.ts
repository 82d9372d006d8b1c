import { expect, it } from "vitest";
import { nodeAddress, nodeAt, nodeName } from "../../../tools/bench/simulated-addresses.ts";
import { kubeletPages } from "../../../tools/bench/simulated-pages.ts";

it("each simulated node is identified by its address", () => {
  for (const index of [1, 50, 255, 256, 1000]) expect(nodeAt(nodeAddress(index))).toBe(nodeName(index));
});

const metrics = `# TYPE kubelet_running_pods gauge
kubelet_running_pods 12
apiserver_dropped_here{path="a"} 3
`;
const cadvisor = `machine_cpu_cores{machine_id="m"} 2
container_memory_working_set_bytes{container="coredns",id="/a",image="dns",name="x",namespace="kube-system",pod="dns-1"} 1.5e+07 1797000000000
container_memory_working_set_bytes{container="",id="/b",image="",name="",namespace="kube-system",pod="dns-1"} 1
container_memory_working_set_bytes{container="etcd",id="/c",image="etcd",name="y",namespace="kube-system",pod="etcd-1"} 1
container_network_receive_bytes_total{container="",id="/a",image="pause",interface="eth0",name="x",namespace="kube-system",pod="dns-1"} 9
`;

it("a simulated kubelet exposes the node and pod metrics that are kept from a real one", () => {
  const { spec } = kubeletPages({ metrics, cadvisor }, "dns-1") as {
    spec: {
      metrics: { name: string; dimension: string; value: string; labels: { name: string; value: string }[] }[];
    };
  };
  expect(spec.metrics.map(({ name, dimension }) => `${dimension}: ${name}`)).toEqual([
    "node: kubelet_running_pods",
    "node: machine_cpu_cores",
    "node: node_cpu_usage_seconds_total",
    "node: node_memory_working_set_bytes",
    "container: container_memory_working_set_bytes",
    "pod: container_network_receive_bytes_total",
  ]);
  const [container, network] = spec.metrics.slice(-2);
  expect(Object.fromEntries(container?.labels.map(({ name, value }) => [name, value]) ?? [])).toMatchObject({
    container: "container.name",
    image: '"dns"',
    pod: "pod.metadata.name",
  });
  expect(container?.value).toBe("1.5e+7");
  expect(network?.value).toBe("9e+0 + pod.SinceSecond() * 0.01");
  expect(() => kubeletPages({ metrics, cadvisor }, "web-1")).toThrow("the kubelet does not report pod web-1");
});
