import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import type { ClusterRecordFile } from "../../../src/config/record-file.ts";
import { readCluster } from "../../../src/program/cluster/read-cluster.ts";
import { answerAt, answersOf, type Sheet } from "./answers.ts";

/** The part of a sheet that determines what a rule needs. */
export interface Platform extends Sheet {
  readonly dns: Exclude<Sheet["dns"], string> & { readonly asked: readonly string[]; readonly allowedBy: string };
  readonly storage: Sheet["storage"];
}

export const sheets = readdirSync(import.meta.dirname)
  .filter((file) => file.endsWith(".yaml"))
  .map((file) => parse(readFileSync(join(import.meta.dirname, file), "utf8")) as Platform);

/** The same small stack for every platform. */
export const stack = {
  controlPlane: { mode: "existing", context: "none" },
  images: { registry: "registry.example.com", digests: "allowed" },
  monitoring: { alertmanager: { unattended: true } },
  services: {
    web: {
      image: "nginx:1.29",
      port: 8080,
      calls: ["db"],
      expose: { port: 80 },
      ingress: { hostname: "shop.example.com" },
      autoscale: { minReplicas: 2, maxReplicas: 6 },
    },
    db: { image: "postgres:18", port: 5432, volumes: { data: { mountPath: "/var/lib/postgresql", storageGiB: 10 } } },
  },
};

export function sheetOf(name: string): Platform {
  const sheet = sheets.find(({ platform }) => platform === name);
  if (sheet === undefined) throw new Error(`there is no sheet ${name}`);
  return sheet;
}

/** @param more responses by path, which override those of the sheet */
export async function recordOf(
  sheet: Platform,
  more: Readonly<Record<string, object>> = {},
): Promise<ClusterRecordFile> {
  const answers = { ...answersOf(sheet), ...more };
  const read = <Value>(path: string) => Promise.resolve(answerAt(answers, path) as Value | undefined);
  const namespaces = { own: ["apps", "monitoring"], serviceMonitors: [], ownExporters: [] };
  return (await readCluster(read, "test", namespaces, { owner: "shop-1", warn: () => undefined })).record;
}
