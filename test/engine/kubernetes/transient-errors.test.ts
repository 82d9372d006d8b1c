import { join } from "node:path";
import { beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { identityOf } from "../../../src/engine/runtime/objects.ts";
import { object } from "../../support/engine-objects.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { shortenPauses } from "../../support/short-pauses.ts";
import { directWriter } from "../../../src/engine/direct/direct-writer.ts";
import { RolloutGuard } from "../../../src/engine/rollout/rollout-guard.ts";

beforeEach(shortenPauses);

const settings = object("ConfigMap", "settings", { namespace: "apps" });

describe("an API server that is down", () => {
  /** The calls with these numbers fail, and each call takes 20 s. */
  function failing(calls: string, output = "dial tcp 10.0.0.1:6443: connect: connection refused") {
    const counter = join(temporaryDirectory(), "calls");
    const script = `echo >>${counter}; case $(($(wc -l <${counter}))) in ${calls}) echo '${output}' >&2; exit 1;; esac; echo '{"items": []}'`;
    let now = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => (now += 20_000));
    onTestFinished(() => clock.mockRestore());
    return new Kubectl({ path: fakeProgram("kubectl", script), access: { context: "c" } });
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

  test("for over a minute ends the wait, which says that nothing was rolled back", async () => {
    const kubectl = failing("[2-9]");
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
    expect(await failureOf(() => guard.wait([web]))).toMatch(/is unreachable .*\n.*nothing was rolled back/);
  });

  test("is not assumed because of a rejected value", async () => {
    const output = 'The ConfigMap "c" is invalid: metadata.labels: Invalid value: "unexpected EOF"';
    expect(await failureOf(() => read(failing("1", output)))).toBe(output);
  });
});

describe("an API server that has not read its roles yet", () => {
  const forbids = (user: string) =>
    `Error from server (Forbidden): configmaps "settings" is forbidden: User "${user}" cannot get resource "configmaps"`;

  /** Reads an object; the first calls fail with these errors. */
  function readAfter(errors: string[]) {
    const counter = join(temporaryDirectory(), "calls");
    const cases = errors.map((error, index) => `${index + 1}) echo '${error}' >&2; exit 1;;`).join(" ");
    const path = fakeProgram("kubectl", `echo >>${counter}; case $(($(wc -l <${counter}))) in ${cases} esac`);
    return new Kubectl({ path, access: { context: "c" } }).get([identityOf(settings)]);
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
