import type { ComposeService } from "./app.ts";
import { defaultLimitMiB } from "./compose-limits.ts";
import type { App } from "./compose-service.ts";
import { publicImage } from "./images/builds.ts";
import { copiedStrings } from "./images/built-image.ts";
import { isForPrograms, portsOf } from "./images/image-ports.ts";
import { isOwnCode } from "./network/call-graph.ts";
import { withoutComments } from "./source-files.ts";

/** Reports the limits of a pod that built code may exceed, although nothing in its repository says so. Known web servers do not. */
export function reportLimits(service: ComposeService, resources: Readonly<Record<string, unknown>>, app: App): void {
  const { name, keys } = service;
  const { services, calls, storage, ports, users, files, report } = app;
  if (!isOwnCode(service, files) || portsOf(publicImage(keys, files)) !== undefined) return;
  if (resources["memoryLimitMiB"] === undefined)
    report(
      ["services", name],
      `unlike in Docker, the memory of {} is limited to ${defaultLimitMiB} MiB; for more: resources: { memoryLimitMiB: 4096 }`,
      name,
    );
  const hasVolumes = Object.keys(storage.get(name)?.volumes ?? {}).length > 0;
  const scripts = copiedStrings(service, files)
    .filter((text) => text.startsWith("#!"))
    .map(withoutComments);
  if (hasVolumes && users.get(name)?.user !== "root" && scripts.some((text) => /\b(chmod|chown|stat) /.test(text)))
    report(
      ["services", name, "volumes"],
      "unlike in Docker, root owns the top directory of a volume of {}; if its script checks or changes that: use a directory below it",
      name,
    );
  const hasStore = services.some(
    (item) => calls.get(name)?.has(item.name) === true && isForPrograms(publicImage(item.keys, files)),
  );
  if (ports.has(name) && !hasStore && !hasVolumes)
    report(
      ["services", name],
      "unlike in Docker, files written by {} are lost at each restart; keep data such as SQLite's or uploads in a directory without code: volumes: { data: { mountPath: ..., storageGiB: 10 } }",
      name,
    );
}
