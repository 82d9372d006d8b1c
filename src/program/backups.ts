import * as pulumi from "@pulumi/pulumi";
import { VolumeBackup } from "../../components/platform/volume-backup.ts";
import type { Workload } from "../../components/workload/workload.ts";
import { backedUpSecrets, scratchClassOf, secretStoreName, type VolumeBackupPlan } from "../plan/platform/index.ts";
import { backupNotes, stackBackups } from "../plan/workloads/index.ts";
import type { StackContext } from "./context.ts";
import type { Platform } from "./platform.ts";

/** Creates the backups of each namespace, as a claim can only be mounted in its own. */
export function createBackups(
  { config, provider, images, stack }: StackContext,
  platform: Platform,
  workloads: ReadonlyMap<string, Workload>,
): void {
  const { backup: settings } = config;
  if (settings === undefined) return;
  const { warnings, hints } = backupNotes(config);
  for (const warning of warnings) void pulumi.log.warn(warning);
  for (const hint of hints) void pulumi.log.info(hint);
  const byNamespace = Map.groupBy(
    stackBackups(config),
    ({ namespace, place }) => namespace ?? config.namespaces[place],
  );
  for (const backups of byNamespace.values()) {
    const [{ place, namespace }] = backups as [VolumeBackupPlan];
    const suffix = namespace === undefined ? (place === "apps" ? "" : `-${place}`) : `-in-${namespace}`;
    const servers = [...workloads].filter(([name]) => backups.some(({ service, dump }) => dump && service === name));
    new VolumeBackup(
      `volume-backup${suffix}`,
      {
        ...settings,
        namespace: namespace === undefined ? platform.withSecrets(place) : (platform.added?.[namespace] ?? namespace),
        image: images.thirdParty("restic"),
        // Claims of different namespaces can have the same name, but must not share a repository.
        stack: namespace === undefined ? stack : `${stack}.${namespace}`,
        backups,
        storageClassName: platform.storageClassName,
        servers: Object.fromEntries(servers.map(([name, { podSpec }]) => [name, podSpec])),
        generatedSecrets: namespace === undefined ? backedUpSecrets(config.security.generatedSecrets) : [],
        secretStore: namespace === undefined ? secretStoreName(stack) : undefined,
        drill: {
          ...settings.drill,
          className: settings.drill.className ?? scratchClassOf(config),
          // Autopilot demands half a core of each pod with anti-affinity, and gives each volume a disk of its own.
          mayOverlap: config.cluster?.platform === "gke-autopilot",
        },
      },
      { provider },
    );
  }
}
