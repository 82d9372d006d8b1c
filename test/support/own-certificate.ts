import { execFileSync } from "node:child_process";
import { splitPem } from "../../src/plan/ingress/index.ts";

/** A self-signed certificate that is valid for 90 days, and its key. */
export function ownCertificate(hostname: string, subject = "/CN=origin"): Record<"cert" | "key" | "pem", string> {
  const args = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout - -days 90 -addext";
  const names = `subjectAltName=DNS:${hostname}`;
  const pem = execFileSync("openssl", [...args.split(" "), names, "-subj", subject], {
    encoding: "utf8",
    stdio: "pipe",
  });
  const { chain: cert = "", key = "" } = splitPem(pem);
  return { cert, key, pem: cert + key };
}
