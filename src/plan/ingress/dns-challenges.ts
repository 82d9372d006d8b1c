import type { DnsProvider } from "../enums/index.ts";
import { list, oneProblem, type Problem, problemAt, suggestion } from "../util/index.ts";
import type { AcmeDns, IngressKeys, SharedIngress } from "./ingress.ts";

interface SolverFields {
  /** The field that refers to the token. */
  readonly secret: string;
  readonly required: readonly string[];
  readonly optional: readonly string[];
}

/** @see https://cert-manager.io/docs/configuration/acme/dns01/ */
const solvers: Readonly<Record<DnsProvider, SolverFields>> = {
  cloudflare: { secret: "apiTokenSecretRef", required: [], optional: [] },
  route53: {
    secret: "secretAccessKeySecretRef",
    required: ["accessKeyID", "region"],
    optional: ["hostedZoneID", "role"],
  },
  digitalocean: { secret: "tokenSecretRef", required: [], optional: [] },
  cloudDNS: { secret: "serviceAccountSecretRef", required: ["project"], optional: ["hostedZoneName"] },
  azureDNS: {
    secret: "clientSecretSecretRef",
    required: ["clientID", "tenantID", "subscriptionID", "resourceGroupName"],
    optional: ["hostedZoneName", "environment"],
  },
  // cert-manager's default algorithm is MD5, which no current tool creates keys for.
  rfc2136: {
    secret: "tsigSecretSecretRef",
    required: ["nameserver", "tsigKeyName", "tsigAlgorithm"],
    optional: ["protocol"],
  },
  acmeDNS: { secret: "accountSecretRef", required: ["host"], optional: [] },
};

const key = "quorum:ingress.acme.dns";

/** The Secret with the token, in cert-manager's namespace. */
export const dnsTokenSecret = { name: "quorum-dns-token", key: "token" } as const;

/** The entry of the ClusterIssuer's `solvers`. cert-manager prefers it to one without a selector. */
export function dnsSolver({ provider, zones, settings }: AcmeDns): object {
  return {
    selector: { dnsZones: zones },
    dns01: { [provider]: { ...settings, [solvers[provider].secret]: dnsTokenSecret } },
  };
}

/** The zones whose names quorum's issuer proves by DNS, for this stack or for the owner of its cluster. */
export const dnsZonesOf = ({ acme, offered }: IngressKeys & SharedIngress): readonly string[] =>
  acme?.dns?.zones ?? offered?.dnsZones ?? [];

export const isInZones = (hostname: string, zones: readonly string[] = []): boolean =>
  zones.some((zone) => `.${hostname}`.endsWith(`.${zone}`));

/** Settings that cert-manager would reject only once it is installed, or when it needs them. */
export function dnsProblems({ provider, zones, settings, wildcards = [] }: AcmeDns, controller: string): Problem[] {
  const { required, optional } = solvers[provider];
  const known = [...required, ...optional];
  const missing = required.filter((name) => !Object.hasOwn(settings, name));
  return [
    ...Object.keys(settings)
      .filter((name) => !known.includes(name))
      .map((name) =>
        problemAt(`${key}.settings.${name}`, {
          value: "set",
          rule: `${provider} has ${known.length === 0 ? "no settings" : `only ${list(known)}`}`,
          fix: suggestion(name, known, "remove it"),
        }),
      ),
    ...(missing.length === 0
      ? []
      : oneProblem(`${key}.settings`, { rule: `lacks ${list(missing)}, which ${provider} needs`, fix: "add that" })),
    ...wildcards
      .filter((name) => !isInZones(name, zones))
      .map((name) =>
        problemAt(`${key}.wildcards`, {
          rule: `has ${name}, which is not in ${list(zones)}`,
          fix: `add its zone to ${key}.zones`,
        }),
      ),
    ...(wildcards.length > 0 && controller !== "traefik"
      ? oneProblem(`${key}.wildcards`, {
          value: "set",
          rule: `only the stack's own Traefik shares certificates with other stacks, and controller is ${controller}`,
          fix: "remove it",
        })
      : []),
  ];
}
