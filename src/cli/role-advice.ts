import { rolesFor } from "../plan/security/index.ts";
import { list } from "../plan/util/index.ts";

const page = "docs/security/security.md#give-a-team-access";

/** What someone can do whose command the cluster has forbidden. */
export function roleAdvice(argv: readonly string[]): string {
  const allowed = rolesFor(argv);
  return allowed.length === 0
    ? `ask an administrator of the cluster to run this command; ${page} has the commands of each role`
    : `this command needs the role ${list(allowed, "or")}; ask someone who has it, or ask an administrator to grant or update it (${page})`;
}
