import { attempt, parseJson } from "../../plan/util/index.ts";
import type { OnStack } from "./pulumi-stack.ts";
import type { StateResource } from "./pulumi-state.ts";

interface Preview {
  readonly steps?: readonly { readonly op: string; readonly urn: string; readonly newState?: StateResource }[];
  readonly diagnostics?: readonly { readonly severity?: string; readonly message?: string }[];
}

export interface PreviewedSteps {
  /** Pulumi's operations on a resource, such as `same`, `replace` or `delete`. */
  readonly operationsOf: (urn: string) => string[];
  /** The resources of the program, without their secrets. */
  readonly declared: readonly StateResource[];
  /** Why it has failed. */
  readonly errors: readonly string[];
  /** False if the preview has failed, and so may lack steps. */
  readonly isWhole: boolean;
}

/** What `pulumi up` would do with these flags. Prints nothing. */
export async function previewSteps(onStack: OnStack, flags: readonly string[] = []): Promise<PreviewedSteps> {
  const { code, stdout, stderr } = await onStack(["preview", "--json", "--show-sames", ...flags]);
  const preview = attempt(() => parseJson(stdout, "pulumi's answer") as Preview);
  const steps = Map.groupBy(preview?.steps ?? [], ({ urn }) => urn);
  // A compiler prints its errors, while the SDK reports those of a program.
  const errors = (preview?.diagnostics ?? []).flatMap(({ severity = "", message = "" }) =>
    /err/.test(severity) ? message.trim() : [],
  );
  return {
    declared: (preview?.steps ?? []).flatMap(({ newState }) => newState ?? []),
    errors: code === 0 ? [] : [...errors, stderr.trim()].filter((text) => text !== ""),
    operationsOf: (urn) => steps.get(urn)?.map(({ op }) => op) ?? [],
    isWhole: code === 0 && preview !== undefined,
  };
}
