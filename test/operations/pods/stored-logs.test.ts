import { expect, test } from "vitest";
import { searchDeletedPods } from "../../../src/operations/pods/stored-logs.ts";

// The answer has the format of Loki's HTTP API; victoria-logs.integration.test.ts asks a real store.
test("the lines of deleted pods are read from Loki's streams, with their nanoseconds", async () => {
  const asked: URL[] = [];
  const result = [{ stream: { pod: "web-1-gone", container: "proxy" }, values: [["1798761600123456789", "bye"]] }];
  const request = (path: string) => {
    asked.push(new URL(path, "http://loki"));
    return Promise.resolve(JSON.stringify({ status: "success", data: { resultType: "streams", result } }));
  };
  const web = { name: "web", namespace: "apps", kind: "service", pods: [] } as const;
  const { lines } = await searchDeletedPods("loki", request, web, new Date("2026-12-31T00:00:00Z"));
  expect(lines).toEqual([{ source: "web-gone/proxy", time: "2027-01-01T00:00:00.123456789Z", text: "bye" }]);
  expect(asked.map(({ pathname, searchParams }) => [pathname, searchParams.get("start")])).toEqual([
    ["/loki/api/v1/query_range", "2026-12-31T00:00:00.000Z"],
  ]);
});
