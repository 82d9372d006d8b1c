import type { OutboundSettings } from "../../src/plan/calls/index.ts";
import type { Relabelling, RemoteWrite, ScrapeJob } from "../../src/plan/monitoring/scrape/index.ts";

/** Kubernetes service discovery of targets, in the form of Prometheus' configuration file. */
export interface ScrapeDiscoveryArgs {
  /** Kind of the objects that become targets. */
  readonly role: "pod" | "endpointslice" | "node" | "service";
  /** Adds the labels and annotations of a target's namespace to its metadata. @default they are not added */
  readonly attach_metadata?: { readonly namespace: true };
  /** Namespaces that are searched. @default all */
  readonly namespaces?: { readonly names: readonly string[] };
  /** Label and field selectors that the objects must match. @default none */
  readonly selectors?: readonly {
    readonly role: "pod" | "service";
    readonly label?: string;
    readonly field?: string;
  }[];
}

/** A job of Prometheus, in the form of its configuration file. */
export interface ScrapeJobArgs extends Omit<ScrapeJob, "kubernetes_sd_configs" | "static_configs" | "relabel_configs"> {
  /** Targets that are discovered in the cluster. @default none */
  readonly kubernetes_sd_configs?: readonly ScrapeDiscoveryArgs[] | undefined;
  /** Fixed targets as host:port, and labels for their series. @default none */
  readonly static_configs?: readonly {
    readonly targets: readonly string[];
    readonly labels?: Readonly<Record<string, string>> | undefined;
  }[];
  /** Rules that select the targets and set their labels. @default none */
  readonly relabel_configs?: readonly Relabelling[] | undefined;
}

/** A remote write endpoint that receives all or some series. Its files in `credentials` are named by its position, from 1, and its hostname. */
export interface RemoteWriteArgs {
  /** URL that the samples are posted to. */
  readonly url: string;
  /** HTTP headers, such as the tenant of a multi-tenant storage. @default none */
  readonly headers?: Readonly<Record<string, string>> | undefined;
  /** Names of the series that are sent, as regular expressions. @default all */
  readonly keep?: readonly string[] | undefined;
  /** Whether any certificate of the endpoint is accepted. @default false */
  readonly insecureSkipVerify?: boolean | undefined;
  /** User for HTTP basic authentication. @default none */
  readonly username?: string | undefined;
  /** With any value, the user's password is read from `remote-write-POSITION-HOSTNAME-password` of `credentials`. @default none */
  readonly password?: unknown;
  /** With any value, a token is read from `remote-write-POSITION-HOSTNAME-token` of `credentials`. @default none */
  readonly bearerToken?: unknown;
  /** Ignored: the component creates no NetworkPolicy. */
  readonly outbound?: OutboundSettings | undefined;
}

/** The job with its defaults. Given keys keep their order, which is that of the configuration file. */
export function scrapeJobOf(args: ScrapeJobArgs): ScrapeJob {
  const { kubernetes_sd_configs: discoveries = [], static_configs: fixed, relabel_configs = [] } = args;
  return {
    ...args,
    kubernetes_sd_configs: discoveries.map((discovery) => ({
      ...discovery,
      ...(discovery.selectors && {
        selectors: discovery.selectors.map((each) => ({ ...each, label: each.label ?? "", field: each.field ?? "" })),
      }),
    })),
    ...(fixed && { static_configs: fixed.map((each) => ({ ...each, labels: each.labels ?? {} })) }),
    relabel_configs,
  } as ScrapeJob;
}

/** The endpoint with its defaults. */
export function remoteWriteOf(args: RemoteWriteArgs): RemoteWrite {
  const { headers = {}, keep = [], insecureSkipVerify = false } = args;
  return { ...args, headers, keep, insecureSkipVerify };
}
