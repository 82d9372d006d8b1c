import { contentName } from "../../plan/images/index.ts";
import { count } from "../../plan/util/index.ts";
import { pageContext } from "../../program/dashboards-page.ts";
import { contextOf } from "../images/image.ts";
import type { Kubectl } from "../kubernetes/kubectl.ts";
import { diagnose } from "../diagnosis/diagnose.ts";
import { Evidence } from "../diagnosis/evidence.ts";
import { identityOf, type KubeObject, commonNamespace } from "../runtime/objects.ts";
import { imageType, type Registration } from "../runtime/registration.ts";
import { type Evaluation, imageProvider, type Session } from "../session/session.ts";
import { NotReadyError } from "../rollout/not-ready.ts";
import { waitUntilReady } from "../rollout/wait.ts";

/** Kinds that are updated with a changed image; a completed Job is not rerun. */
const following = new Set(["CronJob", "DaemonSet", "Deployment", "StatefulSet"]);

/**
 * The images that a stack builds, and the workloads that run them. Rolls out a changed image without planning or reading the rest of the
 * stack.
 */
export class LiveImages {
  readonly #session: Session;
  readonly #kubectl: Kubectl;
  readonly #images: readonly Registration[];
  #workloads: readonly KubeObject[];
  /** Each image's last digest or content tag, by URN. */
  readonly #digests = new Map<string, string>();
  #lastRollout: readonly KubeObject[];

  constructor(session: Session, { resources, objects, images }: Evaluation, kubectl: Kubectl) {
    this.#session = session;
    this.#kubectl = kubectl;
    this.#images = resources.filter(isUserImage);
    for (const { urn, name } of this.#images) {
      const reference = images.find((image) => image.name === name)?.reference;
      if (reference !== undefined) this.#digests.set(urn, contentName(reference));
    }
    this.#workloads = objects.map(({ object }) => object).filter(({ kind }) => following.has(kind));
    this.#lastRollout = this.#workloads;
  }

  /**
   * Builds the changed images, and waits until their pods are ready.
   *
   * @returns the updated workloads; empty if no image changed
   * @throws if a build fails or pods do not become ready; the previous pods then keep running
   */
  async refresh(): Promise<string[]> {
    const maker = imageProvider(this.#session, false);
    const moved = new Map<string, string>();
    for (const image of this.#images) {
      const before = this.#digests.get(image.urn);
      const now = contentName(String((await maker.make(image)).outputs["repoDigest"]));
      if (before !== undefined && before !== now) moved.set(before, now);
      this.#digests.set(image.urn, now);
    }
    const moves = this.#workloads.map((before) => ({ before, now: withDigests(before, moved) }));
    const changed = moves.filter(({ before, now }) => before !== now);
    if (changed.length === 0) return [];
    this.#workloads = moves.map(({ now }) => now);
    await this.#rollOut(changed.map(({ now }) => now)).catch(async (error: unknown) => {
      if (!(error instanceof NotReadyError)) throw error;
      await this.#kubectl.apply(
        changed.map(({ before }) => before),
        { dryRun: false },
      );
      throw new Error(`${error.message}\n${count(changed.length, "workload")} set back to the previous image`);
    });
    return changed.map(({ now }) => now.metadata.name);
  }

  /** What is wrong with the workloads of the last rollout, which does not wait for a process that exits a few seconds later. */
  async findCrashes(): Promise<string[]> {
    const [pods, workloads] = await Promise.all([
      this.#kubectl.list("pods", { namespace: commonNamespace(this.#lastRollout) }),
      this.#kubectl.get(this.#lastRollout.map(identityOf)),
    ]);
    const settings = { evidence: new Evidence(this.#kubectl), pods, services: this.#session.services };
    const found = await Promise.all(workloads.map((workload) => diagnose(workload, settings)));
    return found.flatMap((diagnosis) => diagnosis?.lines ?? []);
  }

  async #rollOut(objects: readonly KubeObject[]): Promise<void> {
    const { timeoutSeconds, services } = this.#session;
    await this.#kubectl.apply(objects.map(withRecreateStrategy), { dryRun: false });
    await waitUntilReady(objects, {
      kubectl: this.#kubectl,
      timeoutSeconds,
      services,
      failsFast: true,
      log: () => undefined,
    });
    this.#lastRollout = objects;
  }
}

/** Replaces changed digests; returns the same value if it refers to none of them. */
function withDigests<Value>(value: Value, moved: ReadonlyMap<string, string>): Value {
  if (typeof value === "string")
    return [...moved].reduce((text: string, [from, to]) => text.replaceAll(from, to), value) as Value;
  if (typeof value !== "object" || value === null) return value;
  const before = Object.entries(value);
  const now = before.map(([key, item]) => [key, withDigests(item as unknown, moved)] as const);
  if (now.every(([, item], index) => item === before[index]?.[1])) return value;
  return (Array.isArray(value) ? now.map(([, item]) => item) : Object.fromEntries(now)) as Value;
}

/** Replaces all pods at the same time; the next `up` restores the rollout strategy. */
function withRecreateStrategy(object: KubeObject): KubeObject {
  const spec = object["spec"] as { strategy?: { type?: string; rollingUpdate?: object } };
  if (object.kind !== "Deployment" || spec.strategy?.type === "Recreate") return object;
  const rollingUpdate = { ...spec.strategy?.rollingUpdate, maxSurge: "100%" };
  return { ...object, spec: { ...spec, strategy: { type: "RollingUpdate", rollingUpdate } } };
}

/** quorum's own page never changes while a user works. */
function isUserImage(resource: Registration): boolean {
  return resource.type === imageType && contextOf(resource) !== pageContext;
}

/** The directories that the user's images are built from. */
export function buildDirectories({ resources }: Evaluation): string[] {
  return [...new Set(resources.filter(isUserImage).map(contextOf))];
}
