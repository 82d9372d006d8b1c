import { expect, test } from "vitest";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl, fakeSsh } from "../../support/served-programs.ts";

const runInClone = installedCopy();
const image = `registry.invalid/worker@sha256:${"a".repeat(64)}`;

// test/cli/refusals.test.ts has the refusals of a stack without hosts, which say that nothing was changed.
test("a refusal that follows the host steps says that the hosts were changed", async () => {
  const [{ writes }, scripts] = await Promise.all([fakeKubectl(), fakeSsh()]);
  fakeProgram("ssh-keygen", "");
  const { code, text } = await runInClone("up --stack live", {
    "Pulumi.live.yaml": {
      edition: 3,
      policy: { mandatory: ["no-plain-secrets"] },
      images: { registry: "registry.invalid" },
      monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
      controlPlane: {
        ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "live", ssh: { agent: true } },
        hosts: { one: { address: "192.0.2.11" } },
      },
      services: { worker: { image, env: { DB_PASSWORD: "in-the-clear" } } },
    },
  });
  expect(text).toContain("violates the policy, so only the hosts were changed");
  expect(scripts.join("\n")).toMatch(/^echo quorum-step/m);
  expect([code, writes]).toEqual([3, []]);
});
