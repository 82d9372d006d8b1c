import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { promisify } from "node:util";
import { stringify } from "yaml";
import { kubectl, tryKubectl } from "../../e2e/support/quorum.ts";
import { certManagerKinds } from "./cert-manager-kinds.ts";

const run = promisify(execFile);
const resource = "certificates.cert-manager.io";

/** A CA that signs the requests of Certificates. */
export class Authority {
  readonly #folder: string;

  private constructor(directory: string) {
    this.#folder = directory;
  }

  static async make(name: string): Promise<Authority> {
    const authority = new Authority(mkdtempSync(join(tmpdir(), "quorum-authority-")));
    const extensions = ["basicConstraints=critical,CA:TRUE", "keyUsage=critical,keyCertSign,cRLSign"];
    await authority.#openssl([
      ...["req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-days", "2"],
      ...["-subj", `/CN=${name}`, "-keyout", "ca.key", "-out", "ca.crt"],
      ...extensions.flatMap((extension) => ["-addext", extension]),
    ]);
    return authority;
  }

  /** Deletes its keys. */
  forget(): void {
    rmSync(this.#folder, { recursive: true, force: true });
  }

  get certificate(): string {
    return readFileSync(join(this.#folder, "ca.crt"), "utf8");
  }

  /** Creates or replaces the Secret of a Certificate. */
  async issue({ metadata: { namespace }, spec }: Certificate, authority = this.certificate): Promise<void> {
    const { secretName, dnsNames, usages } = spec;
    const file = (ending: string) => `${namespace}-${secretName}.${ending}`;
    const uses = { "server auth": "serverAuth", "client auth": "clientAuth" } as Record<string, string>;
    const extended = usages.flatMap((usage) => uses[usage] ?? []);
    writeFileSync(
      join(this.#folder, file("ext")),
      `subjectAltName=${dnsNames.map((name) => `DNS:${name}`).join(",")}\nextendedKeyUsage=${extended.join(",")}\n`,
    );
    await this.#openssl([
      ...["req", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", `/CN=${secretName}`],
      ...["-keyout", file("key"), "-out", file("csr")],
    ]);
    await this.#openssl([
      ...["x509", "-req", "-in", file("csr"), "-CA", "ca.crt", "-CAkey", "ca.key", "-days", "1"],
      ...["-extfile", file("ext"), "-out", file("crt")],
    ]);
    const read = (ending: string) => readFileSync(join(this.#folder, file(ending)), "utf8");
    const secret = {
      apiVersion: "v1",
      kind: "Secret",
      type: "kubernetes.io/tls",
      metadata: { name: secretName, namespace },
      stringData: { "tls.crt": read("crt"), "tls.key": read("key"), "ca.crt": authority },
    };
    await kubectl(["apply", "--filename", "-"], stringify(secret));
  }

  async #openssl(args: readonly string[]): Promise<void> {
    await run("openssl", [...args], { cwd: this.#folder });
  }
}

export interface Certificate {
  readonly metadata: { readonly name: string; readonly namespace: string };
  readonly spec: {
    readonly secretName: string;
    readonly dnsNames: readonly string[];
    readonly usages: readonly string[];
    readonly issuerRef: { readonly kind: string; readonly name: string };
  };
}

/** Installs cert-manager's Certificate CRD, without cert-manager. */
export async function defineCertificates(): Promise<void> {
  const definition = (await certManagerKinds()).find((file) => file.endsWith("_certificates.yaml")) ?? "";
  await kubectl(["apply", "--server-side", "--filename", definition]);
  await kubectl(["wait", "--for=condition=Established", "--timeout=60s", `crd/${resource}`]);
}

export async function forgetCertificates(): Promise<void> {
  await kubectl(["delete", "crd", resource, "--ignore-not-found"]);
}

/** The Certificates of some namespaces. */
export async function certificatesOf(namespaces: readonly string[]): Promise<Certificate[]> {
  const { items } = JSON.parse(await kubectl(["get", resource, "--all-namespaces", "--output", "json"])) as {
    items: Certificate[];
  };
  return items.filter(({ metadata }) => namespaces.includes(metadata.namespace));
}

/** Acts as cert-manager until it is stopped. */
export async function playIssuer(
  authority: Authority,
  namespaces: readonly string[],
  stop: AbortSignal,
): Promise<void> {
  while (!stop.aborted) {
    for (const certificate of await certificatesOf(namespaces)) {
      const { metadata, spec } = certificate;
      const there = await tryKubectl(["get", "secret", spec.secretName, "--namespace", metadata.namespace]);
      if (there.code !== 0) await authority.issue(certificate);
    }
    await sleep(500);
  }
}
