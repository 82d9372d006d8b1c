import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { runProcess } from "../../../src/system/process.ts";
import { seriesOf } from "../../data/rules/other-programs.ts";
import { commandsOf } from "../../docs/commands.ts";
import { connectionMatrix } from "../../e2e/support/connection-matrix.ts";
import { mapLines, nodeText, saveScreenshot } from "../../e2e/support/map-page.ts";
import { blockWith } from "../../support/code-blocks.ts";
import { times } from "../support/pay-chain.ts";
import { succeed, type CommandResult } from "../../e2e/support/quorum.ts";
import { projectRoot, stateDir } from "../../../src/system/paths.ts";
import { Browser } from "../../../tools/docs/browser.ts";

type Map = Readonly<Record<string, unknown>>;
type Config = Readonly<Record<string, Map>>;

const stack = ["--stack", "mesh"];
const file = join(stateDir, "test-mesh-examples.yaml");
const page = readFileSync(join(projectRoot, "docs/apps/mesh.md"), "utf8");
const { config: shipped } = parse(readFileSync(join(projectRoot, "Pulumi.mesh.yaml"), "utf8")) as { config: Config };

/** The page's examples that contain a word, as configuration. */
function exampleWith(word: string): Config {
  const found = blockWith("docs/apps/mesh.md", word, ["yaml"]);
  const read = parse(found) as Config & { readonly config?: Config };
  return read.config ?? read;
}

const payUrl = "http://localhost:9377/pay";

/** For a number of payments, how many each version of svcb served, and any failed responses. */
async function payments(
  count: number,
  headers: Readonly<Record<string, string>> = {},
): Promise<Record<string, number>> {
  const seen: Record<string, number> = {};
  let asked = 0;
  const payer = async () => {
    while (asked++ < count) {
      const answer = await fetch(payUrl, { headers, signal: AbortSignal.timeout(20_000) });
      const text = `${answer.status} ${await answer.text()}`;
      const key = /^200 .*"service":"svcb","version":"([^"]+)".*"service":"outside"/.exec(text)?.[1] ?? text;
      seen[key] = (seen[key] ?? 0) + 1;
    }
  };
  await Promise.all([payer(), payer(), payer(), payer()]);
  return seen;
}

async function kubectl(args: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await runProcess(binaryPath("kubernetes", "kubectl"), [
    ...["--kubeconfig", join(stateDir, "mesh.kubeconfig")],
    ...args,
  ]);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

/** Calls a URL from a pod of svca, bypassing its app; returns the status and the version that responded. */
async function fromSvca(method: string, url: string, headers: Readonly<Record<string, string>> = {}): Promise<string> {
  const script = `fetch(process.argv[1], { method: process.argv[2], headers: JSON.parse(process.argv[3]) }).then(async (answer) => {
    const text = await answer.text();
    console.log(answer.status, /"version":"([^"]+)"/.exec(text)?.[1] ?? text);
  }, (error) => console.log(String(error.cause?.code ?? error)));`;
  const pod = ["exec", "-n", "apps", "deploy/svca", "-c", "svca", "--", "node", "-e", script];
  return (await kubectl([...pod, url, method, JSON.stringify(headers)])).trim();
}

describe("the mesh sample stack", () => {
  let started: CommandResult;
  beforeAll(async () => void (started = await succeed(["start", ...stack])));
  afterAll(async () => {
    await succeed(["local", "remove", ...stack]);
    rmSync(file, { force: true });
  });

  test("accepts its first 300 payments, while its pods and connections are cold", async () => {
    expect(Object.keys(await payments(300)).sort()).toEqual(["v0.1", "v0.2", "v0.3"]);
  });

  test("prints its URL, and shows it on its home page", async () => {
    expect(started.stdout).toMatch(/http:\/\/localhost:9377\b/);
    const front = /cluster overview: (\S+)/.exec(started.stdout)?.[1] ?? "";
    expect(front).toBe("http://localhost:3002");
    expect(await (await fetch(`${front}/dashboards/data/site.json`)).text()).toContain("http://localhost:9377");
  });

  test("responds to each command of docs/apps/mesh.md that queries it", async () => {
    const asked = commandsOf("docs/apps/mesh.md", page).filter(({ line }) => line.startsWith("curl "));
    expect(asked.length).toBeGreaterThan(1);
    for (const { line } of asked) {
      const { code, stdout } = await runProcess("bash", ["-c", line]);
      expect([code, stdout], line).toEqual([0, expect.stringContaining('"service":"outside"')]);
    }
  });

  test("lets every pod reach every other pod only on the ports that its policies allow", async () => {
    const names = await kubectl(["get", "namespaces", "--output", "jsonpath={.items[*].metadata.name}"]);
    const { passed, refused, differences } = await connectionMatrix(kubectl, names.split(" "));
    console.log(`${passed} connections passed, ${refused} were refused`);
    expect(differences).toEqual([]);
    expect(passed).toBeGreaterThan(50);
    expect(refused).toBeGreaterThan(passed);
  });

  test("splits payments by its canary's step and its weights, and sends those of testers to the new version", async () => {
    const seen = await payments(400);
    // Four standard deviations around 40, 180 and 180.
    expect(Object.keys(seen).sort(), JSON.stringify(seen)).toEqual(["v0.1", "v0.2", "v0.3"]);
    expect(Math.abs((seen["v0.3"] ?? 0) - 40)).toBeLessThan(25);
    expect(Math.abs((seen["v0.1"] ?? 0) - 180)).toBeLessThan(41);
    expect(await payments(20, { baggage: "tester=yes" })).toEqual({ "v0.3": 20 });
  });

  test("shows on its map the shares of the payments that were sent, and a refused call", async ({ onTestFinished }) => {
    const browser = await Browser.start();
    onTestFinished(() => browser.end());
    const page = await browser.open("http://localhost:3002/dashboards/", { width: 1400, height: 900 });
    const within = (seconds: number) => ({ timeout: seconds * 1000, interval: 2000 });
    const edge = async () => (await mapLines(page)).find((line) => line.startsWith("svca → svcb: ")) ?? "";
    // The map covers five minutes, which the earlier payments must have left.
    await expect.poll(edge, within(420)).toBe("svca → svcb: no requests");

    // Those of testers move the shares away from the weights.
    const [others, testers] = [await payments(450), await payments(150, { baggage: "tester=yes" })];
    const versions = ["v0.1", "v0.2", "v0.3"];
    const sent = versions.map((version) => ((others[version] ?? 0) + (testers[version] ?? 0)) / 6);
    const largestDifference = async () => {
      const text = await nodeText(page, "services.svcb");
      const shown = versions.map((version) => Number(new RegExp(`${version} (\\d+)%`).exec(text)?.[1]));
      console.log(`sent: ${sent.map((share) => share.toFixed(1)).join(", ")} %; shown: ${text}`);
      return Math.max(...shown.map((share, index) => Math.abs(share - (sent[index] ?? 0))));
    };
    // A pod that the autoscaler adds has sent some requests before its first scrape.
    await expect.poll(largestDifference, within(90)).toBeLessThan(3);
    // 600 payments in five minutes are two each second.
    await expect.poll(edge, within(60)).toMatch(/^svca → svcb: (1\.[7-9]|2\.[0-2])\/s · [\d.]+ m?s, 0% errors$/);
    expect(await mapLines(page)).toEqual(
      expect.arrayContaining([expect.stringMatching(/^svcb → msgd: .*, 0% errors$/), "visitors → svca: not measured"]),
    );
    await saveScreenshot(page, "map-mesh-canary");

    expect(await fromSvca("POST", "http://svcb/notify")).toBe("403 RBAC: access denied");
    await expect.poll(edge, within(90)).toMatch(/, probably refused$/);
    expect(await nodeText(page, "services.svcb")).toContain("refused calls");
    await saveScreenshot(page, "map-mesh-refused");
  });

  test("has every metric and label that critical alerts read from Istio", async () => {
    const promtool = ["exec", "-n", "monitoring", "prometheus-0", "-c", "prometheus", "--", "promtool"];
    for (const { selector } of seriesOf("istio")) {
      const found = () => kubectl([...promtool, "query", "instant", "http://localhost:9090", `count(${selector})`]);
      await expect.poll(found, { timeout: 60_000, interval: 5000, message: selector }).toContain("=>");
    }
  });

  test("takes its canary's next step, based on the payments' metrics", async () => {
    await payments(600);
    const services = structuredClone(shipped["quorum:services"]) as { svcb: { canary: object } };
    // Latency here depends on the machine's other work.
    services.svcb.canary = { ...services.svcb.canary, at: 2, slowerPercent: 1000 };
    writeFileSync(file, stringify({ config: { ...shipped, "quorum:services": services } }));
    const { stdout } = await succeed(["up", ...stack, "--config-file", file]);
    expect(stdout).toContain("canary svcb v0.3 from 10 % to 50 %: continues, as its metrics are as good");
    const seen = await payments(200);
    expect(Math.abs((seen["v0.3"] ?? 0) - 100), JSON.stringify(seen)).toBeLessThan(29);
  });

  test("routes requests as the examples of docs/apps/mesh.md describe", async () => {
    const { svca, svcb } = exampleWith("outliers:")["quorum:services"] as Record<"svca" | "svcb", Map>;
    const { canary } = exampleWith("canary:")["quorum:services"]?.["svcb"] as Map;
    const { outside } = shipped["quorum:services"] as { readonly outside: Map };
    const own = { resources: { cpuMillis: 10 } };
    const up = (more: Map) => {
      const services = {
        outside,
        svca: { ...svca, ...own, expose: { port: 9377 } },
        svcb: { ...svcb, ...own, servicePort: 80, env: { SEND_URL: "http://10.210.0.12:9997" }, ...more },
      };
      writeFileSync(file, stringify({ config: { ...shipped, "quorum:services": services } }));
      return succeed(["up", ...stack, "--config-file", file]);
    };
    await up({});
    const seen = await payments(200);
    expect(Object.keys(seen).sort()).toEqual(["v0.1", "v0.2"]);
    expect(Math.abs((seen["v0.1"] ?? 0) - 100), JSON.stringify(seen)).toBeLessThan(29);
    const notify = "http://svcb/notify";
    for (let asked = 0; asked < 10; asked++)
      expect(await fromSvca("GET", notify, { "x-tester": "yes" })).toBe("200 v0.2");
    expect(await fromSvca("POST", notify)).toBe("403 RBAC: access denied");
    expect(await fromSvca("GET", "http://svcb/health")).toBe("403 RBAC: access denied");
    expect(await fromSvca("GET", "http://10.210.0.12:9997/send")).not.toMatch(/^200/);
    // The canary's own version has no weight.
    const versions = svcb["versions"] as Record<string, Map>;
    await up({
      versions: { ...versions, "v0.1": { weight: 100 }, "v0.2": { ...versions["v0.2"], weight: undefined } },
      canary,
    });
    const moved = await payments(200);
    expect(Math.abs((moved["v0.2"] ?? 0) - 20), JSON.stringify(moved)).toBeLessThan(18);
    expect(times(moved, /^v0\.[12]$/)).toBe(200);
  });
});
