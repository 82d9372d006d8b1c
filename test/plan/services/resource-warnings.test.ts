import { describe, expect, it } from "vitest";
import { resourceWarnings } from "../../../src/plan/services/resource-warnings.ts";

const k = "quorum:services.web";
const raised = (limit: string, is: string, request: string, requested: string) =>
  `${k}.${limit} is ${is}, but ${request} is ${requested}, so the limit is increased to that; set the request to ${is} or less, or the limit to ${requested} or more`;
const alone = (at: string, name: string, is: string, requested: string) =>
  `${k}.${at}.limits.${name} is ${is}, but the default request is ${requested}, not the limit as in Kubernetes; set ${k}.${at}.requests.${name}`;

describe("resourceWarnings", () => {
  it.each<[string, object, string[]]>([
    [
      "a limit below the request",
      { resources: { memoryMiB: 512, memoryLimitMiB: 256 } },
      [raised("resources.memoryLimitMiB", "256Mi", `${k}.resources.memoryMiB`, "512Mi")],
    ],
    [
      "the same in Kubernetes' fields",
      { resources: { requests: { memory: "1Gi" }, limits: { memory: "512Mi" } } },
      [raised("resources.limits.memory", "512Mi", `${k}.resources.requests.memory`, "1Gi")],
    ],
    [
      "a limit below the default request",
      { resources: { limits: { memory: "64Mi" } } },
      [raised("resources.limits.memory", "64Mi", "the default request", "128Mi")],
    ],
    [
      "a version whose request is above the service's limit",
      {
        resources: { memoryMiB: 64, memoryLimitMiB: 256 },
        versions: { v1: {}, v2: { resources: { memoryMiB: 512 } } },
      },
      [raised("resources.memoryLimitMiB", "256Mi", `${k}.versions.v2.resources.memoryMiB`, "512Mi")],
    ],
    [
      "limits without requests",
      { resources: { limits: { cpu: "2", memory: "2Gi" } } },
      [alone("resources", "cpu", "2", "100m"), alone("resources", "memory", "2Gi", "128Mi")],
    ],
    [
      "the same for additional containers",
      {
        resources: { requests: { memory: "1Gi" } },
        container: { resources: { limits: { memory: "2Gi" } } },
        pod: { containers: [{ name: "proxy", image: "envoy:1", resources: { limits: { memory: "1Gi" } } }] },
      },
      [alone("pod.containers.0.resources", "memory", "1Gi", "128Mi")],
    ],
    [
      "quantities under quorum's own keys",
      { resources: { memoryMiB: "1Gi", memoryLimitMiB: "512Mi" } },
      [raised("resources.memoryLimitMiB", "512Mi", `${k}.resources.memoryMiB`, "1Gi")],
    ],
    [
      "one request under two keys",
      { resources: { cpuMillis: 200, requests: { cpu: "100m", memory: "1Gi" } } },
      [`${k}.resources.requests.cpu is ignored, as cpuMillis is set too; remove one of them`],
    ],
    [
      "the limit of the disk under two keys",
      { resources: { ephemeralMiB: 512, limits: { "ephemeral-storage": "4Gi" } } },
      [`${k}.resources.limits.ephemeral-storage is ignored, as ephemeralMiB is set too; remove one of them`],
    ],
    ["consistent requests and limits", { resources: { requests: { memory: "1Gi" }, limits: { memory: "1Gi" } } }, []],
    ["quorum's own limit key, whose request has a documented default", { resources: { memoryLimitMiB: 4096 } }, []],
    ["nothing", {}, []],
  ])("%s", (_title, written, warnings) => expect(resourceWarnings(k, written)).toEqual(warnings));
});
