import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { github } from "../../../src/cli/ci/github.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";
import { fakeGitHub } from "../../support/workflow-steps.ts";

async function inActions(event?: object, more: Record<string, string> = {}) {
  const api = await fakeGitHub(event);
  for (const [name, value] of Object.entries({ ...api.env, ...more })) vi.stubEnv(name, value);
  onTestFinished(() => void vi.unstubAllEnvs());
  return api;
}
const post = (files: Record<string, string>) => github(["comment", join(temporaryWorkspace(files).root, "out")]);
const diff = (stack: string, commit: string, plan: string) => ({
  [`out/${stack}.md`]: `<!-- quorum diff: ${stack} -->\n## ${stack}\n\n${commit}\n${plan}\n`,
});

test("each stack has one comment, which is edited only if more than the commits change", async () => {
  const { comments, writes } = await inActions();
  // More than a page, and with the marker.
  for (let id = 1000; id < 1100; id++)
    comments.push({ id, body: "<!-- quorum diff: dev -->\n", user: { login: "someone" } });
  await post({ ...diff("dev", "a", "one"), ...diff("prod", "a", "one") });
  await post({ ...diff("dev", "b", "one"), ...diff("prod", "b", "two") });
  expect(writes).toEqual(["POST", "POST", "PATCH"]);
  expect(comments.slice(100).map(({ body }) => body.split("\n").slice(3).join())).toEqual(["a,one", "b,two"]);
});

test("other text stays text, and keeps its end if it is too long", async () => {
  const { comments } = await inActions();
  await post({ "out/Preview of prod.txt": `${"+ created\n".repeat(9000)}\`\`\`\n<img src=x>\n2 to be created\n` });
  const [marker, title, , ...lines] = comments[0]?.body.split("\n") ?? [];
  expect([marker, title, lines.at(-1)]).toEqual([
    "<!-- quorum Preview of prod -->",
    "### Preview of prod",
    "    2 to be created",
  ]);
  expect(lines.filter((line) => !line.startsWith("    "))).toEqual([]);
  expect(comments[0]?.body.length).toBeLessThan(65_536);
});

test.each([
  ["latest", 1],
  ["older", 0],
])("after a fork's run of the %s commit there are %i comments", async (sha, number) => {
  const { comments } = await inActions({
    workflow_run: { head_sha: sha, head_branch: "main", head_repository: { owner: { login: "fork" } } },
  });
  await post(diff("dev", "a", "one"));
  expect(comments).toHaveLength(number);
});

test("a refused request fails the step", async () => {
  await inActions(undefined, { GITHUB_TOKEN: "other" });
  await expect(post(diff("dev", "a", "one"))).rejects.toThrow("GitHub answered 403");
});

test("a branch is previewed only for stacks with required reviewers, and those that are exempt", async () => {
  await inActions(undefined, { WITHOUT_REVIEW: "dev" });
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => output.mockRestore());
  await github(["reviewed", "dev test staging prod"]);
  expect(output.mock.calls.join("")).toBe('stacks=["dev","prod"]\n');
});

test.each([
  ["push", "prod-preview", true],
  ["push", "test-preview", false],
  ["push", "missing", false],
  ["workflow_dispatch", "missing", true],
])("after a %s, a deployment to the environment %s is approved: %s", async (event, environment, isApproved) => {
  await inActions(undefined, { GITHUB_EVENT_NAME: event });
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  onTestFinished(() => output.mockRestore());
  await github(["approved", environment]);
  expect(output.mock.calls.join("")).toBe(`approved=${isApproved}\n`);
});
