import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, it, onTestFinished } from "vitest";
import { parseDocument, stringify } from "yaml";
import { readRendered } from "../../../src/cli/diff/rendered.ts";
import type { EngineName } from "../../../src/engine/choose-engine.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { shellQuote } from "../../../src/plan/util/index.ts";
import { inTemporaryDirectory } from "../../../src/system/files.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { inPod } from "../../e2e/support/official-images/in-pod.ts";
import { OwnStack, type Sections } from "../../e2e/support/own-stack.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { list, pods } from "../../e2e/support/quorum.ts";
import { earlierArchive } from "../../support/package-archive.ts";
import { UserRepository } from "../../support/user-repository.ts";
import { blocksIn } from "../../support/code-blocks.ts";
import { checkOutRelease } from "../support/first-release.ts";

const page = readFileSync(join(packageRoot, "docs/upgrading.md"), "utf8");
const forksPage = readFileSync(join(packageRoot, "docs/upgrading-forks.md"), "utf8");

/** A commit whose package is 0.2.1 with later fixes. */
const previous = "7f5be20a";

/** The sections of both pages, the latest release first. That of 0.2 names no commit. */
const allSections = (page + forksPage).split(/^## /m).map((text) => {
  const release = text.startsWith("What restarts") ? previous : /^From .*`(\w+)`/.exec(text)?.[1];
  const [paragraph = ""] = /^\*\*Restarts:\*\*[^]*?\n\n/m.exec(text) ?? [];
  const restarts = [...paragraph.matchAll(/`([\w-]+)`/g)].map(([, name = ""]) => name);
  return { release: release ?? "", restarts };
});
const sections = allSections.filter(({ release }) => release !== "");

const stackFiles = { dev: "Pulumi.dev.yaml", prod: "Pulumi.prod.yaml", everything: "test/fixtures/everything.yaml" };

/** The pod templates of a render's long-running workloads, by name. */
function podTemplates(directory: string): Map<string, unknown> {
  const workloads = [...readRendered(directory, "--out").objects.values()].filter(({ kind }) =>
    ["Deployment", "StatefulSet", "DaemonSet"].includes(kind),
  );
  return new Map(workloads.map((one) => [one.metadata.name, (one["spec"] as { template: unknown }).template]));
}

/** Renders a stack file of a release with its code and with today's. @returns what restarts, with `services` for the user's own */
async function restartsOf(checkout: string, stack: string, file: string): Promise<string[]> {
  const document = parseDocument(readFileSync(file, "utf8"));
  // The charts of Istio and cert-manager would have to be downloaded.
  if (document.getIn(["config", "quorum:mesh", "mode"]) === "install") {
    document.setIn(["config", "quorum:mesh", "mode"], "existing");
  }
  for (const key of ["mesh.kiali", "mesh.external.bank.gateway", "ingress.acme"]) {
    const path = `config.quorum:${key}`.split(".");
    if (document.hasIn(path)) document.deleteIn(path);
  }
  writeFileSync(file, document.toString());
  const render = async (cwd: string, name: string): Promise<Map<string, unknown>> => {
    const out = join(checkout, `${stack}-${name}`);
    const main = existsSync(join(cwd, "engine/cli.ts")) ? "engine/cli.ts" : "src/cli/main.ts";
    await run(process.execPath, [main, "render", "--stack", stack, "--config-file", file, "--out", out], { cwd });
    return podTemplates(out);
  };
  const [before, after] = [await render(checkout, "before"), await render(packageRoot, "after")];
  expect(before.size).toBeGreaterThan(5);
  const isService = (name: string): boolean =>
    document.hasIn(["config", "quorum:services", name.replace(/-v\d.*/, "")]);
  return [...before]
    .filter(([name, template]) => !isDeepStrictEqual(template, after.get(name)))
    .map(([name]) => (isService(name) ? "services" : name));
}

it("has a section for each earlier release", () => {
  expect(sections.map(({ release }) => release)).toEqual([
    "999bd35e",
    "c05a0671",
    previous,
    "8f6fe22a",
    "ff2fb6a",
    "c3725c9",
  ]);
});

it.each(sections)("lists exactly the pod templates that have changed since $release", (section) =>
  inTemporaryDirectory(join(tmpdir(), "quorum-upgrading-"), async (checkout) => {
    checkOutRelease(checkout, section.release);
    const changed = new Set<string>();
    for (const [stack, path] of Object.entries(stackFiles)) {
      const file = join(checkout, path);
      if (existsSync(file)) for (const name of await restartsOf(checkout, stack, file)) changed.add(name);
    }
    // Readers also follow the sections above their own.
    const above = allSections.slice(0, allSections.indexOf(section)).flatMap(({ restarts }) => restarts);
    expect(section.restarts.toSorted()).toEqual([...changed].filter((name) => !above.includes(name)).sort());
  }),
);

interface Release {
  readonly commit: string;
  readonly edition: number;
  readonly engine: EngineName;
}

/** A committed project with the package of an earlier commit. `commands` deploy it, and its database then gets rows. */
async function earlierProject({ commit, edition, engine }: Release, services: Sections, commands: string) {
  const stack = new OwnStack(`upgraded-${edition}-${engine}`);
  const file = `Pulumi.${stack.name}.yaml`;
  const db = {
    image: "postgres:15",
    env: { PGDATA: "/var/lib/postgresql/data/main" },
    secrets: { generated: { POSTGRES_PASSWORD: "db/password" } },
    volumes: { data: { mountPath: "/var/lib/postgresql/data", storageGiB: 1 } },
  };
  const config = stack.sections({
    edition,
    images: { ...stack.images, builds: {}, digests: "allowed" },
    services: { db, ...services },
    security: { generatedSecrets: { db: {} } },
  });
  const project = new UserRepository("upgraded", {
    ".gitignore": "node_modules/\n.quorum/\n",
    "package.json": '{ "private": true, "type": "module" }\n',
    "Pulumi.yaml": "name: upgraded\nruntime: nodejs\nmain: quorum.mjs\n",
    "quorum.mjs": 'import { deploy } from "quorum/stack";\n\nexport default await deploy();\n',
    [file]: stringify({ config }),
  });
  const cli = engine === "cli" ? new RealCli() : undefined;
  onTestFinished(async () => {
    await project.tryShell("npx --no quorum down --yes");
    project.remove();
    cli?.stop();
  });
  if (cli !== undefined) {
    await cli.start();
    project.env = { ...cli.env, PULUMI_BACKEND_URL: `file://${dirname(project.directory)}` };
    await project.shown(`pulumi stack init ${stack.name}`);
  }
  await ensureOfficialImages(["postgres"], console.log);
  await project.shown(`git init --quiet
  cp ${shellQuote(await earlierArchive(commit))} quorum-earlier.tgz
  npm install -D ./quorum-earlier.tgz
  ${commands}
  git add --all
  git commit --quiet --message 'Deploy the database'`);
  const sql = (text: string) => inPod(stack, "db", `psql -U postgres -tAc "${text}"`);
  await sql("CREATE TABLE orders AS SELECT generate_series(1, 5000) id, random() price");
  const state = async () => ({
    rows: await sql("SELECT count(*), md5(string_agg(orders::text, '' ORDER BY id)) FROM orders"),
    started: await sql("SELECT pg_postmaster_start_time()"),
    password: await inPod(stack, "db", "printenv POSTGRES_PASSWORD"),
  });
  const before = await state();
  expect(before.rows).toMatch(/^5000\|/);

  /** Runs commands that must neither change the database nor restart it. */
  const keepingData = async (lines: string): Promise<string> => {
    const output = await project.shown(lines);
    expect(await state()).toEqual(before);
    return output;
  };
  const blocks = blocksIn("docs/upgrading.md", "sh");
  expect(blocks).toHaveLength(2);
  const [upgrade = "", changeEdition = ""] = blocks;
  return {
    stack,
    keepingData,
    upgrade: () =>
      keepingData(`(cd ${shellQuote(packageRoot)} && npm run install-in ${shellQuote(project.directory)})\n${upgrade}`),
    moveToNextEdition: () => {
      const next = `quorum:edition: ${edition + 1}`;
      // Pulumi puts the number in quotes.
      project.write({ [file]: project.read(file).replace(/quorum:edition: .*/, next) });
      expect(project.read(file)).toContain(next);
      return keepingData(changeEdition);
    },
  };
}

it(`a project of ${previous} upgrades by the page's commands, moves to edition 4, and keeps every row`, async () => {
  const project = await earlierProject(
    { commit: previous, edition: 3, engine: "direct" },
    {},
    "npx quorum up --engine direct",
  );
  await project.upgrade();
  await project.moveToNextEdition();
});

it.each<Release>([
  { commit: "c05a0671", edition: 4, engine: "direct" },
  { commit: "999bd35e", edition: 5, engine: "direct" },
  { commit: "999bd35e", edition: 5, engine: "cli" },
])(
  "a project of $commit with engine $engine upgrades with every row and secret, moves to the next edition, and rolls back to its first release",
  async (release) => {
    await ensureImages(["busybox"], console.log);
    const web = {
      image: "busybox",
      command: ["sh", "-c", "trap exit TERM; httpd -f -p 8080 & wait"],
      port: 8080,
      resources: { cpuMillis: 10 },
      // The upgrade from c05a0671 moves TOKEN from the pod's template to a Secret.
      env: { RELEASE: "first", TOKEN: { secure: "unset" } },
      secrets: { env: { API_KEY: { secure: "unset" } } },
    };
    const { stack, upgrade, moveToNextEdition, keepingData } = await earlierProject(
      release,
      { web },
      `echo token-of-the-test | npx quorum secret set TOKEN
    echo key-of-the-test | npx quorum secret set API_KEY
    npx quorum up --engine ${release.engine}
    sed -i 's/RELEASE: first/RELEASE: second/' Pulumi.*.yaml
    npx quorum up`,
    );
    const expectRelease = async (name: string): Promise<void> => {
      expect(await inPod(stack, "web", "echo $RELEASE $TOKEN $API_KEY")).toBe(
        `${name} token-of-the-test key-of-the-test`,
      );
      expect(JSON.stringify(await list("deployments", stack.apps))).not.toMatch(/(token|key)-of-the-test/);
    };

    await upgrade();
    await expectRelease("second");
    if (release.engine === "cli") await keepingData("pulumi preview --expect-no-changes");
    const running = await pods("web", stack.apps);
    await moveToNextEdition();
    expect(await pods("web", stack.apps)).toEqual(running);
    expect(await keepingData("npx quorum rollback 1")).toContain("rolling back to release 1");
    await expectRelease("first");
  },
);
