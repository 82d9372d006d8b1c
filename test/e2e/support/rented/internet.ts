import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  closeSync,
  copyFileSync,
  createReadStream,
  existsSync,
  openSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { createServer, type IncomingMessage, request, type Server, type ServerResponse } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { text } from "node:stream/consumers";
import { registryPort } from "../../../../src/local/local-registry.ts";
import { namespaceFile } from "../../../../src/local/network.ts";
import { binaryPath, ensureParts, partVersion } from "../../../../src/local/toolchain/index.ts";
import { attempt } from "../../../../src/plan/util/index.ts";
import { machineArch } from "../../../../src/roots/platform.ts";
import { ensureDir } from "../../../../src/system/paths.ts";
import { run, tryRun } from "../../../../src/system/run.ts";
import { eventually } from "../quorum.ts";
import { localPath } from "./server-images.ts";
import { installTestTools } from "../../../support/test-tools.ts";

export const directory = join(tmpdir(), "quorum-rented");
export const file = (name: string) => join(directory, name);
/** The network namespace between the servers. It has no link to this machine's network, so no packet leaves the test. */
export const router = "router";
/** The address of the router, and of every site. */
export const internet = "10.211.0.1";
/** A zone with its own nameserver, which only the tests of DNS challenges start. */
export const delegated = { zone: "example.org", nameserver: "10.211.0.53" } as const;
export const storeKey = "key-of-the-test-store";

const [certificate, privateKey] = [file("site.crt"), file("site.key")];

const dnsPidFile = file("dnsmasq.pid");
const webPorts = [80, 443, 9997];

const sites = [
  ...["dl.k8s.io", "github.com", "registry.k8s.io", "registry-1.docker.io", "ghcr.io", "quay.io"],
  ...["registry", "acme", "s3", "hooks", "msgd"].map((name) => `${name}.example.com`),
];

const containerdName = `containerd-${partVersion("containerd").slice(1)}-linux-${machineArch}.tar.gz`;
const containerdPath = `/containerd/containerd/releases/download/${partVersion("containerd")}/${containerdName}`;

/** Packs a build of containerd as its project packs a release. */
async function packContainerd(): Promise<void> {
  await ensureParts(["containerd"], console.log);
  const script = `tar -c -C "$1" --transform 's|^[.]|bin|' . | gzip -1 >"$0" && sha256sum "$0" >"$0.sha256sum"`;
  await run("sh", ["-c", script, containerdName, dirname(binaryPath("containerd", "containerd"))], { cwd: directory });
}

const runcPath = `/opencontainers/runc/releases/download/${partVersion("runc")}`;
const runcName = `runc.${machineArch}`;

/** Publishes a build of runc as its project does. */
async function packRunc(): Promise<void> {
  await ensureParts(["runc"], console.log);
  copyFileSync(binaryPath("runc", "runc"), file(runcName));
  await run("sh", ["-c", 'sha256sum "$0" >runc.sha256sum', runcName], { cwd: directory });
}

const releasePaths = [
  containerdPath,
  `${containerdPath}.sha256sum`,
  `${runcPath}/${runcName}`,
  `${runcPath}/runc.sha256sum`,
];

/** Arguments of nsenter that run a program on the router, with its DNS. */
export const withRouter = (...command: string[]) => [
  ...[`--net=${namespaceFile(router)}`, "unshare", "--mount", "sh", "-c"],
  `mount --bind ${file("resolv.conf")} /etc/resolv.conf && mount --bind ${file("hosts")} /etc/hosts && exec "$@"`,
  ...["sh", ...command],
];

/** What rented servers use on the internet: DNS, the downloads of Kubernetes, containerd and runc, registries, an ACME server, an S3 store and webhooks. */
export class Internet {
  /** Path and body of each request to hooks.example.com. */
  readonly notifications: string[] = [];
  /** Whether dl.k8s.io serves other bytes than its checksums describe. */
  corruptsDownloads = false;
  readonly #servers: Server[] = [];

  async start(): Promise<void> {
    await installTestTools(console.log);
    ensureDir(directory);
    await packContainerd();
    await packRunc();
    await run("ip", ["netns", "add", `quorum-${router}`]);
    for (const line of [
      "link set lo up",
      `address add ${internet}/32 dev lo`,
      "link add nowhere arp off up type bridge",
    ])
      await run("ip", ["-n", `quorum-${router}`, ...line.split(" ")]);
    writeFileSync(file("resolv.conf"), `nameserver ${internet}\n`);
    writeFileSync(file("hosts"), "127.0.0.1 localhost\n");
    await run("nsenter", withRouter("sysctl", "-w", "net.ipv4.ip_forward=1"));
    await run("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", file("ssh-key")]);
    await run("openssl", [
      ...[
        "req",
        "-x509",
        "-newkey",
        "rsa:2048",
        "-nodes",
        "-subj",
        "/CN=sites",
        "-keyout",
        privateKey,
        "-out",
        certificate,
      ],
      ...["-addext", `subjectAltName=${sites.map((name) => `DNS:${name}`).join()}`],
    ]);
    rmSync(dnsPidFile, { force: true });
    this.setRecords({});
    const options = [
      "keep-in-foreground",
      "conf-file=/dev/null",
      `pid-file=${dnsPidFile}`,
      "no-resolv",
      "no-hosts",
      "local=/#/",
      `server=/${delegated.zone}/${delegated.nameserver}`,
      `listen-address=${internet}`,
      "bind-interfaces",
      "user=root",
    ];
    this.run("dnsmasq", ...options.map((option) => `--${option}`), `--addn-hosts=${file("records")}`);
    this.listen();
    for (const port of webPorts)
      this.run(
        "socat",
        "-b",
        "262144",
        `TCP-LISTEN:${port},fork,reuseaddr,backlog=100`,
        `UNIX-CONNECT:${file(`${port}.sock`)}`,
      );
  }

  /** Serves the downloads, registries and webhooks. Only they end with this process, so a later one continues with this call. */
  listen(): void {
    const tls = { cert: readFileSync(certificate), key: readFileSync(privateKey) };
    for (const port of webPorts) {
      const server = port === 443 ? createTlsServer(tls) : createServer();
      rmSync(file(`${port}.sock`), { force: true });
      this.#servers.push(server.on("request", this.#serve.bind(this)).listen(file(`${port}.sock`)));
    }
  }

  /** The S3 store, the ACME server, and the user's SSH agent. */
  async startAccounts(): Promise<void> {
    await ensureParts(["pebble", "versitygw"], console.log);
    ensureDir(file("store/quorum-prod"));
    const store = [
      "--port",
      ":9000",
      "--access",
      storeKey,
      "--secret",
      storeKey,
      "--cert",
      certificate,
      "--key",
      privateKey,
    ];
    this.run(binaryPath("versitygw", "versitygw"), ...store, "--quiet", "posix", file("store"));
    const pebble = {
      listenAddress: ":14000",
      managementListenAddress: ":15000",
      certificate,
      privateKey,
      httpPort: 80,
      tlsPort: 443,
      keyAlgorithm: "ecdsa",
    };
    writeFileSync(file("pebble.json"), JSON.stringify({ pebble }));
    this.run("env", "PEBBLE_VA_NOSLEEP=1", binaryPath("pebble", "pebble"), "-config", file("pebble.json"));
    const root = ["-fsS", "--cacert", certificate, "-o", file("pebble.crt"), "https://acme.example.com:15000/roots/0"];
    await eventually("Pebble's root certificate", 60, () => run("nsenter", withRouter("curl", ...root)));
    await this.startAgent();
  }

  async startAgent(): Promise<void> {
    this.run("ssh-agent", "-D", "-a", file("agent.sock"));
    await eventually("the SSH agent", 30, () =>
      run("ssh-add", [file("ssh-key")], { env: { SSH_AUTH_SOCK: file("agent.sock") } }),
    );
  }

  /** The user's A records. */
  setRecords(records: Readonly<Record<string, readonly string[]>>): void {
    const own = Object.entries(records).flatMap(([name, addresses]) =>
      addresses.map((address) => `${address} ${name}\n`),
    );
    writeFileSync(file("records"), `${internet} ${sites.join(" ")}\n${own.join("")}`);
    if (existsSync(dnsPidFile)) process.kill(Number(readFileSync(dnsPidFile, "utf8")), "SIGHUP");
  }

  /** Starts a program on the router, until `stop`. */
  run(...command: string[]): void {
    const log = openSync(file("internet.log"), "a");
    spawn("nsenter", withRouter(...command), { stdio: ["ignore", log, log], detached: true }).unref();
    closeSync(log);
  }

  #serve(incoming: IncomingMessage, response: ServerResponse): void {
    const { url: path = "", method, headers } = incoming;
    const [, version, program, checksum] = /^\/release\/(.+)\/bin\/linux\/\w+\/(\w+)(\.sha256)?$/.exec(path) ?? [];
    if (program !== undefined) {
      const part = (["kubernetes", "kubernetes-previous"] as const).find((each) => partVersion(each) === version);
      const binary = part && binaryPath(part, program);
      if (binary === undefined || !existsSync(binary)) response.writeHead(404).end();
      else if (checksum) response.end(createHash("sha256").update(readFileSync(binary)).digest("hex"));
      else createReadStream(binary, { start: this.corruptsDownloads ? 1 : 0 }).pipe(response);
    } else if (headers.host === "github.com") {
      if (releasePaths.includes(path)) createReadStream(file(basename(path))).pipe(response);
      else response.writeHead(404).end();
    } else if (path.startsWith("/v2/")) {
      const forwarded = request(
        {
          host: "127.0.0.1",
          port: registryPort,
          path: localPath(path),
          method,
          headers: { ...headers, "x-forwarded-proto": "https" },
        },
        (answer) => answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers)),
      );
      incoming.pipe(forwarded.on("error", () => response.destroy()));
    } else if (headers.host === "hooks.example.com") {
      void text(incoming).then(
        (body) => {
          this.notifications.push(`${path} ${body}`);
          response.end("ok");
        },
        () => undefined,
      );
    } else {
      const answer = { service: "msgd", version: "outside", result: "sent", traceparent: headers["traceparent"] };
      response.setHeader("content-type", "application/json").end(JSON.stringify(answer));
    }
  }

  async stop(): Promise<void> {
    // The tests have started every process in the router's namespace, perhaps in an earlier run.
    const { stdout } = await tryRun("ip", ["netns", "pids", `quorum-${router}`]);
    for (const pid of stdout.match(/\d+/g) ?? []) attempt(() => process.kill(Number(pid), "SIGKILL"));
    for (const server of this.#servers.splice(0)) server.close();
    await tryRun("ip", ["netns", "delete", `quorum-${router}`]);
    rmSync(directory, { recursive: true, force: true });
  }
}
