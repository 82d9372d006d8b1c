import { recordOf } from "../../config/record-file.ts";
import { hasOwnCode } from "../../program/project/entry-point.ts";
import { isControlPlaneStep } from "../hosts/host-step.ts";
import { hasUnknown, hostStepType, imageType, type Registration } from "../runtime/registration.ts";
import { evaluate, type Evaluation, imageProvider, type Session } from "../session/session.ts";
import { type DirectPlan, planOf } from "./direct-plan.ts";

/** An image that depends on another one, or on a host step of the user's, is left to the program's second run, which knows their order. */
export async function buildImages(session: Session, plan: DirectPlan): Promise<DirectPlan> {
  const { resources = [] } = plan.evaluation ?? {};
  const isWork = (other: Registration) =>
    other.type === imageType || (other.type === hostStepType && !isControlPlaneStep(other));
  const work = new Set(resources.filter(isWork).map(({ urn }) => urn));
  const images = resources.filter(
    ({ type, inputs, dependencies }) =>
      type === imageType && !hasUnknown(inputs) && !dependencies.some((urn) => work.has(urn)),
  );
  const provider = imageProvider(session, false, { defersPush: true, made: plan.evaluation?.madeImages });
  const builds = await Promise.allSettled(images.map((image) => provider.make(image)));
  for (const build of builds) if (build.status === "rejected") throw build.reason;
  const built = (name: string) => provider.results.find((image) => image.name === name);
  return { ...plan, madeImages: provider.made, images: plan.images.map((image) => built(image.name) ?? image) };
}

/** Runs the program a second time, unless the first run has left nothing open. */
export async function runHostSteps(session: Session, plan: DirectPlan): Promise<DirectPlan> {
  const { evaluation, printed, madeImages } = plan;
  if (evaluation !== undefined && (plan.isSettled || isComplete(session, plan, evaluation))) return plan;
  return planOf(await evaluate({ ...session, log: printed.withoutRepeats(session.log) }, "up", madeImages));
}

/** Whether a run with the built images, and not as a dry run, would have the same result. */
function isComplete({ workspace, config }: Session, plan: DirectPlan, evaluation: Evaluation): boolean {
  const { images, objects, outputs, cluster } = evaluation;
  // The first `up` on an existing cluster writes the record of that cluster.
  const mayWriteRecord =
    evaluation.steps.length === 0 &&
    recordOf(config.values) === undefined &&
    plan.cluster?.plan.inventory === undefined;
  return (
    cluster !== undefined &&
    plan.hostSteps.length === 0 &&
    images.every(({ reference }, index) => reference !== undefined && reference === plan.images[index]?.reference) &&
    !hasUnknown(outputs) &&
    !objects.some(({ object }) => hasUnknown(object)) &&
    !mayWriteRecord &&
    // The user's code may ask whether it runs in a preview.
    !hasOwnCode(workspace)
  );
}
