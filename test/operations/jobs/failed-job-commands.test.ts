import { expect, test } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken, type StoredObject } from "../../support/stored-cluster.ts";

const runInClone = installedCopy();
const image = `registry.example.com/api:1.0.0@sha256:${"a".repeat(64)}`;

function run(line: string, job: object, replicas = 1) {
  const stack = {
    edition: 3,
    platform: "shared",
    controlPlane: { mode: "existing", context: "shop" },
    images: { registry: "registry.example.com" },
    services: { api: { image, port: 8000, replicas } },
    jobs: { fill: { image, ...job } },
    monitoring: { prometheus: { enabled: false } },
  };
  return runInClone(`${line} --stack live`, { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n" });
}

test("up and job run repeat a failed job with its current settings, and job run deploys nothing else", async () => {
  const { cluster } = await fakeKubectl();
  const ofKind = (wanted: string) => cluster.objects.filter(({ kind }) => kind === wanted);
  expect((await run("up", { annotations: { mode: broken } })).text).toContain("fill failed");

  const again = await run("up", { annotations: { mode: broken, more: "1" } });
  expect(again.text).toMatch(/~ job fill runs again[^]*fill failed/);
  expect(ofKind("Job")).toMatchObject([{ spec: { template: { metadata: { annotations: { more: "1" } } } } }]);

  const fixed = await run("job run fill", { access: { configmaps: ["get"] } }, 3);
  expect([fixed.code, fixed.text]).toEqual([0, expect.stringMatching(/Job apps\/fill-\w+ succeeded/)]);
  expect(ofKind("Role").map(({ metadata }) => metadata.name)).toContain("fill");
  expect(ofKind("Deployment")).toMatchObject([{ spec: { replicas: 1 } }]);

  const [done] = ofKind("Job") as [StoredObject];
  const metadata = { ...done.metadata, name: "fill-0123456789", creationTimestamp: "2030-01-01T00:00:00Z" };
  cluster.put({ ...done, metadata, status: { conditions: [{ type: "Failed", status: "True" }] } });
  const reverted = await run("job run fill", { access: { configmaps: ["get"] } });
  expect(reverted.text).toContain("has failed with settings that the stack file no longer has");
});
