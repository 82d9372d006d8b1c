import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { zipkinProblems } from "../../../src/plan/monitoring/logs/zipkin-checks.ts";
import { heapMiB, memoryFor, spansIn, zipkinEnvironment } from "../../../src/plan/monitoring/logs/zipkin.ts";

describe("Zipkin's memory", () => {
  test("is the heap plus the JVM's overhead", () => {
    expect([384, 512, 1024, 4096].map(heapMiB)).toEqual([184, 281, 563, 2252]);
  });

  test("fits a stack's default number of spans", () => {
    expect(spansIn(512)).toBeGreaterThanOrEqual(50_000);
    // Measured: 50,000 spans used 161 of the remaining 226 MiB.
    expect(spansIn(512)).toBeLessThan(60_000);
    expect(spansIn(384)).toBeGreaterThanOrEqual(30_000);
  });

  test("is the stated requirement, and not much more", async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 1000, max: 10_000_000 }), (spans) => {
        const memory = memoryFor(spans);
        expect(spansIn(memory)).toBeGreaterThanOrEqual(spans);
        expect(spansIn(memory - 8)).toBeLessThan(spans);
      }),
    );
  });
});

describe("Zipkin's environment", () => {
  test("stores the configured number of spans in memory", () => {
    expect(zipkinEnvironment({ maxSpans: 20_000, memoryMiB: 512 })).toMatchObject({
      STORAGE_TYPE: "mem",
      MEM_MAX_SPANS: "20000",
      JAVA_OPTS: expect.stringContaining("-Xms281m -Xmx281m") as string,
    });
  });

  test("stores spans in Elasticsearch if it is configured", () => {
    const elasticsearch = { url: "https://es.example.com:9200", username: "zipkin" };
    const environment = zipkinEnvironment({ maxSpans: 20_000, memoryMiB: 512, elasticsearch });
    expect(environment).toMatchObject({
      STORAGE_TYPE: "elasticsearch",
      ES_HOSTS: "https://es.example.com:9200",
      ES_USERNAME: "zipkin",
    });
    expect(environment).not.toHaveProperty("MEM_MAX_SPANS");
  });
});

describe("problems in Zipkin's settings", () => {
  const zipkin = { enabled: true, maxSpans: 50_000, memoryMiB: 512 };
  const elasticsearch = { url: "https://es.example.com" };
  const key = "quorum:monitoring.zipkin";
  const problems = (more: object, complete = true) => zipkinProblems({ zipkin: { ...zipkin, ...more } }, complete);

  test.each([{}, { elasticsearch, maxSpans: 10_000_000 }, { maxSpans: 10_000_000, enabled: false }])(
    "none, with %o",
    (more) => {
      expect(problems(more)).toEqual([]);
    },
  );

  test("more spans than fit in memory", () => {
    expect(problems({ maxSpans: 500_000 })).toMatchObject([
      {
        key: `${key}.maxSpans`,
        text: `is 500000, but memoryMiB 512 fits ${spansIn(512)}; reduce it, or increase memoryMiB to ${memoryFor(500_000)}`,
      },
    ]);
    expect(problems({ maxSpans: 500_000, memoryMiB: memoryFor(500_000) })).toEqual([]);
  });

  test("incomplete credentials", () => {
    expect(problems({ elasticsearch: { ...elasticsearch, username: "zipkin" } })).toMatchObject([
      { key: `${key}.elasticsearch.password`, text: expect.stringContaining("is missing, but username is set") },
    ]);
    expect(problems({ elasticsearch: { ...elasticsearch, password: "s3cr3t" } })).toMatchObject([
      { key: `${key}.elasticsearch.username`, text: expect.stringContaining("is missing, but password is set") },
    ]);
  });

  test("a password in the URL, which is not printed", () => {
    const [problem, ...others] = problems({ elasticsearch: { url: "https://zipkin:s3cr3t@es.example.com" } });
    expect(others).toEqual([]);
    expect(problem?.key).toBe(`${key}.elasticsearch.url`);
    expect(problem?.text).toMatch(/^contains a user name or a password, but .*; set username and password/);
    expect(problem?.text).not.toContain("s3cr3t");
  });

  test("an unset password, except in a render", () => {
    const set = { elasticsearch: { ...elasticsearch, username: "zipkin", password: `unset:${key}` } };
    expect(problems(set)).toMatchObject([{ key: `${key}.elasticsearch.password` }]);
    expect(problems(set, false)).toEqual([]);
  });
});
