import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { compareHosts } from "../../../src/operations/hosts/host-check.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";
import { threeHosts } from "../../support/three-hosts.ts";

const member = (name: string, last: number) => [
  `main-member ${last}f, started, ${name}, https://192.0.2.${last}:2380, https://192.0.2.${last}:2379, false`,
  `main-status [{"Endpoint":"https://192.0.2.${last}:2379","Status":{"header":{"member_id":${last}},"leader":1}}]`,
];
const node = (name: string, last: number, ready = "True") =>
  `node ${name}\t192.0.2.${last}\t{"node-role.kubernetes.io/control-plane":""}\t\t${ready}\t\tv1.37.2`;
const five = ["a", "b", "c", "d", "e"].map((name, index) => [name, index + 1] as const);

/**
 * A fake ssh for a five-host cluster that records its commands; `answers` is keyed by the last octet of the address.
 */
function sshTo(answers: Readonly<Record<number, readonly string[]>>, onLeft = "echo quorum-operation"): () => string[] {
  const directory = temporaryDirectory();
  for (const [last, lines] of Object.entries(answers)) writeFileSync(join(directory, last), `${lines.join("\n")}\n`);
  fakeProgram(
    "ssh",
    `script=$(cat)
words=$*; last=\${words##*192.0.2.}; last=\${last%% *}
case $script in
*quorum-reached*) echo quorum-reached; exit ;;
*quorum-keepalived.yaml*) echo "$last" >>${directory}/released; ${onLeft} ;;
*) echo quorum-operation; cat ${directory}/$last ;;
esac`,
  );
  return () => readFileSync(join(directory, "released"), "utf8").trim().split("\n");
}
const first = ["cluster test", "authorities yes", "fact endpoint 192.0.2.200:8443"];
const cluster = five.flatMap(([name, last]) => [...member(name, last), node(name, last)]);
const joined = (host: string) => ["cluster test", "authorities yes", "joined whole", `host ${host}`];

async function begin() {
  const lines: string[] = [];
  const log = (line: string) => void lines.push(line);
  const check = await compareHosts({ workspace: temporaryWorkspace(), controlPlane: threeHosts(), log }, true);
  return { check, lines };
}

describe("before up changes a host", () => {
  test("it lists the hosts that were removed from the file, and releases the address only on those", async () => {
    const released = sshTo({
      1: [...first, ...cluster, "keepalived a", "keepalived d", "host a"],
      2: joined("b"),
      3: joined("c"),
    });
    const { check, lines } = await begin();
    expect(check.differences).toEqual([
      "cluster test now: 5 etcd members (a b c d e), all healthy, 2 can fail; the file plans 3 (a b c), 1 can fail",
      expect.stringMatching(/^`up` does not change these/),
      expect.stringMatching(/^- d: .*\n- e: /),
    ]);
    await check.beforeSteps();
    expect(released()).toEqual(["4"]);
    expect(lines).toEqual(["d is no longer part of the load balancer at 192.0.2.200: its keepalived is stopped"]);
    expect(await check.remainingDifferences()).toEqual(check.differences);
  });

  test("it refuses to change the other hosts while a removed host would also claim the address", async () => {
    sshTo(
      { 1: [...first, ...cluster, "keepalived d", "host a"], 2: joined("b"), 3: joined("c") },
      "echo 'Permission denied (publickey).' >&2; exit 255",
    );
    const { check } = await begin();
    expect(await failureOf(() => check.beforeSteps())).toMatch(
      /^d would claim 192\.0\.2\.200, which other hosts now serve, .* Permission denied .*; run 'rm \/etc\/kubernetes\/manifests\/quorum-keepalived\.yaml' on d, then up again$/,
    );
  });

  test("it changes nothing if a worker would become a control-plane host", async () => {
    sshTo({
      1: [...first, ...member("a", 1), node("a", 1), "host a"],
      2: ["cluster test", "joined whole", "host b"],
      3: ["host c"],
    });
    expect(await failureOf(begin)).toMatch(
      /^cluster test now: 1 etcd member \(a\), .*\n`up` changes nothing until this is resolved:\n- b: worker, but a control-plane host in the plan; run `npx quorum control-plane resize`, which keeps its pods running$/,
    );
  });

  test.each<[string, Record<number, string[]>, string[]]>([
    ["prints nothing for new machines", { 1: ["host a"], 2: ["host b"], 3: ["host c"] }, []],
    [
      "prints one line and continues if the cluster is unreachable",
      { 1: [...first, "host a"], 2: joined("b"), 3: joined("c") },
      [expect.stringMatching(/^cluster test is unreachable: no etcd member reports the others/) as string],
    ],
  ])("it %s", async (_, answers, expected) => {
    sshTo(answers);
    expect((await begin()).check.differences).toEqual(expected);
  });
});
