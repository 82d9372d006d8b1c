import { expect, test } from "vitest";
import { previewShop } from "../support/shop-stack.ts";

/*
 * A one-off job runs again if the name of its Job changes. These are the names of release 0.2.1, so an upgrade repeats none.
 */

const image = "registry.example.com/api:1.0.0";
const migrate = { image, command: ["migrate"] };
const api = { image, port: 8000, env: { MODE: "live" } };

async function nameOf(job: object, edition = 3): Promise<string | undefined> {
  const { objects } = await previewShop({
    edition,
    services: { api },
    jobs: { once: job },
    monitoring: { prometheus: { enabled: false } },
  });
  return objects.find(({ object }) => object.kind === "Job")?.object.metadata.name;
}

test.each([
  ["a command", migrate, "once-b0aa1251be"],
  ["a migration", { like: "api", command: ["migrate"], before: ["api"] }, "once-ef3c4ec110"],
  ["a call", { call: "api/seed" }, "once-e24ea2ad1a"],
  [
    "files and fields",
    { ...migrate, config: { "a.conf": "1" }, env: { A: "b" }, pod: { hostname: "a" } },
    "once-17fb2a6ebb",
  ],
])("%s keeps its name", async (_title, job, name) => {
  expect(await nameOf(job)).toBe(name);
});

test("the memory and the deadline that edition 4 gives a migration do not change its name", async () => {
  expect(await nameOf({ like: "api", command: ["migrate"], before: ["api"] }, 4)).toBe("once-ef3c4ec110");
});

test("the settings that only repeat a failed job, and edition 4, do not change its name", async () => {
  const settings = {
    access: { configmaps: ["get"] },
    placement: { nodeSelector: { disk: "ssd" } },
    serviceAccount: { annotations: { role: "a" } },
    annotations: { team: "a" },
    labels: { team: "a" },
    calls: ["api"],
    activeDeadlineSeconds: 900,
    backoffLimit: 1,
  };
  expect(await nameOf({ ...migrate, ...settings }, 4)).toBe("once-b0aa1251be");
});
