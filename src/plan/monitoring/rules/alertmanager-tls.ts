import { stringify } from "yaml";
import { parts, tlsFiles } from "../../catalog/index.ts";

/** File in Alertmanager's directory with the TLS settings between its replicas. */
export const clusterTlsFile = "cluster-tls.yml";

/**
 * How replicas verify each other. They connect by IP address, which no certificate contains, so they check the DNS name
 * that all of their certificates share; other certificates of the same CA are rejected.
 */
export function clusterTlsConfig(): string {
  const own = { cert_file: tlsFiles.certificate, key_file: tlsFiles.key };
  return stringify({
    tls_server_config: {
      ...own,
      client_auth_type: "RequireAndVerifyClientCert",
      client_ca_file: tlsFiles.authority,
      client_allowed_sans: [parts.alertmanager.pods.app],
    },
    tls_client_config: { ...own, ca_file: tlsFiles.authority, server_name: parts.alertmanager.pods.app },
  });
}
