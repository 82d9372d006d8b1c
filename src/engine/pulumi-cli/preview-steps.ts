import { attempt, parseJson } from "../../plan/util/index.ts";
import type { OnStack } from "./pulumi-stack.ts";

interface Preview {
  readonly steps?: readonly { readonly op: string; readonly urn: string }[];
}

interface PreviewedSteps {
  /** Pulumi's operations on a resource, such as `same`, `replace` or `delete`. */
  readonly operationsOf: (urn: string) => string[];
  /** False if the preview has failed, and so may lack steps. */
  readonly isWhole: boolean;
}

/** What `pulumi up` would do with these flags. Prints nothing. */
export async function previewSteps(onStack: OnStack, flags: readonly string[] = []): Promise<PreviewedSteps> {
  const { code, stdout } = await onStack(["preview", "--json", "--show-sames", ...flags]);
  const preview = attempt(() => parseJson(stdout, "pulumi's answer") as Preview);
  const steps = Map.groupBy(preview?.steps ?? [], ({ urn }) => urn);
  return {
    operationsOf: (urn) => steps.get(urn)?.map(({ op }) => op) ?? [],
    isWhole: code === 0 && preview !== undefined,
  };
}
