import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { expectMembers, filesOf, resize, say, underWrites, votersOf } from "../support/host-changes.ts";

/** Each test starts with the cluster that the previous one left. */
describe("etcd and an etcd for events on hosts of their own", () => {
  const api = "apart-api";
  const address = (number: number) => `10.210.0.${21 + number}`;
  const numbers = (count: number) => Array.from({ length: count }, (_, index) => index + 1);
  const layout = (count: number, events = "own") => ({
    hosts: { [api]: address(0), ...Object.fromEntries(numbers(count).map((one) => [`apart-${one}`, address(one)])) },
    each: Object.fromEntries(numbers(count).map((one) => [`apart-${one}`, { role: "etcd" }])),
    controlPlane: { endpoint: `${address(0)}:6443`, etcd: { events } },
  });
  let own: OwnHosts;
  beforeAll(async () => {
    own = await OwnHosts.make({ name: "apart", ...layout(3) }, say);
  });
  afterAll(async () => own.remove());
  /** The members that the API server uses, by their ports. */
  const used = async () => {
    const flags = await own.ssh(api, "grep -e --etcd-servers /etc/kubernetes/manifests/kube-apiserver.yaml");
    return [2379, 2479].map((port) => flags.split(`:${port}`).length - 1);
  };
  const eventMembers = async () =>
    (await own.ssh("apart-1", `cd /etc/kubernetes/pki/etcd; ${eventsCtl} member list`)).trim().split("\n").length;
  const eventsCtl = "etcdctl --endpoints https://127.0.0.1:2479 --cacert ca.crt --cert server.crt --key server.key";

  test("start with three members each", async () => {
    await own.up();
    expect(await used()).toEqual([3, 3]);
  });

  test("grow to five", async () => {
    own.change(layout(5));
    await own.addHosts();
    await underWrites(own, "up", () => own.up(), { restartsOnlyServer: true });
    await expectMembers(own, "apart-1", 5);
    expect([await used(), await eventMembers()]).toEqual([[5, 5], 5]);
  });

  test("shrink to three: the API server no longer uses a member when it is removed", async () => {
    own.change(layout(3));
    const atRemoval = async () => expect(await used()).toEqual([3, 3]);
    const story = { killedAt: ["records that"], afterKill: atRemoval, restartsOnlyServer: true };
    expect(votersOf(await resize(own, story))).toEqual([5, 4, 3]);
    await expectMembers(own, "apart-1", 3);
    expect(await eventMembers()).toBe(3);
    for (const host of ["apart-4", "apart-5"]) expect(await filesOf(own, host)).not.toMatch(/pki|member|conf/);
  });

  test("the etcd for events ends as a whole", async () => {
    own.change(layout(3, "shared"));
    await resize(own, { restartsOnlyServer: true });
    expect(await used()).toEqual([3, 0]);
    for (const one of numbers(3)) expect(await filesOf(own, `apart-${one}`)).not.toContain("events-etcd");
  });
});
