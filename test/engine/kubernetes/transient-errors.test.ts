import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { type ApiAnswer, refuse } from "../../support/fake-api/requests.ts";
import { Fault } from "../../../src/system/kube-api/faults.ts";
import { shortenPauses } from "../../support/short-pauses.ts";
import { directWriter } from "../../../src/engine/direct/direct-writer.ts";
import { NoResponseError } from "../../../src/system/kube-api/api-error.ts";
import { RolloutGuard } from "../../../src/engine/rollout/rollout-guard.ts";

beforeEach(shortenPauses);

const settings = object("ConfigMap", "settings", { namespace: "apps" });

describe("an API server that is down", () => {
  /** The requests with these numbers fail, and each takes 20 s. */
  function failing(numbers: string, answer?: ApiAnswer) {
    let [now, count] = [0, 0];
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    return fakeClient(() => {
      now += 20_000;
      if (!new RegExp(`^(${numbers})$`).test(String(++count))) return undefined;
      if (answer === undefined) throw new Fault("unreachable", "connection refused", { address: "10.0.0.1:6443" });
      return answer;
    });
  }
  const read = (kubectl: Kubectl) => kubectl.get([identityOf(settings)]);

  test("from the start is reported at once", async () => {
    expect(await failureOf(() => read(failing("1")))).toMatch(/is unreachable at 10\.0\.0\.1:6443/);
  });

  test("is awaited if it has responded before, as when a control-plane host fails", async () => {
    const kubectl = failing("2|3|4");
    await read(kubectl);
    expect(await read(kubectl)).toEqual([]);
  });

  test("for over a minute ends the wait without a verdict on the workload", async () => {
    const kubectl = failing("[2-9]|\\d\\d");
    await read(kubectl);
    const metadata = { annotations: { "quorum.dev/rollback": "true" } };
    const web = object("Deployment", "web", { apiVersion: "apps/v1", namespace: "apps", metadata });
    const wait = {
      kubectl,
      log: vi.fn(),
      timeoutSeconds: 300,
      writer: directWriter(kubectl, [], 300),
    };
    const guard = await RolloutGuard.start({ changes: [], removals: [] }, wait);
    await expect(guard.wait([web])).rejects.toBeInstanceOf(NoResponseError);
  });

  test("is not assumed because of a rejected value", async () => {
    const output = 'ConfigMap "c" is invalid: metadata.labels: Invalid value: "unexpected EOF"';
    expect(await failureOf(() => read(failing("1", refuse("Invalid", output))))).toBe(
      `Error from server (Invalid): ${output}`,
    );
  });
});

describe("an API server that has not read its roles yet", () => {
  const forbids = (user: string) =>
    `Error from server (Forbidden): configmaps "settings" is forbidden: User "${user}" cannot get resource "configmaps"`;

  /** Reads an object; the first requests fail with these errors. */
  function readAfter(errors: string[]) {
    const left = [...errors];
    return fakeClient(() => {
      const error = left.shift();
      if (error === "unexpected EOF") throw new Fault("transient", error);
      return error === undefined
        ? undefined
        : refuse("Forbidden", error.replace("Error from server (Forbidden): ", ""));
    }).get([identityOf(settings)]);
  }

  test("is awaited if it refuses kubeadm's administrator", async () => {
    expect(await readAfter([forbids("kubernetes-admin")])).toEqual([]);
  });

  test("is awaited if it refuses any account right after an outage", async () => {
    expect(await readAfter(["unexpected EOF", forbids("ci")])).toEqual([]);
  });

  test("is not assumed without an outage", async () => {
    expect(await failureOf(() => readAfter([forbids("ci")]))).toBe(forbids("ci"));
  });

  test("is not assumed if the refusal lasts", async () => {
    let now = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 10_000));
    onTestFinished(() => clock.mockRestore());
    const refusal = forbids("kubernetes-admin");
    expect(await failureOf(() => readAfter([refusal, refusal, refusal]))).toBe(refusal);
  });
});
