import { adminKubeconfig } from "./host-paths.ts";
import { apiPort } from "./host-settings.ts";

/** A name of the API that needs no DNS record: /etc/hosts of each host has it, with the addresses of all API servers. */
export const internalApiName = "api.quorum.internal";
export const internalEndpoint = `${internalApiName}:${apiPort}`;

/** Prints the administrator's kubeconfig for other machines, which cannot resolve the internal name and get this address instead. */
export const printKubeconfig = (address: string): string =>
  `sed "s|^\\( *\\)server: https://${internalEndpoint}|\\1server: https://${address}:${apiPort}\\n\\1tls-server-name: ${internalApiName}|" ${adminKubeconfig}`;

/**
 * After certificates are renewed: the next `up` reads the kubeconfig again, and until then previews and `down` already
 * use the new one.
 */
export const rereadKubeconfig = [
  "for file in /var/lib/quorum/steps/*-kubeconfig.stdout; do",
  `  grep -qs client-key-data "$file" || continue`,
  `  server=$(sed -n 's|^ *server: https://\\(.*\\):.*|\\1|p' "$file")`,
  `  ${printKubeconfig("$server")} >"$file"`,
  "done",
  "rm -f /var/lib/quorum/steps/*-kubeconfig.sha256",
];
