import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { proxyLines, serviceLines } from "../../../src/plan/control-plane/steps/host-services.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { lines, prelude } from "../../../src/plan/util/shell.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

const script = lines(prelude, ...serviceLines(settings(), planControlPlane(settings()).first));

let host: FakeHost;
beforeEach(() => {
  host = new FakeHost();
});
afterEach(() => rmSync(host.root, { recursive: true }));

describe("containerd and the kubelet", () => {
  it("start at boot, even if their packages do not enable them", () => {
    host.run(script);
    expect(host.calls("systemctl enable")).toEqual([
      "systemctl enable --quiet containerd",
      "systemctl enable --quiet kubelet",
    ]);
    host.program("systemctl", "exit 1");
    expect(host.refusal(script)).toBe("");
  });

  it("are excluded from needrestart, if it is installed", () => {
    host.run(script);
    expect(host.has("etc/needrestart")).toBe(false);
    mkdirSync(join(host.root, "etc/needrestart/conf.d"), { recursive: true });
    host.run(script);
    expect(host.read("etc/needrestart/conf.d/50-quorum.conf")).toBe(
      "$nrconf{override_rc}{qr(^(kubelet|containerd)\\.service$)} = 0;\n",
    );
  });
});

describe("a proxy", () => {
  const file = "etc/systemd/system/containerd.service.d/50-quorum-proxy.conf";
  const linesOf = (proxy?: { https: string; noProxy?: string[] }) => {
    const input = settings({ proxy });
    const plan = planControlPlane(input);
    return lines(prelude, ...proxyLines({ settings: input, plan, mirror: "registry.example.com:5000" }, plan.first));
  };
  const restarts = ["systemctl daemon-reload", "systemctl restart containerd"];

  it("applies only to containerd, which restarts only after a change", () => {
    host.program("ctr", "");
    host.write("etc/kubernetes/quorum/cluster", "test\n");
    const https = "http://proxy.example.com:3128/%20";
    host.run(linesOf({ https, noProxy: [".corp.example.com"] }));
    expect(host.read(file)).toBe(`[Service]
Environment="HTTPS_PROXY=http://proxy.example.com:3128/%%20"
Environment="NO_PROXY=localhost,127.0.0.1,10.244.0.0/16,10.96.0.0/16,registry.example.com,.corp.example.com"
`);
    expect(host.calls("systemctl")).toEqual(restarts);
    host.run(linesOf({ https, noProxy: [".corp.example.com"] }));
    expect(host.calls("systemctl")).toEqual([]);
    host.run(linesOf());
    expect(host.has(file)).toBe(false);
    expect(host.calls("systemctl")).toEqual(restarts);
    host.run(linesOf());
    expect(host.calls("systemctl")).toEqual([]);
  });

  it("that containerd does not start with is reported", () => {
    host.program("ctr", "exit 1");
    host.write("etc/kubernetes/quorum/cluster", "test\n");
    expect(host.refusal(linesOf({ https: "http://proxy.example.com:3128" }))).toContain(
      "containerd of a does not restart with its changed proxy",
    );
  });
});
