import { expect, test } from "vitest";
import { TimeLeft } from "../../src/local/toolchain/time-left.ts";

test("the remaining build time is estimated from this machine's speed so far", () => {
  const left = new TimeLeft();
  expect(String(left)).toBe("");
  left.expect(["kubernetes", "registry", "caddy", "victoria-logs"]);
  expect(String(left)).toBe("left: 4 programs");
  // Twice as fast as usual: a quarter of 85, 55 and 66 s, as two are built at a time.
  left.done("kubernetes", 171);
  expect(String(left)).toBe("left: 3 programs, about 1 min");
  // Downloaded as a release, which does not indicate how fast the rest builds.
  left.done("registry");
  left.done("registry");
  left.done("caddy", 27);
  expect(String(left)).toBe("left: 1 program, about 1 min");
  left.done("victoria-logs", 10);
  expect(String(left)).toBe("");
});

test("a download gives no estimate, and a slow first build gives a long one", () => {
  const left = new TimeLeft();
  left.expect(["kubernetes", "etcd", "prometheus", "kube-state-metrics"]);
  left.done("kubernetes");
  expect(String(left)).toBe("left: 3 programs");
  left.done("etcd", 195);
  expect(String(left)).toBe("left: 2 programs, about 6 min");
});
