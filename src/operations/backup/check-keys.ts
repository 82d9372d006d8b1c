import { unescape } from "node:querystring";
import type { Config } from "../../config/parse.ts";
import { type Kubectl, ApiError } from "../../engine/kubernetes/kubectl.ts";
import { getOne } from "../../engine/kubernetes/read-objects.ts";
import { archiveStoreName, etcdJobsOf } from "../../plan/control-plane/etcd-jobs/index.ts";
import { volumeBackupName, type VolumeBackupPlan } from "../../plan/platform/index.ts";
import { attempt, mapOf, mapValues } from "../../plan/util/index.ts";
import type { Log } from "../../system/output.ts";
import { type KeyedStore, type KeyTrial, tryKey } from "./key-trial.ts";
import { namespaceOf } from "./volume-backups.ts";

interface KeyCheck {
  readonly config: Config;
  readonly kubectl: Kubectl;
  readonly options: { readonly stack: string };
}

type SecretValues = Readonly<Record<string, string | undefined>>;

/** A key of backups that a Secret in the cluster has. */
interface DeployedKey {
  /** Its section of the stack file. */
  readonly section: string;
  /** The subcommand of `backup` that tries it again. */
  readonly command: string;
  readonly namespace: string;
  readonly secret: string;
  /** @returns the store, or why its key cannot be tried */
  readonly storeOf: (values: SecretValues) => KeyedStore | string;
}

/** Says whether the key of a claim's backups can destroy them. All claims of a stack have the same key. */
export function checkVolumeKey(run: KeyCheck, each: VolumeBackupPlan, log: Log): Promise<void> {
  const source = { namespace: namespaceOf(run.config, each), secret: volumeBackupName };
  const storeOf = (values: SecretValues): KeyedStore | string =>
    resticStore(values[`repository.${each.claim}`] ?? "", values);
  return checkKey(run, { section: "quorum:backup", command: "check", ...source, storeOf }, log);
}

/** The same for etcd's archives, if they are in a bucket. */
export async function checkArchiveKey(run: KeyCheck, log: Log): Promise<void> {
  const s3 = etcdJobsOf(run.config.controlPlane).backup?.store.s3;
  if (s3 === undefined) return;
  const storeOf = (values: SecretValues): KeyedStore => ({
    protocol: "s3",
    url: [s3.endpoint, s3.bucket, s3.prefix ?? []].flat().join("/"),
    region: s3.region,
    accessKey: values["accessKeyId"] ?? "",
    secretKey: values["secretAccessKey"] ?? "",
    caCertificate: values["ca.crt"],
  });
  const source = { namespace: run.config.namespaces.agents, secret: archiveStoreName };
  await checkKey(run, { section: "quorum:controlPlane.etcd.backup", command: "drill etcd", ...source, storeOf }, log);
}

const withScheme = (location: string): string =>
  /^https?:\/\//.test(location) ? location : `https://${location.replace(/^\/\//, "")}`;

/** The directory above a repository of restic. */
function resticStore(repository: string, values: SecretValues): KeyedStore | string {
  const [, protocol, location = ""] = /^(s3|rest):(.+)\/[^/]+$/.exec(repository) ?? [];
  const parsed = attempt(() => new URL(withScheme(location)));
  if (parsed === undefined) return "quorum tries only the keys of s3: and rest: repositories";
  const variable = (name: string): string | undefined => values[`env.${name}`];
  const store = { url: parsed.origin + parsed.pathname.replace(/\/+$/, ""), caCertificate: values["ca.crt"] };
  if (protocol === "rest") {
    const user = unescape(parsed.username) || (variable("RESTIC_REST_USERNAME") ?? "");
    return {
      ...store,
      protocol,
      user,
      password: unescape(parsed.password) || (variable("RESTIC_REST_PASSWORD") ?? ""),
    };
  }
  // An object directly below the server would be a new bucket.
  if (parsed.pathname === "/") return "its repository names no bucket";
  const [accessKey, secretKey] = [variable("AWS_ACCESS_KEY_ID"), variable("AWS_SECRET_ACCESS_KEY")];
  if (accessKey === undefined || secretKey === undefined || variable("RESTIC_AWS_ASSUME_ROLE_ARN") !== undefined)
    return "the backups do not log in with AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY alone";
  const region = variable("AWS_DEFAULT_REGION") ?? variable("AWS_REGION") ?? "us-east-1";
  return { ...store, protocol: "s3", region, accessKey, secretKey, sessionToken: variable("AWS_SESSION_TOKEN") };
}

const dangers: Readonly<Record<Exclude<KeyTrial["result"], "refused" | "unknown">, string>> = {
  "deletes versions": "it has deleted a version of a test file for good; deny it s3:DeleteObjectVersion",
  "has no versions":
    "it has overwritten or deleted a test file, of which the bucket keeps no version; turn on versioning, or lock the files",
  "deletes files": "it has deleted a test file; start the server with --append-only, and set prune to false",
};

/** The key is tried from this machine, as restic's image has no program that can delete a version. */
async function checkKey({ kubectl, options }: KeyCheck, key: DeployedKey, log: Log): Promise<void> {
  const subject = `the key of ${key.section}`;
  const unknown = `it is unknown whether ${subject} can destroy the backups`;
  const secret = await getOne(kubectl, "secrets", key.namespace, key.secret).catch((error: unknown) => {
    if (!(error instanceof ApiError)) throw error;
    log(`${unknown}, as Secret ${key.namespace}/${key.secret} cannot be read`);
    return undefined;
  });
  if (secret === undefined) return;
  const store = key.storeOf(
    mapValues(mapOf(secret["data"]), (value) => Buffer.from(String(value), "base64").toString()),
  );
  if (typeof store === "string") return log(`${unknown}, as ${store}`);
  const trial = await tryKey(store);
  if (trial.result === "refused") log(`${subject} could not destroy a test file beside the backups`);
  else if (trial.result === "unknown")
    log(
      `warning: ${unknown}, as the test from this machine has failed (${trial.reason}); run npx quorum backup ${key.command} --stack ${options.stack} on a machine from which the store accepts that key, or check its rights yourself`,
    );
  else
    log(
      `warning: ${subject} can destroy the backups, and so can an intruder in the cluster: ${dangers[trial.result]} (docs/clusters/recovery.md#stores-that-the-server-cannot-empty)`,
    );
}
