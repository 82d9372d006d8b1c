import { expect, test } from "vitest";
import { connectionMatrix } from "./support/connection-matrix.ts";
import { kubectl } from "./support/quorum.ts";

/** The namespaces of stack dev and its cluster, not those of other tests' stacks. */
const places = ["apps", "monitoring", "monitoring-agents", "kube-system", "local-path-storage"];

test("every pod reaches every other pod only on the ports that the stack's policies allow", async () => {
  const { passed, refused, differences } = await connectionMatrix(kubectl, places);
  expect(differences).toEqual([]);
  // Otherwise the test would pass trivially for a stack without pods or without policies.
  expect(passed).toBeGreaterThan(20);
  expect(refused).toBeGreaterThan(passed);
});
