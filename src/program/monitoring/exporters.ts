import { BlackboxExporter, DatabaseExporter } from "../../../components/monitoring/exporters.ts";
import type { ServerPod } from "../../../components/platform/database-pods.ts";
import type { Workload } from "../../../components/workload/workload.ts";
import { blackboxExporter, noExporters, partPriorityClass } from "../../plan/catalog/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

/** Creates the exporters that watch sites and databases. */
export function createServiceExporters(
  { config, provider, images }: StackContext,
  platform: Platform,
  workloads: ReadonlyMap<string, Workload>,
): void {
  const { sites, databases } = config.exporters ?? noExporters;
  if (sites.length > 0)
    new BlackboxExporter(
      "blackbox-exporter",
      {
        namespace: platform.nameOf("monitoring"),
        image: images.thirdParty(blackboxExporter.image),
        priorityClassName: partPriorityClass(config.platform),
      },
      { provider },
    );
  for (const database of databases) {
    const { podSpec, fileHashes } = workloads.get(database.service) as Workload;
    new DatabaseExporter(
      database.pods.app,
      {
        database,
        namespace: platform.withSecrets(database.pods.place),
        image: images.thirdParty(database.image),
        server: podSpec as ServerPod,
        hashes: fileHashes,
      },
      { provider },
    );
  }
}
