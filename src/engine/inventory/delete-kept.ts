import { groupOf } from "../../plan/objects/index.ts";
import { shellQuote } from "../../plan/util/index.ts";
import type { KubectlTarget } from "../kubernetes/kubectl.ts";
import type { ObjectIdentity } from "../runtime/objects.ts";

const word = (text: string): string => (/^[\w@:./-]+$/.test(text) ? text : shellQuote(text));

function argumentOf({ apiVersion, kind, name }: ObjectIdentity): string {
  const [type, group] = [kind === "PersistentVolumeClaim" ? "pvc" : kind.toLowerCase(), groupOf(apiVersion)];
  return `${type}${group === "" ? "" : `.${group}`}/${name}`;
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
