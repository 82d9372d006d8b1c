import { type ChildProcess, spawn } from "node:child_process";
import { run } from "../../src/system/run.ts";
import { file, internet, withRouter } from "../../test/e2e/support/rented/internet.ts";
import type { RentedServer } from "../../test/e2e/support/rented/servers.ts";
import { SlowLine } from "./slow-line.ts";

/** The relay's address on the router. The owner's connections come from another, by which they are redirected. */
const relayAddress = "10.211.0.2";

/** Leads the owner's connections to a server's SSH and API through a slow line. socat joins it to the router's network namespace. */
export async function behindSlowLine<Result>(
  { address }: RentedServer,
  work: (line: SlowLine) => Promise<Result>,
): Promise<Result> {
  using line = new SlowLine();
  const children: ChildProcess[] = [];
  const onRouter = (command: string): Promise<string> => run("nsenter", withRouter(...command.split(" ")));
  const bridge = (from: string, to: string): number =>
    children.push(spawn("nsenter", withRouter("socat", "-t", "5", from, to), { stdio: "ignore" }));
  await onRouter(`ip address add ${relayAddress}/32 dev lo`);
  try {
    for (const port of [22, 6443]) {
      const [near, far] = [file(`near-${port}.sock`), file(`far-${port}.sock`)];
      await line.relay({ path: near }, { path: far });
      bridge(`TCP-LISTEN:${port},bind=${relayAddress},fork,nodelay,backlog=100`, `UNIX-CONNECT:${near}`);
      bridge(`UNIX-LISTEN:${far},fork,backlog=100`, `TCP:${address}:${port},bind=${relayAddress},nodelay`);
      const rule = `-s ${internet} -d ${address} -p tcp --dport ${port} -j DNAT --to-destination ${relayAddress}`;
      await onRouter(`iptables -t nat -A OUTPUT ${rule}`);
    }
    return await work(line);
  } finally {
    await onRouter("iptables -t nat -F OUTPUT");
    for (const child of children) child.kill();
  }
}
