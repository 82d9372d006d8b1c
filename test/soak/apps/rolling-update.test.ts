import { describe, expect, test } from "vitest";
import { type Load, loadProgram } from "../../e2e/support/constant-load.ts";
import { appUrl, eventually, kubectl, list, pods } from "../../e2e/support/quorum.ts";

async function serve(): Promise<void> {
  await eventually("two ready pods", 90, async () => {
    const found = await pods();
    return found.length === 2 && found.every(({ ready }) => ready) ? true : undefined;
  });
  expect((await fetch(`${appUrl}/health`)).status).toBe(200);
}

describe("a rolling update under constant load in the cluster", () => {
  const job = "load";
  /** Not the services' namespace: there, only declared callers are allowed. */
  const namespace = "default";

  test("loses no request, on new and on keep-alive connections", async () => {
    await serve();
    const [pod] = await list("pods", "apps", "app=metricsdemo");
    const image = (pod?.spec["containers"] as { image: string }[])[0]?.image;
    const command = loadProgram(
      "http://metricsdemo.apps:9376/api/job/run/wakeUp",
      "performance.now() < 35_000 || sent <= 1000",
    );
    const restricted = {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ["ALL"] },
    };
    const resources = { requests: { cpu: "50m", memory: "64Mi" }, limits: { memory: "256Mi" } };
    const manifest = {
      apiVersion: "batch/v1",
      kind: "Job",
      metadata: { name: job, namespace },
      spec: {
        backoffLimit: 0,
        activeDeadlineSeconds: 120,
        template: {
          spec: {
            restartPolicy: "Never",
            automountServiceAccountToken: false,
            securityContext: { runAsNonRoot: true, runAsUser: 10001, seccompProfile: { type: "RuntimeDefault" } },
            containers: [{ name: job, image, command, securityContext: restricted, resources }],
          },
        },
      },
    };
    try {
      await kubectl(["apply", "--filename", "-"], JSON.stringify(manifest));
      await eventually("the load runs", 30, async () =>
        (await list("pods", namespace, `job-name=${job}`)).find(({ status }) => status["phase"] === "Running"),
      );
      const before = (await pods()).map(({ uid }) => uid);
      await kubectl(["rollout", "restart", "deployment/metricsdemo", "--namespace", "apps"]);
      await kubectl(["rollout", "status", "deployment/metricsdemo", "--namespace", "apps", "--timeout", "90s"]);
      expect((await pods()).filter(({ uid, ready }) => ready && before.includes(uid))).toEqual([]);
      await kubectl(["wait", "--for=condition=complete", `job/${job}`, "--namespace", namespace, "--timeout", "90s"]);
      const logs = await kubectl(["logs", "--namespace", namespace, `job/${job}`]);
      const { sent, failed } = JSON.parse(logs) as Load;
      expect(failed).toEqual({});
      // Enough requests to have hit the moment when a pod terminated.
      expect(sent).toBeGreaterThan(1000);
    } finally {
      await kubectl(["delete", "job", job, "--namespace", namespace, "--ignore-not-found", "--wait=true"]);
    }
  });
});
