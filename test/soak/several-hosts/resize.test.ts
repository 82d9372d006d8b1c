import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { behindBalancer } from "../../e2e/support/host-loss.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { refusal } from "../../e2e/support/quorum.ts";
import {
  expectMembers,
  expectPlan,
  filesOf,
  podOn,
  resetBlock,
  resize,
  say,
  underWrites,
  votersOf,
} from "../support/host-changes.ts";

/** Each test starts with the cluster that the previous one left. */
describe("a control plane that grows from one host to five, and shrinks to one", () => {
  const names = ["size-1", "size-2", "size-3", "size-4", "size-5"] as const;
  const [one, two, three, four, five] = names;
  const only = (...some: string[]) =>
    Object.fromEntries(
      names.flatMap((name, index) => (some.includes(name) ? [[name, `10.210.0.${21 + index}`] as const] : [])),
    );
  const balanced = behindBalancer("size");
  const { controlPlane } = balanced;
  const worker = { role: "worker" };
  let own: OwnHosts;
  beforeAll(async () => {
    const redundant = { ...controlPlane, goal: "control-plane-redundancy" };
    own = await OwnHosts.make({ ...balanced, hosts: only(one), controlPlane: redundant }, say);
  });
  afterAll(async () => own.remove());
  const edit = (hosts: readonly string[], each = {}) => own.change({ hosts: only(...hosts), each, controlPlane });
  const whole = (members: number) => expectMembers(own, two, members);
  const lose = async (host: string) => {
    await underWrites(own, `loss of ${host}`, () => own.kill(host));
  };

  test("starts on one host with three members", async () => {
    await own.up();
    await expectPlan(own, /now: 3 etcd members .* 1 can fail \(but not host size-1\)/);
  });

  test("two hosts join, and the additional members end, although resize is killed at each step", async () => {
    edit([one, two, three]);
    await own.addHosts();
    const killedAt = ["ends kube-", `removes ${one}.3`, "ends etcd3", `removes ${one}.2`];
    await resize(own, { killedAt });
    await whole(3);
    const parts = (host: string) => own.ssh(host, "ls /etc/kubernetes/manifests; ls -d /var/lib/*etcd*/member");
    expect(await parts(one)).toBe(await parts(two));
  });

  test("the first host can then be lost", async () => {
    edit([one, two, three]);
    await lose(one);
    await expectPlan(own, /size-1 down, 0 can fail/);
    await own.start(one);
    await whole(3);
  });

  test("three become five", async () => {
    edit(names);
    await own.addHosts();
    await underWrites(own, "up", () => own.up());
    await whole(5);
  });

  test("two become workers and keep their pods; one whose change was killed at each step ends like the other", async () => {
    edit(names, { [four]: worker, [five]: worker });
    const pods = [await podOn(own, four), await podOn(own, five)];
    const identities = () => Promise.all(pods.map((pod) => pod()));
    const before = await identities();
    const killedAt = ["records that", "stops its API server", "from etcd", "deletes what a worker", "removes the role"];
    expect(votersOf(await resize(own, { killedAt }))).toEqual([4, 3]);
    await whole(3);
    expect(await identities()).toEqual(before);
    const state = 'jsonpath={.spec.taints}{.status.conditions[?(@.type=="Ready")].status}';
    for (const host of [four, five]) {
      expect(await own.kubectl(["get", "node", host, "--output", state])).toBe("True");
      expect(await own.ssh(host, "find /etc/kubernetes/pki /var/lib/etcd -type f")).toBe(
        "/etc/kubernetes/pki/ca.crt\n",
      );
    }
    expect(await filesOf(own, four)).toBe(await filesOf(own, five));
  });

  test("both become control-plane hosts again; one whose change was killed at each step ends like the other", async () => {
    edit(names);
    expect(refusal(await own.tryUp())).toContain(`- ${four}: worker, but a control-plane host in the plan`);
    await resize(own, { killedAt: [`${four}: prepares to become`, `${four}-ticket on`, `${four}-join on`] });
    await whole(5);
    expect(await filesOf(own, four)).toBe(await filesOf(own, five));
    await own.kubectl(["delete", "pod", `stays-${four}`, `stays-${five}`]);
  });

  test("two leave the file: up alone keeps them, and says so", async () => {
    edit([one, two, three]);
    const { stdout } = await underWrites(own, "up", () => own.up());
    // Only the stack's outputs follow it, after a first backup of etcd with the fewer hosts.
    expect(stdout).toMatch(
      /run `npx quorum control-plane resize` afterwards:(\n- size-[45]: control-plane host, but not in.*){2}\netcd: first backup with these settings\netcd: (stored .*|backed up)(\n\S+ {2}.*)*\n$/,
    );
    await expectPlan(own, /5 etcd members \(.*\), all healthy, 2 can fail; the file plans 3 /);
  });

  test("resize takes them out; one whose removal was killed at each step ends like the other", async () => {
    edit([one, two, three]);
    const killedAt = ["drains", "stops its API server", "from etcd", "resets Kubernetes", "deletes the node"];
    expect(votersOf(await resize(own, { killedAt }))).toEqual([4, 3]);
    await whole(3);
    expect(await filesOf(own, four)).not.toMatch(/pki|member|conf/);
    expect(await filesOf(own, four)).toBe(await filesOf(own, five));
  });

  test("one more is lost; it leaves once it is declared dead, and a host that left joins again", async () => {
    edit([one, two, three]);
    await lose(three);
    edit([one, two, four]);
    expect(refusal(await own.tryUp())).toContain(`- ${three}: its etcd member is down, and ${four} would`);
    expect(refusal(await own.tryOperate("resize"))).toContain(`${three} is not in the file, and the host is down`);
    expect(votersOf(await resize(own, { words: ["--dead", three] }))).toEqual([3, 2]);
    await whole(3);
  });

  test("the first host is exchanged for a new one", async () => {
    edit([two, three, four]);
    await own.remake(three);
    expect(refusal(await own.tryUp())).toContain(`- ${two}: first host of the plan, but another host created`);
    expect(votersOf(await resize(own))).toEqual([3]);
    await whole(3);
    expect((await own.up()).stdout).toMatch(/^nothing to change: /m);
  });

  test("renew and replace work from the new first host", async () => {
    edit([two, three, four]);
    await underWrites(own, "renew", () => own.operate("renew"));
    await own.remake(four);
    await underWrites(own, "replace", () => own.operate("replace", four));
    await whole(3);
  });

  test("a host is exchanged for one that takes the API's address as soon as it has joined", async () => {
    own.change({ hosts: only(one, two, three), controlPlane: { ...controlPlane, firstHost: two } });
    expect(votersOf(await resize(own))).toEqual([3]);
    await whole(3);
  });

  test("three become one and a worker only after a confirmation, and the guide's commands reset the worker", async () => {
    edit([two, three], { [three]: worker });
    expect(refusal(await own.tryOperate("resize"))).toContain(
      "tolerates the failure of no member: confirm it with --yes",
    );
    expect(votersOf(await resize(own, { words: ["--yes"] }))).toEqual([3, 2, 1]);
    await expectPlan(own, /now: 1 etcd member \(size-2\), all healthy, 0 can fail$/);
    await own.ssh(three, resetBlock);
    expect(await own.ssh(three, "find /etc/kubernetes -type f")).toBe("");
  });
});
