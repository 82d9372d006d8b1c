import { describe, expect, test } from "vitest";
import {
  address,
  dashboards,
  expectFilled,
  hasDashboardsPage,
  panels,
  type SeenPanel,
  size,
  withBrowser,
} from "./support/dashboard-page.ts";
import { mapLines } from "./support/map-page.ts";
import { eventually } from "./support/quorum.ts";

describe.skipIf(!hasDashboardsPage)("dashboards in a browser:", () => {
  const browser = withBrowser();

  test("the home page describes the stack, and links to the dashboards", async () => {
    const page = await browser().open(address, size);
    await page.settled(60);
    const words = await page.read<string>("document.body.innerText");
    for (const expected of ["Stack dev", "apps/metricsdemo", "http://localhost:9376"])
      expect(words).toContain(expected);
    for (const { title } of dashboards) expect(words).toContain(title);
    expect(await mapLines(page)).toEqual(
      expect.arrayContaining([
        "run-api-job → metricsdemo: not measured",
        expect.stringMatching(/^service metricsdemo: .*\d of 2 ready/),
        expect.stringMatching(/^job run-api-job: (running|last run)/),
      ]),
    );
    expect(page.errors).toEqual([]);
    await page.close();
  });

  // test/soak/monitoring/all-dashboards.test.ts opens the others; queries.test.ts runs the queries of all.
  test("every panel of a dashboard is filled", () => expectFilled(browser(), "quorum-workloads"));

  test("the home page begins with the sample app's release and requests, and links to the logs of a single workload", async () => {
    const page = await browser().open(address, size);
    await page.settled(60);
    expect(await page.read<string>("document.body.innerText")).toMatch(
      /Services\s+\d of 2\s+apps\/metricsdemo\s+release \d+.*\s+[\d.]+ requests per second · [\d.]+% errors[^]*Alerts/,
    );
    const logs = `[...document.querySelectorAll("a")].filter(({ innerText }) => innerText.trim() === "Logs").map(({ href }) => decodeURIComponent(href))`;
    await expect
      .poll(() => page.read<string[]>(logs), { timeout: 60_000, interval: 500 })
      .toContainEqual(expect.stringMatching(/pod=~"metricsdemo-\[/));
    await page.close();
  });

  test("a phone gets a menu of dashboards, whose links keep the variables", async () => {
    const page = await browser().open(`${address}d/quorum-pods?var-namespace=apps&start=30m&refresh=0s`, {
      width: 390,
      height: 844,
    });
    await page.settled(120);
    const shown = `[...document.querySelectorAll("nav a")].filter((link) => link.checkVisibility()).map((link) => link.innerText.trim())`;
    expect(await page.read<string[]>(shown)).toEqual([]);
    await page.read(`document.querySelector("[aria-label=Menu]").click()`);
    await eventually(
      "the menu is open",
      10,
      async () => (await page.read<string[]>(shown)).includes("Workloads") || undefined,
    );
    await page.read(
      `[...document.querySelectorAll("nav a")].find(({ innerText }) => innerText.trim() === "Workloads").click()`,
    );
    await page.settled(120);
    const place = await page.read<string>("location.pathname + location.search");
    expect(place).toContain("/d/quorum-workloads?");
    expect(place).toContain("var-namespace=apps");
    expect(await page.read<number>("document.documentElement.scrollWidth")).toBe(390);
    await page.close();
  });

  test("the query field completes names", async () => {
    const page = await browser().open(`${address}ask`, size);
    await page.settled(60);
    const offered = `document.querySelector(".cm-tooltip-autocomplete")?.innerText ?? ""`;
    // The editor only offers names after a keystroke, and retyping discards an answer that is under way: so it gets time.
    await eventually("names are offered", 60, async () => {
      await page.read(`document.querySelector(".cm-content").focus(); document.execCommand("selectAll")`);
      for (const letter of "kube_node_inf") await page.read(`document.execCommand("insertText", false, "${letter}")`);
      return eventually("the list has the name", 20, async () => {
        const typed = await page.read<string>(`document.querySelector(".cm-content").innerText`);
        expect(await page.read<string>(offered), JSON.stringify([typed, ...page.errors])).toContain("kube_node_info");
        return true;
      });
    });
    await page.close();
  });

  test("a failed query is retried", async () => {
    // Without automatic refresh, which would fill the panels too.
    const page = await browser().open(`${address}?refresh=0s`, size);
    await page.settled(60);
    const breaks = `const ask = window.fetch;
      window.broken = new Set();
      window.fetch = (...what) => {
        const key = JSON.stringify([String(what[0]), String(what[1]?.body)]);
        if (!key.includes("/prometheus/") || window.broken.has(key)) return ask(...what);
        window.broken.add(key);
        return Promise.reject(new TypeError("Failed to fetch"));
      };
      [...document.querySelectorAll("a")].find(({ innerText }) => innerText.trim() === "Cluster").click()`;
    await page.read(`(() => { ${breaks} })()`);
    // The page is idle while it waits to retry, so only its panels show when it is done.
    const unfilled = async () => {
      const seen = await page.read<SeenPanel[]>(panels);
      return seen.length > 5 ? seen.filter(({ isFilled }) => !isFilled) : undefined;
    };
    await expect.poll(unfilled, { timeout: 120_000, interval: 500 }).toEqual([]);
    expect(await page.read<string>("location.search")).toContain("refresh=0s");
    expect(await page.read<number>("window.broken.size")).toBeGreaterThan(5);
    await page.close();
  });
});
