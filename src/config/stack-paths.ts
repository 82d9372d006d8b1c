import { basename, dirname, join } from "node:path";

/** The path of a stack's file, which may not exist. @throws if the stack's name is not valid */
export function stackFile(
  { root }: { readonly root: string },
  options: { readonly stack: string; readonly configFile?: string | undefined },
): string {
  if (!/^[A-Za-z0-9_.-]{1,100}$/.test(options.stack)) {
    throw new Error(`--stack is "${options.stack}", but a stack's name has only letters, digits, "-", "_" and "."`);
  }
  return options.configFile ?? join(root, `Pulumi.${options.stack}.yaml`);
}

/** `preview` for Pulumi.preview.yaml. */
export const nameOfFile = (file: string): string | undefined => /^Pulumi\.(.+)\.yaml$/.exec(basename(file))?.[1];

/**
 * The record of a stack's cluster, which is next to the stack file.
 *
 * @param isShared whether all stacks of the file have one record
 */
export function recordFile(file: string, stack: string, isShared = false): string {
  return join(dirname(file), `cluster.${(isShared ? nameOfFile(file) : undefined) ?? stack}.yaml`);
}
