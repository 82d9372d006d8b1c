import { expect, it } from "vitest";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { kubeconform } from "./checkers.ts";
import { kubernetesVersions } from "./schemas.ts";
import { isMissing } from "../../support/missing-program.ts";

it.skipIf(isMissing("go"))(
  "objects merged with pod, container and quorum:patches match the strict schemas",
  async () => {
    const sections = {
      images: { registry: "registry.example.com", digests: "allowed", trusted: ["registry.example.com"] },
      services: {
        api: {
          image: "registry.example.com/api:1",
          role: "web",
          volumes: { data: { mountPath: "/data", storageGiB: 1 } },
          pod: {
            hostUsers: false,
            initContainers: [
              { name: "migrate", command: ["migrate"] },
              {
                name: "proxy",
                image: "registry.example.com/proxy:1",
                restartPolicy: "Always",
                ports: [{ containerPort: 53, protocol: "UDP" }],
              },
            ],
            volumes: [{ name: "tmp", emptyDir: { medium: "Memory" } }],
            tolerations: [{ key: "gpu", operator: "Exists" }],
            affinity: {
              nodeAffinity: {
                requiredDuringSchedulingIgnoredDuringExecution: {
                  nodeSelectorTerms: [{ matchExpressions: [{ key: "a", operator: "Exists" }] }],
                },
              },
            },
          },
          container: {
            livenessProbe: null,
            startupProbe: { exec: { command: ["/ready.sh"] } },
            lifecycle: { preStop: { exec: { command: ["/stop.sh"] } } },
            env: [{ name: "NODE", valueFrom: { fieldRef: { fieldPath: "spec.nodeName" } } }],
            resources: { limits: { "nvidia.com/gpu": 1 } },
          },
        },
      },
      jobs: { nightly: { schedule: "0 3 * * *", image: "registry.example.com/api:1", pod: { hostUsers: false } } },
      monitoring: { prometheus: { enabled: false } },
      controlPlane: { mode: "existing", context: "my-cluster" },
      patches: {
        "ServiceAccount apps/api": {
          metadata: { annotations: { "iam.gke.io/gcp-service-account": "api@example.com" } },
        },
        "Service apps/api": { spec: { externalTrafficPolicy: "Local", type: "NodePort" } },
        "Deployment apps/api": { spec: { strategy: { type: "Recreate" } } },
      },
    };
    const objects = objectsOf(await runProgram(sections));
    expect(objects.find(({ kind }) => kind === "Deployment")).toMatchObject({
      spec: { strategy: { type: "Recreate" } },
    });
    expect(await kubeconform(objects, kubernetesVersions[2])).toEqual([]);
    const old = objects.map((one) => (one.kind === "Service" ? { ...one, spec: { type: "Nodeport" } } : one));
    expect(await kubeconform(old, kubernetesVersions[2])).not.toEqual([]);
  },
);
