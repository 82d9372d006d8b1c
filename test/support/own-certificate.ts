import { execFileSync } from "node:child_process";
import { splitPem } from "../../src/plan/ingress/index.ts";

/** A self-signed certificate that is valid for 90 days, and its key. */
export function ownCertificate(...hostnames: string[]): Record<"cert" | "key" | "pem", string> {
  const args =
    "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -days 90 -subj /CN=origin -addext";
  const names = `subjectAltName=${hostnames.map((name) => `DNS:${name}`).join()}`;
  const pem = execFileSync("openssl", [...args.split(" "), names], { encoding: "utf8", stdio: "pipe" });
  const { chain: cert = "", key = "" } = splitPem(pem);
  return { cert, key, pem: cert + key };
}
