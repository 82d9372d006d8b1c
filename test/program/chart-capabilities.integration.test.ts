import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { stackLabel } from "../../components/platform/managed-labels.ts";
import { withFittedEntries } from "../../src/import/manifests/cluster-objects.ts";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { parseConfig } from "../../src/config/parse.ts";
import { readRecord, recordText } from "../../src/config/record-file.ts";
import { readCluster } from "../../src/program/cluster/read-cluster.ts";
import type { ReadApiPath } from "../../src/program/cluster/scrape-targets.ts";
import { readManifestSources } from "../../src/program/read-manifests.ts";
import { helm } from "../support/helm.ts";
import { isMissing } from "../support/missing-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

function stackWith(data: string) {
  const chart = temporaryDirectory();
  mkdirSync(join(chart, "templates"));
  writeFileSync(join(chart, "Chart.yaml"), "{ apiVersion: v2, name: shop, version: 1.0.0 }");
  writeFileSync(
    join(chart, "templates/a.yaml"),
    `apiVersion: v1\nkind: ConfigMap\nmetadata: { name: a }\ndata:\n  a: ${data}\n`,
  );
  return withCluster({ charts: { shop: { chart } } }, { context: "test", registry: "localhost:5001" });
}

describe.skipIf(isMissing(helm))("a chart", () => {
  it("sees the recorded API versions, but not those that the stack has added", async () => {
    const groups = ["other.example", "own.example"].map((name) => ({
      name,
      versions: [{ groupVersion: `${name}/v1` }],
    }));
    const definition = { metadata: { labels: { [stackLabel]: "shop" } }, spec: { group: "own.example" } };
    const answerAt = (path: string) =>
      path === "/apis" ? { groups } : path.includes("customresourcedefinitions?") ? { items: [definition] } : undefined;
    const read = ((path: string) => Promise.resolve(answerAt(path))) as ReadApiPath;
    const monitored = { own: [], serviceMonitors: [], ownExporters: [] };
    const { record } = await readCluster(read, "shop", monitored, { warn: () => undefined });
    const file = join(temporaryDirectory(), "cluster.shop.yaml");
    writeFileSync(file, recordText(record, "shop"));
    const checks = ["apiregistration.k8s.io", "other.example", "own.example"].map(
      (name) => `{{ .Capabilities.APIVersions.Has "${name}/v1" }}`,
    );
    const { additions } = await readManifestSources({
      ...parseConfig(stackWith(checks.join(" "))),
      cluster: readRecord(file),
    });
    expect(JSON.stringify(additions)).toContain('"true true false"');
  });

  it("that requires a value gets a stack, and the key is named", async () => {
    const { sections, notes } = await withFittedEntries(stackWith('{{ required "host is required" .Values.host }}'));
    expect(sections["charts"]).toMatchObject({ shop: { values: {} } });
    expect(notes).toEqual([expect.stringMatching(/host is required; set what it needs in quorum:charts.shop.values/)]);
  });
});
