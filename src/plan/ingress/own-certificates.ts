import { createPrivateKey, X509Certificate } from "node:crypto";
import { attempt, claimName, oneProblem, type Problem } from "../util/index.ts";
import { type IngressServices, tlsSecretName } from "./ingress.ts";

/** The certificates and the private key in a PEM text, each undefined if it has none. */
export function splitPem(pem: string): Record<"chain" | "key", string | undefined> {
  const blocks = (label: string) =>
    pem
      .match(new RegExp(`-----BEGIN ${label}-----[^-]+-----END ${label}-----`, "g"))
      ?.map((block) => `${block}\n`)
      .join("");
  return { chain: blocks("CERTIFICATE"), key: blocks("(?:RSA |EC )?PRIVATE KEY") };
}

/** Why a controller could not load a certificate with its key. */
function pemFault(pem: string): string | undefined {
  const { chain = "", key = "" } = splitPem(pem);
  const [certificate, privateKey] = [attempt(() => new X509Certificate(chain)), attempt(() => createPrivateKey(key))];
  if (certificate === undefined) return "has no certificate in PEM form";
  if (privateKey === undefined) return "has no private key in PEM form and without a passphrase";
  return certificate.checkPrivateKey(privateKey)
    ? undefined
    : "has a private key that does not match its first certificate";
}

/** The problems of `tls.certificate`. Names and dates are not checked here, as an old certificate must not block a deployment. */
export function ownCertificateProblems(services: IngressServices, controller: string): Problem[] {
  const secrets = new Map<string, string>();
  return Object.entries(services).flatMap(([name, { ingress }]) => {
    const pem = ingress?.tls?.certificate;
    if (ingress === undefined || typeof pem !== "string") return [];
    const key = `quorum:services.${name}.ingress.tls.certificate`;
    const conflict = (rule: string, fix: string) => oneProblem(key, { rule: `is set, but ${rule}`, fix });
    if (ingress.tls?.issuer !== undefined) return conflict("tls.issuer also gets a certificate", "remove one of them");
    if (controller === "istio" || (controller === "existing" && ingress.api === "HTTPRoute"))
      return conflict("this gateway reads certificates in its own namespace", "remove it, and create the Secret there");
    const other = claimName(secrets, tlsSecretName(name, ingress), name);
    if (other !== undefined)
      return conflict(`quorum:services.${other} fills the same Secret`, "remove it, and keep secretName");
    const rule = pem.startsWith("unset:") ? undefined : pemFault(pem);
    const fix =
      "set the certificate, its chain and its key as one value: cat cert.pem key.pem | npx quorum secret set NAME";
    return rule === undefined ? [] : oneProblem(key, { rule, fix });
  });
}
