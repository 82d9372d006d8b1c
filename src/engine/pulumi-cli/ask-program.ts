import { existsSync, readFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import resourceProto from "@pulumi/pulumi/proto/resource_pb.js";
import { mapSecrets } from "../../config/encrypted.ts";
import type { Sections } from "../../config/program-record.ts";
import { argumentsVariable, type ProgramArguments, resourcesVariable } from "../../config/program-report.ts";
import { isRollback } from "../../config/rollback-run.ts";
import { sectionPrefix } from "../../config/stack-keys.ts";
import { mapValues, parseJson } from "../../plan/util/index.ts";
import { hasOwnCode } from "../../program/project/entry-point.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { asImage, createUrn, type Registration } from "../runtime/registration.ts";
import { userResources } from "../runtime/user-resources.ts";
import { readRegistration } from "../runtime/wire-format.ts";
import type { Session } from "../session/session.ts";
import { type PreviewedSteps, previewSteps } from "./preview-steps.ts";
import { type OnStack, openCliStack, type ProjectSettings } from "./pulumi-stack.ts";
import { nameOf, type StateResource } from "./pulumi-state.ts";
import { identityIn } from "./state-objects.ts";

/** Runs a preview in which `deploy()` reports to a private file. `report` is undefined if the program has not called it. */
function ask(onStack: OnStack, variable: string): Promise<{ report: string | undefined; steps: PreviewedSteps }> {
  return inTemporaryDirectory(join(tmpdir(), "quorum-"), async (directory) => {
    const file = join(directory, "report");
    const steps = await previewSteps((args) => onStack(args, { env: { [variable]: file } }));
    return { steps, report: existsSync(file) ? readFileSync(file, "utf8") : undefined };
  });
}

/**
 * Lets Pulumi run the program up to its call of `deploy()`. That needs no cluster, no Docker and none of quorum's secrets.
 *
 * @returns undefined for a program that uses quorum's components without `deploy()`
 * @throws with Pulumi's errors, if the program fails before that call
 */
export async function askArguments(settings: ProjectSettings): Promise<ProgramArguments | undefined> {
  const rewrite = (sections: Sections): Sections =>
    mapValues(sections, (value, key) =>
      key.startsWith(`${sectionPrefix}:`) ? mapSecrets(value, key, (_, path) => `unset:${path}`) : value,
    );
  const { onStack, close } = await openCliStack({
    ...settings,
    stack: { ...settings.stack, rewrite },
    folder: "arguments",
  });
  const { report, steps } = await ask(onStack, argumentsVariable).finally(close);
  if (report !== undefined) return parseJson(report, "the arguments of deploy()") as ProgramArguments;
  if (steps.errors.length === 0 || steps.declared.some(({ type }) => type.startsWith("quorum:"))) return undefined;
  throw new Error(
    `the program fails in pulumi preview before deploy() has its arguments, so nothing was changed:\n${steps.errors.join("\n")}`,
  );
}

/** A preview of the whole program. */
interface PreviewedProgram {
  readonly previewed?: readonly Registration[];
  readonly steps?: PreviewedSteps;
}

/**
 * Lets Pulumi preview a program with code of the user's, whose objects are then checked with the stack's.
 *
 * @throws if that preview fails before it has shown whether the program keeps the user's objects
 */
export async function askResources(
  onStack: OnStack,
  { config, workspace }: Session,
  state: readonly StateResource[],
): Promise<PreviewedProgram> {
  if (!hasOwnCode(workspace)) return {};
  const { report, steps } = await ask(onStack, resourcesVariable);
  if (report === undefined) return { steps };
  const reported = report
    .split("\n")
    .slice(0, -1)
    .map((line) => {
      const request = resourceProto.RegisterResourceRequest.deserializeBinary(
        Uint8Array.from(Buffer.from(line, "base64")),
      );
      return asImage(
        readRegistration(
          request,
          createUrn(config.stack, config.project, request.getParent(), request.getType(), request.getName()),
        ),
      );
    });
  const earlier = steps.declared.filter(({ external }) => external !== true).map(withoutInputs);
  const byUrn = new Map([...earlier, ...reported].map((resource) => [resource.urn, resource]));
  const byUser = userResources(state);
  const lacksObjects = state.some(
    (resource) => byUser.has(resource.urn) && !byUrn.has(resource.urn) && identityIn(resource),
  );
  // Pulumi only refuses to delete a protected resource once the program has ended.
  const hasEnded = steps.isWhole || steps.errors.some((error) => error.includes("cannot be deleted"));
  if (lacksObjects && !hasEnded && !isRollback(config.values))
    throw new Error(
      `pulumi preview has failed, so your own objects cannot be checked, and nothing was changed:\n${steps.errors.join("\n")}`,
    );
  return { previewed: [...byUrn.values()], steps };
}

/** A resource that was registered before `deploy()`. It cannot be an object of the stack's provider, so only its place matters. */
function withoutInputs({
  urn,
  type,
  parent,
  custom = false,
  provider = "",
  dependencies = [],
}: StateResource): Registration {
  return {
    ...{ urn, type, name: nameOf(urn), parent, custom, provider, dependencies, inputs: {}, secretPaths: [] },
    ...{
      protect: false,
      retainOnDelete: false,
      ignoreChanges: [],
      aliases: [],
      additionalSecretOutputs: [],
      version: "",
    },
  };
}
