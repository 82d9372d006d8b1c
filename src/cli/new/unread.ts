import { join } from "node:path/posix";
import { parseDockerIgnore } from "../../plan/util/index.ts";
import type { ComposeService, ProjectFiles, Report } from "./app.ts";
import { exampleOf } from "./compose/env-examples.ts";
import { mountsOf } from "./compose/mounts.ts";
import { copiedPaths } from "./images/built-image.ts";
import { exists, isBuilt, missingInputs, readBuild } from "./images/builds.ts";

/** Reports files that the app may need, but that the project lacks or the Compose file leaves out. */
export function reportUnread(services: readonly ComposeService[], files: ProjectFiles, report: Report): void {
  if (files.text("Dockerfile") !== undefined && !services.some(({ keys }) => isBuilt(keys)))
    report(
      [],
      "no service builds the Dockerfile here, so the stack does not run this code; give a service build: . or set --from to the Dockerfile",
    );
  for (const service of services) {
    const { name, keys } = service;
    const { context } = readBuild(keys) ?? {};
    if (context === undefined) continue;
    const at = ["services", name, "build"];
    for (const path of missingInputs(keys, files))
      report(at, "a Dockerfile copies {}, which does not exist; create or build it before up", path);
    const env = join(context, ".env");
    const example = exists(env, files) || files.examples?.has(env) === true ? undefined : exampleOf(env, files);
    if (example !== undefined && keys["env_file"] === undefined)
      report(at, `${example} is not read; if {} needs its variables: set env`, name);
    if (files.examples?.has(env) === true && wouldCopyEnv(service, context, files))
      report(
        at,
        `the image of {} has no ${env}; if its code needs that file, and not only variables: add it to secrets.files`,
        name,
      );
  }
}

/** Whether the image would have its context's `.env`, and no mount provides it. */
const wouldCopyEnv = (service: ComposeService, context: string, files: ProjectFiles): boolean =>
  copiedPaths(service).includes(join(context, ".")) &&
  !parseDockerIgnore(files.text(join(context, ".dockerignore")) ?? "").ignores(".env") &&
  !mountsOf(service.keys).some(({ target }) => target.endsWith("/.env"));
