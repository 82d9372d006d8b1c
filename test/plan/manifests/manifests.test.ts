import { describe, expect, it } from "vitest";
import { readManifests } from "../../../src/plan/manifests/manifests.ts";

const key = "quorum:manifests.own";
const read = (text: string) => readManifests(key, [{ path: "k8s/own.yaml", text }], "apps");
const texts = (text: string) => read(text).problems.map((problem) => problem.text);
const secret = "apiVersion: v1\nkind: Secret\nmetadata: { name: one }\nstringData:\n";

describe("manifests", () => {
  it("are namespaced objects without server-set fields", () => {
    const lastApplied = "kubectl.kubernetes.io/last-applied-configuration";
    const { plan, problems } = read(`
apiVersion: v1
kind: ConfigMap
metadata:
  name: one
  uid: "1"
  creationTimestamp: "2026-01-01T00:00:00Z"
  annotations: { ${lastApplied}: "{}" }
data: { a: b }
---
# nothing
---
apiVersion: v1
kind: Namespace
metadata: { name: own }
---
apiVersion: v1
kind: List
items: [{ apiVersion: v1, kind: ConfigMap, metadata: { name: two, namespace: own } }]
`);
    expect(problems).toEqual([]);
    expect(plan).toEqual({
      first: [{ apiVersion: "v1", kind: "Namespace", metadata: { name: "own" } }],
      rest: [
        { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "one", namespace: "apps" }, data: { a: "b" } },
        { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "two", namespace: "own" } },
      ],
    });
  });

  it.each([
    [
      "a non-breaking space",
      `kind:\u00a0Secret\n${secret}`,
      [
        "contains k8s/own.yaml, which is not valid YAML from line 1 on; this is a special space character, as in text copied from a web page; retype it",
      ],
    ],
    [
      "invalid YAML",
      `${secret}  password: "hush\n`,
      ["contains k8s/own.yaml, which is not valid YAML from line 6 on; correct it"],
    ],
    [
      "invalid YAML with a part of the secret",
      `${secret}  password: *hush\n`,
      ["contains k8s/own.yaml, which is not valid YAML from line 1 on; correct it"],
    ],
    [
      "a chart's template",
      "apiVersion: v1\nkind: ConfigMap\nmetadata: { name: {{ .Release.Name }} }\n",
      [
        "contains k8s/own.yaml, but the document at line 1 is not a Kubernetes object, which needs apiVersion, kind and metadata.name; add charts to quorum:charts",
      ],
    ],
    [
      "values of a chart",
      "---\nreplicas: 2\npassword: hush\n",
      [
        "contains k8s/own.yaml, but the document at line 2 is not a Kubernetes object, which needs apiVersion, kind and metadata.name; remove it",
      ],
    ],
    [
      "one object twice",
      `${secret}  a: b\n---\n${secret}  a: c\n`,
      ["has duplicates of Secret apps/one; remove one of each"],
    ],
  ])("are rejected with %s, without quoting their content", (_, text, expected) => {
    expect(texts(text)).toEqual(expected);
    expect(texts(text).join()).not.toContain("hush");
  });
});
