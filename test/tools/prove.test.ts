import { expect, test } from "vitest";
import { readOptions } from "../../src/cli/options/options.ts";
import { maintainerCommands } from "../../tools/command-table.ts";
import { Observer } from "../../tools/prove/observer.ts";
import { containerCheck, proofPage } from "../../tools/prove/page.ts";
import { readTarget } from "../../tools/prove/target.ts";
import { withProofKeys } from "../e2e/support/proof.ts";

test.each([
  ["", "prove needs one target"],
  ["--context a --host b", "prove needs one target"],
  ["--host a --host b", "prove needs one target"],
  ["--context a --domain shop.example.com", '--domain is "shop.example.com", but it is for --host'],
  ["--host a --registry r.example.com", "it is for --context"],
  ["--host a --domain web=shop.example.com", "it must be one name"],
  ["--host a --bucket https://id:key@s3.example.com/b", /^--bucket must be the URL of an S3 bucket without a key/],
  ["--context a --bucket https://id:key@s3.example.com/b", /^--bucket must be the URL/],
  ["--host a --bucket https://s3.example.com/b", "set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"],
])("prove %s is refused", (line, message) => {
  const options = readOptions("prove", line.match(/\S+/g) ?? [], maintainerCommands.prove);
  expect(() => readTarget(options, {})).toThrow(message);
});

test("the caller's keys are merged into the stack file, and an empty one removes its key", () => {
  const text = "config:\n  quorum:services: { web: { port: 80, expose: {}, command: [a, b] } }\n";
  const keys = { "quorum:services": { web: { expose: null, command: ["c"], labels: { "a/b": "c" }, user: null } } };
  expect(withProofKeys(text, { keys }).replaceAll(/\s/g, "")).toBe(
    "config:quorum:services:{web:{port:80,command:[c],labels:{a/b:c}}}",
  );
});

const digest = `sha256:${"1".repeat(64)}`;

/** The page after one sample for each state of a container, whose pod is then gone. */
async function pageAfter(...samples: { status?: object; MiB: number }[]): Promise<string> {
  let answers: Record<string, unknown> = {};
  const observer = new Observer(([, , path = ""]) => Promise.resolve(JSON.stringify(answers[path])));
  for (const { status, MiB } of samples) {
    const pod = {
      metadata: { namespace: "apps", name: "web-node-of-acme", uid: "1" },
      spec: { nodeName: "node-of-acme", containers: [{ name: "web", image: `192.0.2.7:5000/acme/web:1@${digest}` }] },
      status: { containerStatuses: [{ name: "web", imageID: `192.0.2.7:5000/acme/web@${digest}`, ...status }] },
    };
    const usage = { podRef: { uid: "1" }, containers: [{ name: "web", memory: { workingSetBytes: MiB * 2 ** 20 } }] };
    answers = { "/api/v1/pods": { items: [pod] }, "/api/v1/nodes/node-of-acme/proxy/stats/summary": { pods: [usage] } };
    await observer.sample();
  }
  answers = {};
  await observer.sample();
  const { containers } = observer;
  return proofPage({ target: "a context", versions: {}, phases: [containerCheck(containers)], containers }, new Date());
}

test("the page has each image's digest and peak memory, and no name of a node or a private registry", async () => {
  const page = await pageAfter({ MiB: 30 }, { MiB: 90 }, { MiB: 40 });
  expect(page).toContain("a context: passed");
  expect(page).toContain(`| …/web:1 | ${digest} | 90 `);
  expect(page).not.toMatch(/acme|192/);
});

test.each([
  ["restarted", { restartCount: 1 }, /apps\/web +\| 1 +\| no/],
  ["was OOMKilled", { state: { terminated: { reason: "OOMKilled" } } }, /apps\/web +\| 0 +\| yes/],
])("a container that %s fails the proof, even if its pod is gone", async (_, status, row) => {
  const page = await pageAfter({ MiB: 30 }, { status, MiB: 30 });
  expect(page).toContain("a context: FAILED");
  expect(page).toMatch(row);
  expect(page).not.toMatch(/acme|192/);
});

test("a proof that has seen no container fails", async () => {
  expect(await pageAfter()).toContain("a context: FAILED");
});
