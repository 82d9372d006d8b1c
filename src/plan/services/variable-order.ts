/** `$$` is Kubernetes' escape. */
const reference = /\$\$|\$\(([^)]+)\)/g;

/** The variables that a value refers to. An output's are unknown. */
const referencesIn = (value: unknown): string[] =>
  typeof value === "string" ? [...value.matchAll(reference)].flatMap(([, name]) => name ?? []) : [];

/** Moves each variable before those that refer to it, as Kubernetes only expands earlier ones. All others keep their order. */
export function inOrderOfReferences<Value>(variables: Readonly<Record<string, Value>>): Record<string, Value> {
  const all = new Map(Object.entries(variables));
  const [seen, ordered] = [new Set<string>(), new Map<string, Value>()];
  const place = (name: string): void => {
    const value = all.get(name);
    if (value === undefined || seen.has(name)) return;
    seen.add(name);
    referencesIn(value).forEach(place);
    ordered.set(name, value);
  };
  for (const name of all.keys()) place(name);
  return Object.fromEntries(ordered);
}
