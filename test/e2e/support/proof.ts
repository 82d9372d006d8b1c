import { delimiter, dirname, join } from "node:path";
import { type Document, parseDocument } from "yaml";
import { toolPath } from "../../../src/local/tools.ts";
import { findPulumi } from "../../../src/program/project/find-pulumi.ts";
import { run } from "../../../src/system/run.ts";

/** What `npm run prove` tells the story that it runs. Either `context` or `host` is set. */
export interface Proof {
  /** A new directory for the app's repository and Pulumi's state. */
  readonly directory: string;
  /** The keys below `config` of the caller's stack file, which are added to those from `init`. */
  readonly keys: Readonly<Record<string, unknown>>;
  readonly context?: string | undefined;
  readonly registry?: string | undefined;
  readonly host?: string | undefined;
  readonly domain?: string | undefined;
  readonly bucket?: string | undefined;
}

export const proofVariable = "QUORUM_PROOF";

/** Undefined in CI, where the stories create their own cluster and server. */
export const proof = (JSON.parse(process.env[proofVariable] ?? "null") ?? undefined) as Proof | undefined;

/** The namespaces of the stack that a proof deploys to a context. */
export const proofNamespaces = { apps: "hello-proof", monitoring: "hello-proof-monitoring" } as const;

type Variables = Record<string, string | undefined>;

/** Hides the caller's login to Pulumi, so that no stack of a proof gets into that backend. */
export const withoutLogin = ({ directory }: Proof): Variables => ({
  PULUMI_CREDENTIALS_PATH: directory,
  PULUMI_BACKEND_URL: undefined,
  PULUMI_ACCESS_TOKEN: undefined,
  PULUMI_STACK: undefined,
});

/** A login of the installed Pulumi CLI to a backend in the proof's directory. */
export const withFileBackend = (given: Proof): Variables => ({
  ...withoutLogin(given),
  PATH: `${dirname(findPulumi() ?? "")}${delimiter}${process.env["PATH"] ?? ""}`,
  PULUMI_BACKEND_URL: `file://${given.directory}`,
  PULUMI_CONFIG_PASSPHRASE: undefined,
  PULUMI_CONFIG_PASSPHRASE_FILE: join(given.directory, "passphrase"),
});

/** Runs kubectl on the context, or on the cluster that the story has installed on the server. @returns its output */
export async function proofKubectl({ context, directory }: Proof, args: readonly string[]): Promise<string> {
  const cluster =
    context === undefined ? `--kubeconfig=${join(directory, "shop/.quorum/prod.kubeconfig")}` : `--context=${context}`;
  return run(await toolPath("kubectl"), [cluster, "--request-timeout=20s", ...args], { evenIfInterrupted: true });
}

/** A stack file with the caller's keys. Mappings are merged, and a key without a value is removed. */
export function withProofKeys(text: string, { keys }: Pick<Proof, "keys">): string {
  const document: Document = parseDocument(text);
  const merge = (path: readonly string[], value: unknown): void => {
    if (value === null) {
      if (document.hasIn(path)) document.deleteIn(path);
    } else if (typeof value !== "object" || Array.isArray(value) || !document.hasIn(path)) document.setIn(path, value);
    else for (const [key, inner] of Object.entries(value)) merge([...path, key], inner);
  };
  merge(["config"], keys);
  return document.toString();
}
