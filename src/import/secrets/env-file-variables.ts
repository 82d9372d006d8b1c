/** The secrets of a service or a job, by their keys in the stack file. */
interface WorkloadSecrets {
  readonly secrets: Readonly<Record<string, string>>;
  /** The variable of the project that each one is made of, where it is known. */
  readonly origins: Readonly<Record<string, string>>;
}

/**
 * `quorum:security.envFileVariables`, with which the env file that the import has read also sets the secrets of another stack. A secret is
 * named by its whole key only if others with its name have another variable.
 */
export function envFileVariablesOf(workloads: readonly WorkloadSecrets[]): Record<string, string> {
  const all = workloads.flatMap(({ secrets, origins }) =>
    Object.keys(secrets).map((key) => {
      const name = /\.secrets\.(?:env\.(.*)|files\["(.*)"\])$/.exec(key)?.slice(1).join("") ?? key;
      return { key, name, variable: origins[key] ?? name };
    }),
  );
  return Object.fromEntries(
    all.flatMap(({ key, name, variable }) => {
      const isAmbiguous = all.some((other) => other.name === name && other.variable !== variable);
      return variable === name ? [] : [[isAmbiguous ? key : name, variable]];
    }),
  );
}
