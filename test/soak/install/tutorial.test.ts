import { dirname } from "node:path";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { parse, parseDocument } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/index.ts";
import { ensureCondaImages } from "../../e2e/support/official-images/conda-images.ts";
import { kubectl } from "../../e2e/support/quorum.ts";
import { blockWith, codeBlocks } from "../../support/code-blocks.ts";
import { ExampleUser } from "../support/example-user.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";

/** Follows the tutorial and the README on the local cluster, and compares what they show with the real output. */
const [install, ...steps] = codeBlocks("docs/start/tutorial.md");
const inReadme = (part: string) => blockWith("README.md", part, ["sh", "yaml", "text"]);
const stackFile = "Pulumi.dev.yaml";
let user: ExampleUser;

/** Durations, commits and the widths of columns differ from run to run. */
function expectShown(output: string, shown: string): void {
  const stable = (text: string) => text.replaceAll(/\d+ (s|min)\b|\([\da-f]{7}\S*\)/g, "").replaceAll(/ +/g, " ");
  for (const line of shown.split("\n")) if (line !== "…") expect(stable(output)).toContain(stable(line).trim());
}

async function deleteStack(): Promise<void> {
  await user.tryShell("npx quorum down --yes");
  await kubectl(["delete", "namespace", "hello-dev", "hello-dev-monitoring", "--ignore-not-found"]);
  await user.tryShell("npx quorum down --yes");
}

beforeAll(async () => {
  user = await ExampleUser.install(install?.text ?? "");
  // A new image is built in each run, whatever the registry has.
  await user.shell(`echo "// ${Date.now()}" >> ../server.mjs`);
});

afterAll(async () => {
  await user.tryShell("npx quorum local reset");
  user.remove();
});

test("the tutorial deploys, changes, breaks and rolls back the app", async () => {
  onTestFinished(deleteStack);
  let output = "";
  for (const { language, text } of steps) {
    if (language === "sh") output = await user.type(text, text.includes("throw") ? 1 : 0);
    else if (language === "text") expectShown(output, text);
    else user.write({ [stackFile]: user.read(stackFile).replace(/( +)image: hello\n/, `$&$1${text}`) });
  }
  expect(output).toMatch(/[1-9]\d* deleted/);
  expect(await user.shell("git status --porcelain")).toBe("");
});

test("the README deploys the app with a database, moves it to Pulumi, and refuses a renamed volume", async () => {
  const cli = new RealCli();
  onTestFinished(() => deleteStack().finally(() => cli.stop()));
  expect(inReadme("install-in").replace(/ +#.*/, "")).toBe(install?.text);
  await user.shell(`rm ${stackFile} cluster.dev.yaml && echo // >> ../server.mjs`);
  expectShown(await user.type(inReadme("npx quorum init ")), inReadme("urls.hello"));

  await ensureCondaImages(["postgres:18"], console.log);
  const document = parseDocument(user.read(stackFile));
  const add = (path: string[], value: unknown): void => {
    if (!document.hasIn(path)) document.setIn(path, value);
    else if (typeof value !== "object" || value === null) expect(document.getIn(path)).toBe(value);
    else for (const [key, inner] of Object.entries(value)) add([...path, key], inner);
  };
  add([], parse(inReadme("config:")));
  user.write({ [stackFile]: document.toString() });
  expect(await user.type("npx quorum up")).not.toContain("cluster images");
  await user.type("npx quorum exec db -- psql -U postgres -c 'CREATE TABLE t AS SELECT 42'");

  await cli.start();
  const PATH = `${dirname(binaryPath("kubernetes", "kubectl"))}:${cli.env["PATH"] ?? ""}`;
  // The last variable answers the question that `pulumi up` asks on a terminal.
  user.env = {
    ...cli.env,
    PATH,
    PULUMI_BACKEND_URL: `file://${user.directory}/.quorum`,
    PULUMI_SKIP_CONFIRMATIONS: "true",
  };
  expect((await user.type(inReadme("pulumi up"))).trim().split("\n").at(-1)).toContain("http://127.0.0.1:8080");
  expect(await user.shell("curl -fsS http://127.0.0.1:8080")).toBe("Hello, world!\n");
  // PostgreSQL's image trusts connections from loopback, so these use the pod's address.
  const logIn = (password: string) =>
    user.shell(`npx quorum exec db -- sh -c 'PGPASSWORD=${password} psql -h "$HOSTNAME" -U postgres -Atc "TABLE t"'`);
  expect(await logIn('"$POSTGRES_PASSWORD"')).toBe("42\n");
  await expect(logIn("wrong")).rejects.toThrow("password authentication failed");

  await user.shell(`git add --all && git commit --message Database && sed -i 's/ data:/ pgdata:/' ${stackFile}`);
  // Like a pull request's check, a new network namespace reaches no cluster.
  const offlineDiff = "unshare --net sh -c 'ip link set lo up && npx quorum diff --base HEAD'";
  expectShown(await user.type(offlineDiff, 3), inReadme("Data may be lost"));
  await user.shell("git restore .");
});
