import type { ComposeService } from "../app.ts";
import { isTypedMap } from "./compose-file.ts";

/**
 * The services that wait for one to finish. That is the only sign of a job in Compose: servers also have `restart: "no"`, and steps
 * that end also have `on-failure`.
 */
export function waitingFor(name: string, all: readonly ComposeService[]): ComposeService[] {
  return all.filter((service) => conditionOf(service, name) === "service_completed_successfully");
}

export function conditionOf({ keys: { depends_on: depends } }: ComposeService, name: string): unknown {
  const dependency = isTypedMap(depends) ? depends[name] : undefined;
  return isTypedMap(dependency) ? dependency["condition"] : undefined;
}
