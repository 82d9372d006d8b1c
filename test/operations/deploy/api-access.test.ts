import { expect, test } from "vitest";
import { parseConfig } from "../../../src/config/parse.ts";
import { formatPlan, planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { hostScripts } from "../../../src/plan/control-plane/steps/index.ts";
import { explain, Fault } from "../../../src/system/kube-api/faults.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeSsh } from "../../support/served-programs.ts";

const quorum = installedCopy();
const key = "quorum:controlPlane.network.apiSourceRanges";
const [office, home] = ["198.51.100.7", "203.0.113.9"];
const image = `registry.example.com/web@sha256:${"1".repeat(64)}`;
const stack = (apiSourceRanges: readonly string[] | undefined, controlPlane = {}, more = {}) => ({
  edition: 5,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.11" } },
    network: { apiSourceRanges },
    ...controlPlane,
  },
  policy: { enforcement: "advisory" },
  services: { web: { image, user: "1000", port: 8080 } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  ...more,
});

/** A deployed server whose firewall, as its scripts have set it, accepts only the office. */
async function limitedServer() {
  const state = { client: office, rules: "", pending: "" };
  const isAccepted = () =>
    !state.rules.includes("reject with") ||
    [state.client, "0.0.0.0/0"].some((at) => (state.rules + state.pending).includes(at));
  const { writes } = await fakeKubectl(() => (isAccepted() ? undefined : { code: 502, body: "", isOfGateway: true }));
  const scripts = await fakeSsh((_, script) => {
    const answer = (text: string) => ({ code: 0, text: `quorum-operation\n${text}\n` });
    const step = atob(/work\/create" <<'QUORUM_END'\n([^_]*)QUORUM_END/.exec(script)?.[1] ?? "");
    if (step.includes("set hosts {")) Object.assign(state, { rules: step, pending: "" });
    else if (script.includes("flush set")) state.pending = /add element .*/.exec(script)?.[0] ?? "";
    if (script.includes("echo admitted")) return answer("admitted");
    return script.includes("ss -Htn state established")
      ? answer(`client 192.0.2.11\nclient ${state.client}`)
      : undefined;
  });
  fakeProgram("ssh-keygen", "");
  const up = (file: Record<string, unknown>, options = "") => {
    scripts.length = writes.length = 0;
    return quorum(`up --stack live${options}`, { "Pulumi.live.yaml": file, "cluster.live.yaml": "format: 1\n" });
  };
  expect(await up(stack([office]))).toMatchObject({ code: 0 });
  expect(state.rules).toContain(office);
  return { state, writes, up };
}

test("an up that would shut out its own machine changes nothing", async () => {
  const { state, writes, up } = await limitedServer();
  const { code, text } = await up(stack([home]));
  expect(text).toContain(
    `${key} is [${home}/32], but it would shut out this machine, which reaches the API from ${office};`,
  );
  expect([code, writes, state.rules.includes(home)]).toEqual([1, [], false]);
});

test.each([
  ["adds its address", [office, home], ""],
  ["removes the key", undefined, " --engine direct"],
])("a machine that is shut out gets back in by an up that %s", async (_, ranges, options) => {
  const { state, up } = await limitedServer();
  state.client = home;
  const { code, text } = await up(stack(ranges), options);
  expect(text).toMatch(/the API does not answer, so its hosts now accept [^]*release 2 is deployed/);
  expect([code, state.pending, state.rules.includes(ranges ? home : "reject with")]).toEqual([
    0,
    "",
    ranges !== undefined,
  ]);
});

test("if that up is refused by what it then reads, the hosts keep their list", async () => {
  const { state, writes, up } = await limitedServer();
  const { rules } = state;
  state.client = home;
  const { code, text } = await up(stack(undefined, {}, { policy: { enforcement: "mandatory" } }));
  expect(text).toContain("its hosts now accept every address");
  expect([code, writes, state]).toEqual([3, [], { client: home, rules, pending: "" }]);
});

test("a command that cannot connect to servers names the key", () => {
  const messageOf = (isOnServers: boolean) =>
    explain(new Fault("unreachable", "connection refused"), "the cluster", isOnServers).message;
  expect(messageOf(true)).toContain(key);
  expect(messageOf(false)).not.toContain(key);
});

function contextOf(...args: Parameters<typeof stack>) {
  const { controlPlane: settings } = parseConfig(stack(...args));
  if (settings.mode !== "kubeadm") expect.unreachable();
  return { settings, plan: planControlPlane(settings) };
}

test("the key changes only the firewall's step, and the plan's table", () => {
  const [without, limited] = [contextOf(undefined), contextOf([office])];
  const before = hostScripts(without).map(({ script }) => script);
  expect(hostScripts(limited).flatMap(({ name, script }) => (before.includes(script) ? [] : name))).toEqual([
    "a-firewall",
  ]);
  expect(formatPlan(limited.plan, "text")).toMatch(/6443 +TCP +a +a, 198.51.100.7\/32 +Kubernetes API/);
});

test("it needs the firewall, and warns of a load balancer that is none of the hosts", () => {
  expect(() => contextOf([office], {}, { edition: 3 })).toThrow(
    `${key} is set, but only quorum's firewall enforces it`,
  );
  const warningsOf = (endpoint: string) => contextOf([office], { endpoint }).plan.warnings.join();
  expect(warningsOf("k8s.example.com:6443")).toContain("if a load balancer serves k8s.example.com:6443");
  expect(warningsOf("192.0.2.11:6443")).not.toContain("load balancer serves");
});
