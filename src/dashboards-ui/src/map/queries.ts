/** One value of an instant query, with its labels. */
interface Sample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** Pods that have just been replaced still count. */
const podServices = "topk by (namespace, pod) (1, max_over_time(pod:service:info[5m]))";
/** The status codes of src/plan/catalog/grpc-failures.ts, whose HTTP status is 200. */
const grpcFailures = [2, 4, 12, 13, 14, 15];

/** Sums the series of proxies by caller and callee. The ingress gateway is the caller without a label `service`. */
function byCall(series: (labels: string) => string, more = ""): string {
  const callees = 'cluster_name=~"outbound[|].+"';
  return `sum by (namespace, service, cluster_name${more}) (
    (${series(`job="istio-proxy", ${callees}`)}) * on (namespace, pod) group_left (service) ${podServices}
    or ${series(`job="istio-ingress", ${callees}`)})`;
}

const responses = (labels: string, classes: string): string =>
  `envoy_cluster_upstream_rq{${labels}, response_code_class=~"${classes}"}`;

/**
 * The rate of a counter that Envoy creates with its first response, where `rate` would miss all responses before the first scrape. A counter
 * is only known to be new if the proxies were scraped five minutes ago, and the scrape of its own did not fail then.
 */
export const rateFromZero = (counter: string): string =>
  `(max_over_time(${counter}[5m]) / 300 unless ${counter} offset 5m unless on (namespace, pod) up offset 5m == 0 and on () up{job="istio-proxy"} offset 5m or rate(${counter}[5m]))`;

const ofController = 'source=~"traefik|nginx"';

/** Errors get the label `failed`. They are in the same query as all requests, so that both come from the same scrapes. */
const withErrors = (all: string, errors: string): string =>
  `${all} or label_replace(${errors}, "failed", "true", "", "")`;

/** These read Envoy's own metrics, as only Istio's build of it has `istio_requests_total`. */
const queries = {
  calls: withErrors(
    byCall((labels) => rateFromZero(responses(labels, ".+"))),
    byCall((labels) =>
      [
        rateFromZero(responses(labels, "5xx")),
        ...grpcFailures.map(
          (code) => `label_replace(rate(envoy_cluster_grpc_${code}{${labels}}[5m]), "grpc", "${code}", "", "")`,
        ),
      ].join(" or "),
    ),
  ),
  callSeconds: `histogram_quantile(0.95, ${byCall((labels) => `rate(envoy_cluster_upstream_rq_time_bucket{${labels}}[5m])`, ", le")}) / 1000`,
  // Envoy creates this counter with the first such response, which is therefore no increase.
  rejectedCalls: byCall((labels) => {
    const counter = responses(labels, "4xx");
    return `increase(${counter}[5m]) > 0 or (${counter} unless ${counter} offset 5m)`;
  }),
  refusals: `sum by (namespace, service) (
    increase(envoy_http_rbac{job="istio-proxy", authz_enforce_result="denied"}[5m])
    * on (namespace, pod) group_left (service) ${podServices}) > 0`,
  visits: withErrors(`source:requests:rate5m{${ofController}}`, `source:request_errors:rate5m{${ofController}}`),
  visitSeconds: `histogram_quantile(0.95, source:request_duration_seconds_bucket:rate5m{${ofController}})`,
  databasesUp: "database:up:max",
  instances: "postgres_cluster:instances:max",
  desiredInstances: "quorum:postgres_cluster_instances",
  neededInstances: "quorum:postgres_cluster_needed_instances",
  failedCronJobs: "quorum:cronjob_failed_time_seconds",
};

/** Metrics of kube-state-metrics. */
const objectMetrics = {
  suspended: "kube_cronjob_spec_suspend",
  activeRuns: "kube_cronjob_status_active",
  scheduledAt: "kube_cronjob_status_last_schedule_time",
  succeededAt: "kube_cronjob_status_last_successful_time",
  jobsCreatedAt: "kube_job_created",
  activeJobs: "kube_job_status_active",
  completeJobs: 'kube_job_complete{condition="true"}',
  failedJobs: 'kube_job_failed{condition="true"}',
};

export type Measurements = Readonly<Record<keyof typeof queries | keyof typeof objectMetrics, readonly Sample[]>>;

type Ask = (query: string) => Promise<readonly Sample[]>;

/**
 * What the map shows in addition to the overview's workloads and services.
 *
 * @param stateOf returns the last known values of a metric of kube-state-metrics
 */
export async function measure(ask: Ask, stateOf: Ask): Promise<Measurements> {
  const results = (all: Readonly<Record<string, string>>, read: Ask) =>
    Object.entries(all).map(async ([name, query]) => [name, await read(query)] as const);
  const all = await Promise.all([...results(queries, ask), ...results(objectMetrics, stateOf)]);
  return Object.fromEntries(all) as Measurements;
}
