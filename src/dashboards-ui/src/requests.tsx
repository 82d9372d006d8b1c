import { ask } from "./stack.tsx";

/** Requests to a service in the last five minutes. */
export interface Requests {
  readonly namespace: string;
  readonly service: string;
  readonly perSecond: number;
  /** Ratio of requests with a server error; undefined if there were no requests. */
  readonly errors: number | undefined;
  /** 95th percentile of their duration; undefined if it is not measured. */
  readonly seconds: number | undefined;
}

/** All services with metrics of requests, sorted by error ratio, then by request rate. */
export async function requests(): Promise<Requests[]> {
  const [rates, errors, durations] = await Promise.all([
    ask("service:requests:rate5m"),
    ask("service:requests:error_ratio_rate5m"),
    ask("service:request_duration_seconds:p95_5m"),
  ]);
  const keyOf = (labels: Readonly<Record<string, string>>) => `${labels["namespace"]}/${labels["service"]}`;
  const valuesOf = (samples: typeof rates) =>
    new Map(samples.flatMap(({ labels, value }) => (Number.isFinite(value) ? [[keyOf(labels), value]] : [])));
  const [ratio, seconds] = [valuesOf(errors), valuesOf(durations)];
  return rates
    .map(({ labels, value }) => ({
      namespace: labels["namespace"] ?? "",
      service: labels["service"] ?? "",
      perSecond: value,
      errors: ratio.get(keyOf(labels)),
      seconds: seconds.get(keyOf(labels)),
    }))
    .sort((a, b) => Math.round(100 * ((b.errors ?? 0) - (a.errors ?? 0))) || b.perSecond - a.perSecond);
}
