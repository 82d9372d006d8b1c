import { expect, it } from "vitest";
import { withLikes } from "../../src/import/stack/like.ts";

const env = { A: "1", B: "2", C: "3", D: "4" };
const web = { image: "x/shop:1", port: 80, env, secrets: { env: { KEY: { secure: "unset" } } }, calls: ["db"] };
const of = (name: string) => ({ [`${name}.secrets.env.KEY`]: "letters" });

it("a worker refers to the service that has its configuration", () => {
  const worker = { image: web.image, args: ["work"], env: { ...env, D: "5" }, secrets: web.secrets, calls: web.calls };
  const { sections, secrets } = withLikes({
    sections: { services: { web, worker }, jobs: { migrate: { ...worker, args: ["migrate"], backoffLimit: 6 } } },
    secrets: { ...of("services.web"), ...of("services.worker"), ...of("jobs.migrate") },
  });
  expect(sections).toEqual({
    services: { web, worker: { like: "web", args: ["work"], env: { D: "5" } } },
    jobs: { migrate: { like: "web", args: ["migrate"], backoffLimit: 6, env: { D: "5" } } },
  });
  expect(secrets).toEqual(of("services.web"));
});

it.each([
  ["another image", { image: "x/shop:2" }],
  ["fewer variables", { env: { A: "1", B: "2", C: "3" } }],
  ["no calls", { calls: undefined }],
])("a service with %s has its own configuration", (_, different) => {
  const other = Object.fromEntries(Object.entries({ ...web, ...different }).filter(([, value]) => value !== undefined));
  const stack = { sections: { services: { web, other } }, secrets: { ...of("services.web"), ...of("services.other") } };
  expect(withLikes(stack)).toEqual(stack);
});

it("a secret with another value is not inherited", () => {
  const stack = {
    sections: { services: { web, other: web } },
    secrets: { ...of("services.web"), "services.other.secrets.env.KEY": "others" },
  };
  expect(withLikes(stack)).toEqual(stack);
});

it("a few shared variables are repeated instead of inherited", () => {
  const small = { image: "x/shop:1", env: { A: "1" } };
  const stack = { sections: { services: { a: small, b: small } }, secrets: {} };
  expect(withLikes(stack)).toEqual(stack);
});
