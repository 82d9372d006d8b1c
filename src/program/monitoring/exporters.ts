import { BlackboxExporter, DatabaseExporter } from "../../../components/monitoring/exporters.ts";
import type { ServerPod } from "../../../components/platform/database-pods.ts";
import type { Workload } from "../../../components/workload/workload.ts";
import { blackboxExporter, noExporters, partPriorityClass, type WatchedDatabase } from "../../plan/catalog/index.ts";
import { listOf } from "../../plan/util/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { priorityPlatform } from "../../plan/platform/index.ts";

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
        selfLocations: Object.fromEntries(
          sites.flatMap(({ service, requests }) =>
            requests.flatMap(({ selfLocation }) => (selfLocation === undefined ? [] : [[service, selfLocation]])),
          ),
        ),
        priorityClassName: partPriorityClass(priorityPlatform(config)),
      },
      { provider },
    );
  for (const database of databases) {
    const { podSpec, fileHashes } = workloads.get(database.service) as Workload;
    new DatabaseExporter(
      database.pods.app,
      {
        database: withServerPassword(database, podSpec as ServerPod),
        namespace: platform.withSecrets(database.pods.place),
        image: images.thirdParty(database.image),
        server: podSpec as ServerPod,
        hashes: fileHashes,
      },
      { provider },
    );
  }
}

/** The password among the arguments of Redis as its pod has it, where a secret one is a reference to a variable. */
function withServerPassword(database: WatchedDatabase, { containers }: ServerPod): WatchedDatabase {
  const main = containers.find(({ name }) => name === database.service);
  const words = [...listOf(main?.command), ...listOf(main?.args)];
  const password = words.findLast((_, index) => words[index - 1] === "--requirepass");
  return typeof password === "string" ? { ...database, env: { ...database.env, REDIS_PASSWORD: password } } : database;
}
