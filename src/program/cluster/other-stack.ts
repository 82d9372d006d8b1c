import { ownerLabel, stackLabel } from "../../../components/platform/stack-labels.ts";
import { attempt } from "../../plan/util/index.ts";
import { workspace } from "../../system/paths.ts";
import { readStackState } from "../project/stack-state.ts";

type Labels = Readonly<Record<string, string>>;

interface Names {
  readonly stack: string;
  readonly owner: string | undefined;
}

/** The name of another stack of this repository in an object's labels. */
export const siblingIn = (labels: Labels | undefined, { stack, owner }: Names): string | undefined =>
  labels?.[ownerLabel] === owner && labels?.[stackLabel] !== stack ? labels?.[stackLabel] : undefined;

export const renamedMessage = (stack: string, former: string): string =>
  `stack ${former} was renamed to ${stack}, but its objects and records have the old name; to move them: npx quorum up --stack ${stack}`;

/** Whether Pulumi's state of a stack has objects with the label of another. */
function hasWritten(stack: string, other: string): boolean {
  const { text = "" } = attempt(() => readStackState(workspace, stack)) ?? {};
  return text.includes(`"${stackLabel}": "${other}"`);
}

/** Why Pulumi's own command finds a namespace with the labels of another stack of the repository, and the command that helps. */
export function siblingMessage(
  stack: string,
  other: string,
  namespaces: Readonly<Record<"apps" | "monitoring", string>>,
): string {
  if (hasWritten(stack, other)) return renamedMessage(stack, other);
  const keys = (["apps", "monitoring"] as const).map((role) => {
    const name = namespaces[role];
    const own = name.includes(`-${other}`) ? name.replace(`-${other}`, `-${stack}`) : `${name}-${stack}`;
    return `--plaintext quorum:namespaces.${role}=${own.toLowerCase().replaceAll(/[^a-z\d-]/g, "-")}`;
  });
  return `stack ${stack} is not deployed in the namespace ${namespaces.apps}, which belongs to stack ${other}, as after pulumi config cp; give stack ${stack} its own: pulumi config set-all --path ${keys.join(" ")} --stack ${stack}`;
}
