const key = "quorum-run:offline";

interface StackValues {
  readonly values: Readonly<Record<string, string>>;
}

/** A stack's configuration for a program that does not connect to the cluster: a render has none, and `down` needs no advice. */
export function offline<Stack extends StackValues>(stack: Stack): Stack {
  return { ...stack, values: { ...stack.values, [key]: "true" } };
}

/** Whether the running program is in offline mode. */
export function isOffline(values: Readonly<Record<string, string>>): boolean {
  return values[key] === "true";
}
