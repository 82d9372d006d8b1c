import { setImmediate as turn } from "node:timers/promises";
import type { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { specOf, statusOf } from "../../../src/engine/kubernetes/live-fields.ts";
import type { KubeObject, ObjectIdentity } from "../../../src/engine/runtime/objects.ts";
import { isMapping, valueAt } from "../../../src/plan/util/index.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import {
  type ApiAnswer,
  type ApiRequest,
  forbidden,
  notFound,
  ok,
  readFrom,
  refuse,
} from "../../support/fake-api/requests.ts";
import { object } from "../../support/engine-objects.ts";

const labels = { "quorum.dev/job": "wake" };
const template = { spec: { restartPolicy: "Never", containers: [{ name: "wake" }] } };

function merged(before: unknown, patch: unknown): unknown {
  if (!isMapping(before) || !isMapping(patch)) return patch;
  return {
    ...before,
    ...Object.fromEntries(Object.entries(patch).map(([key, value]) => [key, merged(before[key], value)])),
  };
}

/** An API server with the CronJob `wake`, and those rules of its controller that concern concurrent runs. */
export class JobCluster {
  objects: KubeObject[] = [];
  /** The log of each pod. */
  readonly logs = new Map<string, string[]>();
  /** The largest number of Jobs that could have had pods at the same time. */
  mostRunning = 0;
  /** The turns of the event loop that a request takes. */
  delay: () => number = () => 0;
  /** Requests for this subresource are forbidden. */
  forbidden: string | undefined;
  /** The creation time of a new object. @default its resource version */
  now: (() => string) | undefined;
  /** Acts as a controller, after each request. */
  onRequest: () => void = () => undefined;
  #version = 0;

  constructor(spec: object = {}) {
    const jobTemplate = { metadata: { labels }, spec: { activeDeadlineSeconds: 600, template } };
    this.put(
      object("CronJob", "wake", { metadata: { labels }, spec: { concurrencyPolicy: "Forbid", jobTemplate, ...spec } }),
    );
  }

  get jobs(): KubeObject[] {
    return this.objects.filter(({ kind }) => kind === "Job");
  }

  get running(): KubeObject[] {
    return this.jobs.filter((job) => specOf(job)["parallelism"] !== 0 && statusOf(job).conditions === undefined);
  }

  /** A scheduled run is due. With `Forbid`, the controller only looks at the Jobs in the CronJob's status. */
  schedule(): void {
    const { active = [] } = statusOf(this.#find("cronjob", "wake"));
    if ((active as ObjectIdentity[]).some(({ name }) => this.#find("job", name) !== undefined)) return;
    this.put(object("Job", "wake-1", { metadata: { labels }, spec: { template } }));
    this.change("cronjob", "wake", { status: { active: [{ name: "wake-1" }] } });
  }

  addPod(job: string, name: string, log: readonly string[], exitCode?: number): void {
    const state = exitCode === undefined ? { running: {} } : { terminated: { exitCode } };
    const phase = exitCode === undefined ? "Running" : exitCode === 0 ? "Succeeded" : "Failed";
    const own = { "batch.kubernetes.io/controller-uid": job, "batch.kubernetes.io/job-name": job };
    const status = { phase, containerStatuses: [{ name: "wake", containerID: name, state }] };
    this.put(object("Pod", name, { metadata: { labels: own }, spec: template.spec, status }));
    this.logs.set(
      name,
      log.map((text, index) => `2026-11-23T00:00:${10 + this.logs.size}.${index}Z ${text}`),
    );
  }

  end(job: string, type: "Complete" | "Failed", reason?: string): void {
    this.change("job", job, { status: { conditions: [{ type, status: "True", reason }] } });
  }

  change(kind: string, name: string, patch: object): KubeObject {
    return this.put(merged(this.#find(kind, name), patch) as KubeObject);
  }

  delete(name: string): void {
    this.objects = this.objects.filter(({ metadata }) => metadata.name !== name);
  }

  get kubectl(): Kubectl {
    return fakeClient(async (request) => {
      for (let turns = this.delay(); turns >= 0; turns--) await turn();
      if (this.forbidden !== undefined && request.subresource === this.forbidden) return forbidden(request);
      const answer = this.#respond(request);
      this.onRequest();
      return answer;
    });
  }

  #respond(request: ApiRequest): ApiAnswer | undefined {
    const { verb, resource, name = "", body } = request;
    const kind = resource.slice(0, -1);
    const live = this.#find(kind, name);
    if (verb === "log") return { lines: [...(this.logs.get(name) ?? [])] };
    if (verb === "create") return live === undefined ? ok(this.put(body)) : refuse("AlreadyExists");
    if (verb !== "delete" && verb !== "patch") return readFrom(this.objects, request);
    if (live === undefined) return notFound(request);
    if (verb === "delete") {
      this.delete(name);
      return ok(live);
    }
    const version = live.metadata["resourceVersion"];
    const isCurrent = (valueAt(body, ["metadata", "resourceVersion"]) ?? version) === version;
    return isCurrent ? ok(this.change(kind, name, body)) : refuse("Conflict");
  }

  #find(kind: string, name: string): KubeObject | undefined {
    return this.objects.find((each) => each.kind.toLowerCase() === kind && each.metadata.name === name);
  }

  put(given: KubeObject): KubeObject {
    const resourceVersion = String(++this.#version).padStart(4, "0");
    const metadata = {
      creationTimestamp: this.now?.() ?? resourceVersion,
      ...given.metadata,
      namespace: "apps",
      uid: given.metadata.name,
      resourceVersion,
    };
    this.delete(metadata.name);
    this.objects.push({ ...given, metadata });
    this.mostRunning = Math.max(this.mostRunning, this.running.length);
    return { ...given, metadata };
  }
}
