import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { externalSecret } from "../../../src/plan/delivery/index.ts";
import { helm } from "../../support/helm.ts";
import { runProcess } from "../../../src/system/process.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { placeholders, secret } from "./sample-secret.ts";
import { isMissing } from "../../support/missing-program.ts";

// Templates of the External Secrets Operator are Go templates with Sprig functions, like Helm's.
it.skipIf(isMissing(helm))("an ExternalSecret results in the same Secret", async () => {
  const texts = {
    "config.yml": 'url: unset:monitoring.x.url\nother: "unset:monitoring.x.url2"\ntemplate: "{{ .Status }}"\n',
    repository: "s3:unset:monitoring.x.url/path",
    plain: "{{ no template }}",
  };
  const { spec } = externalSecret(secret(texts), placeholders, {
    store: "vault",
    storeKind: "SecretStore",
    key: "prod",
  }) as unknown as {
    spec: {
      target: { template: { data: Record<string, string> } };
      data: { secretKey: string; remoteRef: { key: string; property: string } }[];
    };
  };
  const values: Record<string, string> = { "monitoring.x.url": 'it\'s: "a" # b', "monitoring.x.url2": "second: #x" };
  const chart = temporaryDirectory();
  mkdirSync(join(chart, "templates"));
  writeFileSync(join(chart, "Chart.yaml"), "apiVersion: v2\nname: x\nversion: 1.0.0\n");
  writeFileSync(
    join(chart, "values.yaml"),
    JSON.stringify(
      Object.fromEntries(spec.data.map(({ secretKey, remoteRef }) => [secretKey, values[remoteRef.property]])),
    ),
  );
  const rendered: Record<string, string> = {};
  for (const [name, template] of Object.entries(spec.target.template.data)) {
    const body = `{{- define "one" }}${template}{{ end }}data: {{ include "one" .Values | b64enc }}\n`;
    writeFileSync(join(chart, "templates/one.yaml"), body);
    const { stdout, stderr } = await runProcess(helm, ["template", "x", chart]);
    const { data } = (parse(stdout) ?? {}) as { data?: string };
    expect(data, stderr).toBeDefined();
    rendered[name] = Buffer.from(data ?? "", "base64").toString();
  }
  expect(parse(rendered["config.yml"] ?? "")).toEqual({
    url: values["monitoring.x.url"],
    other: values["monitoring.x.url2"],
    template: "{{ .Status }}",
  });
  expect(rendered["repository"]).toBe(`s3:${values["monitoring.x.url"] ?? ""}/path`);
  expect(rendered["plain"]).toBe("{{ no template }}");
});
