import {
  adminKubeconfig,
  type ControlPlanePlan,
  type KubeadmSettings,
  manifests,
  waitForKubeadmLines,
  type PlannedHost,
  type StepContext,
} from "../layout/index.ts";
import { encryptionConfig, encryptionDirectory } from "./api-server-files.ts";
import { lines, prelude, shellText } from "../../util/index.ts";

/** One key per line: its name, which is also stored in every object that it encrypts, and the key in base64. */
const keys = `${encryptionDirectory}/keys`;
/** One line: the key used for all writes, then the encrypted kinds. */
const settled = `${encryptionDirectory}/settled`;
/** Kinds that a rotation in progress may have written differently from what `settled` records. */
const touched = `${encryptionDirectory}/touched`;
/** Files that other members need, and that the first one uses for writing. */
const shared = "keys settled touched config.yaml";
/** On the first host: changes whenever a key rotation starts. */
const change = `${encryptionDirectory}/change`;

/** An API server checks the file once a minute. */
const reloadSeconds = 150;

/**
 * Shell functions that rotate the encryption keys. Keys never appear in arguments, environment variables or output.
 *
 * A member that meets an object encrypted with a key that it does not have cannot list that kind at all. So a rotation has
 * three rounds, and each covers all members before the next starts: all can read with the new key (`read`), all write with it
 * (`write`), every object is rewritten and the old keys are deleted (`settle`). Each round can be interrupted and run again.
 */
function encryptionFunctions({ encryption: { provider, resources, keyGeneration } }: KubeadmSettings): string {
  // A key's name has a random suffix, as `secretbox-1` may be generated twice in the life of a cluster.
  const wanted = provider === "identity" ? "identity" : `${provider}-${keyGeneration}`;
  const kinds = [...resources].sort().join(" ");
  return `${shellText("hosts/encryption.sh", { folder: encryptionDirectory, wanted, kinds })}\n`;
}

/** Functions that need the host's API server. */
function reloadFunctions(plan: ControlPlanePlan, host: PlannedHost): string {
  const waits = plan.apiServers
    .filter((instance) => instance.host === host.name)
    .map(({ number, ports: { api } }) => {
      const which = number === 1 ? "the API server" : `API server ${number}`;
      return `  ! takes_file ${manifests}/kube-apiserver${number === 1 ? "" : number}.yaml || wait_for ${reloadSeconds} reads_file ${api} || fail "${which} of ${host.name} has not loaded the keys in ${encryptionConfig} after ${reloadSeconds} s; check its log on ${host.address}"`;
    });
  const values = { config: encryptionConfig, address: host.address, waits: waits.join("\n") };
  return `${shellText("hosts/encryption-reload.sh", values)}\n`;
}

type Context = Pick<StepContext, "settings" | "plan">;

/**
 * On the host that bootstraps the cluster, before its API server starts: generates the key, and the configuration that
 * writes with it.
 */
export function startEncryption({ settings }: Context): string {
  return lines(
    encryptionFunctions(settings),
    createKey,
    // Nothing is stored yet, so nothing needs to be rewritten. Keys that were copied from another cluster can stay.
    `[ -e ${settled} ] || echo "$(wanted_key) $kinds" | put ${settled} 600`,
    remember,
    `if [ -e ${encryptionConfig} ]; then configure read; else configure write; fi`,
    printChange,
  );
}

/** On the first host of a running cluster: generates a missing key, and runs the first round of a rotation. */
export function firstReads({ settings, plan }: Context): string {
  // A single API server does not need the round in which the others get the key for reading.
  const round = membersOf(plan).length === 1 ? "write" : "read";
  return lines(
    encryptionFunctions(settings),
    reloadFunctions(plan, plan.first),
    createKey,
    remember,
    // Later rounds read this: an engine that has recorded them for earlier settings must not skip them.
    `is_settled || rm -f ${change}`,
    configured(round),
    printChange,
  );
}

const printChange = `[ -e ${change} ] || openssl rand -hex 8 | put ${change} 600
cat ${change}`;

/**
 * On a new or existing member: adds the keys from its ticket to its own, then runs the first round. If both have a
 * requested key, all members use the first host's.
 *
 * @param ticket directory that the shell function `open_ticket` extracts the ticket to
 */
export function memberReads({ settings, plan }: Context, host: PlannedHost, ticket: string, running: boolean): string {
  const from = `${ticket}/encryption`;
  const take = `if ! is_settled || [ -z "$(wanted_key)" ] || [ ! -e ${encryptionConfig} ]; then
${running ? "  open_ticket\n" : ""}  [ -e ${from}/keys ] || fail "the ticket of ${host.name} has no keys for quorum:controlPlane.encryption; run up again"
  { grep -vxF -f ${from}/keys ${keys} || true; cat ${from}/keys; } | put ${keys} 600
  [ -e ${encryptionConfig} ] || for file in ${shared}; do [ $file = keys ] || [ ! -e ${from}/$file ] || put ${encryptionDirectory}/$file 600 < ${from}/$file; done
  [ -n "$(wanted_key)" ] || fail "the ticket of ${host.name} is older than its key for quorum:controlPlane.encryption; run up again"
fi`;
  return lines(
    encryptionFunctions(settings),
    ...(running
      ? [reloadFunctions(plan, host), take, remember, configured("read")]
      : [take, remember, `configure read`]),
  );
}

/** Lines that put the keys and the rotation in progress into a ticket, on the host that seals it. */
export function sealEncryption({ settings }: Context, directory: string): string[] {
  return [
    encryptionFunctions(settings),
    `mkdir "${directory}/encryption"`,
    `for file in ${shared}; do [ ! -e ${encryptionDirectory}/$file ] || cp ${encryptionDirectory}/$file "${directory}/encryption/$file"; done`,
  ];
}

/** The second round, after each member can read with the new key. One member also runs the third round. */
export function encryptScript(context: Context, host: PlannedHost): string {
  return roundScript(context, host, membersOf(context.plan).length === 1 ? [encrypt, settle] : [encrypt]);
}

/** The third round, after each member writes with the desired key. */
export function settleScript(context: Context, host: PlannedHost): string {
  return roundScript(context, host, [settle]);
}

function roundScript({ settings, plan }: Context, host: PlannedHost, rounds: readonly string[]): string {
  return lines(
    prelude,
    waitForKubeadmLines(host),
    `export KUBECONFIG=${adminKubeconfig}`,
    encryptionFunctions(settings),
    reloadFunctions(plan, host),
    ...rounds,
  );
}

function membersOf(plan: ControlPlanePlan): PlannedHost[] {
  return plan.hosts.filter(({ role }) => role === "control-plane");
}

function configured(round: "read" | "write"): string {
  return `{ is_settled && [ -e ${encryptionConfig} ]; } || { configure ${round}; reloaded; }`;
}

const createKey = `if [ -z "$(wanted_key)" ]; then
  { cat ${keys}; printf '%s-%s %s\\n' "$wanted" "$(openssl rand -hex 4)" "$(openssl rand -base64 32)"; } | put ${keys} 600
fi`;

/** Records which kinds a change may write before anything is written. */
const remember = `is_settled || every_kind | tr "\\n" " " | put ${touched} 600`;

const encrypt = `if ! is_settled; then
  [ -n "$(wanted_key)" ] || fail "the key $wanted of quorum:controlPlane.encryption is not on this host; run up again"
  configure write
  reloaded
fi`;

const settle = shellText("hosts/encryption-settle.sh", { folder: encryptionDirectory });
