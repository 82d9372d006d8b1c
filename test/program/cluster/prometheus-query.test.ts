import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { parts } from "../../../src/plan/catalog/index.ts";
import { queryPrometheus } from "../../../src/program/cluster/prometheus-query.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { readFrom } from "../../support/fake-api/requests.ts";
import { servedPart } from "../../cli/served-part.ts";

/** Queries a server that gives this answer, behind a fake port-forward. */
async function answered(status: number, body: string) {
  const server = createServer((_, response) => response.writeHead(status).end(body));
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  onTestFinished(() => void server.close());
  const objects = servedPart("prometheus", parts.prometheus.port);
  const kubectl = fakeClient(
    (request) => readFrom(objects, request) ?? { port: (server.address() as AddressInfo).port },
  );
  return queryPrometheus(kubectl, { namespace: "monitoring", tls: undefined }, ["up"]);
}

test("a query returns the number in Prometheus' answer", async () => {
  const data = { resultType: "vector", result: [{ metric: {}, value: [1, "0.5"] }] };
  expect(await answered(200, JSON.stringify({ status: "success", data }))).toEqual([0.5]);
});

test.each([
  [200, "Prometheus' answer"],
  [503, "it answered 503: <html>"],
])("a page with status %i in its place fails the query, not the program", async (status, message) => {
  await expect(answered(status, "<html>")).rejects.toThrow(message);
});
