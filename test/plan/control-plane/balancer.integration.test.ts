import { execFileSync, spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { balancerHealthPort } from "../../../src/plan/control-plane/balancer/balancer.ts";
import type { BalancerPlan, BalancerSettings } from "../../../src/plan/control-plane/layout/balancer-settings.ts";
import {
  checkScript,
  haproxyConfig,
  keepalivedConfig,
} from "../../../src/plan/control-plane/balancer/balancer-files.ts";
import { planControlPlane } from "../../../src/plan/control-plane/control-plane.ts";
import type { KubeadmSettings } from "../../../src/plan/control-plane/layout/host-settings.ts";
import { findProgram } from "../../../src/local/packages.ts";
import { installTestTools } from "../../support/test-tools.ts";
import { members, settings } from "./settings.ts";

const haproxy: BalancerSettings = { kind: "haproxy", address: "192.0.2.200", port: 8443 };
const behind = (balancer: BalancerSettings, count = 3, more: Partial<KubeadmSettings> = {}) =>
  members(count, { endpoint: undefined, balancer, ...more });

function balancerOf(input: KubeadmSettings): BalancerPlan {
  const { balancer } = planControlPlane(input);
  if (balancer === undefined) throw new Error("the plan has no load balancer");
  return balancer;
}

/** The real binaries, in the versions of the images. */
describe("the real binaries accept the generated configuration", () => {
  const directory = mkdtempSync(join(tmpdir(), "balancer-"));
  const cases: [string, KubeadmSettings][] = [
    ["one host", behind(haproxy, 1)],
    ["one host with two API servers", settings({ goal: "control-plane-redundancy", balancer: haproxy })],
    ["three hosts", behind(haproxy)],
    [
      "three hosts and a worker",
      behind(haproxy, 3, { hosts: { ...members(3).hosts, w: { address: "192.0.2.99", role: "worker" } } }),
    ],
    ["two hosts", behind(haproxy, 2, { goal: "control-plane-redundancy" })],
    ["seven hosts with another port and router ID", behind({ ...haproxy, port: 9443, routerId: 255 }, 7)],
    ["three hosts that are scraped", behind(haproxy, 3, { metrics: true })],
  ];

  // Installing may take a minute.
  beforeAll(async () => {
    await installTestTools(console.log);
    mkdirSync(join(directory, "etc"));
    execFileSync("openssl", [
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=kubernetes"],
      ...["-keyout", join(directory, "ca.key"), "-out", join(directory, "ca.crt")],
    ]);
    writeFileSync(join(directory, "check.sh"), "#!/bin/bash\ntrue\n", { mode: 0o755 });
  });
  afterAll(() => rmSync(directory, { recursive: true }));

  // keepalived requires an existing interface that is not loopback.
  const device =
    Object.entries(networkInterfaces()).find(([, of]) => of?.some(({ internal }) => !internal))?.[0] ?? "eth0";
  const check = (program: string, flags: readonly string[], text: string) => {
    const file = join(directory, "checked");
    writeFileSync(file, text);
    const path = `${process.env["PATH"]}:/usr/sbin`;
    return execFileSync(program, [...flags, file], { stdio: "pipe", env: { ...process.env, PATH: path } }).toString();
  };
  // The files that a configuration refers to must exist; on this machine they are elsewhere.
  const haproxyAccepts = (text: string) =>
    check("haproxy", ["-c", "-f"], text.replaceAll("/etc/haproxy/ca.crt", join(directory, "ca.crt")));
  const keepalivedAccepts = (text: string) =>
    check("keepalived", ["-t", "-f"], text.replaceAll("/etc/keepalived/check.sh", join(directory, "check.sh")));

  it.each(cases)("for %s", (_, input) => {
    const balancer = balancerOf(input);
    for (const host of balancer.hosts) {
      haproxyAccepts(haproxyConfig(balancer, host));
      keepalivedAccepts(keepalivedConfig(balancer, host, device));
    }
  });

  it("and reject a mistake", () => {
    const balancer = balancerOf(behind(haproxy));
    const [host] = balancer.hosts as [BalancerPlan["hosts"][0]];
    expect(() => haproxyAccepts(haproxyConfig(balancer, host).replace("roundrobin", "roundrobbin"))).toThrow();
    expect(() =>
      haproxyAccepts(haproxyConfig(balancer, host).replace("srv_is_up(ready/h0)", "srv_is_up(ready/h9)")),
    ).toThrow();
    expect(() => keepalivedAccepts(keepalivedConfig(balancer, host, device).replace("advert_int", "advert"))).toThrow();
  });
});

/** Both ways in which it can send the request, against a fake HAProxy. */
describe("keepalived's check", () => {
  const directory = mkdtempSync(join(tmpdir(), "balancer-check-"));
  const server = createServer((request, response) => {
    response.statusCode = request.url === "/healthz" ? 200 : 503;
    response.end("said");
  });
  beforeAll(() => new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve)));
  afterAll(() => {
    server.close();
    rmSync(directory, { recursive: true });
  });
  /** @param programs all programs in the container */
  const check = (path: string, port: number, programs: readonly string[]) => {
    const bin = mkdtempSync(join(directory, "bin-"));
    for (const program of ["timeout", ...programs])
      symlinkSync(findProgram(program) ?? `/bin/${program}`, join(bin, program));
    const script = checkScript.replaceAll(String(balancerHealthPort), String(port));
    return new Promise<number | null>((resolve) => {
      const child = spawn("/bin/sh", ["-s", path], { env: { PATH: bin }, stdio: ["pipe", "ignore", "ignore"] });
      child.once("close", resolve);
      child.stdin.end(script);
    });
  };

  it.each(["wget", "bash"].filter(findProgram))("checks the response with %s", async (program) => {
    const { port } = server.address() as AddressInfo;
    expect(await check("/healthz", port, [program])).toBe(0);
    expect(await check("/api-server", port, [program])).not.toBe(0);
    const unprivilegedUser = 1;
    expect(await check("/healthz", unprivilegedUser, [program])).not.toBe(0);
  });
});
