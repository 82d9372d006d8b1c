import { parseConfig } from "../../../src/config/parse.ts";
import type { ManifestSource } from "../../../src/plan/calls/index.ts";
import { planConnections } from "../../../src/plan/connections/index.ts";
import type { ChartObject } from "../../../src/plan/objects/index.ts";
import { planServiceMap } from "../../../src/plan/service-map/index.ts";

/** A stack on an existing cluster with these sections, and its map. */
export function mappedStack(sections: Record<string, unknown>, additions: Record<string, ManifestSource> = {}) {
  const manifests = Object.fromEntries(Object.keys(additions).map((name) => [name, { files: [`${name}.yaml`] }]));
  const base = {
    edition: 5,
    controlPlane: { mode: "existing", context: "any" },
    images: { digests: "allowed" },
    monitoring: { alertmanager: { unattended: true } },
  };
  const config = { ...parseConfig({ ...base, manifests, ...sections }), additions };
  return { config, map: planServiceMap(config, planConnections(config).connections) };
}

/** An entry of `quorum:manifests`, as it is once its files are read. */
export function manifestOf(name: string, rest: ChartObject[], more: Partial<ManifestSource> = {}): ManifestSource {
  const objects = { first: [], rest } as unknown as ManifestSource["objects"];
  return { key: `quorum:manifests.${name}`, namespace: "apps", calls: [], outbound: [], objects, ...more };
}

export const postgresCluster = (name: string, instances: number): ChartObject => ({
  apiVersion: "postgresql.cnpg.io/v1",
  kind: "Cluster",
  metadata: { name, namespace: "apps" },
  spec: { instances },
});
