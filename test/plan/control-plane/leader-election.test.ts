import { rmSync } from "node:fs";
import { expect, it, onTestFinished } from "vitest";
import { initDocuments, releaseLeasesLines } from "../../../src/plan/control-plane/hardening/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/index.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { FakeHost } from "./fake-host.ts";
import { members, settings } from "./settings.ts";

const own = { ...settings().flags, scheduler: { "leader-elect-lease-duration": "20s" } };

it.each([
  ["one instance", settings(), "60s 55s 60s 55s"],
  ["three instances", members(3), ""],
  ["a scheduler with the user's deadline", settings({ flags: own }), "60s 55s 20s"],
])("the deadlines of leader election for %s", (_, given, expected) => {
  const text = JSON.stringify(initDocuments(given, planControlPlane(given)));
  expect((text.match(/(?<="leader-elect[a-z-]*","value":")\w+/g) ?? []).join(" ")).toBe(expected);
});

it("a host deletes the Leases at boot as soon as its API answers, until other instances join", () => {
  const host = new FakeHost();
  onTestFinished(() => rmSync(host.root, { recursive: true }));
  const prepare = (given: KubeadmSettings): string =>
    host.run(lines(prelude, ...releaseLeasesLines(given, planControlPlane(given))));
  const script = "/etc/kubernetes/quorum/release-leases.sh";
  prepare(settings());
  expect(host.calls()).toEqual(["systemctl enable --quiet quorum-release-leases.service"]);
  host.program("kubectl", `[ -e ${host.root}/up ] || { : >${host.root}/up; exit 1; }`);
  host.run(script);
  const deletion = expect.stringContaining("delete lease kube-controller-manager kube-scheduler");
  expect(host.calls("kubectl")).toEqual([deletion, deletion]);
  prepare(members(3));
  expect(host.has(script)).toBe(false);
});
