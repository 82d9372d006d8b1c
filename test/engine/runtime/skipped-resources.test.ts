import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { render } from "../../../src/engine/session/render-program.ts";
import { evaluate } from "../../../src/engine/session/session.ts";
import { failureOf } from "../../support/failure.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

const program = join(import.meta.dirname, "../fixtures/mixed.ts");
const config = { project: "quorum", stack: "dev", values: {}, secretKeys: [] };

test("a render has the program's objects, and lists resources that only the Pulumi CLI can create", async () => {
  const out = temporaryDirectory();
  const lines: string[] = [];
  await render({ config, program, log: (line) => lines.push(line) }, out);
  const [file, ...others] = readdirSync(out).filter((name) => name.endsWith(".yaml"));
  expect([file, others]).toEqual(["001-configmap-apps-settings.yaml", []]);
  const unset = (key: string) => `unset:v1/ConfigMap/apps/settings.data.${key}`;
  expect(parse(readFileSync(join(out, file ?? ""), "utf8"))).toMatchObject({
    data: {
      address: unset("address"),
      bucket: unset("bucket"),
      region: unset("region"),
      cluster: unset("cluster"),
      plain: "known",
    },
  });
  const [left = "", ...more] = lines;
  expect(more).toEqual([
    expect.stringMatching(/^warning: only Pulumi can look up .*getRegion/),
    `1 object rendered to ${out}`,
  ]);
  expect(left).toMatch(/^skipped, as only the Pulumi CLI can create it: /);
  expect(left).toContain('"acme/network/prod" (pulumi:pulumi:StackReference)');
  expect(left).toMatch(/ and 1 more$/);
});

test("before the Pulumi CLI deploys the program, the direct engine checks only its objects; a direct up is rejected", async () => {
  const session = {
    ...{ workspace: temporaryWorkspace(), config, program, timeoutSeconds: 1, log: () => undefined },
    tools: { kubectl: () => Promise.resolve("kubectl"), docker: () => Promise.reject(new Error("no Docker here")) },
  };
  const left: string[] = [];
  const { objects } = await evaluate({ ...session, skip: (what) => left.push(what) }, "preview");
  expect(objects.map(({ object }) => object.metadata.name)).toEqual(["settings"]);
  expect(left.sort()).toEqual([
    '"acme/network/prod" (pulumi:pulumi:StackReference)',
    '"cache" (kubernetes:helm.sh/v3:Release)',
    '"named-by-the-cli" (kubernetes:core/v1:ConfigMap)',
    '"present" (kubernetes:core/v1:ConfigMap)',
    '"uploads" (aws:s3/bucket:Bucket)',
    "aws:index/getRegion:getRegion",
  ]);
  expect(await failureOf(() => evaluate(session, "preview"))).toMatch(/use(?: the)? Pulumi CLI|--engine cli/);
});
