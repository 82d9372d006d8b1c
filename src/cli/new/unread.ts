import { join } from "node:path/posix";
import type { ComposeService, ProjectFiles, Report } from "./app.ts";
import { exampleOf } from "./compose/env-examples.ts";
import { envFilesToCreate } from "./images/copied-env.ts";
import { exists, isBuilt, missingInputs, readBuild } from "./images/builds.ts";

/** Reports files that the app may need, but that the project lacks or the Compose file leaves out. */
export function reportUnread(services: readonly ComposeService[], files: ProjectFiles, report: Report): void {
  if (files.text("Dockerfile") !== undefined && !services.some(({ keys }) => isBuilt(keys)))
    report(
      [],
      "no service builds the Dockerfile here, so the stack does not run this code; give a service build: . or set --from to the Dockerfile",
    );
  const created = new Map(envFilesToCreate(services, files));
  for (const { name, keys } of services) {
    const { context } = readBuild(keys) ?? {};
    if (context === undefined) continue;
    const at = ["services", name, "build"];
    for (const path of missingInputs(keys, files).filter((item) => !created.has(item)))
      report(at, "a Dockerfile copies {}, which does not exist; create or build it before up", path);
    const env = join(context, ".env");
    const example = exists(env, files) || files.examples?.has(env) === true ? undefined : exampleOf(env, files);
    if (example !== undefined && keys["env_file"] === undefined)
      report(at, `${example} is not read; if {} needs its variables: set env`, name);
  }
}
