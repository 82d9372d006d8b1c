import { expect, test } from "vitest";
import { specOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { isReady } from "../../support/running-cluster/kubelet.ts";
import { RunningCluster } from "../../support/running-cluster/running-cluster.ts";

const runInClone = installedCopy();
const imageOf = (digit: string) => `127.0.0.1:1/app:1@sha256:${digit.repeat(64)}`;

test("up names the service whose image is missing or whose pod crashes, keeps its old pods, and then converges", async () => {
  const cluster = await RunningCluster.start();
  cluster.pullSeconds = (image) => (image === imageOf("1") ? "not found" : 0);
  const up = async (change: object, code: number): Promise<string> => {
    const stack = {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      monitoring: { prometheus: { enabled: false } },
      services: { shop: { image: imageOf("a"), port: 8080, probes: "/healthz", replicas: 2, ...change } },
    };
    const result = await runInClone("up --stack qa", { "Pulumi.qa.yaml": stack });
    expect(result.code, result.text).toBe(code);
    cluster.settle();
    return result.text;
  };
  const readyPods = () => cluster.store.list("Pod").flatMap((pod) => (isReady(pod) ? pod.metadata.name : []));

  await up({}, 0);
  const before = readyPods();
  expect(before).toHaveLength(2);
  // The fake controller assumes this strategy.
  expect(specOf(cluster.store.get("Deployment", "apps", "shop")).strategy).toMatchObject({
    rollingUpdate: { maxUnavailable: 0 },
  });
  for (const [change, reason] of [
    [{ image: imageOf("1") }, /shop cannot pull .*: the registry does not have it/],
    [{ env: { CRASH: "1" } }, /shop exited with code 1/],
  ] as const) {
    const text = await up(change, 1);
    expect(text).toMatch(reason);
    expect(text).not.toMatch(/^\s+at .*:\d+/m);
    expect(readyPods()).toEqual(before);
  }
  await up({}, 0);
  expect(cluster.store.list("Pod").map(isReady)).toEqual([true, true]);
});
