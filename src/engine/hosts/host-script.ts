/** A host step in the form that is sent to its host. */
export interface StepScript {
  /** Letters, digits, ".", "_" and "-" only: it is used in file names on the host. */
  readonly name: string;
  /** Changes with the scripts, the input, the environment and the triggers. */
  readonly hash: string;
  readonly create: string;
  /** Runs instead of `create` on a host that has recorded an earlier version of the step. */
  readonly update: string | undefined;
  readonly stdin: string;
  readonly environment: readonly (readonly [string, string])[];
}

/** First lines that the scripts print; they distinguish script output from a login message or an ssh error. */
export const stepMarkers = { host: "quorum-host", step: "quorum-step" } as const;

const directory = "/var/lib/quorum";

/** Replaces the hash of a step that a host operation has invalidated, so that `up` runs it again. */
export const voidHash = "void";

/** Prints one line for each step that the host has recorded: name, hash, output in base64. */
export const readStampsScript = `echo ${stepMarkers.host}
cd ${directory}/steps 2>/dev/null || exit 0
for file in *.stdout; do
  name=\${file%.stdout}
  [ -f "$file" ] && printf '%s %s %s\\n' "$name" "$(cat "$name.sha256" 2>/dev/null || echo ${voidHash})" "$(base64 <"$file" | tr -d '\\n')"
done
exit 0
`;

/**
 * Runs a step under the host's lock, unless the host has recorded the same step, and then records it. The first line of
 * its output is a marker; the step's own output follows. A lost connection or a full disk ends `tee` with only a part of
 * that output, which later steps read: the step is then not recorded.
 */
export function runStepScript(step: StepScript): string {
  const stamp = `${directory}/steps/${step.name}`;
  return `set -euo pipefail
umask 077
mkdir -p ${directory}/steps
exec 9>${directory}/lock
echo ${stepMarkers.step}
flock -n 9 || { echo 'waiting for another step on this host' >&2; flock 9; }
if [ -f ${stamp}.stdout ] && [ "$(cat ${stamp}.sha256 2>/dev/null)" = ${step.hash} ]; then cat ${stamp}.stdout; exit 0; fi
work=$(mktemp -d ${directory}/run.XXXXXX)
trap 'rm -rf "$work"' EXIT
${file("create", step.create)}${step.update === undefined ? "" : file("update", step.update)}${file("stdin", step.stdin)}${file("environment", exports(step))}script=create
if [ -f "$work/update" ] && [ -f ${stamp}.sha256 ]; then script=update; fi
( . "$work/environment"; exec bash "$work/$script" ) <"$work/stdin" 9>&- | tee "$work/stdout" 9>&-
mv "$work/stdout" ${stamp}.stdout
printf %s ${step.hash} >"$work/sha256"
mv "$work/sha256" ${stamp}.sha256
`;
}

/** Base64 keeps every byte of the content, regardless of quotes, and cannot end the here-document early. */
function file(name: string, content: string): string {
  const lines = Buffer.from(content)
    .toString("base64")
    .replace(/.{1,76}/g, "$&\n");
  return `base64 -d >"$work/${name}" <<'QUORUM_END'\n${lines}QUORUM_END\n`;
}

function exports(step: StepScript): string {
  return step.environment.map(([key, value]) => `export ${key}='${value.replaceAll("'", "'\\''")}'\n`).join("");
}
