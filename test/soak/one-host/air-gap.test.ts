import { spawn } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { stringify } from "yaml";
import { runProcess } from "../../../src/system/process.ts";
import { gatewayOf } from "../../../src/local/hosts.ts";
import { namespaceFile } from "../../../src/local/network.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { registryProgram } from "../../../src/local/registry-program.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";

const host = "air-gap-1";
const hostAddress = "10.210.0.81";
const port = 5081;
const ctrImages = "ctr --namespace k8s.io images";
let own: OwnHosts;
let directory: string;
/** Host and port of the air-gapped registry. */
let registry: string;
/** The path in it where the images are stored. */
let site: string;
let stopRegistry: () => void = () => undefined;

/** This machine's registry, which the host was created from, is outside the air gap: it rejects only this host. */
const refused = [
  "INPUT",
  "--source",
  hostAddress,
  "--protocol",
  "tcp",
  "--dport",
  `${registryPort}`,
  "--jump",
  "REJECT",
  // Linux rate-limits port-unreachable messages, but not TCP resets.
  "--reject-with",
  "tcp-reset",
];
const iptables = (action: "--insert" | "--delete") => runProcess("iptables", ["--wait", action, ...refused]);

/** The air-gapped environment's own registry, empty, which only the host and the installer can reach. */
async function serveRegistry(address: string): Promise<() => void> {
  const config = join(directory, "registry.json");
  const storage = { filesystem: { rootdirectory: join(directory, "registry") } };
  writeFileSync(
    config,
    JSON.stringify({ version: 0.1, log: { level: "error" }, storage, http: { addr: `${address}:${port}` } }),
  );
  const env = { ...process.env, OTEL_TRACES_EXPORTER: "none" };
  const child = spawn(await registryProgram(console.log), ["serve", config], { stdio: "ignore", env });
  await eventually("the site's registry", 30, async () =>
    (await fetch(`http://${address}:${port}/v2/`).catch(() => undefined))?.ok ? true : undefined,
  );
  return () => child.kill();
}

/** The digest of the app's image that stack dev runs. */
async function appDigest(): Promise<string> {
  const accept = "application/vnd.docker.distribution.manifest.v2+json, application/vnd.oci.image.manifest.v1+json";
  const answer = await fetch("http://localhost:5000/v2/quorum/app/manifests/dev", {
    method: "HEAD",
    headers: { accept },
  });
  return answer.headers.get("docker-content-digest") ?? "";
}

async function bundle(): Promise<string> {
  const off = { enabled: false };
  const config = {
    "quorum:images": {
      registry: "localhost:5000",
      mirror: "localhost:5000",
      builds: { app: { context: "app", digest: await appDigest() } },
    },
    "quorum:services": { metricsdemo: { image: "app", role: "web", replicas: 2, port: 80 } },
    "quorum:jobs": { greeting: { image: "busybox", command: ["echo", "carried here"] } },
    "quorum:storage": { provisioner: "existing", className: "none" },
    "quorum:monitoring": { prometheus: off, metricsServer: off },
    "quorum:controlPlane": { mode: "existing", context: "island" },
  };
  const [file, out] = [join(directory, "island.yaml"), join(directory, "dev.tar")];
  writeFileSync(file, stringify({ config }));
  await succeed(["bundle", "--stack", "dev", "--config-file", file, "--out", out]);
  return out;
}

/** Runs the script in the host's network, from which nothing outside the air gap is reachable. */
async function install(timeout: string) {
  const context = (await own.kubectl(["config", "current-context"])).trim();
  const script = [join(directory, "island", "install.sh"), site, "--http", "--context", context];
  return runProcess("timeout", [timeout, "nsenter", `--net=${namespaceFile(host)}`, ...script], {
    env: {
      KUBECONFIG: own.kubeconfig,
      PATH: `${dirname(binaryPath("kubernetes", "kubectl"))}:${process.env["PATH"] ?? ""}`,
    },
  });
}

beforeAll(async () => {
  directory = mkdtempSync(join(tmpdir(), "island-"));
  // Left over from an interrupted run.
  await iptables("--delete");
  // Other stories push their own apps under the tag that this one bundles.
  await succeed(["up"]);
  own = await OwnHosts.make({ name: "air-gap", hosts: { [host]: hostAddress }, images: ["busybox"] });
  await own.up();
  // The cluster is kept, without any objects of the stack that created it.
  await succeed(["down", ...own.flags()]);
  // New hosts start with the images that earlier ones have unpacked.
  await own.ssh(host, `${ctrImages} list --quiet | grep busybox | xargs --no-run-if-empty ${ctrImages} remove --sync`);
  const gateway = gatewayOf(own.hosts);
  registry = `${gateway}:${port}`;
  site = `${registry}/team`;
  stopRegistry = await serveRegistry(gateway);
  const trust = `server = "http://${registry}"\n[host."http://${registry}"]\n  capabilities = ["pull", "resolve"]\n`;
  await own.ssh(host, `cd /etc/containerd/certs.d; mkdir ${registry}; printf '%s' '${trust}' > ${registry}/hosts.toml`);
  mkdirSync(join(directory, "island"));
  await runProcess("tar", ["-C", join(directory, "island"), "-xf", await bundle()]);
  expect(await iptables("--insert")).toMatchObject({ code: 0 });
});
afterAll(async () => {
  await iptables("--delete");
  stopRegistry();
  await own.remove();
  rmSync(directory, { recursive: true, force: true });
});

it("the host has no default route, and reaches only its own registry", async () => {
  expect(await own.ssh(host, "ip route show default")).toBe("");
  const asked = async (at: string) =>
    (await own.trySsh(host, `curl --silent --max-time 5 --output /dev/null http://${at}/v2/`)).code;
  const cannotConnect = 7;
  expect(await asked(`${gatewayOf(own.hosts)}:${registryPort}`)).toBe(cannotConnect);
  expect(await asked(registry)).toBe(0);
  expect(await own.ssh(host, `${ctrImages} list --quiet`)).not.toMatch(/busybox|quorum\/app/);
  expect(await own.kubectl(["get", "deployments", "--all-namespaces", "--output", "name"])).not.toContain(
    "metricsdemo",
  );
});

it("an interrupted install resumes when rerun, the app responds, and the job has run", async () => {
  const cut = await install("2s");
  expect(cut.code).not.toBe(0);
  const whole = await install("600s");
  expect(whole.stdout + whole.stderr).toMatch(/installed\n$/);

  const address = await own.kubectl([
    "get",
    "service",
    "metricsdemo",
    "-n",
    "apps",
    "-o",
    "jsonpath={.spec.clusterIP}",
  ]);
  const answer = await eventually("the app's answer", 60, async () => {
    const asked = await own.trySsh(host, `curl --silent --fail --max-time 5 http://${address}/api/job/run/wakeUp`);
    return asked.code === 0 ? asked.stdout : undefined;
  });
  expect(answer).not.toBe("");
  await own.kubectl(["wait", "--for=condition=Complete", "job", "--all", "-n", "apps", "--timeout=60s"]);
  expect(await own.kubectl(["logs", "-n", "apps", "-l", "app=greeting"])).toBe("carried here\n");
  const path = "jsonpath={.items[*].spec.containers[*].image}";
  const images = new Set((await own.kubectl(["get", "pods", "-n", "apps", "-o", path])).split(" "));
  expect([...images].sort()).toEqual([
    expect.stringMatching(new RegExp(`^${site}/library/busybox:.*@sha256:`)),
    expect.stringMatching(new RegExp(`^${site}/quorum/app:.*@${await appDigest()}$`)),
  ]);
});

it("its policy trusts only the air-gapped registry", async () => {
  const tried = await own.tryKubectl([
    "run",
    "stranger",
    "-n",
    "default",
    "--image",
    "localhost:5000/library/busybox:1.37.0",
  ]);
  expect(tried.code).not.toBe(0);
  expect(tried.stderr).toContain(site);
});

it("another run changes nothing", async () => {
  const pods = () => own.kubectl(["get", "pods", "-n", "apps", "-o", "jsonpath={.items[*].metadata.uid}"]);
  const before = await pods();
  expect((await install("600s")).code).toBe(0);
  expect(await pods()).toBe(before);
});
