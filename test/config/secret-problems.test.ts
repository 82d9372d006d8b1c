import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import type { InputError, Problem } from "../../src/plan/util/index.ts";

const password = "hunter2-of-the-shop";
const db = { image: "redis:8", secrets: { env: { PASSWORD: password } } };
const dbPassword = ["services", "db", "secrets", "env", "PASSWORD"];

function problemsOf(services: object, encrypted: string[][] | undefined): readonly Problem[] {
  const raw = {
    platform: "shared",
    controlPlane: { mode: "existing", context: "none" },
    images: { registry: "localhost:5000", digests: "allowed" },
    services: { db, ...services },
  };
  try {
    parseConfig(raw, { secretSections: ["services"], encrypted });
  } catch (error) {
    return (error as InputError).problems;
  }
  throw new Error("the stack is valid");
}

const image = "nginx:1.29";

describe("beside a secret", () => {
  it("a plain value is shown, and the problem has its parts", () => {
    expect(problemsOf({ web: { image, replicas: "2" } }, [dbPassword])).toMatchObject([
      {
        key: "quorum:services.web.replicas",
        value: '"2"',
        rule: expect.stringMatching(/^it must be an integer from/),
        fix: "remove its quotes",
      },
    ]);
  });

  it("a check of several keys shows a plain value too, also in the service that has the secret", () => {
    const [problem] = problemsOf({ db: { ...db, calls: ["cart"] } }, [dbPassword]);
    expect(problem?.text).toMatch(/^is "cart", but /);
  });

  it("no value is shown if only the section of the secret is known", () => {
    for (const web of [{ replicas: "2" }, { calls: ["cart"] }])
      expect(problemsOf({ web: { image, ...web } }, undefined)[0]?.text).toMatch(/^is a value not shown here, but /);
  });
});

it.each([
  ["of the wrong type", { web: { image, replicas: password } }, ["web", "replicas"]],
  ["instead of arguments", { web: { image, args: [{}], command: `serve ${password}` } }, ["web", "command"]],
  ["in a list", { web: { image, calls: [password] } }, ["web", "calls", "0"]],
  ["instead of a list", { web: { image, calls: password } }, ["web", "calls"]],
  ["under an unknown key", { web: { image, replicaCount: password } }, ["web", "replicaCount"]],
  [
    "under Kubernetes' name of a key",
    { web: { image, serviceAccountName: `${password}!` } },
    ["web", "serviceAccountName"],
  ],
  [
    "that another service inherits",
    { web: { image, workingDir: password }, worker: { like: "web" } },
    ["web", "workingDir"],
  ],
])("an encrypted value %s is in no problem", (_title, services, path) => {
  for (const encrypted of [[dbPassword, ["services", ...path]], undefined])
    expect(JSON.stringify(problemsOf(services, encrypted))).not.toContain(password);
});
