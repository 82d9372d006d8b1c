import type { ComposeService } from "../app.ts";
import type { App } from "../compose-service.ts";
import { commandOf, namesOther } from "./detected-calls.ts";

/** `calls` of a service or a job: the stack's names of the services that it connects to. */
export function calleesOf(service: ComposeService, app: App): string[] {
  const { name } = service;
  const callees = app.calls.get(name) ?? new Set();
  return app.services
    .filter((other) => callees.has(other.name) && !app.jobs.has(other.name))
    .flatMap((other) => {
      if (other.label !== other.name.toLowerCase() && !namesOther(service, other, app.environments.get(name)))
        app.report(
          ["services", name, "depends_on"],
          `${other.name} has the name ${other.label} here; if the image of {} uses the old name, set the new one in env`,
          name,
        );
      if (app.ports.has(other.name)) return [other.label];
      // A service with a custom command may only be a startup dependency.
      if (commandOf(other).length === 0 || namesOther(service, other, app.environments.get(name)))
        app.report(
          ["services", name, "depends_on"],
          `the port of ${other.name} is unknown, so {} has no call to it; set a port in ${other.label} and add it to calls`,
          name,
        );
      return [];
    });
}
