import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { packageRoot } from "../../src/system/paths.ts";

const examples = ["README.md", "docs/apps/your-app.md"].flatMap((page) => {
  const text = readFileSync(join(packageRoot, page), "utf8");
  return [...text.matchAll(/```yaml\n(config:\n[^]*?)```/g)].map(([, example = ""]) => example);
});

it("there are examples", () => expect(examples.length).toBeGreaterThan(1));

it.each(examples.map((text, index) => [index + 1, text] as const))(
  "example %i is a valid stack file",
  async (_, text) => {
    const { config } = parse(text) as { config: Record<string, Record<string, unknown>> };
    const sections = Object.fromEntries(
      Object.entries(config).map(([key, value]) => [key.replace("quorum:", ""), value]),
    );
    const made = objectsOf(
      await runProgram({
        images: { registry: "registry.example.com", digests: "allowed" },
        monitoring: { prometheus: { enabled: false } },
        controlPlane: { mode: "existing", context: "my-cluster" },
        ...sections,
      }),
    ).map(({ kind, metadata }) => `${kind} ${metadata.name}`);
    const { services = {}, jobs = {} } = sections;
    const named = [
      ...Object.keys(services).map((name) => `Deployment ${name}`),
      ...Object.keys(jobs).map((name) => `CronJob ${name}`),
    ];
    expect(made).toEqual(expect.arrayContaining(named));
  },
);
