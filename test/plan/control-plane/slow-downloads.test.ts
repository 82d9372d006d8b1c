import { rmSync, utimesSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { kubeletDocument, kubeletPatch } from "../../../src/plan/control-plane/hardening/index.ts";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { type KubeadmSettings, waitForKubeadmLines } from "../../../src/plan/control-plane/layout/index.ts";
import { drainScript } from "../../../src/plan/control-plane/operations/upgrade-scripts.ts";
import { nodeScript } from "../../../src/plan/control-plane/steps/host-steps.ts";
import { initScript } from "../../../src/plan/control-plane/steps/init-step.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { FakeHost } from "./fake-host.ts";
import { settings } from "./settings.ts";

const layer = "var/lib/containerd/io.containerd.content.v1.content/ingest/1f/data";
const { first } = planControlPlane(settings());
let host: FakeHost;

beforeEach(() => {
  host = new FakeHost();
  return () => rmSync(host.root, { recursive: true });
});

function receive(file: string, secondsAgo: number): void {
  host.write(file, "data");
  const time = Date.now() / 1000 - secondsAgo;
  utimesSync(join(host.root, file), time, time);
}

describe("a wait on a host", () => {
  /** Whether it outlasts a pod that starts after 400 s. */
  const outlasts = (seconds: number): boolean =>
    host.refusal(
      lines(
        prelude,
        "sleep() { :; }; n=0; runs() { [ $((n += 1)) -gt 400 ]; }",
        `wait_for ${seconds} runs || fail late`,
      ),
    ) === "";

  it.each([
    ["containerd receives a layer", layer, 5, true],
    ["a layer has just arrived", "var/lib/containerd/io.containerd.content.v1.content/blobs/sha256/1f", 60, true],
    ["apt receives a package", "var/cache/apt/archives/partial/linux.deb", 5, true],
    ["a download has stalled", layer, 200, false],
    ["a wrong clock has dated a layer in the future", layer, -3600, false],
  ])("when %s", (_, file, secondsAgo, goesOn) => {
    receive(file, secondsAgo);
    expect(outlasts(300)).toBe(goesOn);
  });

  it("finds the layers of a containerd with another root", () => {
    host.program("containerd", `echo "root = '${host.root}/data'"`);
    receive("data/io.containerd.content.v1.content/ingest/1f/data", 5);
    expect(outlasts(180)).toBe(true);
  });

  it("ends on time if it is a short one", () => {
    receive(layer, 5);
    expect(outlasts(60)).toBe(false);
  });

  it("for an earlier kubeadm lasts while that pulls", () => {
    const script = lines(prelude, waitForKubeadmLines(first));
    host.write("etc/kubernetes/quorum/lock", "");
    host.program("flock", `[ "$(grep -c flock ${host.root}/calls)" -gt 2 ]`);
    expect(host.refusal(script)).toContain("still active");
    receive(layer, 5);
    expect(host.refusal(script)).toBe("");
  });
});

describe("a wait for pods of another host", () => {
  const flannel = settings({ network: { ...settings().network, plugin: "flannel" } });
  const context = { settings: flannel, plan: planControlPlane(flannel), images: { flannel: "example.com/flannel:1" } };

  it.each([
    ["drain", drainScript(first)],
    ["NetworkUnavailable", nodeScript(context, { ...first, kubelet: { serverTLSBootstrap: false } })],
  ])("by %s is repeated while one pulls, and once more", (word, script) => {
    const attempts = (lastEvent: string): number => {
      const count = `$(grep -c ${word} ${host.root}/calls)`;
      const events = `echo Scheduled; echo Pulling; [ ${count} -le 3 ] && echo ${lastEvent} || echo Pulled`;
      host.program(
        "kubectl",
        `case "$*" in *${word}*) exit 1 ;; *"get pods"*) echo apps 1f ;; *"get events"*) ${events} ;; esac`,
      );
      expect(host.refusal(script)).not.toBe("");
      return host.calls().filter((call) => call.includes(word)).length;
    };
    expect([attempts("Pulling"), attempts("Failed")]).toEqual([5, 1]);
  });
});

it("the load balancer's images are pulled before kubeadm waits for the endpoint", () => {
  const own = settings({ balancer: { kind: "haproxy", address: "192.0.2.100", port: 8443 } });
  const images = { haproxy: "example.com/haproxy:3", keepalived: "example.com/keepalived:2" };
  host.write("etc/kubernetes/quorum/encryption/keys", "");
  host.run(initScript({ settings: own, plan: planControlPlane(own), images }));
  expect(host.calls().join("\n")).toMatch(
    /images pull .*haproxy:3\n.*images pull .*keepalived:2\n[^]*kubeadm init --config/,
  );
});

it.each<[object, object, object]>([
  [{}, {}, { serializeImagePulls: false, maxParallelImagePulls: 3 }],
  [{ serializeImagePulls: true }, {}, { serializeImagePulls: true }],
  [{}, { serializeImagePulls: true }, { serializeImagePulls: true }],
  [
    { maxParallelImagePulls: 5 },
    { serializeImagePulls: false },
    { serializeImagePulls: false, maxParallelImagePulls: 5 },
  ],
])("with the settings %j and the host's %j, a server's kubelet has %j", (common, own, expected) => {
  const stack = settings({ kubelet: common as KubeadmSettings["kubelet"] });
  const patched = { ...kubeletDocument(stack), ...kubeletPatch({ ...first, kubelet: { ...own } }, stack.kubelet) };
  const pulls = Object.entries(patched).filter(([key, value]) => key.endsWith("ImagePulls") && value !== null);
  expect(Object.fromEntries(pulls)).toEqual(expected);
});
