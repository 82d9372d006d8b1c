/** The solvers of cert-manager that need one secret. */
export const dnsProviderNames = [
  "cloudflare",
  "route53",
  "digitalocean",
  "cloudDNS",
  "azureDNS",
  "rfc2136",
  "acmeDNS",
] as const;

export type DnsProvider = (typeof dnsProviderNames)[number];
