import { expect, onTestFinished, test } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/index.ts";
import { markerLines, otherStackLines } from "../../../src/plan/control-plane/steps/host-owner.ts";
import { hostScripts } from "../../../src/plan/control-plane/steps/index.ts";
import { lines, prelude } from "../../../src/plan/util/index.ts";
import { BareHost } from "./bare-host.ts";
import { settings } from "./settings.ts";

const own = settings({ install: true });
const context = { settings: own, plan: planControlPlane(own), stack: { name: "prod", owner: "blog-2" } };
const check = (isNew: boolean): string => lines(prelude, otherStackLines(context, context.plan.first, isNew));

interface State {
  readonly cluster?: string;
  readonly marker?: string;
  /** The stack of each namespace; undefined if the API does not answer. */
  readonly live?: string;
}

function server({ cluster = own.clusterName, marker, live }: State): BareHost {
  const host = new BareHost();
  onTestFinished(() => host.remove());
  if (cluster !== "") host.write("etc/kubernetes/quorum/cluster", `${cluster}\n`);
  if (marker !== undefined) host.write("etc/kubernetes/quorum/stack", `${marker}\n`);
  host.program("kubectl", live === undefined ? "exit 1" : `printf '%s\\n' ${live}`);
  return host;
}

test.each<[State, string]>([
  [{ cluster: "shop-prod", live: "prod/shop-1" }, "runs stack prod of shop-1 in cluster shop-prod"],
  [{ cluster: "shop-prod" }, "belongs to cluster shop-prod"],
  [{ live: "prod/shop-1 prod/shop-1" }, "runs stack prod of shop-1"],
  [{ live: "staging/blog-2" }, "runs stack staging of blog-2"],
  [{ marker: "prod/shop-1" }, "runs stack prod of shop-1"],
  [{ marker: "prod/shop-1", live: "prod/shop-1 prod/blog-2" }, "runs stack prod of shop-1"],
])("the first step leaves the server %j as it is", (state, message) => {
  const host = server(state);
  const { code, stderr } = host.run(hostScripts(context)[0]?.script ?? "");
  expect(stderr).toContain(message);
  expect(stderr).not.toMatch(/reset|remove|set that name/);
  expect([code, host.has("var")]).toEqual([1, false]);
});

test.each<[string, State]>([
  ["is new", { cluster: "" }],
  ["an earlier release has set up", { live: "pr-1/blog-2 prod/blog-2" }],
  ["the stack has set up before it had an owner", { live: "prod/" }],
  ["a deleted stack has left", { marker: "prod/shop-1", live: "" }],
])("a server that %s is accepted", (_, state) => {
  expect(server(state).run(check(false))).toMatchObject({ code: 0, stderr: "" });
});

test("without its API, a cluster can be repaired, but gets no new stack", () => {
  const host = server({});
  expect([host.run(check(false)).code, host.run(check(true)).code]).toEqual([0, 1]);
  host.run(lines(prelude, ...markerLines(context)));
  expect(host.run(check(true)).code).toBe(0);
});

test("a server of k3s is another cluster's", () => {
  const host = server({ cluster: "" });
  host.program("ss", `echo 'LISTEN 0 4096 *:10250 *:* users:(("k3s-server",pid=7,fd=9))'`);
  expect(host.run(check(false)).stderr).toContain("cluster that quorum did not create");
});
