import { expect } from "vitest";
import type { Step } from "../journey/journey.ts";
import { patiently, type Story } from "./story.ts";

const rules = `groups:
  - name: blog
    rules:
      - alert: BlogHasOnePod
        expr: sum(kube_deployment_spec_replicas{deployment="web"}) == 1
        labels: { severity: warning }
`;

/** The blog uses the shop's metrics, logs and dashboards, and has its own receiver. */
export function monitoringSteps(step: Step, { fixture: { internet, shop }, blog }: Story): void {
  const namespace = (): string => /\bapps: ([\w-]+)/.exec(blog.read("Pulumi.prod.yaml"))?.[1] ?? "";
  const received = (path: string): string =>
    internet.notifications.filter((text) => text.startsWith(`${path} `)).join("\n");

  step("the blog gets a receiver and a rule of its own", async () => {
    blog.write({ "rules.yaml": rules });
    blog.edit({
      "monitoring/prometheus": { rules: ["rules.yaml"], customRules: { SiteDown: { for: "15s" } } },
      "monitoring/alertmanager": {
        groupWaitSeconds: 5,
        receivers: { author: { webhook: { url: { secure: "unset" } } } },
      },
    });
    await blog.commit();
    await blog.typed(`echo http://hooks.example.com/blog | npx quorum secret set monitoring.alertmanager.receivers.author.webhook.url --stage
npx quorum up`);
    await blog.typed("npx quorum alert test author");
    expect(received("/blog")).toMatch(/test/i);
    await expect.poll(() => received("/blog"), patiently).toContain("BlogHasOnePod");
  });

  step("the blog has its figures in `status` and in the shop's dashboards", async () => {
    await expect
      .poll(() => shop.query(`site:proven:bool{namespace="${namespace()}", check="service"}`), patiently)
      .toContain("=> 1");
    expect(await blog.typed("npx quorum status web --json")).toContain("peakMemoryMiB");
    const page = await blog.typed(`node_modules/.bin/quorum open dashboards --port 18080 >/dev/null &
trap "kill -INT $!" EXIT
curl -sSL --retry 30 --retry-delay 1 --retry-connrefused http://127.0.0.1:18080/`);
    expect(page).toContain("<html");
  });

  step("the blog's outage reaches the blog's receiver, and not the shop's", async () => {
    const select = (outage: string | null): Promise<string> =>
      shop.kubectl(
        `patch service web -n ${namespace()} --type merge -p '${JSON.stringify({ spec: { selector: { outage } } })}'`,
      );
    await select("true");
    try {
      await expect.poll(() => received("/blog"), patiently).toContain("SiteDown");
      expect(JSON.stringify(await blog.status())).toContain("SiteDown");
      await expect
        .poll(() => shop.query('ALERTS{alertstate="firing", quorum_tenant!=""}'), patiently)
        .toContain("SiteDown");
      expect(JSON.stringify(await shop.status())).not.toContain("SiteDown");
      // This includes the alerts that are still pending.
      expect(await shop.query('ALERTS{quorum_tenant=""}')).not.toContain(namespace());
      expect(received("/slack")).not.toContain("blog");
      expect(received("/blog")).not.toMatch(/"namespace":"(apps|monitoring|kube-system)"|"alertname":"(Node|Etcd)/);
    } finally {
      await select(null);
    }
  });

  step("`logs --since` has the lines of the blog's deleted pod, and none of the shop", async () => {
    const pod = (await shop.kubectl(`get pod -n ${namespace()} -l app=web -o name`)).trim();
    await shop.kubectl(`delete ${pod} -n ${namespace()}`);
    await shop.kubectl(`rollout status deployment/web -n ${namespace()}`);
    const lines = await blog.typed("npx quorum logs web --since 1d");
    expect(lines).toMatch(new RegExp(`web-${pod.slice(-5)}.*the blog is open`));
    expect(lines).not.toContain("the shop is open");
  });
}
