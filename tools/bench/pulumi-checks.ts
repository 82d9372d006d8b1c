import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import { checkedVariable } from "../../src/config/runner.ts";
import { ensureImages } from "../../src/local/local-images.ts";
import { tryRun } from "../../src/system/run.ts";
import { RealCli } from "../../test/e2e/support/real-engine/real-cli.ts";
import { clusterNamespaces, generateServices } from "./generated-services.ts";
import { refuseWithoutCluster } from "./local-cluster-times.ts";
import { type BenchOptions, type MeasuredCommand, median, runCommand, timed } from "./measure.ts";
import { kubeconfig } from "./monitoring-cluster.ts";
import { install, installed } from "./package.ts";
import { type Row, spread } from "./table.ts";

/** Measures what the checks of `deploy()` and the end of a deployment add to a plain `pulumi up` of ten services. */
export async function benchPulumi({ rounds = 5, log }: BenchOptions): Promise<Row[]> {
  refuseWithoutCluster();
  const project = mkdtempSync(join(tmpdir(), "quorum-bench-"));
  const cli = new RealCli();
  const env = { ...cli.env, KUBECONFIG: kubeconfig, PULUMI_BACKEND_URL: `file://${join(project, "state")}` };
  const pulumi = (args: readonly string[], more = {}): MeasuredCommand => {
    return { file: "pulumi", args: [...args, "--stack", "bench"], cwd: project, env: { ...env, ...more } };
  };
  const [checked, unchecked] = [pulumi(["up", "--yes"]), pulumi(["up", "--yes"], { [checkedVariable]: "1" })];
  let greetings = 0;
  const changeVariable = () => writeStack(project, `greeting ${greetings++}`);
  try {
    log("installing the package, and deploying 10 services");
    await Promise.all([cli.start(), ensureImages(["busybox"], log), install(project)]);
    mkdirSync(join(project, "state"));
    changeVariable();
    await runCommand({ ...installed(project, "inspect"), env });
    await runCommand(pulumi(["stack", "init"]));
    await runCommand(checked);

    const compare = async (what: string, prepare: () => void): Promise<Row[]> => {
      log(`pulumi up with ${what}`);
      const [withChecks, without]: [number[], number[]] = [[], []];
      for (let round = 0; round < rounds; round++) {
        for (const command of round % 2 === 0 ? [checked, unchecked] : [unchecked, checked]) {
          prepare();
          (command === checked ? withChecks : without).push(await timed(() => runCommand(command)));
        }
      }
      const added = (median(withChecks.map((seconds, round) => seconds / (without[round] ?? NaN))) ?? NaN) - 1;
      const remark = `adds ${Math.round(added * 100)} %`;
      return [{ ...spread(`${what}: with the checks`, withChecks), remark }, spread(`${what}: without`, without)];
    };
    return [...(await compare("no change", () => undefined)), ...(await compare("one variable", changeVariable))];
  } finally {
    const down = installed(project, "down", "--yes");
    await tryRun(down.file, down.args, { cwd: project, env });
    cli.stop();
    rmSync(project, { recursive: true, force: true });
  }
}

/** Ten small servers with one pod each. @param greeting a variable of the first one */
function writeStack(project: string, greeting: string): void {
  const { "current-context": context } = parse(readFileSync(kubeconfig, "utf8")) as { "current-context": string };
  const services = generateServices(10).map(({ name, port, greeting: own }, index) => {
    const command = ["sh", "-c", `trap exit TERM; busybox httpd -f -p ${port} & wait`];
    const env = { GREETING: index === 0 ? greeting : own };
    return [name, { image: "busybox", command, port, env, replicas: 1, resources: { cpuMillis: 1 } }] as const;
  });
  const [apps, monitoring] = clusterNamespaces;
  const config = {
    "quorum:edition": 4,
    "quorum:controlPlane": { mode: "existing", context },
    "quorum:platform": "shared",
    "quorum:namespaces": { apps, monitoring },
    "quorum:images": { registry: "localhost:5000", mirror: "localhost:5000" },
    "quorum:services": Object.fromEntries(services),
    "quorum:storage": { provisioner: "existing", retain: false },
    "quorum:monitoring": { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  };
  // The CLI keeps the salt of its passphrase in this file.
  const file = join(project, "Pulumi.bench.yaml");
  writeFileSync(file, stringify({ ...(parse(readFileSync(file, "utf8")) as object), config }));
}
