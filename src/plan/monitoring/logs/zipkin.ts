/** Elasticsearch, which persists spans across restarts. */
export interface ElasticsearchSettings {
  /** URL of its HTTP API. */
  readonly url: string;
  /** User name for authentication. @default none */
  readonly username?: string | undefined;
}

/** Settings of Zipkin. */
export interface ZipkinSettings {
  /** Maximum number of spans in memory; not used with Elasticsearch. */
  readonly maxSpans: number;
  readonly elasticsearch?: object | undefined;
  /** Its memory limit. */
  readonly memoryMiB: number;
  /** URL of a trace's logs, for its UI; `{traceId}` is a placeholder for the ID. */
  readonly logsUrl?: string | undefined;
}

/** Share of the memory for the heap. */
const heapShare = 0.55;
/**
 * Minimum non-heap memory of the JVM: classes, compiled code, threads and buffers. Measured with Zipkin 3.5.1 under a
 * stream of spans: 160 MiB.
 */
const nonHeapMiB = 200;
/** Share of the heap for the old generation, with -XX:NewRatio=4. */
const oldShare = 0.8;
/** Share of the old generation that spans can fill, so that garbage collection stays rare. */
const fillShare = 0.85;
/** Heap usage without any spans. */
const idleMiB = 30;
/** A span of the sample app, with its 13 tags, in Zipkin's memory; measured: 2.8 KiB. */
const spanKiB = 3;

/** Heap size of a JVM with this memory limit. */
export function heapMiB(memoryMiB: number): number {
  return Math.floor(Math.min(memoryMiB * heapShare, memoryMiB - nonHeapMiB));
}

/** Number of spans that fit into this much memory. */
export function spansIn(memoryMiB: number): number {
  return Math.floor(((heapMiB(memoryMiB) * oldShare * fillShare - idleMiB) * 1024) / spanKiB);
}

/** Minimum memory for this number of spans. */
export function memoryFor(spans: number): number {
  const heap = ((spans * spanKiB) / 1024 + idleMiB) / oldShare / fillShare;
  return Math.ceil(Math.max(heap / heapShare, heap + nonHeapMiB)) + 2;
}

/** Zipkin's environment, except for its password. */
export function zipkinEnvironment({
  maxSpans,
  elasticsearch,
  memoryMiB,
  logsUrl,
}: ZipkinSettings & { readonly elasticsearch?: ElasticsearchSettings | undefined }): Record<string, string> {
  const heap = heapMiB(memoryMiB);
  return {
    JAVA_OPTS: [
      `-Xms${heap}m`,
      `-Xmx${heap}m`,
      // The heap is small, so a garbage collector without its own threads and memory is enough.
      "-XX:+UseSerialGC",
      // Only the fast compiler: it starts in 6 s instead of 10, and accepts as many spans per second.
      "-XX:TieredStopAtLevel=1",
      "-XX:NewRatio=4",
      "-XX:ReservedCodeCacheSize=64m",
      "-XX:MaxDirectMemorySize=32m",
      "-XX:+ExitOnOutOfMemoryError",
      "-XX:-UsePerfData",
    ].join(" "),
    MALLOC_ARENA_MAX: "2",
    ...(logsUrl !== undefined && { ZIPKIN_UI_LOGS_URL: logsUrl }),
    ...(elasticsearch === undefined
      ? { STORAGE_TYPE: "mem", MEM_MAX_SPANS: String(maxSpans) }
      : {
          STORAGE_TYPE: "elasticsearch",
          ES_HOSTS: elasticsearch.url,
          ...(elasticsearch.username !== undefined && { ES_USERNAME: elasticsearch.username }),
        }),
  };
}
