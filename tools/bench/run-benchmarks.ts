import { mkdirSync } from "node:fs";
import { allowCompiling } from "../../src/local/toolchain/index.ts";
import { list } from "../../src/plan/util/index.ts";
import { maintainerCommands } from "../command-table.ts";
import { readWords } from "../../src/cli/options/options.ts";
import { benchCluster, clusterProblem, skippedRow, refuseWithoutCluster } from "./local-cluster-times.ts";
import type { BenchOptions } from "./measure.ts";
import { benchControlPlane } from "./control-plane.ts";
import { benchDelivery } from "./apply-times.ts";
import { benchEtcd } from "./etcd.ts";
import { benchDatabase } from "./database.ts";
import { benchDev } from "./dev.ts";
import { findFirstRelease } from "./first-release.ts";
import { benchHostLoss } from "./host-loss.ts";
import { benchIdle } from "./idle.ts";
import { benchLargeDatabase } from "./large-database.ts";
import { benchLibrary } from "./library.ts";
import { benchMesh } from "./mesh.ts";
import { benchMonitoring } from "./monitoring.ts";
import { benchNodes } from "./nodes.ts";
import { benchImport } from "./import.ts";
import { benchPackage } from "./package.ts";
import { benchPulumi } from "./pulumi-checks.ts";
import { benchDir } from "./bench-paths.ts";
import { benchRender } from "./render.ts";
import { benchServer } from "./server.ts";
import { benchStart, type StartKind, startRows } from "./start.ts";
import { benchStatus } from "./status.ts";
import { formatReport, type Row } from "./table.ts";
import { describeMachine, findCdk8s, findHelm, type FoundTool } from "./peer-tools.ts";
import { benchEveryday } from "./everyday.ts";

const log = (line: string) => console.error(line);

/** The benchmarks that compare with no other tool. */
const withoutPeers: Readonly<Record<string, (options: Requested & BenchOptions) => Promise<Row[]>>> = {
  cluster: async (options) => [...(await benchCluster(options)), ...startRows()],
  "control-plane": () => benchControlPlane(log),
  "host-loss": benchHostLoss,
  server: benchServer,
  etcd: benchEtcd,
  database: benchDatabase,
  "large-database": benchLargeDatabase,
  mesh: benchMesh,
  monitoring: benchMonitoring,
  idle: benchIdle,
  nodes: benchNodes,
  start: ({ start }) => benchStart({ kind: start, log }),
  dev: benchDev,
  status: benchStatus,
  everyday: benchEveryday,
  library: () => benchLibrary(log),
  package: benchPackage,
  import: benchImport,
  pulumi: benchPulumi,
};

const known = ["render", "delivery", ...Object.keys(withoutPeers)];
const usage = `npm run bench -- [${known.join("|")}] [--rounds N] [--most 10|100|1000] [--megabytes N] [--cold|--published] [--base REVISION]`;

interface Measured {
  readonly rows: readonly Row[];
  readonly peers: { readonly helm?: FoundTool; readonly cdk8s?: FoundTool };
  /** Whether a benchmark ended early. */
  readonly failed?: boolean;
}

interface MeasuredWithPeer extends Measured {
  readonly peers: { readonly helm: FoundTool; readonly cdk8s: FoundTool; readonly first: FoundTool };
}

/** `npm run bench`: measures quorum and comparable tools. */
export async function main(argv: string[]): Promise<number> {
  const { part, ...desired } = readArguments(argv);
  allowCompiling();
  mkdirSync(benchDir, { recursive: true });
  const { rows, peers, failed = false } = await measurePart(part, desired);
  console.log(`${await describeMachine(peers)}\n\n${formatReport(rows)}`);
  return failed ? 1 : 0;
}

interface Requested {
  readonly rounds: number | undefined;
  /** Maximum number of services in a render or delivery. */
  readonly most: number | undefined;
  readonly megabytes: number | undefined;
  readonly start: StartKind;
  readonly base: string | undefined;
}

function readArguments(argv: string[]): Requested & { readonly part: string | undefined } {
  const { words, options } = readWords("bench", argv, maintainerCommands.bench);
  const { cold = false, published = false, rounds, most, megabytes, base } = options;
  const [part] = words;
  const start = cold ? "cold" : published ? "published" : "warm";
  if (start !== "warm" && part !== "start")
    throw new Error(`--${start} is given, but only bench start knows it; ${usage}`);
  if (base !== undefined && !["everyday", "server"].includes(part ?? ""))
    throw new Error(`--base is given, but only bench everyday and bench server know it; ${usage}`);
  if (cold && published) throw new Error(`--cold and --published are given, but a start is one of the two; ${usage}`);
  if (rounds !== undefined && ["start", "control-plane", "nodes", "library", "large-database"].includes(part ?? "")) {
    throw new Error(`--rounds is given, but bench ${part} has one round; ${usage}`);
  }
  if (rounds !== undefined && !/^[1-9]\d{0,2}$/.test(rounds)) {
    throw new Error(`--rounds is "${rounds}", but it must be an integer from 1 to 999; ${usage}`);
  }
  if (most !== undefined && (part === undefined || !["render", "delivery"].includes(part)))
    throw new Error(`--most is given, but only bench render and bench delivery know it; ${usage}`);
  if (most !== undefined && !["10", "100", "1000"].includes(most))
    throw new Error(`--most is "${most}", but it must be 10, 100 or 1000; ${usage}`);
  if (megabytes !== undefined && part !== "large-database")
    throw new Error(`--megabytes is given, but only bench large-database knows it; ${usage}`);
  if (megabytes !== undefined && !/^[1-9]\d{2,5}$/.test(megabytes))
    throw new Error(`--megabytes is "${megabytes}", but it must be an integer from 100 to 999999; ${usage}`);
  const number = (text: string | undefined) => (text === undefined ? undefined : Number(text));
  return { part, rounds: number(rounds), most: number(most), megabytes: number(megabytes), start, base };
}

async function measurePart(part: string | undefined, desired: Requested): Promise<Measured> {
  if (part === undefined)
    return measureDefault(clusterProblem(), {
      render: () => measureRender(desired),
      delivery: (peers) => benchDelivery({ ...peers, ...desired, log }),
      cluster: () => benchCluster({ ...desired, log }),
    });
  if (part === "render") return measureRender(desired);
  if (part === "delivery") return measureDelivery(desired);
  const bench = Object.hasOwn(withoutPeers, part) ? withoutPeers[part] : undefined;
  if (bench === undefined) throw new Error(`bench is asked for "${part}", but it knows ${list(known)}; ${usage}`);
  return { rows: await bench({ ...desired, log }), peers: {} };
}

interface DefaultParts<Beside extends Measured> {
  readonly render: () => Promise<Beside>;
  readonly delivery: (peers: Beside["peers"]) => Promise<Row[]>;
  readonly cluster: () => Promise<Row[]>;
}

/** The benchmarks that run by default. @param problem why the local cluster cannot be measured */
export async function measureDefault<Beside extends Measured>(
  problem: string | undefined,
  { render, delivery, cluster }: DefaultParts<Beside>,
): Promise<Measured> {
  const first = await render();
  const all =
    problem === undefined
      ? await withMore(
          await withMore(first, "deliveries", () => delivery(first.peers)),
          "up of dev, no change",
          cluster,
        )
      : { ...first, rows: [...first.rows, skippedRow(problem)] };
  return { ...all, rows: [...all.rows, ...startRows()] };
}

/** Runs one more benchmark. If it fails, the earlier results, which can take half an hour, are still shown. */
async function withMore(before: Measured, part: string, measureMore: () => Promise<Row[]>): Promise<Measured> {
  try {
    return { ...before, rows: [...before.rows, ...(await measureMore())] };
  } catch (error) {
    const { message } = error as Error;
    log(`${part}: ${message}`);
    const row = { measurement: part, remark: "failed", note: message };
    return { ...before, rows: [...before.rows, row], failed: true };
  }
}

async function measureRender({ rounds, most }: Requested): Promise<MeasuredWithPeer> {
  const peers = { helm: await findHelm(), cdk8s: findCdk8s(log), first: findFirstRelease() };
  return { rows: await benchRender({ ...peers, rounds, most, log }), peers };
}

/** Includes the renders: they are the first step of a delivery and need no cluster. */
async function measureDelivery(desired: Requested): Promise<Measured> {
  refuseWithoutCluster();
  const renders = await measureRender(desired);
  return withMore(renders, "deliveries", () => benchDelivery({ ...renders.peers, ...desired, log }));
}
