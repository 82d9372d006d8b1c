import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { parseDocument } from "yaml";
import { packageRoot } from "../../../src/system/paths.ts";
import { asTyped } from "../../e2e/support/quorum.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const quorum = (...args: string[]) => asTyped(args);

test("diff shows an edit of prod's file against an earlier render; --exit-code reports whether they differ", async () => {
  const directory = temporaryDirectory();
  const [base, edited] = [join(directory, "base"), join(directory, "Pulumi.prod.yaml")];
  expect((await quorum("render", "--stack", "prod", "--out", base)).code).toBe(0);
  const document = parseDocument(readFileSync(join(packageRoot, "Pulumi.prod.yaml"), "utf8"));
  const replicas = ["config", "quorum:services", "metricsdemo", "replicas"];
  const before = Number(document.getIn(replicas));
  document.setIn(replicas, before + 1);
  const storage = ["config", "quorum:monitoring", "prometheus", "storageGiB"];
  document.setIn(storage, Number(document.getIn(storage)) + 10);
  writeFileSync(edited, document.toString());
  const shown = await quorum("diff", "--stack", "prod", "--base-dir", base, "--config-file", edited, "--exit-code");
  expect(shown.stderr).not.toContain("defect");
  expect(shown.code).toBe(2);
  expect(shown.stdout).toContain("### Data loss (1)");
  expect(shown.stdout).toContain("± `StatefulSet monitoring/prometheus`: volumeClaimTemplates");
  expect(shown.stdout).toContain(
    `- ~ \`Deployment apps/metricsdemo\`\n  - \`spec.replicas: ${before} → ${before + 1}\``,
  );
  expect(shown.stdout).toContain("The control plane and build contexts are not compared");
  expect(shown.stdout).toContain("The values of secrets are not compared");
  const out = join(directory, "same.md");
  const same = await quorum("diff", "--stack", "prod", "--base-dir", base, "--exit-code", "--out", out);
  expect([same.code, same.stdout]).toEqual([0, ""]);
  expect(readFileSync(out, "utf8")).toContain("## Stack `prod`: no object changes");
  // A fork's render is compared as data.
  const head = await quorum("diff", "--stack", "prod", "--base-dir", base, "--head-dir", base, "--config-file", edited);
  expect(head.stdout).toContain("no object changes");
});
