import type { X509Certificate } from "node:crypto";
import { list } from "../plan/util/index.ts";

/** Why a client would reject a certificate now, whatever its issuer. The text continues "the certificate". */
export function certificateFault(certificate: X509Certificate, hostnames: readonly string[]): string | undefined {
  const missing = hostnames.filter(
    (name) => certificate.checkHost(name.replace(/^\*/, "any-name"), { subject: "never" }) === undefined,
  );
  const names = certificate.subjectAltName?.match(/(?<=DNS:)[\w.*-]+/g) ?? ["no hostname"];
  if (missing.length > 0) return `is for ${list(names)}, and not for ${list(missing, "or")}`;
  const [from, until] = [new Date(certificate.validFrom), new Date(certificate.validTo)];
  if (until.getTime() < Date.now()) return `expired on ${until.toISOString().slice(0, 10)}`;
  return from.getTime() > Date.now() ? `is not valid before ${from.toISOString()}` : undefined;
}
