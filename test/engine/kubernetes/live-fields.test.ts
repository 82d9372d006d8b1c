import { expect, test } from "vitest";
import { containerOf } from "../../../src/engine/kubernetes/live-fields.ts";

test("a container in the mesh has its own probes, not those of Istio's agent", () => {
  const path = "/app-health/shop/startupz";
  const env = [{ name: "ISTIO_KUBE_APP_PROBERS", value: JSON.stringify({ [path]: { tcpSocket: { port: 8080 } } }) }];
  const containers = [{ name: "shop", startupProbe: { httpGet: { path, port: 15_020 }, failureThreshold: 60 } }];
  const spec = { containers, initContainers: [{ name: "istio-proxy", env }] };
  const pod = { apiVersion: "v1", kind: "Pod", metadata: { name: "shop" }, spec };
  expect(containerOf(pod, "shop")?.startupProbe).toEqual({ tcpSocket: { port: 8080 }, failureThreshold: 60 });
});
