import { writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Config } from "../../config/parse.ts";
import { copiedSecretsInBackup, secretStoreInBackup } from "../../plan/platform/index.ts";
import { parseJson } from "../../plan/util/index.ts";
import { inTemporaryDirectory } from "../../system/files.ts";
import { lastLines, runProcess } from "../../system/process.ts";
import { maskSecrets } from "../../system/secret-values.ts";
import { parseStore, type StoredValues } from "../records/store.ts";

/** The users' secrets in a backup. */
export interface BackedUpValues {
  /** When the backup was made, in milliseconds. */
  readonly time: number;
  readonly values: StoredValues;
}

type Settings = Pick<NonNullable<Config["backup"]>, "password" | "environment" | "caCertificate">;

interface Snapshot {
  readonly time: string;
  readonly tags?: readonly string[];
}

/** restic tries a store that is unreachable for 15 minutes. */
const timeoutSeconds = 30;
/** The clocks of a node and of this machine may differ by this much. */
const clockMilliseconds = 300_000;
/** With these, restic would use another repository or account than the stack's. */
const personalVariables = /^(RESTIC|AWS|MINIO|AZURE|GOOGLE|B2|OS|ST)_/;

/** The files in a snapshot of secrets, in Base64, by `<secret>/<key>`. */
export const parseSavedSecrets = (text: string): ReadonlyMap<string, string> =>
  new Map(text.split("\n").map((line) => line.split(" ") as [string, string]));

/**
 * Reads the secrets of a repository's latest backup with restic on this machine, so it needs no cluster. Writes nothing to the store.
 *
 * @param program restic
 * @returns undefined without a repository, or without a backup that has secrets
 * @throws with restic's reason
 */
export function readBackedUpValues(
  program: string,
  repository: string,
  { password, environment, caCertificate }: Settings,
): Promise<BackedUpValues | undefined> {
  return inTemporaryDirectory(join(tmpdir(), "quorum-restic-"), async (directory) => {
    const ca = join(directory, "ca.crt");
    if (caCertificate !== undefined) writeFileSync(ca, caCertificate);
    const personal = Object.keys(process.env).filter((name) => personalVariables.test(name));
    const env = {
      ...Object.fromEntries(personal.map((name) => [name, undefined])),
      ...environment,
      RESTIC_REPOSITORY: repository,
      RESTIC_PASSWORD: password.trim(),
    };
    const restic = async (...args: string[]): Promise<string | undefined> => {
      const flags = ["--no-lock", "--no-cache", ...(caCertificate === undefined ? [] : ["--cacert", ca])];
      const signal = AbortSignal.timeout(timeoutSeconds * 1000);
      const { code, stdout, stderr } = await runProcess(program, [...args, ...flags], { env, signal });
      if (code === 0) return stdout;
      if (/wrong password/.test(stderr))
        throw new Error("quorum:backup.password is wrong; set the one that the backups were made with");
      if (/repository does not exist|unable to open config file: .*does not exist/.test(stderr)) return undefined;
      const said = lastLines(stderr.replace(/^.*(context canceled|signal terminated).*$/gm, ""), 3).join(" ");
      const reason = signal.aborted ? `no answer within ${timeoutSeconds} s` : "restic has failed";
      throw new Error(
        `${reason}; check repository and environment of quorum:backup, and that this machine reaches the store: ${maskSecrets(said)}`,
      );
    };
    const latest = latestBackup(
      parseJson((await restic("snapshots", "--json")) ?? "[]", "restic's output") as Snapshot[],
    );
    const tag = latest?.tags?.find((each) => each.startsWith("secrets="));
    if (latest === undefined || tag === undefined) return undefined;
    const files = parseSavedSecrets((await restic("dump", "--tag", `secrets,${tag}`, "latest", "secrets")) ?? "");
    const stores = [copiedSecretsInBackup, secretStoreInBackup].flatMap((name) => files.get(name) ?? []);
    const entries = stores.flatMap((encoded) => Object.entries(parseStore(encoded, "the backup")));
    return { time: Date.parse(latest.time), values: Object.fromEntries(entries) };
  });
}

/** As in volume-backup.sh, a backup has the tag SERVICE/VOLUME, and one that is dated in the future only counts if there is no other. */
function latestBackup(oldestFirst: readonly Snapshot[]): Snapshot | undefined {
  const backups = oldestFirst.filter(({ tags = [] }) => tags.some((tag) => tag.includes("/")));
  return backups.findLast(({ time }) => Date.parse(time) <= Date.now() + clockMilliseconds) ?? backups.at(-1);
}
