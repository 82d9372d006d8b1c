import { knownImages } from "../../config/read-known-images.ts";
import type { DatabaseEngine } from "../../plan/images/index.ts";
import { databaseScript } from "../../plan/platform/index.ts";
import { lines, shellQuote } from "../../plan/util/index.ts";
import type { DatabasePassword } from "../../plan/workloads/index.ts";
import { Interrupted } from "../../system/errors.ts";
import { rememberSecrets } from "../../system/secret-values.ts";
import type { KubeObject } from "../runtime/objects.ts";
import { isForbidden, type Kubectl } from "./kubectl.ts";
import { specOf, statusOf, templateOf } from "./live-fields.ts";
import { getMany } from "./read-objects.ts";
import { runLabel } from "./workload-pods.ts";

/** A database in the cluster, whose image has the functions of `databaseScript`. */
export interface LiveDatabase {
  readonly workload: KubeObject;
  readonly container: string;
  readonly engine: DatabaseEngine;
}

type PodAccess = Pick<Kubectl, "list" | "exec">;

/** New passwords by their variables. */
type Passwords = Readonly<Record<string, string>>;

/** Whether all pods of a database let its accounts log in, or why that is unknown. */
export type Login = "accepted" | "rejected" | { readonly unknown: string };

/** Changes passwords in each pod of a database; it can be repeated. @throws if a pod does not run, or rejects the change */
export async function setPasswords(kubectl: PodAccess, database: LiveDatabase, values: Passwords): Promise<void> {
  await runInPods(kubectl, database, values, "set_passwords");
}

/** Logs in to each pod of a database over the network. Changes nothing. */
export async function tryPasswords(kubectl: PodAccess, database: LiveDatabase, values: Passwords): Promise<Login> {
  try {
    const answers = await runInPods(kubectl, database, values, "try_passwords");
    return answers.every((answer) => answer.trim().endsWith("accepted")) ? "accepted" : "rejected";
  } catch (error) {
    if (!(error instanceof Error) || error instanceof Interrupted) throw error;
    const [reason = ""] = error.message.split("\n");
    return { unknown: isForbidden(error) ? "this account may not run commands in its pods" : reason };
  }
}

/** The values go through standard input. @returns the output in each pod */
async function runInPods(
  kubectl: PodAccess,
  { workload, container, engine }: LiveDatabase,
  values: Passwords,
  task: "set_passwords" | "try_passwords",
): Promise<string[]> {
  rememberSecrets(Object.values(values));
  const { name, namespace = "default" } = workload.metadata;
  const { replicas = 1 } = specOf(workload);
  const pods = (await podsOf(kubectl, workload)).filter(
    (pod) => statusOf(pod).phase === "Running" && pod.metadata.deletionTimestamp === undefined,
  );
  if (pods.length < Math.max(1, replicas))
    throw new Error(
      `${name} has ${pods.length} running pods of ${replicas}; start them all, and run the command again`,
    );
  const { ports } = templateOf(workload).spec?.containers.find((each) => each.name === container) ?? {};
  const port = ports?.[0]?.containerPort ?? knownImages()[engine === "mongodb" ? "mongo" : engine]?.port;
  const outputs: string[] = [];
  for (const pod of pods) {
    const input = lines(
      `export DATABASE=${engine} DATABASE_HOST=127.0.0.1 DATABASE_PORT=${port}`,
      `POD_ADDRESS=${shellQuote(statusOf(pod).podIP ?? "")}`,
      ...Object.entries(values).map(
        ([variable, value]) => `NEW_${variable.replace(/^MARIADB_/, "MYSQL_")}=${shellQuote(value)}`,
      ),
      databaseScript(engine),
      `${task} </dev/null`,
    );
    outputs.push(await kubectl.exec({ namespace, name: pod.metadata.name, container }, ["sh", "-s"], { input }));
  }
  return outputs;
}

async function podsOf(kubectl: Pick<Kubectl, "list">, workload: KubeObject): Promise<KubeObject[]> {
  const labels = Object.entries(specOf(workload).selector?.matchLabels ?? {}).map((label) => label.join("="));
  return getMany(kubectl, "pods", workload.metadata.namespace ?? "default", [...labels, `!${runLabel}`].join(","));
}

/** A pod that is created later than this after its claim may have replaced one that has run. */
const firstPodSeconds = 10;

/** Whether a server can have stored a password: not before a claim has its volume, nor while its first pod waits to start. */
export async function mayHaveStarted(
  kubectl: Kubectl,
  { workload, container, claims }: DatabasePassword<KubeObject>,
): Promise<boolean> {
  if (claims.length === 0) return true;
  const { namespace } = workload.metadata;
  const found = await kubectl.get(
    claims.map((name) => ({ apiVersion: "v1", kind: "PersistentVolumeClaim", namespace, name })),
  );
  const bound = found.filter((claim) => (specOf(claim).volumeName ?? "") !== "");
  if (bound.length === 0) return false;
  const createdAt = ({ metadata }: KubeObject): number => Date.parse(String(metadata["creationTimestamp"])) / 1000;
  const waitsFirst = (pod: KubeObject): boolean => {
    const { state, lastState } = statusOf(pod).containerStatuses?.find(({ name }) => name === container) ?? {};
    const hasRun = (state?.running ?? state?.terminated ?? lastState?.terminated) !== undefined;
    return !hasRun && bound.every((claim) => createdAt(pod) - createdAt(claim) < firstPodSeconds);
  };
  const pods = await podsOf(kubectl, workload);
  return pods.length === 0 || !pods.every(waitsFirst);
}
