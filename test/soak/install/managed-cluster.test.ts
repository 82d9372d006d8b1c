import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, onTestFailed, onTestFinished, test } from "vitest";
import { certManagerModuleChart } from "../../../src/local/charts.ts";
import { localImageLocation } from "../../../src/local/local-images.ts";
import { binaryPath } from "../../../src/local/toolchain/index.ts";
import { certManagerImages } from "../../../src/plan/ingress/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";
import { OwnHosts } from "../../e2e/support/own-hosts.ts";
import { eventually, succeed } from "../../e2e/support/quorum.ts";
import { file, Internet, internet as sites, router, withRouter } from "../../e2e/support/rented/internet.ts";
import { blocksIn } from "../../support/code-blocks.ts";
import { ExampleUser } from "../support/example-user.ts";

/** All that differs from the page. The test provides its context and its DNS name as written. */
const substitutions = (): [string | RegExp, string][] => [
  // The user's own.
  ["registry.example.com", "localhost:5000"],
  ["https://hooks.slack.com", "http://hooks.example.com"],
  // Not reachable from here. With this mirror, `up` skips the images that it lacks, such as Grafana's and Loki's.
  ["quorum:images: {", "$& mirror: localhost:5000,"],
  ["acme: {", `$& server: "https://acme.example.com:14000/dir", caCertificate: ${JSON.stringify(siteCa())},`],
];
const siteCa = () => readFileSync(file("site.crt"), "utf8");

const adapted = (block: string) => substitutions().reduce((all, [from, to]) => all.replaceAll(from, to), block);

const [host, address] = ["tutorial-1", "10.210.0.87"];
const uplink = { router: "10.211.9.1", host: "10.211.9.2", loadBalancer: "10.211.10.1" };
const stackFile = "Pulumi.dev.yaml";
const internet = new Internet();
/** Keeps the user's commands from every outside host, except for npm's registry. */
const closedProxy = createServer((_, response) => response.writeHead(502).end()).on("connect", (_, socket) =>
  socket.on("error", () => undefined).end("HTTP/1.1 502 No\r\n\r\n"),
);
let own: OwnHosts;

const kubectl = (args: string, ...more: string[]) => own.kubectl([...args.split(" "), ...more]);
/** A client on the internet that trusts only Pebble. */
function curl(url: string): Promise<string> {
  const trust = ["--cacert", file("pebble.crt"), "--capath", "/nonexistent"];
  return run("nsenter", withRouter("curl", "-fsS", "--noproxy", "*", "--max-time", "5", ...trust, url));
}

beforeAll(async () => {
  await once(closedProxy.listen(0, "127.0.0.1"), "listening");
  const images = ["local-path-provisioner", "busybox", "node", "traefik", ...certManagerImages];
  own = await OwnHosts.make({ name: "tutorial", hosts: { [host]: address }, images }, console.log);
  await certManagerModuleChart();
  await internet.start();
  await internet.startAccounts();
  for (const line of [
    `${router} link add tutorial type veth peer name uplink netns quorum-${host}`,
    `${router} link set tutorial up`,
    `${host} link set uplink up`,
    `${router} address add ${uplink.router}/24 dev tutorial`,
    `${host} address add ${uplink.host}/24 dev uplink`,
    `${router} route add ${uplink.loadBalancer} via ${uplink.host}`,
    `${host} route add 10.211.0.0/16 via ${uplink.router}`,
  ])
    await run("ip", `-n quorum-${line}`.split(" "));
  await own.ssh(host, `echo nameserver ${sites} >/etc/resolv.conf`);
  // This leaves an empty cluster, which does not enforce NetworkPolicies.
  await own.up();
  await succeed(["down", "--yes", ...own.flags()]);
  const storage = readFileSync(join(packageRoot, "test/fixtures/kind-storage.yaml"), "utf8")
    .replace(/\S+local-path-provisioner:v1/, localImageLocation("local-path-provisioner").reference)
    .replace(/\S+local-path-helper:v1/, localImageLocation("busybox").reference);
  await own.kubectl(["apply", "--filename", "-"], storage);
});

afterAll(async () => {
  closedProxy.close();
  await internet.stop();
  await own.remove();
});

/** The project that the commands of `install` create, and a terminal in it. */
async function newUser(context: string, install: string) {
  const project = await ExampleUser.install(install);
  const kubeconfig = join(project.directory, "../../kubeconfig");
  const proxy = `http://127.0.0.1:${(closedProxy.address() as AddressInfo).port}`;
  const direct = `${address},localhost,${new URL(await project.shell("npm config get registry")).hostname}`;
  project.env = {
    ...{ HTTPS_PROXY: proxy, https_proxy: proxy, NO_PROXY: direct, no_proxy: direct },
    KUBECONFIG: kubeconfig,
    PATH: `${dirname(binaryPath("kubernetes", "kubectl"))}:${process.env["PATH"] ?? ""}`,
    // No daemon answers there, so quorum starts its own, which is behind the proxy too.
    DOCKER_HOST: `unix://${project.directory}/no.sock`,
    // npx must not download another package of that name.
    npm_config_yes: "false",
  };
  onTestFinished(async () => {
    await project.tryShell("npx quorum local reset");
    project.remove();
  });
  cpSync(own.kubeconfig, kubeconfig);
  await project.shell(`kubectl config rename-context "$(kubectl config current-context)" ${context}`);

  const type = async (lines: string) => {
    for (const [, variable = "", value] of lines.matchAll(/^export (\w+)=(\S+)/gm)) project.env[variable] = value;
    return project.type(lines);
  };
  const edit = (from: RegExp, to: string) => {
    expect(project.read(stackFile)).toMatch(from);
    project.write({ [stackFile]: project.read(stackFile).replace(from, to) });
  };
  return { project, type, edit };
}

async function printLogs(): Promise<void> {
  console.error(internet.notifications.join("\n"), readFileSync(file("internet.log"), "utf8"));
  for (const of of [
    "cert-manager deployment/cert-manager",
    "ingress deployment/traefik",
    "monitoring alertmanager-0",
  ]) {
    const { stdout, stderr } = await own.tryKubectl(`logs --tail 100 --namespace ${of}`.split(" "));
    console.error(`${of}\n${stdout}${stderr}`);
  }
}

test("the guide leads from a Dockerfile to HTTPS and a first alert", async () => {
  onTestFailed(printLogs);
  const page = "docs/guides/managed-cluster.md";
  const [install = "", create = "", deploy = "", secure = "", notify = "", ...otherCommands] = blocksIn(page, "sh").map(
    adapted,
  );
  const [stack = "", ingress = "", ...otherFiles] = blocksIn(page, "yaml").map(adapted);
  expect([...otherCommands, ...otherFiles]).toEqual([]);
  const { project, type, edit } = await newUser("my-cluster", install);
  const inSlack = (text: string) =>
    expect.poll(() => internet.notifications.join("\n"), { timeout: 420_000, interval: 1000 }).toContain(text);

  await type(create);
  expect(project.read(stackFile)).toContain("quorum:platform: shared");
  project.write({ [stackFile]: stack });
  expect(await type(deploy)).toMatch(/^traefik +LoadBalancer/m);
  // The provider's part: the router sends this address to the host, where kube-proxy accepts it.
  const status = { loadBalancer: { ingress: [{ ip: uplink.loadBalancer, ipMode: "VIP" }] } };
  await kubectl("patch service traefik -n ingress --subresource status --type merge -p", JSON.stringify({ status }));
  internet.setRecords({ "hello.example.com": [uplink.loadBalancer] });
  expect(await eventually("HTTP", 60, () => curl("http://hello.example.com"))).toBe("Hello, world!\n");

  edit(/(?<= )ingress: .*\n/, ingress);
  expect(await type(secure)).toContain("https://hello.example.com");
  expect(await eventually("HTTPS", 30, () => curl("https://hello.example.com"))).toBe("Hello, world!\n");

  await type(notify);
  await inSlack("CRITICAL TestNotification");
  await inSlack("RESOLVED TestNotification");

  await type("npx quorum down");
  await expect(curl("https://hello.example.com")).rejects.toThrow();
  expect(await kubectl("get deployments,statefulsets,daemonsets -A -l quorum.dev/stack=dev -o name")).toBe("");
  expect(await kubectl("get pvc -n monitoring -o name")).toContain("prometheus");
});
