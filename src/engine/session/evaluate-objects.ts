import { readFileSync } from "node:fs";
import { evaluateWith, type Evaluation, imageProvider, objectsOf, type Session } from "./session.ts";
import type { KubectlTarget } from "../../system/kubectl.ts";
import { recordOf } from "../../config/record-file.ts";
import { offline } from "../../config/offline.ts";
import { kubeconfigStep } from "../../plan/control-plane/steps/index.ts";

/** Runs the program without its providers: built images and the outputs of other resources are unknown. */
export async function evaluateObjects(
  session: Session,
  access: KubectlTarget | undefined,
): Promise<Pick<Evaluation, "resources" | "objects">> {
  // With a record, the objects of an existing cluster depend on nothing else in it.
  const isRecorded = access?.context !== undefined && recordOf(session.config.values) !== undefined;
  const config = access === undefined || isRecorded ? offline(session.config) : session.config;
  // The run itself shows the program's messages, and creates the resources that are skipped.
  const silent = { ...session, config, log: () => undefined, skip: () => undefined };
  const images = imageProvider(session, true);
  const outputsOf = (step: string) =>
    step === `control-plane-${kubeconfigStep}` && access?.kubeconfig !== undefined
      ? { stdout: readFileSync(access.kubeconfig, "utf8") }
      : {};
  const { resources } = await evaluateWith(
    silent,
    {
      image: (resource) => Promise.resolve(images.unresolved(resource)),
      hostStep: ({ name }) => Promise.resolve({ id: name, outputs: outputsOf(name) }),
    },
    true,
  );
  return { resources, objects: objectsOf(silent, resources) };
}
