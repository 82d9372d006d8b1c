import { describe, expect, it } from "vitest";
import { jobsBefore, startOrder } from "../../../src/plan/jobs/start-order.ts";

describe("the order in which services start", () => {
  const jobs = { migrate: { before: ["api"], calls: ["db"] }, nightly: { calls: ["api"] } };

  it("puts the services that a job connects to before those that wait for the job", () => {
    expect(startOrder(["api", "db", "web"], jobs)).toEqual(["db", "api", "web"]);
    expect(jobsBefore("api", jobs)).toEqual(["migrate"]);
  });

  it("is the stack file's order without such jobs", () => {
    expect(startOrder(["api", "db", "web"], { nightly: jobs.nightly })).toEqual(["api", "db", "web"]);
  });

  it("does not exist if services and jobs wait for each other", () => {
    const circle = { ...jobs, fill: { before: ["db"], call: "api/fill" } };
    expect(() => startOrder(["api", "db"], circle)).toThrow("api → migrate → db → fill → api");
  });
});
