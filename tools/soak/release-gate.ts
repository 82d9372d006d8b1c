import { idOf, soakFiles } from "./files.ts";
import { readResults, resultsFile } from "./results.ts";
import { fingerprints } from "./select.ts";

/** @throws unless each journey has passed with this checkout's product code. A later change of a test or a page does not count. */
export async function requireJourneys(root: string): Promise<void> {
  const journeys = soakFiles(root).filter(({ group }) => group === "journeys");
  const [current, results] = [await fingerprints(root, journeys), readResults(root)];
  const problems = journeys.map(idOf).flatMap((id) => {
    const result = results[id];
    if (result?.verdict !== "passed") return `  ${id} has no recorded pass`;
    return result.subject === current[id]?.subject ? [] : `  ${id} passed at ${result.commit}, with other product code`;
  });
  if (problems.length > 0)
    throw new Error(
      [
        "a release needs a pass of every journey with its product code, so nothing was changed:",
        ...problems,
        `run npm run test:soak -- journeys, and commit ${resultsFile}`,
      ].join("\n"),
    );
}
