import type { Server } from "node:http";

export interface ProxySettings {
  /** URL of the API server. */
  readonly api: string;
  /** Reads the pod's token, which the kubelet renews. */
  readonly token: () => string;
  /** The owner's namespaces, without which no list is answered. */
  readonly namespaces: readonly string[];
  /** Label selector of the tenants' namespaces. */
  readonly selector: string;
  /** The shortest pause after a failed request. */
  readonly retryMillis: number;
  readonly log: (line: string) => void;
}

export function createProxy(settings: ProxySettings): Server;
