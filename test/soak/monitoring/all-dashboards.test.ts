import { beforeAll, describe, test } from "vitest";
import { dashboards, expectFilled, hasDashboardsPage, withBrowser } from "../../e2e/support/dashboard-page.ts";
import { runEtcdJobs } from "../../e2e/support/etcd-jobs.ts";
import { eventually, query } from "../../e2e/support/quorum.ts";

describe.skipIf(!hasDashboardsPage)("every panel is filled in a browser:", () => {
  beforeAll(async () => {
    await runEtcdJobs();
    // Computed once a minute, from a rate that needs another minute.
    await eventually("the API server's objective is measured", 180, async () =>
      (await query("count(quorum:apiserver_error_budget_remaining:ratio)")) === 2 ? true : undefined,
    );
  });
  const browser = withBrowser();

  test.each(dashboards)("$title", ({ uid }) => expectFilled(browser(), uid));
});
