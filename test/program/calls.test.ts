import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { valueAt } from "../../src/plan/util/index.ts";
import { runProcess } from "../../src/system/process.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

const stackOf = (edition: number, job: object, web: object = {}) => ({
  edition,
  controlPlane: { mode: "existing", context: "none" },
  images: { registry: "registry.example.com", digests: "allowed" },
  monitoring: { prometheus: { enabled: false } },
  mesh: { mode: "existing" },
  services: { web: { image: "ghcr.io/example/web:1.0.0", port: 8080, ...web } },
  jobs: { export: { call: "web/export?all=1", ...job } },
});
const warningsOf = (...stack: Parameters<typeof stackOf>) => parseConfig(stackOf(...stack)).warnings;

interface JobSpec {
  readonly backoffLimit: number;
  readonly podFailurePolicy?: object;
  readonly template: { readonly spec: { readonly containers: { env: { name: string; value: string }[] }[] } };
}

async function deployed(edition: number, job: object): Promise<{ spec: JobSpec; script: string }> {
  const objects = objectsOf(await runProgram(stackOf(edition, job) as never));
  const ofJob = objects.filter(({ metadata }) => metadata.name.startsWith("export-"));
  const field = (kind: string, ...path: string[]) =>
    valueAt(
      ofJob.find((object) => object.kind === kind),
      path,
    );
  return { spec: field("Job", "spec") as JobSpec, script: field("ConfigMap", "data", "call.mjs") as string };
}

describe("a call to an endpoint that fails", () => {
  it.each([
    [4, {}, 1],
    [4, { callRetries: 0 }, 1],
    [4, { callRetries: 2 }, 3],
    [4, { backoffLimit: 1 }, 2],
    [4, { callRetries: 2, backoffLimit: 1 }, 3],
    [3, {}, 16],
  ])("in edition %i with %j is executed %i times", async (edition, job, expected) => {
    const { spec, script } = await deployed(edition, job);
    let executions = 0;
    const server = createServer((_request, response) => response.writeHead(500).end(String(++executions)));
    await once(server.listen(0, "127.0.0.1"), "listening");
    const env = {
      ...Object.fromEntries(spec.template.spec.containers[0]?.env.map(({ name, value }) => [name, value]) ?? []),
      CALL_URL: `http://127.0.0.1:${(server.address() as AddressInfo).port}/export`,
      CALL_PAUSE_SECONDS: "0",
    };
    for (let pod = 0; pod <= spec.backoffLimit; pod++)
      await runProcess(process.execPath, ["--input-type=module", "--eval", script], { env });
    server.close();
    expect(executions).toBe(expected);
    // Kubernetes replaces an evicted pod only under this policy.
    expect(spec.podFailurePolicy !== undefined).toBe(expected > 1);
  });

  it("has a warning where the two kinds of retry meet", () => {
    expect(warningsOf(4, { callRetries: 2, backoffLimit: 1 })).toEqual([
      "quorum:jobs.export.backoffLimit has no effect, as callRetries already repeats the request; remove one of them",
    ]);
    expect(warningsOf(3, { callTimeoutSeconds: 60 })).toEqual([expect.stringContaining("up to 16 times")]);
    for (const job of [{}, { callTimeoutSeconds: 60, backoffLimit: 0 }]) expect(warningsOf(3, job)).toEqual([]);
  });
});

describe("the limits around a call", () => {
  const slow = { callTimeoutSeconds: 900, activeDeadlineSeconds: 1000 };

  it("the deadline must cover each attempt that can time out", () => {
    expect(warningsOf(4, slow)).toEqual([]);
    expect(() => warningsOf(4, { callTimeoutSeconds: 900 })).toThrow(
      "activeDeadlineSeconds is 600, but a request takes up to 900 s; set it to at least that, or reduce callTimeoutSeconds",
    );
    expect(() => warningsOf(4, { ...slow, callRetries: 1 })).toThrow("takes up to 1801 s");
  });

  const long = { timeoutMillis: 900_000, retries: { attempts: 0 } };
  const short = { timeoutMillis: 5000, retries: { attempts: 2, on: ["5xx"] } };
  const both = ["route.timeoutMillis ends the request after 5 s", "can be executed 3 times"];

  it.each<[object, string[]]>([
    [short, both],
    [{ retries: { attempts: 2, perTryMillis: 500 } }, ["route.retries.perTryMillis ends the request after 0.5 s"]],
    [{ matches: [{ path: { prefix: "/ex" }, timeoutMillis: 10 }] }, ["route.matches.0.timeoutMillis ends"]],
    [{ ...short, matches: [{ path: { exact: "/export" }, ...long }] }, []],
    [{ ...short, matches: [{ path: { regex: "/e.*t" }, ...long }] }, []],
    [{ ...short, matches: [{ methods: ["POST"], ...long }] }, both],
    [{ mirror: { to: "v2" } }, ["is also executed by v2"]],
  ])("a route with %j", (route, texts) => {
    expect(warningsOf(4, slow, { route, versions: { v1: { weight: 100 }, v2: {} } })).toEqual(
      texts.map((text) => expect.stringContaining(text) as unknown),
    );
  });

  it("a route's timeout is no surprise for a job without its own", () => {
    expect(warningsOf(4, {}, { route: { timeoutMillis: 5000 } })).toEqual([]);
  });
});
