import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { type ApiAnswer, lineOf, ok, refuse } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";
import { runCommand } from "../support/commands/run-command.ts";

const [recorded, other] = ["11111111-1111-4111-8111-111111111111", "22222222-2222-4222-8222-222222222222"];
const withId = `format: 2\nid: ${recorded}\n`;
const has = (uid: string) => ok({ metadata: { uid } });

/** A stack with this record, whose cluster answers with `identity` when it is asked for its ID. */
async function stackWith(record: string, identity: ApiAnswer) {
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  const config = {
    "quorum:controlPlane": { mode: "existing", context: "default", kubeconfig: at("kubeconfig") },
    "quorum:platform": "shared",
    "quorum:images": { registry: "localhost:5001", digests: "allowed" },
    "quorum:services": { web: { image: `nginx:1.29@sha256:${"a".repeat(64)}` } },
  };
  writeFileSync(at("stack.yaml"), stringify({ config }));
  writeFileSync(at("cluster.shop.yaml"), record);
  writeFileSync(at("calls"), "");
  fakeProgram("pulumi", `echo pulumi >>${at("calls")}; exit 1`);
  await serveApi(
    (request) => {
      if (request.path === "/api/v1/namespaces/kube-system") return identity;
      if (request.path === "/version") return ok({ gitVersion: "v1.36.2" });
      appendFileSync(at("calls"), `${lineOf(request)}\n`);
      return refuse("Forbidden", "asked");
    },
    (args) => void (args[0] === "config" || appendFileSync(at("calls"), `${args.join(" ")}\n`)),
  );
  const run = async (line: string) => {
    const words = [...line.split(" "), "--stack", "shop", "--config-file", at("stack.yaml")];
    // Without quorum's own kubectl.
    const env = { XDG_CACHE_HOME: directory };
    const { stdout, stderr } = await runCommand(words, { env });
    return `${stdout}${stderr}`;
  };
  return { run, read: (name: string) => readFileSync(at(name), "utf8") };
}

test.each([
  ...["up", "preview", "down"].flatMap((name) => [`${name} --engine direct`, `${name} --engine cli`]),
  ...[
    "start",
    "dev",
    "plan",
    "job run nightly",
    "backup list",
    "fill web/data - --yes",
    "secret rotate web/key",
    "ui token",
  ],
  ...["handover flux", "handover quorum"],
])("%s stops before any other request if the context is of another cluster", async (line) => {
  const { run, read } = await stackWith(withId, has(other));
  expect(await run(line)).toContain(
    `cluster.shop.yaml has id ${recorded}, but the cluster of context "default" has ${other}, so nothing was changed`,
  );
  expect(read("calls")).toBe("");
});

test.each([
  ["the recorded cluster", withId, has(recorded), ""],
  ["a record of format 1, which has no ID", "format: 1\n", has(other), ""],
  ["an account that cannot read the ID", withId, refuse("Forbidden"), "of cluster.shop.yaml is not checked"],
])("a command continues with %s", async (_title, record, identity, warning) => {
  const output = await (await stackWith(record, identity)).run("job run nightly");
  expect(output).not.toContain("nothing was changed");
  expect(output).toContain(warning);
});

test("inspect records a cluster that was created again, without the facts of the old one", async () => {
  const { run, read } = await stackWith(`${withId}nodes: 9\n`, has(other));
  expect(await run("inspect")).toContain("this is another cluster than the recorded one");
  expect(read("cluster.shop.yaml")).toContain(`format: 3\nid: ${other}\n`);
  expect(read("cluster.shop.yaml")).not.toContain("nodes");
  expect(await run("job run nightly")).not.toContain("nothing was changed");
});
