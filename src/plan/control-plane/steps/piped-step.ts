import { hereDocument, lines } from "../../util/index.ts";

/** A step whose scripts are sent on standard input. The step's own input must follow `stdin`. */
interface PipedStep {
  readonly create: string;
  readonly update: string;
  readonly stdin: string;
}

/**
 * The form of a step for Pulumi's command provider, whose errors have the whole command and its standard output. That output can be
 * secret, so it is only printed after a success.
 *
 * Bash reads no further than the closing brace, and exits before it: the input reaches the script, and is never executed.
 */
export function pipedStep(script: string, update: string = script): PipedStep {
  const read = (text: string): string => `IFS= read -r -d '' quorum_script ${hereDocument(text)}`;
  return {
    create: "bash -s",
    update: update === script ? "bash -s" : "bash -s update",
    stdin: lines(
      "{",
      ...(update === script
        ? [read(script)]
        : ['if [ "$1" = update ]; then', read(update), "else", read(script), "fi"]),
      // A here-document fails on a full disk, and an empty script would succeed.
      '[ -n "$quorum_script" ] || exit 1',
      // An `||` on this line would disable the script's `set -e`.
      'quorum_output=$(set --; eval "$quorum_script")',
      "code=$?",
      `[ "$code" != 0 ] || printf '%s\\n' "$quorum_output"`,
      'exit "$code"',
      "}",
    ),
  };
}
