import { grafanaAdminSecret, grafanaEncryptionSecret } from "./grafana.ts";
import { cookieSecret, partsBehindSignIn, type ProxiedInputs } from "../catalog/index.ts";

/** A generated Secret with one key. */
interface GeneratedSecretName {
  readonly name: string;
  readonly key: string;
}

/** Secrets that are generated in the cluster for monitoring components. */
export function monitoringSecrets(
  monitoring: ProxiedInputs & { readonly grafana: { readonly enabled: boolean } },
): GeneratedSecretName[] {
  return [
    ...(monitoring.grafana.enabled ? [grafanaAdminSecret, grafanaEncryptionSecret] : []),
    ...(partsBehindSignIn(monitoring).length > 0 ? [cookieSecret] : []),
  ];
}

/** Reserved names, which no other generated Secret can have. */
export const monitoringSecretNames: readonly string[] = [
  grafanaAdminSecret.name,
  grafanaEncryptionSecret.name,
  cookieSecret.name,
];
