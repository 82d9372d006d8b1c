import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** A command as a document shows it. */
export interface ShownCommand {
  readonly file: string;
  readonly line: string;
}

const fence = /^```(sh|console|bash)[^\n]*\n([^]*?)^```/gm;

/** Commands in a page's code fences; a line that ends with a pipe or a backslash continues on the next. */
export function commandsOf(file: string, text: string): ShownCommand[] {
  return [...text.matchAll(fence)].flatMap(([, , body = ""]) =>
    body
      .replaceAll(/([|\\])\n\s*/g, (_, mark: string) => (mark === "|" ? "| " : ""))
      .split("\n")
      .map((line) => line.replace(/\s+#\s.*$/, "").trim())
      .filter((line) => line !== "" && !line.startsWith("#"))
      .map((line) => ({ file, line })),
  );
}

/** The commands of the README and docs/. Runbooks have their own test, which runs each of their commands. */
export function shownCommands(root: string): ShownCommand[] {
  const files = ["README.md", ...globSync("docs/*.md", { cwd: root }).sort()];
  return files.flatMap((file) => commandsOf(file, readFileSync(join(root, file), "utf8")));
}

/** A command pattern, and the tests that run it. */
export interface Proof {
  readonly command: RegExp;
  /** Test files, each with a pattern that finds the place in it. */
  readonly by: Readonly<Record<string, RegExp>>;
}

const own = "test/docs/commands.test.ts";

const onCluster = "test/e2e/change.test.ts";

const meshStack = "test/soak/mesh-stack.test.ts";

/** Commands that query the cluster of stack dev: an end-to-end test runs each verbatim. */
export const askingCluster = /^(curl(?!.*:9377)|KUBECONFIG=\S+ kubectl|kubectl exec -n monitoring alertmanager-0) /;

export const proofs: readonly Proof[] = [
  {
    command: /^npm run inspect -- --stack (test|S)$/,
    by: { "test/cli/commands/inspect.test.ts": /await inspect\(\["--stack", "test"/ },
  },
  {
    command: /^(sed|mv) .*\/var\/lib\/quorum\/etcd\.yaml/,
    by: { "test/plan/control-plane/upgrade.test.ts": /commandsOf\([^]*host\.run\(/ },
  },
  {
    command: /^(kubeadm reset|systemctl disable|rm -rf \/etc\/kubernetes)/,
    by: { "test/soak/resize.test.ts": /own\.ssh\(three, resetBlock\)/ },
  },
  { command: /^git clone \S+ && cd quorum$/, by: { "test/soak/newcomer.test.ts": /"git", \["clone"/ } },
  { command: /^npm start$/, by: { "test/e2e/support/setup.ts": /quorum\(\["start"\]/ } },
  {
    command: /^npm start -- --context NAME$/,
    by: { "test/soak/start-on-context.test.ts": /\["start", "--context", / },
  },
  { command: /^npm start -- --stack mesh$/, by: { [meshStack]: /\["start", \.\.\.stack\]/ } },
  { command: /^curl .*:9377/, by: { [meshStack]: /commandsOf\("docs\/mesh\.md"[^]*"bash", \["-c", line\]/ } },
  { command: /^npm run local -- remove --stack mesh$/, by: { [meshStack]: /\["local", "remove", \.\.\.stack\]/ } },
  { command: /^npm test$/, by: { ".ci/run": /npm test/ } },
  { command: askingCluster, by: { [onCluster]: /shownCommands\(root\)[^]*askingCluster\.test[^]*shell\(line\)/ } },
  { command: /^npm run preview$/, by: { [onCluster]: /succeed\(\["preview"\]\)/ } },
  { command: /^npm run up$/, by: { [onCluster]: /succeed\(\["up"\]\)/ } },
  {
    // The test uses stack dev.
    command: /^npm run dev -- --stack shop$/,
    by: { "test/e2e/dev.test.ts": /launch\.js"\), "dev", "--config-file"/ },
  },
  { command: /^npm run down$/, by: { "test/e2e/down.test.ts": /succeed\(\["down"\]\)/ } },
  { command: /^npm run local -- reset$/, by: { "test/e2e/reset.test.ts": /\["local", "reset"\]/ } },
  {
    // The test uses a stack with another name on an existing cluster.
    command: /^npm run (preview|up|down) -- --stack test$/,
    by: {
      "test/soak/rollback.test.ts": /stack\.down\(\)[^]*stack\.up\([^]*stack\.preview\(/,
      "test/e2e/support/own-stack.ts": /mode: "existing"[^]*\["--stack", this\.name, /,
    },
  },
  {
    command: /^npm run (new|preview|up) -- (--stack )?shop( --from docker-compose\.yml)?$/,
    by: {
      "test/soak/compose.test.ts":
        /stack = "shop"[^]*newStack\(\[stack, "--from"[^]*"preview", "--stack"[^]*"up", "--stack"/,
    },
  },
  {
    // Through npm run, which calls these.
    command: /^pulumi (stack init test|preview|up)$/,
    by: {
      "src/engine/pulumi-cli/pulumi-stack.ts": /\["stack", "init", name, /,
      "test/soak/real-engine.test.ts": /\["preview", "--json", \.\.\.stack[^]*\["up", \.\.\.stack/,
    },
  },
  {
    // The Pulumi CLI copies the files; the test checks that the result works.
    command: /^pulumi new \S+ --generate-only --name \S+ --dir \S+$/,
    by: { "test/tools/template.integration.test.ts": /made from this one as a template/ },
  },
  {
    command: /^npm run new -- test --from app --context \S+ --registry \S+$/,
    by: { "test/cli/new/command.test.ts": /"--from", "app"/ },
  },
  {
    command: /^npm run render -- --stack test --out \S+$/,
    by: { "test/soak/conformance.test.ts": /"render", "--stack", stack, "--config-file"/ },
  },
  {
    command: /^npm run fill -- |npm run -s fill -- /,
    by: { "test/cli/backup/volume-fill.test.ts": /"volume-fill\.sh"[^]*"check", "copy", "place"[^]*openFillSource\(/ },
  },
  { command: /^npm run pull -- --stack \w+$/, by: { "test/cli/images/pull.test.ts": /await pull\(/ } },
  { command: /^npm run preview -- --stack prod$/, by: { [onCluster]: /OwnStack\("prod"\)[^]*stack\.preview\(/ } },
  {
    // The three-host test uses a stack with another name.
    command: /^npm run up -- --stack prod$/,
    by: {
      [onCluster]: /OwnStack\("prod"\)[^]*stack\.tryUp\(/,
      "test/e2e/hosts/three-hosts.test.ts": /behindBalancer\([^]*own\.up\(\)/,
    },
  },
  { command: /^npm run render -- --stack prod --out \S+$/, by: { [own]: /runs/ } },
  {
    command: /^npm run render -- --stack prod --for (argocd|kubectl) --push --out \S+$/,
    by: { "test/program/conformance/deployable.integration.test.ts": /"render", "--stack", stack, .*"--for", tool, "--out"/ },
  },
  {
    command: /^npm run handover -- (argocd|quorum|kubectl) --stack prod/,
    by: { "test/e2e/handover.test.ts": /"handover", "argocd"[^]*"handover", "quorum"/ },
  },
  {
    command: /^kubectl apply --server-side --force-conflicts -R -f k8s$/,
    by: { "test/e2e/handover.test.ts": /"apply", "--server-side", "--force-conflicts"/ },
  },
  { command: /^npm run plan -- --stack prod( --base HEAD --markdown)?$/, by: { [own]: /runs/ } },
  {
    command: /^npm run plan -- --stack prod --bundle \S+$/,
    by: { [own]: /runs/, "test/soak/bundle.test.ts": /"--bundle"/ },
  },
  {
    command: /^npm run bundle -- --stack dev --out \S+dev\.tar$/,
    by: { "test/soak/air-gap.test.ts": /"dev\.tar"[^]*\["bundle", "--stack", "dev", [^]*"--out", / },
  },
  { command: /^tar -xf dev\.tar$/, by: { "test/soak/air-gap.test.ts": /"-xf", await bundle\(\)/ } },
  {
    command: /^\.\/install\.sh registry\.example\.com:5000\/team --context NAME$/,
    by: { "test/soak/air-gap.test.ts": /"install\.sh"\), site, "--http", "--context", [^]*\/team`/ },
  },
  { command: /^npm (run build|pack \.\/dist)$/, by: { "test/tools/package/installed.ts": /buildLibrary[^]*"pack"/ } },
  {
    command: /^npm install (git\+https|\.\.\/quorum\/quorum-)/,
    by: { "tools/bench/library.ts": /git\+http:[^]*"install", source/ },
  },
  {
    // The test uses a stack with another name on dedicated hosts.
    command: /^npm run control-plane -- renew --stack prod$/,
    by: {
      "test/soak/kills-of-host-steps.test.ts": /own\.operate\("renew"\)/,
      "test/e2e/support/own-hosts.ts":
        /"--stack", this\.name[^]*\["control-plane", \.\.\.words, \.\.\.this\.flags\(\)\]/,
    },
  },
  {
    command: /^npm run secret -- (list|rotate shop-database)$/,
    by: {
      "test/soak/access-and-secrets.test.ts":
        /secretName = "shop-database"[^]*\["secret", "rotate", secretName, [^]*\["secret", "list", /,
    },
  },
  {
    command: /^npm run control-plane -- resize( --volumes abandon)? --stack prod( --show)?$/,
    by: {
      "test/soak/host-life.test.ts": /\("resize", "--show"\)[^]*resize\(own, \{ words: \["--volumes", "abandon"/,
      "test/e2e/support/own-hosts.ts":
        /"--stack", this\.name[^]*\["control-plane", \.\.\.words, \.\.\.this\.flags\(\)\]/,
    },
  },
  {
    command: /^npm run control-plane -- restart --run patch\.sh --stack prod$/,
    by: { "test/soak/host-life.test.ts": /operate\("restart", "--run", script\)/ },
  },
  {
    command: /^npm run control-plane -- endpoint --stack prod$/,
    by: { "test/soak/host-life.test.ts": /operate\("endpoint"\)/ },
  },
  {
    // The user's own script.
    command: /^apt-get update && apt-get -y upgrade$/,
    by: { "test/plan/control-plane/restart.test.ts": /script: \{ name: "patch\.sh", text \}/ },
  },
  {
    command: /^npm run (up --|backup -- (run|restore) (SERVICE\/VOLUME|all))( --overwrite| --yes| --stack (S|prod))+$/,
    by: {
      "test/e2e/database-recovery.test.ts": /"run", "db\/data"[^]*shop\.up\(\)[^]*"restore", "all", "--overwrite"/,
    },
  },
  {
    command:
      /^npm run backup -- (list|drill db\/data|restore db\/data( --from prod)? --overwrite --yes( --stack staging)?)$/,
    by: {
      "test/soak/postgres-operations.test.ts":
        /"--from", "pgshop", "--overwrite"[^]*"backup", "list"\)[^]*"backup", "drill"/,
    },
  },
  {
    command: /^npm run backup -- (list|run|drill) etcd --stack S$/,
    by: {
      "test/soak/etcd-archives.test.ts":
        /"run", "etcd", \.\.\.stack\(\)[^]*"list", "etcd", \.\.\.stack\(\)[^]*"drill", "etcd", \.\.\.stack\(\)/,
    },
  },
  {
    command: /^npm run backup -- fetch etcd \[ARCHIVE\] --to DIR --stack S$/,
    by: { "test/soak/etcd-archives.test.ts": /"fetch", "etcd", "--to", folder, \.\.\.stack\(\)/ },
  },
  {
    command: /^npm run backup -- drill etcd --from ARCHIVE --key FILE$/,
    by: { "test/soak/etcd-archives.test.ts": /"drill", "etcd", "--from", archive, "--key", / },
  },
  {
    command: /^npm run backup -- open ARCHIVE --key FILE --to DIR$/,
    by: {
      "test/soak/etcd-jobs.test.ts": /"open", archive, "--to", /,
      "test/components/programs/etcd-care/etcd-care.test.ts": /openArchive\(file, here\.keyFile, opened\)/,
    },
  },
  {
    command: /^kubectl get secret grafana-admin .*$/,
    by: {
      "test/e2e/grafana.test.ts": /tellPassword[^]*givePassword[^]*shownCommands\(root\)[^]*run\(givePassword\)/,
    },
  },
  {
    // The test uses stack dev with a dedicated image.
    command: /^npm run supply-chain -- (keygen|attach --stack prod|verify --stack prod)( --key \S+)?$/,
    by: {
      "test/soak/supply-chain.test.ts":
        /"keygen", "--key", [^]*"attach", "--config-file", [^]*"--key", [^]*"verify", "--config-file", /,
    },
  },
];
