import type { ComposeService } from "../app.ts";
import type { App } from "../compose-service.ts";
import { namesOther } from "./detected-calls.ts";

/** `calls` of a service or a job: the stack's names of the services that it connects to. */
export function calleesOf(service: ComposeService, app: App): string[] {
  const { name } = service;
  const callees = app.calls.get(name) ?? new Set();
  return app.services
    .filter((other) => callees.has(other.name) && !app.jobs.has(other.name))
    .flatMap((other) => {
      // Built code is searched for the name.
      if (
        !app.builds.has(name) &&
        other.label !== other.name.toLowerCase() &&
        !namesOther(service, other, app.environments.get(name))
      )
        app.report(
          ["services", name, "depends_on"],
          `${other.name} has the name ${other.label} here; if the image of {} uses the old name, set the new one in env`,
          name,
        );
      return app.ports.has(other.name) ? [other.label] : [];
    });
}
