import { existsSync } from "node:fs";
import { expect, it } from "vitest";
import { merge } from "../../../src/plan/objects/merge.ts";
import { runProcess } from "../../../src/system/process.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { isMissing } from "../../support/missing-program.ts";

const built = binaryPath("kubernetes", "kubectl");
const kubectl = existsSync(built) ? built : "kubectl";

const ours = {
  terminationGracePeriodSeconds: 30,
  nodeSelector: { disk: "ssd" },
  tolerations: [{ key: "a" }],
  containers: [
    {
      name: "web",
      image: "web:1",
      command: ["a"],
      env: [
        { name: "A", value: "1" },
        { name: "B", value: "2" },
      ],
      ports: [{ name: "main", containerPort: 80, protocol: "TCP" }],
      livenessProbe: { httpGet: { path: "/", port: 80 }, periodSeconds: 5 },
      resources: { limits: { memory: "64Mi" } },
      volumeMounts: [{ name: "tmp", mountPath: "/tmp" }],
    },
  ],
  volumes: [{ name: "tmp", emptyDir: { sizeLimit: "1Gi" } }],
};
const web = (changes: object) => ({ containers: [{ name: "web", ...changes }] });

/**
 * quorum's merge differs where kubectl's result would be rejected by the API server; `merge.test.ts` has those cases.
 */
it.skipIf(isMissing(kubectl)).each([
  [
    "fields of the pod",
    { terminationGracePeriodSeconds: 60, nodeSelector: { zone: "a", disk: null }, hostNetwork: true },
  ],
  ["a list that is replaced", { tolerations: [{ key: "b" }], ...web({ command: ["b", "c"] }) }],
  [
    "variables",
    web({
      env: [
        { name: "B", $patch: "delete" },
        { name: "A", value: "3" },
      ],
    }),
  ],
  [
    "ports, mounts and limits",
    web({
      ports: [{ containerPort: 80, name: "http" }],
      volumeMounts: [{ mountPath: "/tmp", readOnly: true }],
      resources: { limits: { cpu: "1" } },
    }),
  ],
  ["a probe that is removed", web({ livenessProbe: null })],
  ["a probe that is changed", web({ livenessProbe: { httpGet: { path: "/up" }, periodSeconds: 9 } })],
  ["a mapping that is replaced", web({ livenessProbe: { $patch: "replace", exec: { command: ["true"] } } })],
  ["a list that is replaced by a directive", web({ env: [{ $patch: "replace" }, { name: "C", value: "4" }] })],
  ["a volume of the same kind", { volumes: [{ name: "tmp", emptyDir: { medium: "Memory" } }] }],
])("matches kubectl's result for %s", async (_, change) => {
  const object = (spec: object) => ({ apiVersion: "v1", kind: "Pod", metadata: { name: "web" }, spec });
  const args = [
    "patch",
    "--local",
    "--type=strategic",
    "-o",
    "json",
    "-f",
    "-",
    "-p",
    JSON.stringify({ spec: change }),
  ];
  const { stdout, stderr } = await runProcess(kubectl, args, {
    input: JSON.stringify(object(ours)),
    env: { KUBECONFIG: "/dev/null" },
  });
  expect(stdout, stderr).toContain('"spec"');
  const { spec } = JSON.parse(stdout) as { spec: object };
  expect(merge(ours, change, "core.v1.PodSpec")).toEqual(withoutDefaults(spec));
});

/** kubectl writes empty mappings for the types that it knows. */
function withoutDefaults(spec: object): unknown {
  const text = JSON.stringify(spec, (key, value: unknown) =>
    key === "resources" && JSON.stringify(value) === "{}" ? undefined : value,
  );
  return JSON.parse(text);
}
