import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { SecureContext } from "node:tls";
import { attempt } from "../plan/util/index.ts";

/** The system's CAs on Debian, Red Hat, SUSE and Alpine. */
const bundles = [
  "/etc/ssl/certs/ca-certificates.crt",
  "/etc/pki/tls/certs/ca-bundle.crt",
  "/etc/ssl/ca-bundle.pem",
  "/etc/ssl/cert.pem",
];

const contexts = new Map<string, SecureContext>();

/** Trusts Node's CAs, the system's, npm's `cafile`, those that Docker has for this host, and the given one. */
export function trustedBy(host: string, caCertificate?: string): SecureContext {
  const { NODE_EXTRA_CA_CERTS, SSL_CERT_FILE, npm_config_cafile } = process.env;
  const docker = join("/etc/docker/certs.d", host);
  const own = (attempt(() => readdirSync(docker)) ?? []).filter((name) => name.endsWith(".crt"));
  const files = [NODE_EXTRA_CA_CERTS, SSL_CERT_FILE, npm_config_cafile, ...own.map((name) => join(docker, name))];
  const key = [...files, caCertificate].join();
  const context = contexts.get(key) ?? createContext([...files, ...bundles], caCertificate);
  contexts.set(key, context);
  return context;
}

function createContext(files: readonly (string | undefined)[], caCertificate: string | undefined): SecureContext {
  // An import would make every command load the root certificates.
  const tls = process.getBuiltinModule("node:tls");
  const texts = files.flatMap((file = "") => attempt(() => readFileSync(file, "utf8")) ?? []);
  if (caCertificate !== undefined) texts.push(caCertificate);
  // The stores of macOS and Windows are no files.
  const stored = attempt(() => tls.getCACertificates("system")) ?? [];
  return tls.createSecureContext({ ca: [...new Set([...tls.rootCertificates, ...stored, ...texts])] });
}

/** Whether the code of a connection's error says that no trusted CA has signed the server's certificate. */
export const isUntrusted = (code: string): boolean => /SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)/.test(code);
