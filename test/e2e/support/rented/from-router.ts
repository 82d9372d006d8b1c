import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, vi } from "vitest";
import { findProgram, install } from "../../../../src/local/packages.ts";
import { run } from "../../../../src/system/run.ts";
import { file, withRouter } from "./internet.ts";
import type { RentedServer } from "./servers.ts";

/** Starts a program on the router, and waits until it has printed something. */
async function started(...command: string[]) {
  const child = spawn("nsenter", withRouter("timeout", "1800", ...command), { stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("latin1").on("data", (text: string) => (output += text));
  const ended = once(child, "close").then(() => output);
  await vi.waitUntil(() => output !== "", { timeout: 60_000 });
  return { ended, stop: () => void child.kill() };
}

/** What a program on the router prints during some work. */
export async function during(work: () => Promise<unknown>, ...command: string[]): Promise<string> {
  const { ended, stop } = await started(...command);
  await work().finally(stop);
  return ended;
}

/** Requests a page of the shop, and waits for its first bytes. */
export function openRequest({ address }: RentedServer, path: string) {
  const options = ["-sSN", "--cacert", file("pebble.crt"), "--connect-to", `::${address}:`];
  return started("curl", ...options, `https://shop.example.com${path}`);
}

const visitors = `const [caFile, ...hosts] = process.argv.slice(1);
const secureContext = tls.createSecureContext({ ca: fs.readFileSync(caFile) });
const visit = (host) => {
  const note = (result) => console.log(result, host, new Date().toISOString());
  const options = { host, secureContext, agent: false, headers: { host: "shop.example.com" }, signal: AbortSignal.timeout(20000) };
  https.get(options, (answer) => answer.on("error", (error) => note(error.code)).on("end", () => note(answer.statusCode)).resume())
    .on("error", (error) => note(error.code));
};
const timer = setInterval(() => hosts.forEach(visit), 400);
process.on("SIGTERM", () => clearInterval(timer));`;

/** Requests the shop at each server during some work, on new connections and without retries. @returns the failed requests */
export async function failedVisits(servers: readonly RentedServer[], work: () => Promise<unknown>): Promise<string[]> {
  const addresses = servers.map(({ address }) => address);
  const output = await during(work, process.execPath, "-e", visitors, file("pebble.crt"), ...addresses);
  const results = output.trim().split("\n");
  const failed = results.filter((line) => !line.startsWith("200 "));
  console.log(`${failed.length} of ${results.length} requests failed`);
  return failed;
}

/** The packets between the servers during some work, as text. */
export async function packetsBetween(servers: readonly RentedServer[], work: () => Promise<unknown>): Promise<string> {
  await install(() => (findProgram("tcpdump") === undefined ? ["tcpdump"] : []), console.log);
  const hosts = servers.map(({ address }) => address).join(" or ");
  const filter = `src host (${hosts}) and dst host (${hosts}) and not port (2380 or 6443)`;
  const listening = async () => {
    // Its first line comes before the capture has begun.
    await new Promise((resolve) => setTimeout(resolve, 2000));
    await work();
  };
  return during(listening, "tcpdump", "-i", "any", "-Anl", "-B", "65536", "--immediate-mode", "-s", "2000", filter);
}

const scanner = `const [host, ...ports] = process.argv.slice(1);
const next = () => {
  const port = ports.pop();
  if (port === undefined) return;
  const socket = net.connect({ host, port, timeout: 5000 }, () => (console.log(port), socket.destroy()));
  socket.on("timeout", () => socket.destroy()).on("error", () => {}).on("close", next);
};
for (let i = 0; i < 100; i++) next();`;

const range = (first: number, last: number) => Array.from({ length: last - first + 1 }, (_, index) => first + index);

/** The TCP ports that accept the router's connections: of all that a program listens at, and those that kube-proxy could forward. */
export async function openPorts(server: RentedServer): Promise<{ ipv4: number[]; ipv6: number[] }> {
  const { stdout } = await server.trySsh("ss --listening --tcp --numeric");
  const listening = [...stdout.matchAll(/:(\d+) /g)].map(([, port]) => Number(port));
  expect(listening).toContain(10_250);
  const ports = [...new Set([...listening, ...range(1, 1024), ...range(30_000, 32_767)])].map(String);
  const openAt = async (address: string) => {
    const found = await run("nsenter", withRouter(process.execPath, "-e", scanner, address, ...ports));
    return (found.match(/\d+/g) ?? []).map(Number).sort((a, b) => a - b);
  };
  const [ipv4, ipv6] = await Promise.all([openAt(server.address), openAt(server.ipv6)]);
  return { ipv4, ipv6 };
}
