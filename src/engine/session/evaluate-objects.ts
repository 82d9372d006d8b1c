import { readFileSync } from "node:fs";
import { basename } from "node:path";
import type { StackPlan } from "../engine.ts";
import { type ImageResource, readJob, withoutTag } from "../images/image-job.ts";
import { evaluateWith, type Evaluation, imageProvider, objectsOf, type Session } from "./session.ts";
import type { KubectlTarget } from "../../system/kubectl.ts";
import { recordOf } from "../../config/record-file.ts";
import { offline } from "../../config/offline.ts";
import { kubeconfigStep } from "../../plan/control-plane/steps/index.ts";
import { hasUnknown, type Registration } from "../runtime/registration.ts";
import { userResources } from "../runtime/user-resources.ts";

/** The result of a program whose images are not built. */
export type UnbuiltProgram = Pick<Evaluation, "resources" | "objects"> & Required<Pick<StackPlan, "contextHash">>;

/** Runs the program without its providers: built images and the outputs of other resources are unknown. */
export async function evaluateObjects(session: Session, access: KubectlTarget | undefined): Promise<UnbuiltProgram> {
  // With a record, the objects of an existing cluster depend on nothing else in it.
  const isRecorded = access?.context !== undefined && recordOf(session.config.values) !== undefined;
  const config = access === undefined || isRecorded ? offline(session.config) : session.config;
  // The run itself shows the program's messages, and creates the resources that are skipped.
  const silent = { ...session, config, log: () => undefined, skip: () => undefined };
  const images = imageProvider(session, true);
  const builds: ImageResource[] = [];
  const outputsOf = (step: string) =>
    step === `control-plane-${kubeconfigStep}` && access?.kubeconfig !== undefined
      ? { stdout: readFileSync(access.kubeconfig, "utf8") }
      : {};
  const evaluated = await evaluateWith(
    silent,
    {
      image: (resource) => {
        builds.push(resource);
        return Promise.resolve(images.unresolved(resource));
      },
      hostStep: ({ name }) => Promise.resolve({ id: name, outputs: outputsOf(name) }),
    },
    true,
  );
  const resources = withUserResources(evaluated.resources, session.previewed ?? []);
  const contextHash = (name: string): string | undefined => {
    const build = builds.find(({ inputs }) => basename(withoutTag(String(inputs["imageName"]))) === name);
    return build === undefined || hasUnknown(build.inputs) ? undefined : readJob(build, session.workspace).contextTag;
  };
  return { resources, objects: objectsOf(silent, resources), contextHash };
}

/** Adds the resources of the user's code, and the dependencies of the stack's own on them. */
function withUserResources(own: readonly Registration[], previewed: readonly Registration[]): readonly Registration[] {
  const byUser = userResources(previewed);
  if (byUser.size === 0) return own;
  const used = new Map(
    previewed.map(({ urn, dependencies }) => [urn, dependencies.filter((other) => byUser.has(other))]),
  );
  return [
    ...own.map((resource) => ({
      ...resource,
      dependencies: [...resource.dependencies, ...(used.get(resource.urn) ?? [])],
    })),
    ...previewed.filter(({ urn }) => byUser.has(urn)),
  ];
}
