import { describe, expect, test } from "vitest";
import { type Load, loadProgram } from "../../e2e/support/constant-load.ts";
import { appUrl, eventually, kubectl, list, pods, tryKubectl } from "../../e2e/support/quorum.ts";

/**
 * Sends a request to one pod without the Service. It runs inside the pod, as pods of the app cannot call each other; if
 * the container stops, the request ends too.
 */
async function callPod(pod: string, path: string): Promise<string> {
  const script = `fetch('http://127.0.0.1:80${path}').then((answer) => answer.text()).then(console.log, (error) => console.log('no answer: ' + error.message))`;
  return (await tryKubectl(["exec", "--namespace", "apps", pod, "--", "node", "-e", script])).stdout;
}

async function serve(): Promise<void> {
  await eventually("two ready pods", 90, async () => {
    const found = await pods();
    return found.length === 2 && found.every(({ ready }) => ready) ? true : undefined;
  });
  expect((await fetch(`${appUrl}/health`)).status).toBe(200);
}

describe("an app failure", () => {
  test("kill/me crashes one container; it restarts, its last log lines have the reason, and the app keeps serving", async () => {
    await serve();
    const [victim, other] = await pods();
    if (victim === undefined || other === undefined) throw new Error("two pods were expected");
    await callPod(victim.name, "/api/job/kill/me");
    const after = await eventually("the killed container runs again", 90, async () =>
      (await pods()).find((pod) => pod.name === victim.name && pod.restarts === victim.restarts + 1 && pod.ready),
    );
    expect(after.uid).toBe(victim.uid);
    // The previous container's log may be gone: a kubelet that cleans up while the next container starts only keeps that one's.
    const lastWords = "jsonpath={.status.containerStatuses[0].lastState.terminated.message}";
    expect(await kubectl(["get", "pod", victim.name, "--namespace", "apps", "--output", lastWords])).toMatch(
      /self-?kill/i,
    );
    expect((await pods()).find(({ name }) => name === other.name)?.restarts).toBe(other.restarts);
    await serve();
  });

  test("alive/deadlock makes the liveness probe fail, and the container is restarted", async () => {
    await serve();
    const [victim] = await pods();
    if (victim === undefined) throw new Error("two pods were expected");
    expect(await callPod(victim.name, "/api/job/alive/deadlock")).toMatch(/deadlocked/i);
    await eventually("the deadlocked container runs again", 120, async () =>
      (await pods()).find((pod) => pod.name === victim.name && pod.restarts === victim.restarts + 1 && pod.ready),
    );
    const events = await list("events", "apps");
    const reasons = events
      .map((event) => event as unknown as { reason: string; message: string; involvedObject: { name: string } })
      .filter(({ involvedObject }) => involvedObject.name === victim.name);
    expect(reasons).toContainEqual(
      expect.objectContaining({ reason: "Unhealthy", message: expect.stringContaining("Liveness") }),
    );
    expect(reasons).toContainEqual(expect.objectContaining({ reason: "Killing" }));
    await serve();
  });
});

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
