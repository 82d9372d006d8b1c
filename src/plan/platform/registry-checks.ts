import { type Problem, problemAt } from "../util/index.ts";
import { scheduleProblem } from "../jobs/index.ts";

/** Settings that determine whether the stack's registry can be created. */
export interface RegistrySettings {
  readonly registry?:
    | { readonly kind: "distribution"; readonly htpasswd: string; readonly garbageCollection: string }
    | { readonly kind: "harbor" }
    | undefined;
}

/** `robot:$2y$05$…`: distribution only supports bcrypt. */
const bcryptLine = /^[^:\s]+:\$2[aby]\$\d\d\$[./A-Za-z0-9]{53}$/;

/** All problems in the registry settings of a stack. Types are already checked. */
export function registryProblems({ registry }: RegistrySettings): Problem[] {
  if (registry?.kind !== "distribution") return [];
  const problems: Problem[] = [];
  // A render has a placeholder instead of the secret.
  const lines = registry.htpasswd === "unset:registry.htpasswd" ? [] : registry.htpasswd.trimEnd().split("\n");
  for (const [index, line] of lines.entries()) {
    if (bcryptLine.test(line)) continue;
    problems.push(
      problemAt("quorum:registry.htpasswd", {
        rule: `has a line ${index + 1} that is not a user name, a colon and a bcrypt hash`,
        fix: "create it with `htpasswd -nbB NAME PASSWORD`",
      }),
    );
  }
  const users = lines.map((line) => line.slice(0, line.indexOf(":")));
  const twice = users.find((user, index) => users.indexOf(user) !== index);
  if (twice !== undefined) {
    problems.push(
      problemAt("quorum:registry.htpasswd", {
        rule: `contains ${twice} twice, but only one of the lines has an effect`,
        fix: "remove one",
      }),
    );
  }
  const schedule = scheduleProblem(registry.garbageCollection, "Etc/UTC");
  if (schedule !== undefined) {
    problems.push(
      problemAt("quorum:registry.garbageCollection", { value: `"${registry.garbageCollection}"`, rule: schedule }),
    );
  }
  return problems;
}
