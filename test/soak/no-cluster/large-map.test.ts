import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { extname, join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { shippedDashboards } from "../../../components/monitoring/dashboards.ts";
import { planSite } from "../../../src/plan/monitoring/index.ts";
import { builtPage } from "../../../src/program/dashboards-page.ts";
import { Browser, type Page } from "../../../tools/docs/browser.ts";
import { callOf, deployment, prometheusOf, responses } from "../../dashboards-ui/map-series.ts";
import type { ScratchPrometheus } from "../../data/dashboards/scratch-prometheus.ts";
import { mapLines, nodeText, saveScreenshot, selectNode } from "../../e2e/support/map-page.ts";
import { mappedStack } from "../../plan/service-map/mapped-stack.ts";

/** An invented stack of 50 services in five tiers. Each calls two of the next tier, and one call leads back. */
const tiers = Object.entries({ site: 4, api: 10, orders: 14, billing: 14, store: 8 }).map(([tier, length]) =>
  Array.from({ length }, (_, index) => `${tier}-${index}`),
);
const calls = tiers.flatMap((names, tier) =>
  names.map((name, index) => {
    const next = tiers[tier + 1] ?? [];
    const first = Math.floor((index * next.length) / names.length);
    const callees = next.filter((_, at) => at === first || at === (first + 2 + (index % 3)) % next.length);
    return { name, callees: name === "billing-3" ? [...callees, "api-2"] : callees };
  }),
);
const services = calls.map(({ name, callees }): [string, object] => [
  name,
  {
    image: "example.com/app:1",
    port: 8080,
    calls: callees,
    ...(name.startsWith("site") && { expose: { port: 8000 + Number(name.at(-1)) } }),
  },
]);
const { config, map } = mappedStack({ services: Object.fromEntries(services), mesh: { mode: "install" } });
const down = "billing-9";
const site = planSite(shippedDashboards(), {
  scrapeIntervalSeconds: 15,
  stack: { name: "invented", urls: {}, skipped: [] },
  links: { logs: "https://logs.example.com/" },
  hasRunbooks: false,
});

/** Serves the built page with its data, as Caddy does in its image. */
function pageServer(directory: string, prometheus: string): Server {
  const data: Readonly<Record<string, object>> = { "data/site.json": site, "data/map.json": map };
  const types: Readonly<Record<string, string>> = { ".js": "text/javascript", ".css": "text/css" };
  return createServer(({ url = "" }, answer) => {
    const path = url.replace("/dashboards/", "");
    if (path in data) answer.end(JSON.stringify(data[path]));
    else if (path.startsWith("prometheus/"))
      void fetch(path.replace("prometheus", prometheus))
        .then(async (response) => answer.writeHead(response.status).end(await response.text()))
        .catch(() => answer.writeHead(502).end());
    else {
      const file = join(
        directory,
        path.startsWith("assets/") && existsSync(join(directory, path)) ? path : "index.html",
      );
      answer.writeHead(200, { "content-type": types[extname(file)] ?? "text/html" }).end(readFileSync(file));
    }
  }).listen(0, "127.0.0.1");
}

describe("the map of 50 services in a browser", () => {
  let prometheus: ScratchPrometheus;
  let server: Server;
  let browser: Browser;
  let page: Page;
  const soon = { timeout: 60_000, interval: 500 };

  beforeAll(async () => {
    const built = await builtPage(console.log);
    prometheus = await prometheusOf(config, {
      gauges: calls.flatMap(({ name }) => deployment(name, name === down ? 0 : 2, 2)),
      counters: calls.flatMap(({ name, callees }) =>
        callees.flatMap((callee) => responses(callOf(name, callee), { [callee === down ? "5xx" : "2xx"]: 90_000 })),
      ),
    });
    server = pageServer(join(built, "page"), prometheus.api.url);
    await once(server, "listening");
    browser = await Browser.start();
    const { port } = server.address() as AddressInfo;
    page = await browser.open(`http://127.0.0.1:${port}/dashboards/`, { width: 1400, height: 1100 });
  });
  afterAll(async () => {
    await browser.end();
    server.close();
    await prometheus.stop();
  });

  test("fits a laptop's width, with every name whole, no box on another, and letters of 10 pixels", async () => {
    await expect.poll(() => mapLines(page), soon).toContainEqual(expect.stringMatching(/ → billing-9: .*100% errors$/));
    await saveScreenshot(page, "map-50-services");
    const boxes = await page.read<
      { left: number; right: number; top: number; bottom: number; letters: number; isCut: boolean }[]
    >(
      `[...document.querySelectorAll("[data-node]")].map((box) => ({
        ...box.getBoundingClientRect().toJSON(),
        letters: parseFloat(getComputedStyle(box).fontSize) * box.getBoundingClientRect().width / box.offsetWidth,
        isCut: [...box.querySelectorAll(".cut")].some((line) => line.scrollWidth > line.clientWidth),
      }))`,
    );
    expect(boxes).toHaveLength(51);
    expect(boxes.filter(({ right, letters, isCut }) => right > 1400 || letters < 10 || isCut)).toEqual([]);
    const covered = boxes.filter((a) =>
      boxes.some((b) => a !== b && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom),
    );
    expect(covered).toEqual([]);
    expect(await nodeText(page, `services.${down}`)).toBe("✕ billing-9 0 of 2 ready");
    expect(page.errors).toEqual([]);
  });

  test("shows a selected service with its neighbors, their numbers and its links, and keeps the focus", async () => {
    const links = await selectNode(page, `services.${down}`);
    await saveScreenshot(page, "map-50-services-selected");
    expect(links).toEqual({
      Pods: "/dashboards/d/quorum-pods?var-namespace=apps&var-workload=billing-9",
      Logs: expect.stringMatching(/^https:\/\/logs.example.com\/.*pod=~"billing-9-\[/) as string,
    });
    const neighbors = calls.flatMap(({ name, callees }) =>
      name === down ? callees : callees.includes(down) ? name : [],
    );
    const shown = await page.read<string[]>(
      `[...document.querySelectorAll("[data-node]")].map((box) => box.dataset.node)`,
    );
    expect(shown.sort()).toEqual([down, ...neighbors].map((name) => `services.${name}`).sort());
    expect(
      await page.read<string[]>(`[...document.querySelectorAll("g text")].map((line) => line.textContent)`),
    ).toContain("100% errors");
    await page.press("Enter");
    await expect.poll(() => mapLines(page), soon).toHaveLength(map.nodes.length + map.edges.length);
  });

  test("keeps no state and no number once Prometheus is down", async () => {
    await prometheus.stop();
    const claims = async () => (await mapLines(page)).filter((line) => !/: (state unknown|not measured)$/.test(line));
    await expect.poll(claims, soon).toEqual(["visitors"]);
  });
});
