import { describe, expect, it } from "vitest";
import { withLimitsAboveRequests } from "../../../src/plan/manifests/limits.ts";
import { settledPods } from "../../../src/plan/manifests/manifest-pods.ts";

describe("pods of a manifest", () => {
  it("keep all their explicit settings", () => {
    const own = {
      metadata: { labels: { app: "a" }, annotations: { b: "c" } },
      spec: {
        nodeName: "n",
        securityContext: { runAsUser: 0, seccompProfile: { type: "Localhost" } },
        containers: [
          { name: "a", securityContext: { allowPrivilegeEscalation: true, capabilities: { add: ["CHOWN"] } } },
        ],
        initContainers: [{ name: "b" }],
      },
    };
    expect(settledPods(own, { x: "y" })).toEqual({
      metadata: { labels: { app: "a", x: "y" }, annotations: { b: "c" } },
      spec: {
        ...own.spec,
        containers: [
          {
            name: "a",
            securityContext: { allowPrivilegeEscalation: true, capabilities: { drop: ["ALL"], add: ["CHOWN"] } },
          },
        ],
        initContainers: [
          { name: "b", securityContext: { allowPrivilegeEscalation: false, capabilities: { drop: ["ALL"] } } },
        ],
      },
    });
  });

  it.each([["all"], ["NET_RAW"]])("drop ALL capabilities instead of %s, as Pod Security requires", (name) => {
    const containers = [{ name: "a", securityContext: { capabilities: { drop: [name] } } }];
    expect(settledPods({ spec: { containers } }, {}).spec?.containers?.[0]?.securityContext).toMatchObject({
      capabilities: { drop: ["ALL"] },
    });
  });

  it.each([
    [{ requests: { cpu: 2, memory: "1.5Gi" } }, { cpu: "4000m", memory: "3072Mi" }],
    [{ requests: { cpu: "1", memory: "1Gi" } }, undefined],
    [{ requests: { memory: "2Gi" }, limits: { memory: "2Gi" } }, { memory: "2Gi" }],
  ])("with the resources %j have no default limit below a request", (resources, limits) => {
    const { spec } = withLimitsAboveRequests({ spec: { containers: [{ name: "a", resources }] } }, { memoryMiB: 1024 });
    expect(spec?.containers?.[0]?.resources?.limits).toEqual(limits);
  });
});
