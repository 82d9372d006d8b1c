import { expect } from "vitest";

/** Waits until Prometheus has scraped each of its targets. @param query returns what promtool prints for an expression */
export async function expectTargetsUp(query: (expression: string) => Promise<string>): Promise<void> {
  const patiently = { timeout: 180_000, interval: 3000 };
  await expect.poll(() => query("count(up)"), patiently).toMatch(/=> [1-9]/);
  await expect.poll(async () => (await query("up == 0")).trim(), patiently).toBe("");
}
