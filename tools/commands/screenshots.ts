import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { packageRoot } from "../../src/system/paths.ts";
import { Browser } from "../docs/browser.ts";
import { printLine } from "../../src/system/output.ts";

/** Small enough for GitHub to show immediately, even on a slow connection. */
const maxBytes = 150 * 1024;
/** A smaller screenshot means that the page had not rendered yet. */
const minBytes = 40 * 1024;
const tries = 3;
const size = { width: 1100, height: 640 };
const overview = "http://localhost:3001/dashboards/";
const screenshot = "docs/pictures/stack.png";

/** `npm run screenshots`: updates the README's screenshot of stack dev's overview, with a Chromium of this machine. */
export async function screenshots(argv: string[]): Promise<number> {
  if (argv[0] !== undefined) throw new Error(`"${argv[0]}" is not expected, as screenshots has no arguments`);
  const file = join(packageRoot, screenshot);
  const browser = await Browser.start();
  try {
    let problem = await take(browser, overview, file);
    for (let left = tries - 1; left > 0 && problem !== undefined; left--) problem = await take(browser, overview, file);
    printLine(problem ?? `${screenshot}: ${overview}`);
    return problem === undefined ? 0 : 1;
  } finally {
    await browser.end();
  }
}

/** @returns why there is no screenshot */
async function take(browser: Browser, url: string, file: string): Promise<string | undefined> {
  const response = await fetch(url).catch(() => undefined);
  if (response?.ok !== true)
    return `${url} does not answer${response === undefined ? "" : ` (${response.status})`}; run npm start first`;
  const page = await browser.open(url, size);
  try {
    await page.settled();
    if (!(await page.read<boolean>(`document.querySelector("[data-node]") !== null`)))
      return `${url} has no map; run npx quorum up first`;
    const picture = await page.picture();
    if (picture.length < minBytes) return `${url} had drawn nothing yet`;
    if (picture.length > maxBytes) return `${url} gives ${picture.length} bytes, but ${maxBytes} is the most`;
    await writeFile(file, picture);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  } finally {
    await page.close();
  }
}
