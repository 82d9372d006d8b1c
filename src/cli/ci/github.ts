import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { readJsonFile } from "../../system/files.ts";
import { commentLimit } from "../diff/markdown.ts";
import { readWords } from "../options/options.ts";
import { resolveUserPath } from "../../system/user-path.ts";
import { printLine, printToStderr } from "../../system/output.ts";
import { stacksOf } from "./run-quorum.ts";
import { sendRequest } from "../../system/http.ts";

/** What is read of the event that has started a workflow. */
interface Event {
  readonly pull_request?: { readonly number: number };
  readonly workflow_run?: {
    readonly head_sha: string;
    readonly head_branch: string;
    readonly head_repository: { readonly owner: { readonly login: string } };
  };
}

interface Comment {
  readonly id: number;
  readonly body: string;
  readonly user: { readonly login: string };
}

/** `npx quorum github comment|reviewed|approved`: the requests of the workflows to GitHub's API. */
export async function github(argv: string[]): Promise<number> {
  const { subcommand, words } = readWords("github", argv);
  if (subcommand === "reviewed")
    printLine(`stacks=${JSON.stringify(await reviewedStacks(stacksOf("github reviewed", words)))}`);
  else if (subcommand === "approved") printLine(`approved=${await isApproved(words.join())}`);
  else await postComments(resolveUserPath(words.join()));
  return 0;
}

function variable(name: string): string {
  const value = process.env[name] ?? "";
  if (value === "")
    throw new Error(
      `${name} is not set, but this command is for a step of GitHub Actions, with GITHUB_TOKEN in its env`,
    );
  return value;
}

/** @returns undefined if what is read does not exist */
async function request<Answer>(method: string, path: string, body?: object): Promise<Answer | undefined> {
  const response = await sendRequest(`${variable("GITHUB_API_URL")}/repos/${variable("GITHUB_REPOSITORY")}/${path}`, {
    method,
    headers: { accept: "application/vnd.github+json", authorization: `Bearer ${variable("GITHUB_TOKEN")}` },
    ...(body && { body: JSON.stringify(body) }),
    signal: AbortSignal.timeout(60_000),
  });
  if (response.ok) return (await response.json()) as Answer;
  if (response.status === 404 && method === "GET") return undefined;
  throw new Error(`GitHub answered ${response.status} to ${method} ${path}; check the permissions of the job`);
}

async function hasReviewers(name: string): Promise<boolean> {
  const environment = await request<{ protection_rules?: readonly { type: string }[] }>(
    "GET",
    `environments/${encodeURIComponent(name)}`,
  );
  return environment?.protection_rules?.some(({ type }) => type === "required_reviewers") === true;
}

/** Whether a person has agreed to this job: by starting its workflow, or as a required reviewer of its environment. */
async function isApproved(environment: string): Promise<boolean> {
  if (variable("GITHUB_EVENT_NAME") === "workflow_dispatch" || (await hasReviewers(environment))) return true;
  printToStderr(
    `::notice::${environment} is not deployed, as its environment has no required reviewers; start this workflow by hand, under Actions`,
  );
  return false;
}

/** A preview runs a branch's code with credentials, and no file of a repository can require a reviewer for that. */
async function reviewedStacks(stacks: readonly string[]): Promise<string[]> {
  const exempt = (process.env["WITHOUT_REVIEW"] ?? "").split(/\s+/);
  const found: string[] = [];
  for (const stack of stacks) {
    const name = `${stack}-preview`;
    if (exempt.includes(stack) || (await hasReviewers(name))) found.push(stack);
    else
      printToStderr(
        `::notice::no preview of ${stack}: the environment ${name} has no required reviewers (docs/delivery/delivery.md)`,
      );
  }
  return found;
}

/** Posts each file, or edits the comment that starts with the same marker. */
async function postComments(path: string): Promise<void> {
  const number = await pullRequest();
  if (number === undefined) return printLine("no open pull request has this commit any more: a later run comments");
  const earlier: Comment[] = [];
  for (let page = 1; earlier.length === (page - 1) * 100; page++)
    earlier.push(...((await request<Comment[]>("GET", `issues/${number}/comments?per_page=100&page=${page}`)) ?? []));
  for (const file of statSync(path).isDirectory() ? readdirSync(path).map((name) => join(path, name)) : [path]) {
    const body = commentOf(file);
    const marker = body.slice(0, body.indexOf("\n") + 1);
    const own = earlier.find(({ user, body: text }) => user.login === "github-actions[bot]" && text.startsWith(marker));
    if (own === undefined) await request("POST", `issues/${number}/comments`, { body });
    else if (withoutCommits(own.body) !== withoutCommits(body))
      await request("PATCH", `issues/comments/${own.id}`, { body });
  }
}

/** quorum's Markdown starts with its marker. Any other text, such as a preview, becomes a code block with the file's name as its title. */
function commentOf(file: string): string {
  const text = readFileSync(file, "utf8").trimEnd();
  if (/^<!-- quorum .*-->\n/.test(text)) return text.slice(0, commentLimit);
  const title = basename(file).replace(/\.\w+$/, "");
  // Its end has the summary. Indented, so that no line can end the block.
  const block = text
    .replaceAll(/^/gm, "    ")
    .slice(1000 - commentLimit)
    .replace(/^ {0,3}\S.*\n/, "");
  return `<!-- quorum ${title} -->\n### ${title}\n\n${block}`;
}

/** The fourth line of a diff names the compared commits, which change with every push. */
const withoutCommits = (body: string): string =>
  body.startsWith("<!-- quorum diff") ? body.split("\n").toSpliced(3, 1).join("\n") : body;

/** The run that follows a fork's has no number, only its head. */
async function pullRequest(): Promise<number | undefined> {
  const { pull_request: pull, workflow_run: run } = readJsonFile<Event>(variable("GITHUB_EVENT_PATH")) ?? {};
  if (run === undefined) {
    if (pull === undefined)
      throw new Error("this run was not started by a pull request, so there is nothing to comment on");
    return pull.number;
  }
  const head = encodeURIComponent(`${run.head_repository.owner.login}:${run.head_branch}`);
  const open = await request<{ number: number; head: { sha: string } }[]>("GET", `pulls?state=open&head=${head}`);
  return open?.find(({ head: { sha } }) => sha === run.head_sha)?.number;
}
