import { choice, flag, integer, list, mapping, named, text, textOr } from "./shapes.ts";

/** A path in an authorization rule, with `*` as a wildcard at the start or the end. */
const pathPattern = /^(\*|\*?\/[^\s*]*\*?)$/;
const methods = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"] as const;
/** Maximum length of a version's name, as object names are prefixed with the name of the service. */
const versionLength = 12;

/** The name of a version is the label `version` of its pods; in names of objects its dots are hyphens. */
export const versionName = text(
  `a version of at most ${versionLength} lower-case letters, digits, dots and hyphens, with a letter or digit at both ends`,
  "v0.2",
  /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/,
  versionLength,
);

export const methodList = list(choice(methods), "methods").min(1, {
  error: "one method or more; remove it to allow all of them",
});
export const pathList = list(
  text("a path that begins with /, with * as a wildcard at its start or end", "/notify", pathPattern, 255),
  "paths",
).min(1, { error: "one path or more; remove it to allow all of them" });

const millis = (example: number) => integer(1, 3_600_000, example);
const percent = integer(1, 100, 10);

/** One of exact, prefix and regex. */
const textMatch = mapping({
  exact: text("text", "tester", /^[^\n]+$/, 255)
    .optional()
    .describe("The whole value."),
  prefix: text("the start of a string", "/admin", /^[^\n]+$/, 255)
    .optional()
    .describe("How the value starts."),
  regex: text("a regular expression in RE2's syntax", "^(.*;)?user=tester(;.*)?$", /^[^\n]+$/, 1024)
    .optional()
    .describe("RE2, which must match all of it."),
});

const headerName = text("the name of a header, in lower case", "x-tester", /^[a-z0-9!#$%&'*+.^_`|~-]+$/, 256);

/** Conditions for retrying a request. */
const retryCauses = [
  "5xx",
  "gateway-error",
  "reset",
  "reset-before-request",
  "connect-failure",
  "retriable-4xx",
  "refused-stream",
  "unavailable",
  "cancelled",
  "deadline-exceeded",
  "resource-exhausted",
] as const;

export const retries = mapping({
  attempts: integer(0, 10, 2).describe("Maximum number of retries. 0 disables them; Istio's default is 2."),
  perTryMillis: millis(500)
    .optional()
    .describe(
      "Timeout of each attempt, which is only repeated if `on` has reset, gateway-error or 5xx. Default: the timeout of the whole request.",
    ),
  on: list(choice(retryCauses), "causes")
    .min(1, { error: "one cause or more; remove it for the default ones" })
    .optional()
    .describe(
      "Conditions for a retry. Default: connect-failure, refused-stream, unavailable and cancelled (Istio's own), which are safe to retry.",
    ),
  budget: mapping({
    percent: integer(0, 100, 20)
      .default(20)
      .describe("Maximum concurrent retries, in percent of the active requests of a caller's proxy."),
    min: integer(0, 1000, 3).default(3).describe("Concurrent retries that are always allowed. Istio treats 0 as 3."),
  })
    .optional()
    .describe("Limit on concurrent retries, so that they do not overload a failing service."),
});

const fault = mapping({
  delay: mapping({
    millis: millis(2000).describe("Length of the delay."),
    percent: percent.describe("Share of the requests that are delayed."),
  })
    .optional()
    .describe("Delays requests."),
  abort: mapping({
    status: integer(400, 599, 503).describe("HTTP status of the response."),
    percent: percent.describe("Share of the requests that fail."),
  })
    .optional()
    .describe("Fails requests."),
  inProduction: flag().default(false).describe("Whether it is allowed where hosts are not local."),
});

/** Maximum number of connections and requests from a caller's proxy to a service; requests beyond it get a 503 immediately. */
export const connections = mapping({
  max: integer(1, 1_000_000, 100).optional().describe("Maximum number of connections. Default: 2^32-1 (Istio's own)."),
  pending: integer(1, 1_000_000, 100).optional().describe("Maximum number of requests that wait for a connection."),
  requests: integer(1, 1_000_000, 200).optional().describe("Maximum number of concurrent requests."),
  requestsEach: integer(0, 1_000_000, 1000)
    .optional()
    .describe("Number of requests after which a connection is closed; 0: unlimited."),
  retries: integer(0, 1_000_000, 10)
    .optional()
    .describe("Maximum number of concurrent retries. Istio treats 0 as unlimited."),
  connectMillis: millis(1000).optional().describe("Timeout for opening a connection."),
  idleSeconds: integer(1, 86_400, 300)
    .optional()
    .describe("Idle time after which an HTTP or TCP connection is closed. Default: 3600 (Envoy's own)."),
});

/** Outlier detection: when a failing pod is temporarily ejected. */
export const outliers = mapping({
  consecutive5xx: integer(1, 1000, 5)
    .default(5)
    .describe("Number of consecutive 5xx responses after which a pod is ejected."),
  intervalSeconds: integer(1, 3600, 10).default(10).describe("Interval of the checks."),
  ejectionSeconds: integer(1, 86_400, 30)
    .default(30)
    .describe("Duration of the first ejection; it increases by this time with each further ejection."),
  maxEjectionPercent: integer(1, 100, 50)
    .default(50)
    .describe("Maximum percentage of a version's pods that can be ejected."),
  minHealthPercent: integer(0, 100, 0)
    .default(0)
    .describe("Percentage of healthy pods below which ejection is disabled. Default: 0, so it is never disabled."),
});

/** Handling of a request, except for its destination. */
const handling = {
  timeoutMillis: millis(2000)
    .optional()
    .describe("Timeout of a request, including retries, after which the caller gets a 504. Default: none."),
  retries: retries.optional().describe("Which failed requests are retried."),
  fault: fault.optional().describe("Fault injection for tests."),
};

export const match = mapping({
  headers: named(headerName, textMatch, "headers")
    .default({})
    .describe("Headers of the requests, which must all match."),
  path: textMatch.optional().describe("Path of the requests."),
  methods: methodList.optional().describe("HTTP methods of the requests. Default: all."),
  to: versionName.optional().describe("Version that receives these requests."),
  weights: named(versionName, integer(0, 100, 50), "weights, by version")
    .optional()
    .describe("Versions that receive these requests, with their percentages."),
  ...handling,
});

const locality = text(
  "region, region/zone or region/zone/subzone by the labels of hosts, with * as a wildcard at the end",
  "eu-central/eu-central-1a",
  /^(\*|[\w.-]+(\/[\w.-]+){0,2}|[\w.-]+(\/[\w.-]+)?\/\*)$/,
  255,
);

/** Distribution of requests over localities in percent, by the caller's locality. Localities that are not listed get none. */
const localityWeights = named(
  locality,
  named(locality, integer(1, 100, 80), "shares, by place"),
  "shares, by place of callers",
);

/** Routing of requests to a service by its callers' proxies. */
export const routeSchema = mapping({
  api: choice(["istio", "gateway"])
    .default("istio")
    .describe("API of the routing objects: Istio's, or HTTPRoutes of the Gateway API, which support fewer settings."),
  matches: list(match, "matches")
    .default([])
    .describe("Routing rules that override the weights. The first match applies."),
  mirror: mapping({
    to: versionName.describe("Version that receives the copies."),
    percent: integer(1, 100, 100).default(100).describe("Share of the requests that are copied."),
  })
    .optional()
    .describe("Traffic mirroring: a version receives copies of the requests, and its responses are discarded."),
  ...handling,
  connections: connections.optional().describe("Limits on connections and requests."),
  outliers: outliers.optional().describe("Ejection of failing pods."),
  locality: textOr(choice(["zone", "region", "none"]), localityWeights)
    .optional()
    .describe(
      "Locality load balancing: prefer pods in the caller's zone or region, or treat all equally; or percentages by locality, such as {eu/a: {eu/a: 80, eu/b: 20}}. Default: zone, if outliers is set.",
    ),
});

/** A canary release, which shifts requests to a new version while its metrics are as good as those of the old ones. */
export const canarySchema = mapping({
  to: versionName.describe("The new version."),
  steps: list(integer(1, 100, 10), "percentages")
    .min(1, {
      error: "one step or more; add some, for example [10, 50, 100]",
    })
    .describe("Its percentage of the requests in each step, in ascending order."),
  at: integer(0, 100, 1).describe("Current step, starting at 1; 0: it gets no requests yet. Change it with a commit."),
  judged: flag()
    .default(true)
    .describe(
      "Whether `up` rejects the next step if the new version has worse metrics, or if Prometheus is unavailable.",
    ),
  windowMinutes: integer(1, 1440, 5).default(5).describe("Time range of the compared metrics."),
  minRequests: integer(1, 1_000_000, 50)
    .default(50)
    .describe("Minimum number of requests to each version for a comparison."),
  moreErrorsPercent: integer(0, 100, 1)
    .default(1)
    .describe("Maximum increase of the error rate, in percentage points."),
  slowerPercent: integer(0, 1000, 25).default(25).describe("Maximum increase of the p95 latency, in percent."),
});

/** Protocol of a service, as proxies parse it. */
export const protocolSchema = choice(["http", "http2", "grpc", "tcp", "udp"]);
