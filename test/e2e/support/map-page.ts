import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { ensureDir, stateDir } from "../../../src/system/paths.ts";
import type { Page } from "../../../tools/docs/browser.ts";

/** What a screen reader says of each node and each edge of the overview's map. */
export const mapLines = (page: Page): Promise<string[]> =>
  page.read(
    `[...document.querySelectorAll("[data-node], g[role=img]")].map((one) => one.ariaLabel ?? one.querySelector("title").textContent)`,
  );

/** The visible text of a node, in one line. */
export const nodeText = (page: Page, id: string): Promise<string> =>
  page.read(`document.querySelector('[data-node="${id}"]')?.innerText.replaceAll(/\\s+/g, " ") ?? ""`);

/** Selects a node with the keyboard. @returns the targets of the links that the map then offers, by their titles */
export async function selectNode(page: Page, id: string): Promise<Record<string, string>> {
  await page.read(`document.querySelector('[data-node="${id}"]').focus()`);
  await page.press("Enter");
  await page.settled(60);
  const links = `document.querySelector("[data-node]").closest("section").querySelectorAll("a")`;
  return page.read(
    `Object.fromEntries([...${links}].map((link) => [link.innerText, decodeURIComponent(link.getAttribute("href"))]))`,
  );
}

/** Keeps a screenshot for a person to look at. */
export async function saveScreenshot(page: Page, name: string): Promise<void> {
  const file = join(ensureDir(join(stateDir, "screenshots")), `${name}.png`);
  writeFileSync(file, await page.picture());
  console.log(`screenshot: ${file}`);
}
