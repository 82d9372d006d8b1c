import { describe, expect, test } from "vitest";
import { editedDev, eventually, only, prometheusUrl, setPath, succeed } from "../../e2e/support/quorum.ts";

async function scrapeInterval(): Promise<string | undefined> {
  const answer = await fetch(`${prometheusUrl}/api/v1/status/config`);
  return /scrape_interval: (\S+)/.exec(((await answer.json()) as { data: { yaml: string } }).data.yaml)?.[1];
}

describe("Prometheus", () => {
  test("reloads a changed configuration without a restart", async () => {
    const pod = await only("pods", "monitoring", "app=prometheus-server");
    const edited = editedDev("scrape", (config) =>
      setPath(config, ["quorum:monitoring", "prometheus", "scrapeIntervalSeconds"], 7),
    );
    try {
      await succeed(["up", "--config-file", edited]);
      await eventually("the new interval is in force", 150, async () =>
        (await scrapeInterval()) === "7s" ? true : undefined,
      );
    } finally {
      await succeed(["up"]);
    }
    expect((await only("pods", "monitoring", "app=prometheus-server")).metadata.uid).toBe(pod.metadata.uid);
  });
});
