import { isDeepStrictEqual } from "node:util";
import { Evidence } from "../diagnosis/evidence.ts";
import { logMask } from "../diagnosis/log-mask.ts";
import type { VisitorRequest } from "../diagnosis/visitor-requests.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { containerOf, podSpecOf, servingKinds, templateOf } from "../kubernetes/live-fields.ts";
import { getPermitted } from "../kubernetes/read-objects.ts";
import { newestFirst, podsOf, readyContainers, revisionOf, selects } from "../kubernetes/workload-pods.ts";
import type { ObjectChange } from "../planner/changes.ts";
import { identityOf, keyOf, type KubeObject, commonNamespace } from "../runtime/objects.ts";
import { ApiError } from "../../system/kube-api/api-error.ts";
import { connectedTime } from "../../system/kube-api/outage-wait.ts";

/** A workload whose pods answered before the run. */
interface Watched {
  readonly visitor: VisitorRequest;
  readonly workload: KubeObject;
  /** Undefined if the pods that answered are gone, and no release has recorded it. */
  readonly status: number | undefined;
  readonly oldRevisions: ReadonlySet<string>;
  /** Whether its present pods are asked if the run does not replace them. */
  readonly isUnproven: boolean;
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
  /** The good answers of the old pods, by their workload's key. */
  readonly before: Map<string, number> = new Map();

  private constructor(kubectl: Kubectl, log: (line: string) => void) {
    this.#kubectl = kubectl;
    this.#log = log;
  }

  /**
   * Asks the pods that the changes replace. An account that may not forward ports gets no answer, and so compares none.
   *
   * @param unproven the workloads that an unfinished run has changed, with their answer before it; undefined if that is unknown
   */
  static async start(
    {
      kubectl,
      log,
      visitors = [],
    }: { kubectl: Kubectl; log: (line: string) => void; visitors?: readonly VisitorRequest[] | undefined },
    changes: readonly ObjectChange[],
    unproven: ReadonlyMap<string, number | null | undefined>,
  ): Promise<AnswerWatch> {
    const watch = new AnswerWatch(kubectl, log);
    const replaced = changes.flatMap(({ live: workload, fields }) => {
      if (workload === undefined || !servingKinds.has(workload.kind)) return [];
      const { labels, namespace } = workload.metadata;
      const visitor = visitors.find((item) => item.service === labels?.["app"] && item.namespace === namespace);
      const key = keyOf(identityOf(workload));
      const isDue = unproven.has(key) || fields.some(({ path }) => path.startsWith("spec.template"));
      return visitor !== undefined && isDue ? { workload, visitor, key } : [];
    });
    const pods = await watch.#pods(replaced);
    await Promise.all(
      replaced.map(async ({ workload, visitor, key }) => {
        const own = pods.filter((item) => selects(workload, item));
        const pod = newestFirst(own).findLast(isReady);
        const answer = pod && (await watch.#ask(pod, visitor));
        const [isUnproven, earlier] = [unproven.has(key), unproven.get(key)];
        const status = earlier ?? (answer !== undefined && answer < 500 ? answer : undefined);
        // Unless a release has recorded otherwise, an unfinished run is the cause of an error.
        const isSuspect = isUnproven && earlier === undefined && answer !== undefined;
        if (status !== undefined) watch.before.set(key, status);
        if (status === undefined && !isSuspect) {
          const isSilent = pod !== undefined && answer === undefined && visitor.page !== undefined && !isUnproven;
          if (isSilent && (await mayForward(kubectl, visitor))) log(unansweredWarning(visitor));
          return;
        }
        if (answer === undefined && !(await mayForward(kubectl, visitor))) return;
        watch.#watched.set(key, { workload, visitor, status, isUnproven, oldRevisions: new Set(own.map(revisionOf)) });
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
    const pods = await this.#pods(due.map(({ watched }) => watched));
    const results = due.map(async ({ object, watched }) => {
      const { visitor } = watched;
      const pod = newPods(object, watched, pods).find(isReady);
      // A pod that has crashed is no longer ready, while its workload may still count it.
      if (pod === undefined) return watched.silentSince === undefined ? [] : [{ object, reason: "does not answer" }];
      const status = await this.#ask(pod, visitor);
      const reason = status === undefined ? "does not answer" : `answers ${status}`;
      const isFailing = status === undefined || status >= 500;
      const [since, seconds] =
        status === undefined
          ? [(watched.silentSince ??= connectedTime()), silentSeconds]
          : [(watched.failingSince ??= connectedTime()), failingSeconds];
      if (isFailing && connectedTime() - since < seconds * 1000) return [{ object, reason }];
      this.#watched.delete(keyOf(identityOf(object)));
      if (!isFailing) return [];
      if (status === 503 && hasHealthCheck(pod)) {
        this.#log(
          `warning: the new pods of ${object.metadata.name} answer GET ${visitor.request.path} with 503; they pass their health check, so this counts as maintenance`,
        );
        return [];
      }
      const failure = await this.#describe(watched, pod, status);
      if (visitor.isRequired) return [{ object, reason, failure }];
      this.#log(`warning: ${failure}`);
      return [];
    });
    return (await Promise.all(results)).flat();
  }

  async #pods(all: readonly Pick<Watched, "workload">[]): Promise<KubeObject[]> {
    if (all.length === 0) return [];
    const pods = await getPermitted(this.#kubectl, "pods", {
      namespace: commonNamespace(all.map(({ workload }) => workload)),
    });
    return (pods ?? []).filter((pod) => pod.metadata.deletionTimestamp === undefined);
  }

  #ask(pod: KubeObject, { request }: VisitorRequest): Promise<number | undefined> {
    // An old pod still has its own port if the release changes that.
    const { ports = [] } = containerOf(pod, appOf(pod)) ?? {};
    const own = ports.find(({ containerPort }) => containerPort === request.port) ?? ports[0];
    return new Evidence(this.#kubectl).probeAnswer(pod, own?.containerPort ?? request.port, request);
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
    const old = before === undefined ? "" : `, where the old ones answered ${before}`;
    const probes = `quorum:services.${service}.probes`;
    const starting = hasHealthCheck(pod) ? "make its health check fail" : `set ${probes} to a path that fails`;
    const maintenance = status === 503 ? `. For maintenance, set ${probes} to a path that still succeeds` : "";
    return [
      `the new pods of ${workload.metadata.name} ${answers}${old}; fix the app. If it only needs time to start, ${starting} until then${maintenance}`,
      ...lines.slice(-shownLines).map((line) => `    ${line}`),
    ].join("\n");
  }
}

const unansweredWarning = ({ service, request }: VisitorRequest): string =>
  `warning: the running pod of ${service} does not answer GET ${request.path} at 127.0.0.1, so the new pods are not compared with it; if the app listens only at the pod's address, make it listen at 0.0.0.0`;

const appOf = (pod: KubeObject): string => pod.metadata.labels?.["app"] ?? "";
const isReady = (pod: KubeObject): boolean => readyContainers(pod).includes(appOf(pod));

/** Whether the app itself says that it is ready. Without a health check, a pod only has to open its port. */
function hasHealthCheck(pod: KubeObject): boolean {
  const probe = podSpecOf(pod).containers.find(({ name }) => name === appOf(pod))?.readinessProbe;
  return probe !== undefined && probe.tcpSocket === undefined;
}

function newPods(
  now: KubeObject,
  { workload, oldRevisions, isUnproven }: Watched,
  pods: readonly KubeObject[],
): KubeObject[] {
  return isUnproven && isDeepStrictEqual(templateOf(now), templateOf(workload))
    ? podsOf(workload, pods)
    : pods.filter((pod) => selects(workload, pod) && !oldRevisions.has(revisionOf(pod)));
}

/** The account that has recorded an answer may have had more rights than this one, whose requests would all look unanswered. */
function mayForward(kubectl: Kubectl, { namespace }: VisitorRequest): Promise<boolean> {
  const resourceAttributes = { verb: "create", resource: "pods", subresource: "portforward", namespace };
  const review = {
    apiVersion: "authorization.k8s.io/v1",
    kind: "SelfSubjectAccessReview",
    spec: { resourceAttributes },
  };
  return kubectl
    .post<{ status?: { allowed?: boolean } }>("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews", review)
    .then(
      ({ status }) => status?.allowed === true,
      (error: unknown) => {
        if (!(error instanceof ApiError)) throw error;
        return false;
      },
    );
}
