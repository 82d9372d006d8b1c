import { objectsOf, runProgram } from "../support/run-program.ts";
import type { Sections } from "../support/stack-sections.ts";

export const prometheus = { namespace: "observe", name: "main", labels: { release: "kps" } };
const service = { image: "example.com/shop:1", port: 8000 };

export function sections(monitoring: object, name = "shop"): Sections {
  return {
    controlPlane: { mode: "existing", context: "mine" },
    platform: "shared" as never,
    images: { registry: "localhost:5000", digests: "allowed" },
    namespaces: { apps: name, monitoring: `${name}-monitoring` },
    services: { web: { ...service, scrape: { path: "/prometheus", port: 9000 } }, mail: { ...service, page: false } },
    monitoring: { prometheus: { enabled: false }, ...monitoring },
  };
}

/** The objects of a stack by kind and name, each with all of its fields. */
export async function objects(monitoring: object, name?: string) {
  const all = objectsOf(await runProgram(sections(monitoring, name)));
  return Object.fromEntries(all.map((one) => [`${one.kind}/${one.metadata.name}`, one as Record<string, unknown>]));
}
