import { type ChildProcess, spawn } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { partVersion } from "../../../src/local/toolchain/parts.ts";
import { run } from "../../../src/system/run.ts";
import { binaryPath, ensureParts } from "../../../src/local/toolchain/programs.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { freePort } from "../../support/free-port.ts";

/** Image of the pods that solve ACME challenges: cert-manager's default. */
export const solverImage = { image: "quay.io/jetstack/cert-manager-acmesolver", tag: partVersion("cert-manager") };

export interface CertifierArgs {
  /** The kubeconfig of the cluster that it issues certificates for; cert-manager's CRDs must exist. */
  readonly kubeconfig: string;
  /** The IPv4 address that all hostnames resolve to. */
  readonly address: string;
  /** The lifetime of a certificate. */
  readonly validSeconds: number;
}

/**
 * cert-manager's controller, and an ACME server that it uses. Both run on this machine, on loopback addresses;
 * hostnames only resolve for these two.
 */
export class Certifier {
  /** The ACME directory URL, for an issuer. */
  readonly directory: string;
  /** The certificate of the ACME server itself. */
  readonly serverCertificate: string;
  /** CA certificate of the issued certificates, new in each run. */
  root = "";
  readonly #folder: string;
  readonly #started: ChildProcess[] = [];

  private constructor(directory: string, port: number) {
    this.#folder = directory;
    this.directory = `https://127.0.0.1:${port}/dir`;
    this.serverCertificate = readFileSync(join(directory, "server.crt"), "utf8");
  }

  static async start({ kubeconfig, address, validSeconds }: CertifierArgs): Promise<Certifier> {
    await ensureParts(["cert-manager", "pebble"], console.log);
    const directory = mkdtempSync(join(tmpdir(), "quorum-certifier-"));
    const curve = ["-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"];
    const subject = ["-subj", "/CN=authority", "-addext", "subjectAltName=IP:127.0.0.1"];
    const files = { key: join(directory, "server.key"), certificate: join(directory, "server.crt") };
    await run("openssl", ["req", "-x509", ...curve, ...subject, "-keyout", files.key, "-out", files.certificate]);
    const [acme, management, names] = [await freePort(), await freePort(), await freePort()];
    const config = {
      listenAddress: `127.0.0.1:${acme}`,
      managementListenAddress: `127.0.0.1:${management}`,
      certificate: files.certificate,
      privateKey: files.key,
      httpPort: 80,
      tlsPort: 443,
      keyAlgorithm: "ecdsa",
      retryAfter: { authz: 1, order: 1 },
      profiles: { default: { description: "short", validityPeriod: validSeconds } },
    };
    writeFileSync(join(directory, "pebble.json"), JSON.stringify({ pebble: config }));
    const certifier = new Certifier(directory, acme);
    const resolver = `127.0.0.1:${names}`;
    const nothingElse = ["http01", "https01", "doh", "tlsalpn01", "defaultIPv6"].flatMap((name) => [`-${name}`, ""]);
    const ownPort = `127.0.0.1:${await freePort()}`;
    const dns = ["-dnsserver", resolver, "-defaultIPv4", address, "-management", ownPort];
    certifier.#run("pebble-challtestsrv", binaryPath("pebble", "pebble-challtestsrv"), [...nothingElse, ...dns]);
    const authority = ["-config", join(directory, "pebble.json"), "-dnsserver", resolver];
    certifier.#run("pebble", binaryPath("pebble", "pebble"), authority, { PEBBLE_VA_NOSLEEP: "1" });
    certifier.root = await eventually("the authority's root", 20, () => certifier.#ask(`${management}/roots/0`));
    certifier.#run("cert-manager", binaryPath("cert-manager", "controller"), [
      ...["-kubeconfig", kubeconfig, "-acme-http01-solver-nameservers", resolver],
      ...["-acme-http01-solver-image", `${solverImage.image}:${solverImage.tag}`],
    ]);
    return certifier;
  }

  #run(name: string, program: string, args: readonly string[], env: Record<string, string> = {}): void {
    const file = openSync(join(this.#folder, `${name}.log`), "w");
    this.#started.push(spawn(program, args, { stdio: ["ignore", file, file], env }));
    closeSync(file);
  }

  #ask(place: string): Promise<string | undefined> {
    return new Promise((resolve, reject) => {
      const sent = get(`https://127.0.0.1:${place}`, { ca: this.serverCertificate }, (answer) => {
        void text(answer).then((body) => resolve(answer.statusCode === 200 ? body : undefined), reject);
      });
      sent.on("error", reject);
    });
  }

  /** Last output of its processes, for debugging a missing certificate. */
  output(): string {
    const logs = readdirSync(this.#folder).filter((name) => name.endsWith(".log"));
    return logs.map((name) => `${name}\n${readFileSync(join(this.#folder, name), "utf8").slice(-4000)}`).join("\n");
  }

  stop(): void {
    for (const one of this.#started) one.kill("SIGKILL");
    rmSync(this.#folder, { recursive: true, force: true });
  }
}
