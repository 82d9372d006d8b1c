import { Evidence } from "../diagnosis/evidence.ts";
import { logMask } from "../diagnosis/log-mask.ts";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { servingKinds } from "../kubernetes/live-fields.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { readyContainers, revisionOf, selects } from "../kubernetes/workload-pods.ts";
import type { ObjectChange } from "../planner/changes.ts";
import { identityOf, keyOf, type KubeObject, namespaceFlags } from "../runtime/objects.ts";

/** A workload whose pods answered before the run. */
interface Watched {
  readonly visitor: VisitorRequest;
  readonly workload: KubeObject;
  readonly status: number;
  readonly oldRevision: string;
  /** Since when its new pods have answered with 5xx. */
  failingSince?: number;
  /** Since when its new pods have not answered. */
  silentSince?: number;
}

/** An error of one moment is no reason to undo a release, but visitors see these for as long. */
const failingSeconds = 4;
/** A server such as gunicorn opens its port before it loads the app, which may take long, or crash. */
const silentSeconds = 60;
const shownLines = 15;

/** Compares the answers of new pods with those of the old ones, as a pod without a health check is ready once its port is open. */
export class AnswerWatch {
  readonly #kubectl: Kubectl;
  readonly #log: (line: string) => void;
  readonly #watched = new Map<string, Watched>();

  private constructor(kubectl: Kubectl, log: (line: string) => void) {
    this.#kubectl = kubectl;
    this.#log = log;
  }

  /** Asks the pods that the changes replace. An account that may not forward ports gets no answer, and so compares none. */
  static async start(
    {
      kubectl,
      log,
      visitors = [],
    }: { kubectl: Kubectl; log: (line: string) => void; visitors?: readonly VisitorRequest[] | undefined },
    changes: readonly ObjectChange[],
  ): Promise<AnswerWatch> {
    const watch = new AnswerWatch(kubectl, log);
    const replaced = changes.flatMap(({ live: workload, fields }) => {
      if (workload === undefined || !servingKinds.has(workload.kind)) return [];
      const { labels, namespace } = workload.metadata;
      const visitor = visitors.find((item) => item.service === labels?.["app"] && item.namespace === namespace);
      return visitor !== undefined && fields.some(({ path }) => path.startsWith("spec.template"))
        ? { workload, visitor }
        : [];
    });
    const pods = await watch.#readyPods(replaced);
    await Promise.all(
      replaced.map(async ({ workload, visitor }) => {
        const pod = pods.find((item) => selects(workload, item));
        const status = pod && (await watch.#ask(pod, visitor));
        if (pod !== undefined && status !== undefined && status < 500)
          watch.#watched.set(keyOf(identityOf(workload)), { workload, visitor, status, oldRevision: revisionOf(pod) });
      }),
    );
    return watch;
  }

  /**
   * Asks the new pods of these objects, until one has answered without 5xx.
   *
   * @returns the workloads whose new pods have given no answer but 5xx so far; with a `failure` once that has lasted
   */
  async observe(live: readonly KubeObject[]): Promise<{ object: KubeObject; reason: string; failure?: string }[]> {
    const due = live.flatMap((object) => {
      const watched = this.#watched.get(keyOf(identityOf(object)));
      return watched === undefined ? [] : { object, watched };
    });
    const pods = await this.#readyPods(due.map(({ watched }) => watched));
    const results = due.map(async ({ object, watched }) => {
      const { visitor, workload, oldRevision } = watched;
      const pod = pods.find((item) => selects(workload, item) && revisionOf(item) !== oldRevision);
      // A pod that has crashed is no longer ready, while its workload may still count it.
      if (pod === undefined) return watched.silentSince === undefined ? [] : [{ object, reason: "does not answer" }];
      const status = await this.#ask(pod, visitor);
      const reason = status === undefined ? "does not answer" : `answers ${status}`;
      const isFailing = status === undefined || status >= 500;
      const [since, seconds] =
        status === undefined
          ? [(watched.silentSince ??= performance.now()), silentSeconds]
          : [(watched.failingSince ??= performance.now()), failingSeconds];
      if (isFailing && performance.now() - since < seconds * 1000) return [{ object, reason }];
      this.#watched.delete(keyOf(identityOf(object)));
      if (!isFailing) return [];
      const failure = await this.#describe(watched, pod, status);
      if (visitor.isRequired) return [{ object, reason, failure }];
      this.#log(`warning: ${failure}`);
      return [];
    });
    return (await Promise.all(results)).flat();
  }

  async #readyPods(all: readonly Pick<Watched, "workload">[]): Promise<KubeObject[]> {
    if (all.length === 0) return [];
    const pods = await getPermitted(this.#kubectl, ["pods", ...namespaceFlags(all.map(({ workload }) => workload))]);
    return (pods ?? []).filter(
      (pod) =>
        pod.metadata.deletionTimestamp === undefined &&
        readyContainers(pod).includes(pod.metadata.labels?.["app"] ?? ""),
    );
  }

  #ask(pod: KubeObject, { request }: VisitorRequest): Promise<number | undefined> {
    return new Evidence(this.#kubectl).probeAnswer(pod, request.port, request);
  }

  async #describe({ visitor, workload, status: before }: Watched, pod: KubeObject, status?: number): Promise<string> {
    const { service, request } = visitor;
    const [mask, log] = await Promise.all([
      logMask(this.#kubectl, pod),
      new Evidence(this.#kubectl).currentLog(pod, service),
    ]);
    const lines = (mask?.(log) ?? "")
      .split("\n")
      .filter((line, index, all) => line.trim() !== "" && line !== all[index - 1]);
    const answers =
      status === undefined ? `do not answer GET ${request.path}` : `answer GET ${request.path} only with ${status}`;
    return [
      `the new pods of ${workload.metadata.name} ${answers}, where the old ones answered ${before}; fix the app. If it only needs time to start, set quorum:services.${service}.probes to a path that fails until then`,
      ...lines.slice(-shownLines).map((line) => `    ${line}`),
    ].join("\n");
  }
}
