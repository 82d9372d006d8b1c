import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { patiently, type Story } from "./story.ts";

const password = "password-of-the-test-dashboards";
const query = "/dashboards/prometheus/api/v1/query?query=up";

export function dashboardsStep(step: Step, { fixture: { shop } }: Story): void {
  step("the dashboards open at the output's URL with their password, and at no path without it", async () => {
    const ingress = {
      hostname: "dashboards.example.com",
      tls: { issuer: "letsencrypt" },
      basicAuth: { admin: { secure: "unset" } },
    };
    shop.edit({ "monitoring/dashboards/ingress": ingress });
    await shop.commit();
    await shop.shown(
      `echo ${password} | npx quorum secret set monitoring.dashboards.ingress.basicAuth.admin --stage\nnpx quorum up`,
    );
    const url = new URL((await shop.typed("npx quorum output urls.dashboards")).trim());
    const get = (path: string, login: string) => shop.curl(`--location ${login} '${new URL(path, url).href}'`);
    await expect.poll(() => get(url.pathname, `-u admin:${password}`), patiently).toContain("<html");
    expect(await get(query, `-u admin:${password}`)).toContain('"__name__":"up"');
    for (const path of [url.pathname, query, "/dashboards/data/", "/metrics", "/select/logsql/query?query=*"])
      for (const login of ["", "-u admin:wrong"]) await expect(get(path, login), path).rejects.toThrow("401");
    // A new clone needs no password, as the cluster has its hash.
    expect(await (await shop.quickClone()).shown("npx quorum up")).toContain("nothing to change");
  });
}
