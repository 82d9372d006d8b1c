import { expect } from "vitest";
import type { OwnStack } from "../own-stack.ts";
import { eventually, kubectl, pods } from "../quorum.ts";

/** Runs a shell command in a pod of a service, as the pod's user. */
export async function inPod(stack: OwnStack, service: string, line: string, ordinal = 0): Promise<string> {
  const found = await eventually(`pods of ${service}`, 180, async () => {
    const all = await pods(service, stack.apps);
    return all.length > ordinal && all.every(({ ready }) => ready) ? all : undefined;
  });
  const name = found.map((pod) => pod.name).sort()[ordinal] ?? "";
  return (await kubectl(["exec", "-n", stack.apps, name, "-c", service, "--", "sh", "-c", line])).trim();
}

/** Deletes all pods of a service at once, as a node failure would, and waits for their replacements. */
export async function losePods(stack: OwnStack, service: string): Promise<void> {
  const before = await pods(service, stack.apps);
  await kubectl(["delete", "pod", "-n", stack.apps, ...before.map(({ name }) => name)]);
  await eventually(`other pods of ${service}`, 240, async () => {
    const now = await pods(service, stack.apps);
    const anew = now.every(({ uid, ready }) => ready && before.every((pod) => pod.uid !== uid));
    return (now.length === before.length && anew) || undefined;
  });
}

/** These images must not weaken the namespace's Pod Security level. */
export async function expectRestricted(stack: OwnStack): Promise<void> {
  const label = String.raw`jsonpath={.metadata.labels.pod-security\.kubernetes\.io/enforce}`;
  expect(await kubectl(["get", "namespace", stack.apps, "-o", label])).toBe("restricted");
}
