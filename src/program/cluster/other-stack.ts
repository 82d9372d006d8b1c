import { existsSync } from "node:fs";
import { join } from "node:path";
import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { projectRoot } from "../../system/paths.ts";

type Labels = Readonly<Record<string, string>>;

interface Names {
  readonly stack: string;
  readonly owner: string | undefined;
}

/** The name of another stack of this repository in an object's labels. */
export const siblingIn = (labels: Labels | undefined, { stack, owner }: Names): string | undefined =>
  labels?.[ownerLabel] === owner && labels?.[stackLabel] !== stack ? labels?.[stackLabel] : undefined;

/** `pulumi stack rename` takes the stack's file along. */
export const hasStackFile = (stack: string): boolean => existsSync(join(projectRoot, `Pulumi.${stack}.yaml`));

/** Why a stack finds its namespace with the labels of another one of the same repository, and the command that helps. */
export function siblingMessage(
  stack: string,
  other: string,
  namespaces: Readonly<Record<"apps" | "monitoring", string>>,
): string {
  const fact = `the namespace ${namespaces.apps} belongs to stack ${other}`;
  if (!hasStackFile(other))
    return `${fact}, which has no file here; if it was renamed to ${stack}, move its objects, releases and cluster record: npx quorum up --stack ${stack}`;
  const keys = (["apps", "monitoring"] as const).map((role) => {
    const name = namespaces[role];
    const own = name.includes(`-${other}`) ? name.replace(`-${other}`, `-${stack}`) : `${name}-${stack}`;
    return `--plaintext quorum:namespaces.${role}=${own.toLowerCase().replaceAll(/[^a-z\d-]/g, "-")}`;
  });
  return `${fact}, as after pulumi config cp; give stack ${stack} its own: pulumi config set-all --path ${keys.join(" ")} --stack ${stack}`;
}
