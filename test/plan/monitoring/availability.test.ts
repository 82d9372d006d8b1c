import { describe, expect, it, vi } from "vitest";
import { availabilityWarnings, type AvailabilityOptions } from "../../../src/plan/monitoring/rules/availability.ts";
import { runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";

const single: AvailabilityOptions = {
  prometheus: { enabled: true, replicas: 1 },
  alertmanager: { enabled: true, replicas: 1, unattended: false },
};
const keysOf = (expected: AvailabilityOptions, local = false) =>
  availabilityWarnings(expected, { local }).map((warning) => warning.split(" ")[0]);

describe("a monitoring component with one replica", () => {
  it("gets a warning with its key", () => {
    expect(availabilityWarnings(single, { local: false })).toEqual([
      "quorum:monitoring.prometheus.replicas is 1: while that server is down, there are no metrics and no alerts; set it to 2",
      "quorum:monitoring.alertmanager.replicas is 1: while that replica is down, no notifications are sent; set it to 2",
    ]);
  });

  it("gets no warning with two replicas, if disabled, on local hosts, or without receivers", () => {
    const { prometheus, alertmanager } = single;
    expect(keysOf({ ...single, prometheus: { ...prometheus, replicas: 2 } })).toEqual([
      "quorum:monitoring.alertmanager.replicas",
    ]);
    expect(keysOf({ ...single, alertmanager: { ...alertmanager, enabled: false } })).toEqual([
      "quorum:monitoring.prometheus.replicas",
    ]);
    expect(
      keysOf({ prometheus: { ...prometheus, enabled: false }, alertmanager: { ...alertmanager, replicas: 3 } }),
    ).toEqual([]);
    expect(keysOf(single, true)).toEqual([]);
    expect(keysOf({ ...single, alertmanager: { ...alertmanager, unattended: true } })).toEqual([]);
  });
});

describe("a preview", () => {
  async function output(stack: "dev" | "prod", replicas: number): Promise<string> {
    const output: unknown[] = [];
    const hear = (...words: unknown[]) => void output.push(...words);
    const spies = (["info", "log", "warn"] as const).map((level) => vi.spyOn(console, level).mockImplementation(hear));
    const { monitoring, ...sections } = runnableSections(stack);
    const { prometheus, alertmanager } = monitoring as { prometheus: object; alertmanager: object };
    const config = {
      ...sections,
      monitoring: {
        ...monitoring,
        prometheus: { ...prometheus, replicas },
        alertmanager: { ...alertmanager, replicas },
      },
    };
    await runProgram(config, { stack, preview: true });
    for (const spy of spies) spy.mockRestore();
    return output.join("\n");
  }

  it("prints the warning, and the storage needs of metrics and logs", async () => {
    const words = await output("prod", 1);
    expect(words).toMatch(/quorum:monitoring\.prometheus\.replicas is 1: /);
    expect(words).toMatch(/quorum:monitoring\.alertmanager\.replicas is 1: /);
    expect(words).toMatch(/prometheus: about \d+ series, [\d.]+ GiB for 30 days; /);
    expect(words).toMatch(
      /loki: about \d+ MiB of logs per day, [\d.]+ GiB for 14 days; the volume of 10 GiB fits \d+ days/,
    );
  });

  it.each([
    ["prod", 2],
    ["dev", 1],
  ] as const)("of %s with %d replicas each prints no warning", async (stack, replicas) => {
    expect(await output(stack, replicas)).not.toMatch(/replicas is 1/);
  });
});
