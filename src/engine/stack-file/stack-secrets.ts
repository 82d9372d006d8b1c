import { join } from "node:path";
import { mapSecrets } from "../../config/encrypted.ts";
import type { Workspace } from "../../system/files.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import { SecretsFile } from "./secrets-file.ts";
import type { StackOptions } from "./read-stack.ts";
import { inProgram } from "../../config/program-record.ts";

/** A secret of a stack file, with its path for `pulumi config set --path`. */
export interface StackSecret {
  readonly path: string;
  readonly value: string;
}

/** The environment variable for the secret of a key such as `controlPlane.ssh.privateKey`. */
export function secretVariable(key: string): string {
  return `QUORUM_SECRET_${key
    .toUpperCase()
    .replace(/[^A-Z0-9]+/g, "_")
    .replace(/_$/, "")}`;
}

export const secretsFilePath = ({ stateDir }: Workspace, name: string): string =>
  join(stateDir, `secrets.${name}.yaml`);

/**
 * Fills in a configuration's secrets: from `knownSecrets`, the environment, or a file that only its owner can read.
 *
 * @param name of that file
 */
export function secretReader(workspace: Workspace, project: string, options: StackOptions, name = options.stack) {
  const env = options.env ?? process.env;
  const file = secretsFilePath(workspace, name);
  const placeholders = options.secrets === "placeholder";
  const stored = placeholders ? undefined : new SecretsFile(file);
  const missing: string[] = [];
  const unclear: string[] = [];
  const found: StackSecret[] = [];

  const valueOf = (path: string, encrypted: unknown): string => {
    const key = path.startsWith(`${project}:`) ? path.slice(project.length + 1) : path;
    if (placeholders) return `unset:${key}`;
    const known = options.knownSecrets?.get(key);
    if (known !== undefined) return known;
    const ofProgram = encrypted === inProgram ? options.source?.program?.secrets[path] : undefined;
    if (ofProgram !== undefined) return ofProgram;
    const variable = secretVariable(key);
    // CI systems pass an empty variable for an unset secret.
    const given = env[variable];
    if (given !== undefined && given !== "") return given;
    const line = stored?.get(key) ?? stored?.get(path);
    if (line !== undefined && "text" in line) return line.text;
    if (line !== undefined && "unclear" in line) {
      unclear.push(`  ${key} ${line.unclear}; put the whole value in quotes`);
      return "";
    }
    if (options.secrets === "available") return `unset:${key}`;
    const locations = [
      given === "" ? `${variable}, which is set but empty` : variable,
      `the line \`${key}: …\` in ${file}${line === undefined ? "" : ", which has no value"}`,
    ];
    missing.push(`  ${key}: ${locations.join(", or ")}`);
    return "";
  };
  /** Records each secret in a value, and replaces it with the result of `put`. */
  const walk = (
    value: unknown,
    path: string,
    put: (secret: string) => unknown,
    stays: (encrypted: unknown, path: string) => boolean = () => false,
  ): unknown =>
    mapSecrets(value, path, (encrypted, at) => {
      if (stays(encrypted, at)) return { secure: encrypted };
      const secret = valueOf(at, encrypted);
      found.push({ path: at, value: secret });
      if (!placeholders) rememberSecrets([secret]);
      return put(secret);
    });
  return {
    found,
    resolve: (value: unknown, path: string) => walk(value, path, (secret) => secret),
    withoutSecrets: (value: unknown, path: string, stays: (encrypted: unknown, path: string) => boolean) =>
      walk(value, path, () => undefined, stays),
    refuseMissing: () => {
      if (unclear.length > 0)
        throw new Error(`secrets in ${file} contain characters with a meaning in YAML:\n${unclear.join("\n")}`);
      if (missing.length === 0) return;
      throw new Error(
        `secrets of stack ${options.stack} are missing; run npx quorum secret set KEY --stack ${options.stack} for each, or set the variable, or add the value to the file (mode 0600):\n${missing.join("\n")}`,
      );
    },
  };
}

/** Whether a string is a ciphertext of the Pulumi CLI, rather than a placeholder such as `unset`. */
export function isEncrypted(text: unknown): boolean {
  return typeof text === "string" && /^(v\d+:.+|[A-Za-z0-9+/]{24,}={0,2})$/.test(text);
}
