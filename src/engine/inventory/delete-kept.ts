import { groupOf } from "../../plan/objects/index.ts";
import { shellQuote } from "../../plan/util/index.ts";
import type { Kubectl, KubectlTarget } from "../kubernetes/kubectl.ts";
import type { ObjectIdentity } from "../runtime/objects.ts";
import { findForeignContents } from "./removals.ts";
import type { StackHome } from "./stack-home.ts";

const word = (text: string): string => (/^[\w@:./-]+$/.test(text) ? text : shellQuote(text));

function argumentOf({ apiVersion, kind, name }: ObjectIdentity): string {
  const [type, group] = [kind === "PersistentVolumeClaim" ? "pvc" : kind.toLowerCase(), groupOf(apiVersion)];
  return `${type}${group === "" ? "" : `.${group}`}/${name}`;
}

/** The kept objects without the namespaces and definitions that hold an object of another stack. */
export async function withoutShared<Entry extends ObjectIdentity>(
  kubectl: Kubectl,
  home: StackHome,
  kept: readonly Entry[],
): Promise<Entry[]> {
  const foreign = await Promise.all(kept.map((entry) => findForeignContents(kubectl, home, entry)));
  return kept.filter((_, index) => (foreign[index] ?? []).length === 0);
}

/** Tells the user the commands that delete what `down` has kept. */
export function deleteKeptLines({ kubeconfig, context }: KubectlTarget, kept: readonly ObjectIdentity[]): string[] {
  const flags = (values: Readonly<Record<string, string | undefined>>): string[] =>
    Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [flag, value]));
  const kubectl = ["kubectl", ...flags({ "--kubeconfig": kubeconfig, "--context": context })];
  const namespaces = kept.flatMap(({ kind, name }) => (kind === "Namespace" ? name : []));
  const outermost = kept.filter(({ namespace = "" }) => !namespaces.includes(namespace));
  const commands = [...Map.groupBy(outermost, ({ namespace }) => namespace)].map(([namespace, objects]) =>
    [...kubectl, "delete", ...flags({ "-n": namespace }), ...objects.map(argumentOf)].map(word).join(" "),
  );
  if (commands.length === 0) return [];
  return [
    "to delete what is kept, with its data, repeat down with --delete-data, or run this and then down again:",
    ...commands.map((line) => `  ${line}`),
    ...(kept.some(({ kind }) => kind === "Namespace" || kind === "CustomResourceDefinition")
      ? ["a namespace or a definition is deleted with all its objects, including those of others"]
      : []),
  ];
}
