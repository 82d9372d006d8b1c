/** An environment variable, so that the processes of the Pulumi CLI inherit it. */
const variable = "QUORUM_PREPARED_NAMESPACE";

/** The prepared namespace of the ephemeral stack that this command works on, `POOL-NUMBER`; undefined for any other stack. */
export const preparedNamespace = (): string | undefined => process.env[variable];

/** The namespace with the records of that stack, and of the others of its template. */
export const preparedPool = (): string | undefined => preparedNamespace()?.replace(/-\d+$/, "");

/** Selects the namespace for all stacks that are read until the result is disposed. */
export function usePreparedNamespace(name: string): Disposable {
  const before = preparedNamespace();
  process.env[variable] = name;
  return {
    [Symbol.dispose]: (): void => {
      if (before === undefined) Reflect.deleteProperty(process.env, variable);
      else process.env[variable] = before;
    },
  };
}
