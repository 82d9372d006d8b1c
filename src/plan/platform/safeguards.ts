import { type ManifestSources, objectsOf, podsOf } from "../calls/index.ts";
import type { ClusterRecord } from "../cluster/index.ts";
import type { PodChanges } from "../objects/index.ts";
import { list } from "../util/index.ts";
import { planProbes } from "../services/index.ts";

/** Settings of a stack that decide whether its containers have probes. */
interface ProbeSources {
  readonly cluster?: ClusterRecord | undefined;
  readonly services: Readonly<Record<string, Parameters<typeof planProbes<string>>[0] & PodChanges>>;
  readonly additions?: ManifestSources | undefined;
  readonly storage: { readonly provisioner: string };
  readonly mesh: { readonly mode: string };
}

type Container = Readonly<Record<string, unknown>>;

const hasProbes = (container: Container) => "readinessProbe" in container && "livenessProbe" in container;

/**
 * Containers that the deployment safeguards of AKS Automatic reject. Warnings, as the record also takes other AKS clusters with Azure
 * Policy for Automatic ones.
 */
export function safeguardWarnings({ cluster, services, additions = {}, storage, mesh }: ProbeSources): string[] {
  if (cluster?.platform !== "aks-automatic") return [];
  const ofServices = Object.entries(services).flatMap(([name, service]) => {
    const key = `quorum:services.${name}`;
    const added = (service.pod?.["containers"] ?? []) as readonly Container[];
    const main = { ...planProbes(service), ...service.container, ...added.find((item) => item["name"] === name) };
    const others = added.filter((item) => item["name"] !== name);
    return [
      ...(hasProbes(main) ? [] : [`${key} (set probes.command and container.livenessProbe, or a port)`]),
      ...(others.every(hasProbes) ? [] : [`${key}.pod.containers`]),
    ];
  });
  const ofManifests = Object.values(additions).flatMap((source) =>
    objectsOf(source)
      .filter(({ kind }) => kind !== "Job" && kind !== "CronJob")
      .filter((object) => podsOf(object)?.spec?.containers?.every((container) => hasProbes({ ...container })) === false)
      .map(({ kind, metadata }) => `${source.key} (${kind} ${metadata.name})`),
  );
  const lacking = [
    ...ofServices,
    ...ofManifests,
    ...(storage.provisioner === "local-path" ? ["quorum:storage.provisioner (set it to existing)"] : []),
    ...(mesh.mode === "install" ? ["quorum:mesh.mode (use the Istio add-on of AKS, with mode existing)"] : []),
  ];
  if (lacking.length === 0) return [];
  return [
    `AKS Automatic requires a readinessProbe and a livenessProbe in every container, but some have none; add them, or exclude the namespace from the cluster's deployment safeguards: ${list(lacking)}`,
  ];
}
