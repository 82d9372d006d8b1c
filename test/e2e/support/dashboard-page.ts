import { afterAll, beforeAll, expect } from "vitest";
import { Browser } from "../../../tools/docs/browser.ts";
import type { Site } from "../../../src/plan/monitoring/dashboards-site.ts";
import { localDevConfig } from "./skipped-components.ts";

export const address = "http://localhost:3001/dashboards/";
/** Tall enough for all panels of the longest dashboard, since a panel sends no query until it is visible. */
export const size = { width: 1400, height: 5000 };

export interface SeenPanel {
  readonly title: string;
  readonly words: string;
  /** Whether it shows a graph, a number or a row, or its message for an empty result. */
  readonly isFilled: boolean;
}

/** The visible content of each panel. */
export const panels = `[...document.querySelectorAll("main .MuiCard-root")].map((card) => {
  const title = card.querySelector(".MuiCardHeader-root")?.innerText.trim() ?? "";
  const words = card.innerText.trim();
  const isAmiss = card.querySelector("[data-empty=true], [role=alert], [role=progressbar]") !== null;
  return { title, words, isFilled: !isAmiss && (words !== title || card.querySelector("canvas") !== null) };
})`;

/** If Grafana is available, it shows the same dashboards, and this page is not deployed. */
export const hasDashboardsPage = localDevConfig().monitoring.dashboards.enabled;
export const dashboards = hasDashboardsPage
  ? ((await (await fetch(`${address}data/site.json`)).json()) as Site).dashboards
  : [];

/** Starts a browser for the tests of the current suite. */
export function withBrowser(): () => Browser {
  let browser: Browser;
  beforeAll(async () => {
    browser = await Browser.start();
  });
  afterAll(() => browser.end());
  return () => browser;
}

export async function expectFilled(browser: Browser, uid: string): Promise<void> {
  // Without automatic refresh: on a slow machine it could start before the first one is done.
  const page = await browser.open(`${address}d/${uid}?start=30m&refresh=0s`, size);
  await page.settled(120);
  const seen = await page.read<SeenPanel[]>(panels);
  expect(seen.length).toBeGreaterThan(0);
  const empty = seen.filter(({ isFilled }) => !isFilled);
  expect({ empty, errors: page.errors }).toEqual({ empty: [], errors: [] });
  await page.close();
}
