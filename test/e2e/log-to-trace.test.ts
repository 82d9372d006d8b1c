import { afterAll, beforeAll, expect, test } from "vitest";
import { Browser } from "../../tools/docs/browser.ts";
import { appUrl, eventually } from "./support/quorum.ts";
import { searchLogs } from "./support/victoria-logs.ts";

const size = { width: 1400, height: 1000 };
let browser: Browser;
beforeAll(async () => {
  browser = await Browser.start();
});
afterAll(() => browser.end());

test("a request's log line is found in the log UI, and leads to the request's trace", async () => {
  const trace = (await fetch(`${appUrl}/api/job/run/wakeUp`)).headers.get("x-trace-id") ?? "";
  await eventually("the line is kept", 60, async () =>
    (await searchLogs(`trace_id:${trace}`)).length > 0 ? true : undefined,
  );

  const asked = new URLSearchParams({ query: `{app="metricsdemo"} trace_id:${trace}` });
  const logs = await browser.open(`http://localhost:9428/select/vmui/?#/?${asked.toString()}`, size);
  await logs.settled(60);
  await logs.read(`document.querySelector(".vm-group-logs-row-content").click()`);
  await logs.settled(60);
  // A user expands the line and copies the ID.
  const fields = await logs.read<[string, string][]>(
    `[...document.querySelectorAll(".vm-group-logs-row-fields-item")].map((row) => [...row.cells].map((cell) => cell.innerText))`,
  );
  const copied = fields.find(([name]) => name === "trace_id")?.[1];
  expect(copied).toBe(trace);

  // Spans are sent in batches.
  await eventually("the trace is seen", 60, async () => {
    const traces = await browser.open(`http://localhost:9411/zipkin/traces/${copied}`, size);
    await traces.settled(60);
    const words = await traces.read<string>("document.body.innerText");
    await traces.close();
    return words.includes(trace) && words.toLowerCase().includes("metricsdemo: get") ? true : undefined;
  });
});
