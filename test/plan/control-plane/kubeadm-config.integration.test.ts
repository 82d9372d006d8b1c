import { discoveryFile } from "../../../src/plan/control-plane/layout/host-paths.ts";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { initDocuments, joinDocument, toYaml } from "../../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { members, settings } from "./settings.ts";
import { isMissing } from "../../support/missing-program.ts";

const documentsOf = (input: KubeadmSettings, mirror?: string) => initDocuments(input, planControlPlane(input), mirror);

const kubeadm = binaryPath("kubernetes", "kubeadm");

describe.skipIf(isMissing(kubeadm))("the real kubeadm", () => {
  const validate = (text: string) => {
    const directory = mkdtempSync(join(tmpdir(), "kubeadm-"));
    try {
      // File discovery is accepted only if the file exists.
      writeFileSync(join(directory, "discovery.conf"), "");
      writeFileSync(join(directory, "config.yaml"), text.replace(discoveryFile, join(directory, "discovery.conf")));
      execFileSync(kubeadm, ["config", "validate", "--config", join(directory, "config.yaml")], { stdio: "pipe" });
    } finally {
      rmSync(directory, { recursive: true });
    }
  };

  it.each<[string, KubeadmSettings, string?]>([
    ["one host", settings()],
    ["one host behind a mirror", settings(), "localhost:5000"],
    ["three hosts", members(3)],
    ["three hosts with metrics", members(3, { metrics: true })],
    [
      "three hosts and a worker",
      members(3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } }),
    ],
    [
      "kubelet and kube-proxy settings",
      settings({ kubelet: { maxPods: 50 }, kubeProxy: { conntrack: { maxPerCore: 0 } } }),
    ],
  ])("accepts the configuration of %s", (_, input, mirror) => {
    const plan = planControlPlane(input);
    validate(toYaml(initDocuments(input, plan, mirror)));
    for (const host of plan.hosts.slice(1)) validate(toYaml([joinDocument(input, host)]));
  });

  it("rejects an unknown field", () => {
    expect(() => validate(toYaml([{ ...documentsOf(settings())[0], nonsense: 1 }]))).toThrow(/nonsense/);
  });
});
