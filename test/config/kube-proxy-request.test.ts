import { expect, test } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { planControlPlane } from "../../src/plan/control-plane/index.ts";
import { initScript } from "../../src/plan/control-plane/steps/index.ts";
import { stackSections } from "../support/stack-sections.ts";

test.each([
  [4, "50m"],
  [3, undefined],
])("in edition %i, the CPU request of kube-proxy on own hosts is %s", (edition, request) => {
  const { controlPlane: settings } = parseConfig({ ...stackSections("prod"), edition });
  if (settings.mode !== "kubeadm") throw new Error("stack prod has no hosts");
  const script = initScript({ settings, plan: planControlPlane(settings), mirror: undefined });
  expect(/kube-proxy --requests=cpu=(\w+)/.exec(script)?.[1]).toBe(request);
});
