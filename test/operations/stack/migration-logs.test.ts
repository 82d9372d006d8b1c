import { expect, test } from "vitest";
import { ok } from "../../support/fake-api/requests.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { broken, type StoredObject } from "../../support/stored-cluster.ts";

const runInClone = installedCopy();

test("the log of a failed migration is printed once", async () => {
  const { cluster } = await fakeKubectl(({ verb, query }) =>
    verb === "log" ? ok(`${query.has("timestamps") ? "2026-01-01T00:00:00Z " : ""}schema bad\n`) : undefined,
  );
  const state = { terminated: { exitCode: 1, reason: "Error" } };
  const podOf = ({ metadata: { name, namespace = "", uid }, spec }: StoredObject): StoredObject => {
    const template = spec?.["template"] as StoredObject;
    const labels = { ...template.metadata.labels, "batch.kubernetes.io/job-name": name };
    return {
      ...template,
      kind: "Pod",
      metadata: { name: `${name}-a`, namespace, labels, ownerReferences: [{ kind: "Job", name, uid }] },
      status: { phase: "Failed", containerStatuses: [{ name: "migrate", containerID: "1", state }] },
    };
  };
  const put = cluster.put.bind(cluster);
  cluster.put = (...objects) => put(...objects, ...objects.filter(({ kind }) => kind === "Job").map(podOf));
  const { code, text } = await runInClone("up --stack live", {
    "Pulumi.live.yaml": {
      ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "fake" } },
      monitoring: { prometheus: { enabled: false } },
      services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, port: 8000 } },
      jobs: { migrate: { like: "web", command: [broken], before: ["web"] } },
    },
    "cluster.live.yaml": "format: 1\n",
  });
  expect([code, text.match(/^.*\| schema bad$/gm)], text).toEqual([1, ["migrate | schema bad"]]);
  expect(text).toContain("its log is above");
}, 120_000);
