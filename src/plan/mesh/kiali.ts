import { stringify } from "yaml";
import { insideUrl, platformParts } from "../catalog/index.ts";

/** Settings of a stack for Kiali. */
export interface KialiSettings {
  /** Name that its pages show for the cluster. */
  readonly stack: string;
  /** Namespaces of istiod and of Prometheus; Kiali runs in the latter. */
  readonly namespaces: { readonly mesh: string; readonly monitoring: string };
  /** Namespaces that it shows. */
  readonly shown: readonly string[];
  /** Whether the monitoring components use TLS with each other. */
  readonly tls: boolean;
}

/** Secret that is generated in the cluster: the signing key for sessions, so that they survive a pod restart. */
export const kialiSecret = { name: "kiali-signing", key: "signing-key" } as const;
/** Path from which Kiali reads it. */
export const kialiSecretFile = {
  folder: "/kiali-override-secrets/login-token-signing-key",
  file: "value.txt",
} as const;

const sessionSeconds = 8 * 3600;

/**
 * Kiali's configuration file. Kiali is view-only; users sign in with a token of the cluster, and the API server decides
 * what they see. It cannot read traces from Zipkin.
 *
 * @see https://kiali.io/docs/configuration/kialis.kiali.io/
 */
export function kialiConfig(settings: KialiSettings): string {
  const { namespaces, shown, stack, tls } = settings;
  return stringify(
    {
      additional_display_details: [],
      auth: { strategy: "token" },
      deployment: {
        cluster_wide_access: true,
        instance_name: "kiali",
        namespace: namespaces.monitoring,
        view_only_mode: true,
        discovery_selectors: {
          default: [...shown].sort().map((name) => ({ matchLabels: { "kubernetes.io/metadata.name": name } })),
        },
        logger: { log_format: "json", log_level: "info" },
      },
      external_services: {
        // Kiali would need a Grafana account; dashboards have their own links to Grafana.
        grafana: { enabled: false },
        istio: { root_namespace: namespaces.mesh },
        prometheus: { url: insideUrl("prometheus", tls, namespaces.monitoring) },
        tracing: { enabled: false },
      },
      kubernetes_config: { cluster_name: "Kubernetes" },
      login_token: { expiration_seconds: sessionSeconds },
      server: { port: platformParts.kiali.port, web_root: "/", observability: { metrics: { enabled: false } } },
      installation_tag: stack,
    },
    { lineWidth: 0 },
  );
}

/** Kiali's read permissions: everything that it displays, and no Secrets. */
export const kialiRules = Object.entries({
  "": ["configmaps", "endpoints", "namespaces", "pods", "pods/log", "replicationcontrollers", "services"],
  apps: ["daemonsets", "deployments", "replicasets", "statefulsets"],
  batch: ["cronjobs", "jobs"],
  "admissionregistration.k8s.io": ["mutatingwebhookconfigurations"],
  "extensions.istio.io": ["*"],
  "gateway.networking.k8s.io": ["*"],
  "networking.istio.io": ["*"],
  "security.istio.io": ["*"],
  "telemetry.istio.io": ["*"],
}).map(([group, resources]) => ({ apiGroups: [group], resources, verbs: ["get", "list", "watch"] }));
/** Permission to validate users' tokens. */
export const tokenReviews = { apiGroups: ["authentication.k8s.io"], resources: ["tokenreviews"], verbs: ["create"] };
/** Permission to port-forward to istiod's pods, to check whether proxies have their configuration. */
export const istiodRules = { apiGroups: [""], resources: ["pods/portforward"], verbs: ["create"] };
