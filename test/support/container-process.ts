import { valueAt } from "../../src/plan/util/index.ts";

export interface Container {
  readonly name: string;
  readonly args?: readonly string[];
  readonly env?: readonly {
    readonly name: string;
    readonly value?: string;
    readonly valueFrom?: { readonly secretKeyRef?: { readonly name: string; readonly key: string } };
  }[];
}

interface Named {
  readonly kind: string;
  readonly metadata: { readonly name: string };
}

export function secretValue(objects: readonly Named[], name: string, key: string): string {
  const secret = objects.find(({ kind, metadata }) => kind === "Secret" && metadata.name === name);
  return Buffer.from(valueAt(secret, ["data", key]) as string, "base64").toString();
}

/** The variables and arguments that the kubelet gives to a process. It reads the byte after a `$` as a whole character. */
export function processOf({ env = [], args = [] }: Container, objects: readonly Named[]): Record<string, string> {
  const known: Record<string, string> = {};
  const expand = (text: string): string =>
    text.replace(/\$(?:(\$)|\(([^)]*)\)|(\P{ASCII}))/gu, (all, dollar?: string, name?: string, other?: string) =>
      other === undefined ? (dollar ?? known[name ?? ""] ?? all) : "$\uFFFD",
    );
  for (const { name, value = "", valueFrom: { secretKeyRef: source } = {} } of env)
    known[name] = source === undefined ? expand(value) : secretValue(objects, source.name, source.key);
  return { ...known, args: args.map(expand).join(" ") };
}
