import { expect, test } from "vitest";
import { imageCatalog } from "../../src/config/catalog.ts";
import { imageReference } from "../../src/plan/images/index.ts";
import { runGit } from "../../src/system/run.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";
import { runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";
import { monitoringOff } from "../support/monitoring-settings.ts";

const node = imageReference(imageCatalog(), "node", "localhost:5000");

/** The build arguments of a context in the stack dev. */
async function argsOf(context: string, args = {}): Promise<Record<string, string>> {
  const sections = runnableSections("dev");
  const made = await runProgram({
    ...sections,
    monitoring: monitoringOff,
    images: { ...sections["images"], builds: { app: { context, args } } },
  });
  return (made.get("app-image").inputs["build"] as { args: Record<string, string> }).args;
}
const contextOf = (Dockerfile: string) => temporaryWorkspace({ Dockerfile, ".dockerignore": ".quorum" }).root;

test.each([
  "ARG BASE=python:3.13\nFROM ${BASE}\n",
  '\uFEFFarg OTHER=1 \\\r\n  # the base\r\n  BASE="node:20"\r\nfrom --platform=linux/amd64 $BASE AS run\r\n',
  "ARG BASE\nFROM ${BASE:-python:3.13}\n",
  "ARG BASE=alpine\nFROM python:3.13-${BASE}\n",
  "FROM python:3.13\nARG BASE\nRUN build --base-path $BASE\n",
])("a Dockerfile keeps its own base, and no label names another: %j", async (dockerfile) => {
  expect(await argsOf(contextOf(dockerfile))).toEqual({});
});

test("the sample, the page of dashboards and a Dockerfile that names no base get Node from the mirror", async () => {
  for (const context of ["app", "src/dashboards-ui", contextOf("ARG BASE\nFROM ${BASE}\n")])
    expect(await argsOf(context)).toMatchObject({ BASE: node, BASE_NAME: node });
});

test("a BASE of the stack file is only labelled if it is the image", async () => {
  const args = { BASE: "slim" };
  expect(await argsOf(contextOf("ARG BASE=a\nFROM $BASE\n"), args)).toEqual({
    ...args,
    BASE_NAME: "slim",
    BASE_DIGEST: "",
  });
  expect(await argsOf(contextOf("ARG BASE=a\nFROM python:3-$BASE\n"), args)).toEqual(args);
});

test("the arguments from Git replace a default only for a label", async () => {
  const context = contextOf("FROM a\nARG SOURCE=./src REVISION=unknown\nCOPY $SOURCE .\nLABEL revision=$REVISION\n");
  const git = (...args: string[]) => runGit(context, ["-c", "user.name=t", "-c", "user.email=t@example.com", ...args]);
  await git("init");
  await git("remote", "add", "origin", "https://git.example.com/shop.git");
  await git("add", ".");
  await git("commit", "--message", "first");
  expect(Object.keys(await argsOf(context)).sort()).toEqual(["CREATED", "REVISION"]);
});
