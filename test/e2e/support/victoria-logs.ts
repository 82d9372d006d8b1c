import { kubectl } from "./quorum.ts";

const namespace = "monitoring";

/** A log line with the labels of its stream and its fields. */
export interface LogLine {
  readonly text: string;
  readonly fields: Readonly<Record<string, string>>;
}

/**
 * Log lines of the last day, queried from stack dev's VictoriaLogs through the API server.
 *
 * @param query in LogsQL; fields that it extracts are in the result
 */
export async function searchLogs(query: string, limit = 1000): Promise<LogLine[]> {
  const asked = new URLSearchParams({ query: `_time:1d ${query}`, limit: String(limit) }).toString();
  const proxy = `/api/v1/namespaces/${namespace}/services/victoria-logs:9428/proxy/select/logsql/query`;
  const answer = await kubectl(["get", "--raw", `${proxy}?${asked}`]);
  return answer.split("\n").flatMap((line) => {
    if (line === "") return [];
    const { _msg: text = "", ...fields } = JSON.parse(line) as Record<string, string>;
    return [{ text, fields }];
  });
}
