import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { rootCertificates } from "node:tls";
import { expect, it, onTestFinished, vi } from "vitest";
import { findProgram } from "../../../src/local/packages.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { haproxyConfig } from "../../../src/plan/control-plane/balancer/balancer-files.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import { nodeExporterFlags } from "../../../src/plan/monitoring/node-exporter.ts";
import { members } from "../../plan/control-plane/settings.ts";
import { freePort } from "../../support/free-port.ts";
import { hangMillis } from "../../support/hang-timeout.ts";
import { isMissing } from "../../support/missing-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { installTestTools } from "../../support/test-tools.ts";
import { missingOnPage, seriesOf } from "./other-programs.ts";

const nodeExporter = binaryPath("node-exporter", "node_exporter");

/** Runs a program until the test ends, and returns its metrics page. */
function scrape(program: string, args: readonly string[], port: number): Promise<string> {
  const running = spawn(program, args, { stdio: "ignore" });
  onTestFinished(() => void running.kill("SIGKILL"));
  return vi.waitFor(async () => (await fetch(`http://127.0.0.1:${port}/metrics`)).text(), hangMillis);
}

it("HAProxy, with the generated configuration, has what critical alerts read", async () => {
  await installTestTools(console.log);
  const settings = { kind: "haproxy", address: "192.0.2.200", port: 8443 } as const;
  const { balancer } = planControlPlane(members(3, { endpoint: undefined, balancer: settings, metrics: true }));
  const [host] = balancer?.hosts ?? [];
  if (balancer === undefined || host === undefined) throw new Error("the plan has no load balancer");
  const [directory, port, closed] = [temporaryDirectory(), await freePort(), await freePort()];
  // Only the last frontend, that of the metrics, gets a port; the API servers are down.
  const config = haproxyConfig(balancer, host)
    .replace(/^( {2}bind )\S+(?![^]*^ {2}bind )/m, `$1ipv4@127.0.0.1:${port}`)
    .replace(/^( {2}bind )[\d.]*:(\d+)/gm, `$1${directory}/$2.sock`)
    .replace(/^( {2}server \S+ )\S+/gm, `$1ipv4@127.0.0.1:${closed}`)
    .replaceAll("/etc/haproxy", directory);
  writeFileSync(join(directory, "ca.crt"), rootCertificates[0] ?? "");
  writeFileSync(join(directory, "haproxy.cfg"), config);
  const page = await scrape(findProgram("haproxy") ?? "haproxy", ["-f", join(directory, "haproxy.cfg")], port);
  expect(missingOnPage(seriesOf("haproxy"), page, [])).toEqual([]);
  expect(page).toMatch(/^haproxy_server_status\{proxy="ready",.*state="UP"\} /m);
});

it.skipIf(isMissing(nodeExporter))("node-exporter has what critical alerts read of a degraded RAID array", async () => {
  const [proc, port] = [temporaryDirectory(), await freePort()];
  const array = "md0 : active raid1 sdb1[1](F) sda1[0]\n      1047552 blocks super 1.2 [2/1] [U_]";
  writeFileSync(join(proc, "mdstat"), `Personalities : [raid1]\n${array}\n\nunused devices: <none>\n`);
  const flags = [...nodeExporterFlags(), `--path.procfs=${proc}`, `--web.listen-address=127.0.0.1:${port}`];
  const page = await scrape(nodeExporter, flags, port);
  expect(missingOnPage(seriesOf("raid"), page, ["node"])).toEqual([]);
  expect(page).toContain('node_md_disks{device="md0",state="active"} 1');
});
