import { existsSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import { onTestFinished } from "vitest";
import { parse } from "yaml";
import { shellQuote } from "../../src/plan/util/index.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { temporaryWorkspace } from "./temporary-files.ts";

interface Steps {
  readonly defaults?: { readonly run?: { readonly shell?: string } };
  readonly steps?: readonly { readonly name?: string; readonly run?: string; readonly shell?: string }[];
}

/** How GitHub's runner starts a script on Linux, by the step's `shell`. */
const shells = new Map<string | undefined, string>([
  [undefined, "bash -e"],
  ["bash", "bash --noprofile --norc -eo pipefail"],
]);

/** The scripts of a workflow or an action, each with its shell. A job's `defaults.run` replaces all of the workflow's. */
export function scriptSteps(file: string): { name: string | undefined; run: string; shell: string | undefined }[] {
  const {
    jobs = {},
    runs = {},
    defaults,
  } = parse(readFileSync(join(packageRoot, ".github", file), "utf8")) as Steps & {
    jobs?: Record<string, Steps>;
    runs?: Steps;
  };
  return [runs, ...Object.values(jobs)].flatMap((job) =>
    (job.steps ?? []).flatMap(({ name, run, shell = (job.defaults?.run ?? defaults?.run)?.shell }) =>
      run === undefined ? [] : { name, run, shell },
    ),
  );
}

/** A command line that replaces its shell with that of a step, and runs the step's script. @param file below .github/ */
export function stepScript(file: string, name: string): string {
  const step = scriptSteps(file).find((each) => each.name === name);
  const shell = shells.get(step?.shell);
  if (step === undefined || shell === undefined) throw new Error(`${file} has no script "${name}" for bash`);
  return `exec ${shell} -c ${shellQuote(step.run)}`;
}

/** The values that steps have written to GITHUB_ENV or GITHUB_OUTPUT. */
export function writtenValues(file: string): Record<string, string> {
  const text = existsSync(file) ? readFileSync(file, "utf8") : "";
  const entries = text.matchAll(/^(\w+)(?:=(.*)|<<(\w+)\n([^]*?)\n\3)$/gm);
  return Object.fromEntries([...entries].map(([, name = "", line, , lines]) => [name, line ?? lines ?? ""]));
}

/** GitHub's API for the comments of pull request 12, for environments, and for the merges `labelled` and `plain`, with the variables that lead a step to it. */
export async function fakeGitHub(event: object = { pull_request: { number: 12 } }) {
  const comments: { id: number; body: string; user: { login: string } }[] = [];
  const writes: string[] = [];
  const answer = (method: string, url: URL, body: string): unknown => {
    const path = url.pathname.replace("/repos/org/shop/", "");
    if (method !== "GET") writes.push(method);
    if (path === "pulls")
      return url.searchParams.get("head") === "fork:main" ? [{ number: 12, head: { sha: "latest" } }] : [];
    if (/^commits\/\w+\/pulls$/.test(path))
      return [
        { merge_commit_sha: "labelled", labels: [{ name: "database" }, { name: "allow-empty-volumes" }] },
        { merge_commit_sha: "hotfix", labels: [{ name: "skip-backup" }] },
        { merge_commit_sha: "plain", labels: [{ name: "database" }] },
      ];
    if (path === "environments/prod-preview")
      return { protection_rules: [{ type: "wait_timer" }, { type: "required_reviewers" }] };
    if (path === "environments/test-preview") return { protection_rules: [] };
    const page = Number(url.searchParams.get("page"));
    if (path === "issues/12/comments")
      return method === "GET"
        ? comments.slice((page - 1) * 100, page * 100)
        : comments.push({ id: comments.length, body, user: { login: "github-actions[bot]" } });
    const edited = comments.find(({ id }) => path === `issues/comments/${id}`);
    return edited && Object.assign(edited, { body });
  };
  const server = createServer((request, response) => {
    void json(request)
      .catch(() => ({}))
      .then((sent) => {
        const { body = "" } = sent as { body?: string };
        const isAllowed = request.headers.authorization === "Bearer token";
        const result = isAllowed
          ? answer(request.method ?? "", new URL(request.url ?? "", "http://127.0.0.1"), body)
          : undefined;
        response.writeHead(isAllowed ? (result === undefined ? 404 : 200) : 403).end(JSON.stringify(result ?? {}));
      });
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const { root } = temporaryWorkspace({ "event.json": JSON.stringify(event) });
  const env = {
    GITHUB_API_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}`,
    GITHUB_REPOSITORY: "org/shop",
    GITHUB_TOKEN: "token",
    GITHUB_EVENT_PATH: join(root, "event.json"),
    GITHUB_STEP_SUMMARY: join(root, "summary.md"),
    GITHUB_OUTPUT: join(root, "output"),
    GITHUB_ENV: join(root, "env"),
    RUNNER_TEMP: root,
  };
  return { comments, writes, env };
}
