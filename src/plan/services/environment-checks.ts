import { claimName, didYouMean, list, oneProblem, type Problem, problemAt } from "../util/index.ts";
import type { JobKeys, Slice } from "../../config/schema/slice.ts";

type Strings = Readonly<Record<string, string>>;

/** Environment and files of a service or a job. */
export interface EnvironmentSettings extends Slice<
  JobKeys,
  "config?" | "secrets?.env?" | "secrets?.files?" | "secrets?.generated?"
> {
  readonly env?: Strings | undefined;
}

/** quorum:security.generatedSecrets. */
export type GeneratedSecrets = Readonly<
  Record<string, { readonly namespace: string; readonly keys: readonly string[] }>
>;

/** Variables of a service that other keys of it set. */
export const serviceVariables: Strings = { PORT: "port", ROLE: "role" };
/** Maximum size of a ConfigMap's or a Secret's content: Kubernetes accepts one mebibyte, including names and quotes. */
const maxBytes = 1_000_000;

/**
 * All problems in the environment and the files of a service or a job. No message shows the value of a secret.
 *
 * @param reserved variables that other keys set, each with its key
 */
export function environmentProblems(
  key: string,
  { env = {}, config = {}, secrets = {} }: EnvironmentSettings,
  known: GeneratedSecrets,
  reserved: Strings,
): Problem[] {
  const { env: secretEnv = {}, files = {}, generated = {} } = secrets;
  return [
    ...twiceProblems(key, { env, "secrets.env": secretEnv, "secrets.generated": generated }, reserved),
    ...Object.entries(generated).flatMap(([variable, reference]) =>
      referenceProblems(`${key}.secrets.generated.${variable}`, reference, known),
    ),
    ...sizeProblems(key, { config, "secrets.env": secretEnv, "secrets.files": files }),
  ];
}

function twiceProblems(key: string, sources: Readonly<Record<string, Strings>>, reserved: Strings): Problem[] {
  const taken = new Map<string, string>();
  return Object.entries(sources).flatMap(([field, strings]) =>
    Object.keys(strings).flatMap((variable): Problem[] => {
      const at = `${key}.${field}.${variable}`;
      const setting = reserved[variable];
      if (setting !== undefined) {
        return oneProblem(at, {
          value: "set",
          rule: `${key}.${setting} sets ${variable} of the process`,
          fix: "remove it and set that",
        });
      }
      const other = claimName(taken, variable, field);
      return other === undefined
        ? []
        : [problemAt(at, { value: "set", rule: `${key}.${other}.${variable} is too`, fix: "remove one of them" })];
    }),
  );
}

function referenceProblems(at: string, reference: string, known: GeneratedSecrets): Problem[] {
  const [secret = "", secretKey = "", ...more] = reference.split("/");
  const found = Object.hasOwn(known, secret) ? known[secret] : undefined;
  const names = Object.keys(known);
  if (found === undefined || more.length > 0) {
    const near = didYouMean(secret, names);
    const fix =
      near !== undefined && near !== secret ? `did you mean ${near}?` : "declare it there or use another as secret/key";
    return oneProblem(at, {
      value: `"${reference}"`,
      rule: `it must be secret/key of quorum:security.generatedSecrets (${list(names, "or") || "none yet"})`,
      fix,
    });
  }
  if (found.namespace !== "apps") {
    return oneProblem(at, {
      value: `"${reference}"`,
      rule: `${secret} is created in the namespace of ${found.namespace}, where services and jobs cannot read it`,
      fix: `set quorum:security.generatedSecrets.${secret}.namespace to apps`,
    });
  }
  if (found.keys.includes(secretKey)) return [];
  return oneProblem(at, {
    value: `"${reference}"`,
    rule: `${secret} has the keys ${list(found.keys)}`,
    fix: `use one of them as ${secret}/${found.keys[0] ?? "key"} or add ${secretKey || "the key"} there`,
  });
}

function sizeProblems(key: string, sources: Readonly<Record<string, Strings>>): Problem[] {
  return Object.entries(sources).flatMap(([field, strings]): Problem[] => {
    const bytes = Object.entries(strings).reduce((sum, [name, text]) => sum + name.length + Buffer.byteLength(text), 0);
    if (bytes <= maxBytes) return [];
    return oneProblem(`${key}.${field}`, {
      rule: `has ${bytes} bytes, but Kubernetes stores at most ${maxBytes} in total`,
      fix: "put large files in the image or on a volume",
    });
  });
}
