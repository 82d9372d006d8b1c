import { portsOf } from "../plan/services/index.ts";
import { list, type Problem, problemAt, withSortedKeys } from "../plan/util/index.ts";
import type { Service } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";

interface Findings {
  readonly problems: readonly Problem[];
  readonly warnings: readonly string[];
}

/** The services whose main port depends on the order of `ports`, which Pulumi does not keep. */
export function unnamedMainPorts(
  services: Readonly<Record<string, Service>>,
  { ignoresKeyOrder }: EditionDefaults,
): Findings {
  const found = Object.entries(services).flatMap(([name, { portsToChoose }]) =>
    portsToChoose === undefined ? [] : { key: `quorum:services.${name}.port`, ports: portsToChoose },
  );
  const named = (ports: Service["ports"]): string[] => portsOf({ ports }).map(({ name, port }) => `${port} (${name})`);
  const purpose = "the one for visitors, probes and calls";
  if (ignoresKeyOrder)
    return {
      problems: found.map(({ key, ports }) =>
        problemAt(key, {
          value: null,
          rule: "a service with several ports needs its main one",
          fix: `set it to ${purpose}: ${list(named(ports), "or")}`,
        }),
      ),
      warnings: [],
    };
  const warnings = found.map(({ key, ports }) => {
    const [[first = "", ...others], [sorted = ""]] = [named(ports), named(withSortedKeys(ports))];
    // Under Pulumi, the order of the file is not known.
    const effect =
      first === sorted
        ? `${first}, whose name is the first in the alphabet, and not ${list(others, "or")}`
        : `${first} with the direct engine, but ${sorted} with Pulumi, which sorts keys`;
    return `${key} is missing, so the main port is ${effect}; set it to ${purpose}`;
  });
  return { problems: [], warnings };
}
