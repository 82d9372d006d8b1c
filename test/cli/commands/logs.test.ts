import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test, vi } from "vitest";
import { parts } from "../../../src/plan/catalog/index.ts";
import { ok } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { object } from "../../support/engine-objects.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { StoredCluster } from "../../support/stored-cluster.ts";
import { servedPart } from "../served-part.ts";

vi.setConfig({ testTimeout: 120_000 });
const runInClone = installedCopy();
const now = Date.now();
const ago = (hours: number): string => new Date(now - hours * 3_600_000).toISOString();

/** What has happened to the service `web`, in hours before now. */
interface History {
  readonly created: number;
  /** The starts of its container's runs, the latest first. @default one, with the pod */
  readonly runs?: readonly number[];
  /** The first line that the node has of the latest run. @default at its start */
  readonly firstLine?: number;
  /** The lines of a deleted pod in the log store. @default there is no store */
  readonly stored?: readonly number[];
}

/** The warnings of `logs --since 1d`. */
async function warningsOf({ created, runs = [created], firstLine, stored }: History): Promise<string[]> {
  const [started = 0, previous] = runs;
  const status = {
    ...{
      name: "web",
      containerID: "1",
      restartCount: runs.length - 1,
      state: { running: { startedAt: ago(started) } },
    },
    lastState: previous === undefined ? {} : { terminated: { startedAt: ago(previous) } },
  };
  const cluster = new StoredCluster();
  cluster.put(
    object("Pod", "web-1", {
      namespace: "apps",
      metadata: { labels: { app: "web" }, creationTimestamp: ago(created) },
      spec: { containers: [{ name: "web" }] },
      status: { containerStatuses: [status] },
    }),
  );
  const store = createServer(({ url = "" }, response) => {
    const { start = "", end = ago(0) } = Object.fromEntries(new URL(url, "http://store").searchParams);
    const times = (stored ?? []).map(ago).filter((time) => time >= start && time < end);
    response.end(
      times.map((_time) => JSON.stringify({ pod: "web-0", container: "web", _time, _msg: "old" })).join("\n"),
    );
  });
  await once(store.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void store.close());
  cluster.put(...servedPart("victoria-logs", parts.victoriaLogs.port));
  await serveApi((request) => {
    if (request.verb === "log") return ok(`${ago(firstLine ?? started)} hello\n`);
    return request.verb === "portforward" ? { port: (store.address() as AddressInfo).port } : cluster.respond(request);
  });
  const { code, text } = await runInClone("logs web --since 1d --stack live", {
    "Pulumi.live.yaml": {
      edition: 3,
      services: { web: { image: `busybox@sha256:${"a".repeat(64)}`, port: 8080 } },
      controlPlane: { mode: "existing", context: "test", kubeconfig: "own.kubeconfig" },
      monitoring: {
        alertmanager: { unattended: true },
        loki: { enabled: false },
        victoriaLogs: { enabled: stored !== undefined },
      },
    },
    "cluster.live.yaml": "format: 1\n",
    "own.kubeconfig": "{}",
  });
  expect([code, text]).toEqual([0, expect.stringContaining("hello")]);
  return text.split("\n").filter((line) => line.startsWith("warning"));
}

test.each<[string, History, number]>([
  ["a pod's log is deleted with the pod", { created: 1 }, 1],
  ["its container has restarted", { created: 30, runs: [2, 3, 30] }, 3],
  ["the node keeps only the end of a long log", { created: 30, firstLine: 4 }, 4],
  ["the node keeps only the end of a long log", { created: 30, firstLine: 4, stored: [40] }, 4],
  ["the log store has nothing older", { created: 1, stored: [5, 2] }, 5],
])("one line says when the log begins, as %s", async (reason, history, hours) => {
  const time = ago(hours).slice(0, 19).replace("T", " ");
  expect(await warningsOf(history)).toEqual([
    expect.stringContaining(`warning: the log of web begins only at ${time} UTC: ${reason}`),
  ]);
});

test.each<History>([{ created: 30 }, { created: 30, runs: [2, 30] }, { created: 1, stored: [40, 5] }])(
  "a log that reaches back far enough gets no remark: %j",
  async (history) => expect(await warningsOf(history)).toEqual([]),
);
