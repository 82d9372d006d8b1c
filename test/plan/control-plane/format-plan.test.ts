import { describe, expect, it } from "vitest";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { formatPlan } from "../../../src/plan/control-plane/format-plan.ts";
import { members, settings } from "./settings.ts";

describe("the human-readable plan", () => {
  it("is a page of text", () => {
    const page = formatPlan(planControlPlane(settings({ local: true })), "text");
    expect(page.slice(0, page.indexOf("\nMACHINE REQUIREMENTS"))).toBe(`CONTROL PLANE OF TEST
Kubernetes 1.37.2, API at 192.0.2.11:6443. 1 etcd member, quorum 1, tolerates the failure of 0.

HOSTS
  host  address     role           zone  pods  pod addresses
  a     192.0.2.11  control-plane  -     yes   10.244.11.0/24

COMPONENTS PER HOST
  host  etcd  API server  scheduler  controller manager  pods
  a     1     1           1          1                   yes

IMPACT OF FAILURES
  failed  reads  writes  scheduling  etcd's data
  a       fail   fail    stops       lost except for backups

STEPS
     host  step     description
  1  a     prepare  checks the machine, writes kubeadm's files
  2  a     network  pods get 10.244.11.0/24, routes to the others
  3  a     init     bootstraps the cluster: 1 member, tolerates the failure of 0
  4  a     node     labels, taints, kubelet certificate, waits until Ready
  5  a     encrypt  re-encrypts existing objects with the current key, removes old keys
`);
  });

  it("lists the hosts that keep their taints as workers join, unless the stack sets it", () => {
    const page = (schedulable?: boolean) => {
      const { h0, ...hosts } = members(3).hosts;
      const worker = { address: "192.0.2.99", role: "worker" as const };
      return formatPlan(
        planControlPlane(members(0, { hosts: { h0: { ...h0!, schedulable }, ...hosts, worker } })),
        "text",
      );
    };
    expect(page()).toContain(
      "schedulable is not set for h0, h1 and h2, and there are workers: hosts that join are tainted",
    );
    expect(page(true)).toContain("schedulable is not set for h1 and h2,");
    expect(formatPlan(planControlPlane(members(3)), "text")).not.toContain("schedulable is not set");
  });

  it("is Markdown, warnings included", () => {
    const markdown = formatPlan(planControlPlane(members(3)), "markdown");
    expect(markdown).toMatch(
      /^## Control plane of test\n\nKubernetes 1\.37\.2, .* 3 etcd members, quorum 2, tolerates the failure of 1\.\n/,
    );
    expect(markdown).toContain(
      "| host | address | role | zone | pods | pod addresses |\n| --- | --- | --- | --- | --- | --- |\n| h0 |",
    );
    expect(markdown).toMatch(/## Warnings\n\n- network\.plugin routed needs/);
    for (const line of markdown.split("\n").filter((one) => one.startsWith("|"))) expect(line).toMatch(/ \|$/);
  });
});
