import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { killAtOutput } from "../../e2e/support/kill-command.ts";
import { appUrl, managedState, editedDev, pods, setPath, succeed } from "../../e2e/support/quorum.ts";

interface Moment {
  readonly name: string;
  /** The output of `up` that precedes the moment, and the time from there. */
  readonly output: RegExp;
  readonly millis: number;
  /** Whether the killed run removes the two services, instead of adding them. */
  readonly removes?: boolean;
  /** Whether the next run repeats the change, instead of undoing it. */
  readonly isRepeated?: boolean;
}

const moments: readonly Moment[] = [
  { name: "before it has a plan", output: /^/, millis: 1000 },
  { name: "with the Lease, before its first change", output: /^\+ .*apps\/one/m, millis: 0, isRepeated: true },
  { name: "in its first wave of objects", output: /^wave \d/m, millis: 100 },
  { name: "during the rollout", output: /^wave \d/m, millis: 1500, isRepeated: true },
  { name: "as it removes services", output: /^- .*apps\/one/m, millis: 300, removes: true },
];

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

describe("the next up converges to the same objects, and leaves no orphans, after SIGKILL of an up", () => {
  let clean: Readonly<Record<string, unknown>>;
  beforeAll(async () => {
    await succeed(["up"]);
    clean = await managedState("dev");
    expect(Object.keys(clean).length).toBeGreaterThan(100);
    await succeed(["up", "--config-file", withTwoMore(moments.length)]);
    await succeed(["up"]);
    expect(await managedState("dev")).toEqual(clean);
  });

  for (const [round, { name, output, millis, removes = false, isRepeated = false }] of moments.entries())
    test(name, async () => {
      const add = ["up", "--config-file", withTwoMore(round)];
      if (removes) await succeed(add);
      expect(await killAtOutput(removes ? ["up"] : add, output, millis), "killed before its end").toBe(true);
      if (isRepeated) {
        await succeed(add);
        expect((await pods("one")).map(({ ready }) => ready)).toEqual(
          Array.from({ length: replicasIn(round) }, () => true),
        );
      }
      await succeed(["up"]);
      expect(await managedState("dev")).toEqual(clean);
      expect((await fetch(`${appUrl}/health`)).status).toBe(200);
    });
});
