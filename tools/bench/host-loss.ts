import { behindBalancer, writeProblems, holdersOf, loseHost } from "../../test/e2e/support/host-loss.ts";
import { type OwnHosts, withOwnHosts } from "../../test/e2e/support/own-hosts.ts";
import { eventually } from "../../test/e2e/support/quorum.ts";
import { row } from "./control-plane.ts";
import type { Row } from "./table.ts";
import type { BenchOptions } from "./measure.ts";

/** How long writes pause when the etcd leader's host loses power. The three hosts fail in turn; one of them has the virtual IP. A round is one host failure. */
export async function benchHostLoss({ rounds = 20, log }: BenchOptions): Promise<Row[]> {
  return withOwnHosts(behindBalancer("bench"), async (own) => {
    await own.up();
    await recovered(own);
    const losses: Loss[] = [];
    for (let round = 0; round < rounds; round++) {
      const victim = own.hosts[round % own.hosts.length]?.name ?? "";
      await lead(own, victim);
      losses.push(await loss(own, victim, round));
      const { seconds, heldAddress } = losses[round] ?? { seconds: NaN, heldAddress: false };
      log(
        `${round + 1} of ${rounds}: ${victim}${heldAddress ? ", which had the address" : ""}: ${seconds.toFixed(2)} s`,
      );
      await own.start(victim);
      await recovered(own);
    }
    const pauses = (held: boolean) =>
      losses.filter(({ heldAddress }) => heldAddress === held).map(({ seconds }) => seconds);
    const written = losses.reduce((sum, { acknowledged }) => sum + acknowledged, 0);
    const faults = losses.flatMap((each) => each.faults);
    for (const fault of faults) log(fault);
    return [
      row("writes pause, leader's host lost", pauses(false), {
        remark: `${faults.length} of ${written} acknowledged writes lost`,
        note: `${pauses(false).length} losses; a client that gives a call up after 1 s`,
      }),
      row("the same, and it had the address", pauses(true), { note: `${pauses(true).length} losses` }),
    ];
  });
}

interface Loss {
  /** Time from the last successful write to the next. */
  readonly seconds: number;
  readonly heldAddress: boolean;
  readonly acknowledged: number;
  /** Acknowledged writes that were lost or changed, in all failures together. */
  readonly faults: readonly string[];
}

async function loss(own: OwnHosts, victim: string, round: number): Promise<Loss> {
  const heldAddress = (await holdersOf(own)).includes(victim);
  const writer = await own.write({ namespace: `loss-${round}`, pauseMillis: 5 });
  await writer.progress(100, 120);
  const seconds = (await loseHost(own, writer, victim)) / 1000;
  return { seconds, heldAddress, faults: await writeProblems(writer), acknowledged: writer.acknowledged.length };
}

/** Makes a host's member the etcd leader. */
async function lead(own: OwnHosts, host: string): Promise<void> {
  const { leader } = await own.members(host);
  if (leader === host) return;
  const members = await own.etcdctl(leader, "member list");
  const id = new RegExp(`^(\\w+), started, ${host}, `, "m").exec(members)?.[1];
  if (id === undefined) throw new Error(`${host} has no member of etcd:\n${members}`);
  await own.etcdctl(leader, `move-leader ${id}`);
}

/** Waits until every API server is ready and the virtual IP is back on its original host. */
async function recovered(own: OwnHosts): Promise<void> {
  await eventually("every host is back", 240, async () => {
    const requested = own.hosts.map(({ name }) =>
      own.trySsh(name, "curl --silent --fail http://127.0.0.1:8404/api-server"),
    );
    const well = (await Promise.all(requested)).every(({ code }) => code === 0);
    return well && (await holdersOf(own))[0] === own.hosts[0]?.name ? true : undefined;
  });
}
