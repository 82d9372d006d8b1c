import { randomBytes } from "node:crypto";
import { expect } from "vitest";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import type { Step } from "../journey/journey.ts";
import { pay } from "../pay-chain.ts";
import { patiently, type Sample } from "./sample.ts";

interface Span {
  readonly id: string;
  readonly parentId?: string;
  readonly kind?: string;
  readonly name: string;
  readonly localEndpoint: { readonly serviceName: string };
  readonly tags: Readonly<Record<string, string>>;
}

const hex = (bytes: number): string => randomBytes(bytes).toString("hex");

export function traceSteps(step: Step, sample: Sample): void {
  const { shop } = sample.fixture;
  const fromZipkin = async <Result>(path: string): Promise<Result> =>
    JSON.parse(
      await shop.kubectl(`get --raw '/api/v1/namespaces/monitoring/services/zipkin:9411/proxy/api/v2/${path}'`),
    );
  const spansOf = (trace: string) => fromZipkin<Span[]>(`trace/${trace}`);
  const logLines = async () =>
    (await shop.kubectl("logs -n apps -l app=front -c front --tail=-1"))
      .split("\n")
      .filter((line) => line.startsWith("{"));

  /** Sends a request from the pod of `front`. */
  async function send(url: string, traceparent?: string): Promise<{ trace: string; request: string; text: string }> {
    const script = `fetch("${url}", { headers: ${JSON.stringify({ traceparent })} }).then(async (answer) => console.log(JSON.stringify(
      { trace: answer.headers.get("x-trace-id"), request: answer.headers.get("x-request-id"), text: await answer.text() })))`;
    return JSON.parse(await shop.kubectl(`exec -n apps deploy/front -c front -- node -e ${shellQuote(script)}`));
  }
  const own = "http://127.0.0.1:8080";

  step("one payment is one trace, with the proxies' spans between the apps', and its ID leaves the mesh", async () => {
    const trace = hex(16);
    expect((await send(pay, `00-${trace}-${hex(8)}-01`)).text).toContain(`"traceparent":"00-${trace}-`);
    const longestChain = async (): Promise<string[] | undefined> => {
      const spans = await spansOf(trace);
      const upFrom = (span: Span | undefined): string[] =>
        span === undefined
          ? []
          : [...upFrom(spans.find(({ id }) => id === span.parentId)), `${span.localEndpoint.serviceName} ${span.kind}`];
      return spans.map(upFrom).sort((a, b) => b.length - a.length)[0];
    };
    await expect
      .poll(longestChain, patiently)
      .toEqual([
        "front.apps CLIENT",
        ...["svca.apps SERVER", "svca SERVER", "svca CLIENT", "svca.apps CLIENT"],
        ...["svcb.apps SERVER", "svcb SERVER", "svcb CLIENT", "svcb.apps CLIENT"],
      ]);
  });

  step(
    "a request is found by its ID in Zipkin and in the logs, without secrets, and a probe is not traced",
    async () => {
      const [trace, caller] = [hex(16), hex(8)];
      const answer = await send(`${own}/api/job/run/wakeUp`, `00-${trace}-${caller}-01`);
      const [untraced, secret] = [await send(own), await send(`${own}/reset/password=hunter2`)];
      const pod = await sample.podField("front", ".metadata.name");
      const tags = { "k8s.namespace.name": "apps", "k8s.pod.name": pod, "k8s.node.name": "server-1" };
      expect(answer.trace).toBe(trace);
      await expect
        .poll(() => spansOf(trace), patiently)
        .toMatchObject([
          {
            ...{ parentId: caller, name: "get /api/job/run/wakeup", localEndpoint: { serviceName: "front" } },
            tags: { ...tags, "http.response.status_code": "200" },
          },
        ]);
      const stored = async () =>
        (await shop.typed("npx quorum logs front --since 10m")).split("\n").filter((line) => line.includes(trace));
      await expect
        .poll(stored, patiently)
        .toEqual(["woken up", "request completed"].map((text) => expect.stringContaining(text)));
      for (const line of await stored()) expect(line).toContain(answer.request);

      await expect.poll(() => spansOf(untraced.trace), patiently).toMatchObject([{ name: "get /" }]);
      expect((await spansOf(untraced.trace))[0]).not.toHaveProperty("parentId");
      await expect
        .poll(async () => JSON.stringify(await spansOf(secret.trace)), patiently)
        .toContain("password=[redacted]");
      const all = (await fromZipkin<Span[][]>("traces?serviceName=front&limit=100")).flat();
      expect(JSON.stringify(all)).not.toContain("hunter2");
      const paths = all
        .filter(({ localEndpoint }) => localEndpoint.serviceName === "front")
        .map((span) => span.tags["url.path"]);
      expect(paths).toContain("/api/job/run/wakeUp");
      for (const path of ["/health", "/metrics", "/api/job/alive/check"]) expect(paths).not.toContain(path);
    },
  );

  step("an app whose collector is down keeps serving, says so once, and is traced again afterwards", async () => {
    const scale = (replicas: number) =>
      shop.kubectl(`scale deployment/otel-gateway -n monitoring --replicas=${replicas}`);
    const saying = async (text: string) => (await logLines()).filter((line) => line.includes(`"msg":"${text}`)).length;
    const requestUntil = (text: string, count: number) =>
      expect
        .poll(async () => {
          expect(await sample.one("front", `${own}/api/job/run/wakeUp`)).toMatch(/^200 /);
          return saying(text);
        }, patiently)
        .toBe(count);
    const [outages, recoveries] = [await saying("traces are not taken"), await saying("traces are taken again")];
    await scale(0);
    await requestUntil("traces are not taken", outages + 1);
    await scale(1);
    await requestUntil("traces are taken again", recoveries + 1);
    const { trace } = await send(own);
    await expect.poll(() => spansOf(trace), patiently).toHaveLength(1);
    expect(await saying("traces are not taken")).toBe(outages + 1);
    expect(await sample.podField("front", ".status.containerStatuses[0].restartCount")).toBe("0");
  });
}
