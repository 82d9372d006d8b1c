import { afterAll, describe, expect, test } from "vitest";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { appUrl, managedState, editedDev, pods, setPath, succeed } from "../../e2e/support/quorum.ts";

const kills = 20;
/** An `up` that finishes before it is killed proves nothing, and is not counted. */
const mostRounds = 3 * kills;

const replicasIn = (round: number) => 1 + (round % 3);

/** Dev with two more services, which differ in each round. */
function withTwoMore(round: number): string {
  return editedDev("kills", (config) => {
    for (const name of ["one", "two"]) {
      const service = {
        image: "app",
        role: "web",
        replicas: replicasIn(round),
        port: 8080,
        scrape: false,
        resources: { cpuMillis: 10 },
        config: { "round.txt": String(round) },
      };
      setPath(config, ["quorum:services", name], service);
    }
  });
}

afterAll(async () => void (await succeed(["up"])));

describe("up killed at random moments", () => {
  test(`${kills} times by SIGKILL: the next up converges to the same objects, and leaves no orphans`, async () => {
    await succeed(["up"]);
    const clean = await managedState("dev");
    expect(Object.keys(clean).length).toBeGreaterThan(100);
    // The kill can come at any moment of a whole `up`.
    const { seconds } = await succeed(["up", "--config-file", withTwoMore(0)]);
    await succeed(["up"]);
    expect(await managedState("dev")).toEqual(clean);
    let killed = 0;
    for (let round = 1; killed < kills; round++) {
      expect(round, `${killed} of ${kills} kills`).toBeLessThanOrEqual(mostRounds);
      const edited = withTwoMore(round);
      const moment = Math.round(Math.random() * seconds * 1000);
      const wasKilled = await killAtOutput(["up", "--config-file", edited], /^/, moment);
      console.log(`round ${round}: ${wasKilled ? "killed" : "had ended"} after ${moment} ms`);
      if (!wasKilled) continue;
      killed++;
      if (killed % 2 === 0) {
        await succeed(["up", "--config-file", edited]);
        expect((await pods("one")).map(({ ready }) => ready)).toEqual(
          Array.from({ length: replicasIn(round) }, () => true),
        );
      }
      await succeed(["up"]);
      expect(await managedState("dev")).toEqual(clean);
      expect((await fetch(`${appUrl}/health`)).status).toBe(200);
    }
  }, 3_600_000);
});
