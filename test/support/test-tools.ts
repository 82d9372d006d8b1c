import { findProgram, install } from "../../src/local/packages.ts";

/** Tools that only tests and workflow scripts use. */
const tools = ["haproxy", "keepalived", "age", "rclone", "curl", "jq", "shellcheck"];

/** Installs the test tools. @throws with the missing tools if it cannot install them */
export async function installTestTools(log: (line: string) => void): Promise<void> {
  await install(() => tools.filter((program) => findProgram(program) === undefined), log);
}
