import { expect } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import type { Step } from "../journey/journey.ts";
import { patiently } from "../one-server/story.ts";
import { presented, type Story, visit } from "./story.ts";

const up = "npx quorum up";
const [leaving, ...staying] = ["a.example.net", "b.example.net", "c.example.net"] as const;

/** What `cmctl renew` writes. */
const renewal = JSON.stringify([
  {
    op: "add",
    path: "/status/conditions/-",
    value: { type: "Issuing", status: "True", reason: "ManuallyTriggered", message: "renewed by the test" },
  },
]);

/** The defaults of edition 6: compression, and a certificate for each hostname. */
export function customerSteps(step: Step, story: Story): void {
  const { fixture, server } = story;
  const { shop, internet } = fixture;
  const pointAt = (customers: readonly string[]): void =>
    internet.setRecords(
      Object.fromEntries(
        ["shop.example.com", "admin.example.com", ...customers].map((name) => [name, [server.address]]),
      ),
    );
  const serialOf = async (name: string): Promise<string> => (await presented(story, name)).serialNumber;
  const download = (path: string): Promise<string> =>
    shop.curl(
      `--compressed -o ../body -w '%header{content-encoding} %{size_download}' https://shop.example.com${path}`,
    );

  step(
    "the move to edition 6 keeps the certificate, a script arrives compressed, and events still stream",
    async () => {
      const [before, plain] = [await serialOf("shop.example.com"), await download("/app.js")];
      expect(plain).toBe(" 100000");
      shop.edit({ edition: 6 });
      await shop.commit();
      await shop.shown(up);
      expect(await serialOf("shop.example.com")).toBe(before);
      expect(await shop.kubectl("get certificates -n apps -o name")).toMatch(/^\S+\/web.tls.shop.example.com\n$/);
      await expect.poll(() => download("/app.js"), patiently).toMatch(/^gzip \d{3}$/);
      expect(shop.read("../body")).toHaveLength(100_000);
      // The stream never ends, so curl prints only what has arrived by its timeout.
      expect(await shop.curl("--compressed -N --max-time 2 https://shop.example.com/events || true")).toBe(
        "data: first\n\n",
      );
    },
  );

  step("hostnames that are added before the shop's interrupt no other, although one has no record", async () => {
    pointAt([leaving, ...staying]);
    shop.edit({ "services/web/ingress/hostname": [leaving, "new.example.net", ...staying, "shop.example.com"] });
    await shop.commit();
    expect(await shop.shown(up)).toContain("new.example.net has no address");
    for (const name of [leaving, ...staying]) {
      expect(await visit(story, name)).toBe("first");
      expect((await presented(story, name)).subjectAltName).toBe(`DNS:${name}`);
    }
  });

  step("of three customers' domains one loses its record, and the other two are renewed", async () => {
    pointAt(staying);
    const before = new Map<string, string>();
    for (const name of [leaving, ...staying]) before.set(name, await serialOf(name));
    // Pebble would otherwise reuse the validations of the first orders.
    await shop.kubectl("delete secret letsencrypt-account -n cert-manager");
    await shop.kubectl("rollout restart deployment/cert-manager -n cert-manager");
    await shop.kubectl("rollout status deployment/cert-manager -n cert-manager --timeout=120s");
    await expect
      .poll(() => shop.kubectl("get secret letsencrypt-account -n cert-manager"), patiently)
      .toContain("Opaque");
    for (const name of before.keys())
      await shop.kubectl(
        `patch certificate web.tls.${name} -n apps --subresource status --type json -p ${shellQuote(renewal)}`,
      );
    for (const name of staying) {
      await expect.poll(() => serialOf(name), patiently).not.toBe(before.get(name));
      expect(await visit(story, name)).toBe("first");
    }
    expect(await shop.kubectl("get challenges -n apps")).toContain(leaving);
    expect(await serialOf(leaving)).toBe(before.get(leaving));
    shop.edit({ "services/web/ingress/hostname": "shop.example.com" });
    await shop.commit();
  });
}
