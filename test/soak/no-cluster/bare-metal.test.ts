import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { merge } from "../../../src/plan/objects/index.ts";
import { succeed } from "../../e2e/support/quorum.ts";
import { noMonitoring } from "../support/small-sections.ts";
import { nameOf, podOf, readRender } from "../../program/conformance/rendered.ts";
import { metallbChart } from "../../../src/plan/enums/index.ts";
import { type LoneApiServer, startApiServer } from "../support/lone-api-server.ts";
import { blocksIn } from "../../support/code-blocks.ts";

/** A directory with the charts as `helm pull` names them, or `online` for their repositories. No package registry has them. */
const charts = process.env["QUORUM_TEST_CHARTS"];

interface Example {
  readonly "quorum:loadBalancer"?: object;
  readonly "quorum:charts"?: Readonly<Record<string, { readonly chart: string; readonly version: string }>>;
}

const examples = blocksIn("docs/clusters/bare-metal.md", "yaml").map((text) => parse(text) as Example);

const stack = {
  "quorum:edition": 2,
  "quorum:images": { registry: "registry.example.com" },
  "quorum:services": {},
  "quorum:monitoring": noMonitoring,
  "quorum:controlPlane": {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "metal",
    ssh: { agent: true },
    balancer: { kind: "haproxy", address: "192.0.2.10" },
    hosts: { a: { address: "192.0.2.11" }, b: { address: "192.0.2.12" }, c: { address: "192.0.2.13" } },
  },
};

/** Settings that replace the repositories of an example's charts. */
function localCharts(example: Example): object {
  if (charts === "online") return {};
  const file = (name: string, version: string) => join(charts ?? "", `${name}-${version}.tgz`);
  const entries = Object.entries(example["quorum:charts"] ?? {}).map(([name, { chart, version }]): [string, object] => [
    name,
    { chart: file(chart, version), repository: null },
  ]);
  return {
    "quorum:charts": Object.fromEntries(entries),
    ...(example["quorum:loadBalancer"] && {
      "quorum:loadBalancer": { chart: file(metallbChart.name, metallbChart.version) },
    }),
  };
}

describe.skipIf(charts === undefined)(
  "the examples of docs/clusters/bare-metal.md, with the charts in QUORUM_TEST_CHARTS",
  () => {
    const directory = mkdtempSync(join(tmpdir(), "bare-metal-"));
    let api: LoneApiServer;
    let objects: readonly KubeObject[];
    const flags = ["--stack", "metal", "--config-file", join(directory, "stack.yaml")];
    beforeAll(async () => {
      const config = examples.reduce<unknown>((all, one) => merge(merge(all, one), localCharts(one)), stack);
      writeFileSync(join(directory, "stack.yaml"), stringify({ config }));
      await succeed(["render", ...flags, "--out", join(directory, "out")]);
      objects = readRender(join(directory, "out"));
      api = await startApiServer(directory);
    });
    afterAll(async () => {
      await api.stop();
      rmSync(directory, { recursive: true });
    });
    const input = (items: readonly KubeObject[]) => JSON.stringify({ apiVersion: "v1", kind: "List", items });
    const apply = ["apply", "--server-side", "--force-conflicts", "--filename=-"];

    test("have the workloads of all three charts, and the pool of addresses", () => {
      expect(objects.map(nameOf)).toEqual(
        expect.arrayContaining([
          "DaemonSet/metallb-system/metallb-speaker",
          "IPAddressPool/metallb-system/quorum",
          "L2Advertisement/metallb-system/quorum",
          "DaemonSet/kube-system/cilium",
          "DaemonSet/longhorn-system/longhorn-manager",
        ]),
      );
    });

    test("are accepted by an API server with the stack's admission policies, each pod as a Pod too", async () => {
      const needed = /^(Namespace|CustomResourceDefinition|ServiceAccount|PriorityClass|ValidatingAdmissionPolicy.*)$/;
      await api.kubectl(apply, input(objects.filter(({ kind }) => needed.test(kind))));
      // A controller would create them.
      const accounts = objects.flatMap(({ kind, metadata }) =>
        kind === "Namespace"
          ? [{ apiVersion: "v1", kind: "ServiceAccount", metadata: { name: "default", namespace: metadata.name } }]
          : [],
      );
      await api.kubectl(apply, input(accounts));
      await api.kubectl(["wait", "--for=condition=Established", "crd", "--all", "--timeout=120s"]);
      await api.kubectl([...apply, "--dry-run=server"], input(objects));
      const pods = objects.flatMap((object) => podOf(object) ?? []);
      const created = await api.kubectl(["create", "--dry-run=server", "--filename=-"], input(pods));
      expect(created.trim().split("\n")).toHaveLength(pods.length);
      console.log(`accepted: ${objects.length} objects, ${pods.length} pods`);
    });

    test("pass the policy check", async () => {
      await succeed(["policy", ...flags]);
    });
  },
);
