/** The roles of people and of CI. `preview` also serves for drift: it writes nothing, and reads no Secret. */
export const roles = ["viewer", "developer", "operator", "deploy", "preview"] as const;
export type Role = (typeof roles)[number];

const viewer = ["status", "history", "output", "job list", "supply-chain scan"];
const developer = [
  ...viewer,
  ...["logs", "open", "exec", "run", "restart", "job run", "alert test"],
  ...["scale", "maintenance", "job suspend", "job resume", "job cancel"],
  ...["backup run", "backup check", "backup drill", "backup fetch"],
];
const operator = [...developer, "secret list", "secret rotate", "secret unset", "secret set --stage"];
const preview = ["preview", "drift"];

/** The commands that each role can run. Anyone who can deploy a release can give its pods any Secret, so only `deploy` rolls back. */
export const roleCommands: Readonly<Record<Role, readonly string[]>> = {
  viewer,
  developer,
  operator,
  deploy: [...operator, ...preview, "up", "rollback", "secret set", "backup restore", "fill"],
  preview: [...viewer, ...preview],
};

/** The roles that can run a command line; none if it is only for administrators. */
export function rolesFor([name, ...args]: readonly string[]): Role[] {
  const matches = (command: string): boolean =>
    command.split(" ").every((word, index) => (index === 0 ? word === name : args.includes(word)));
  return roles.filter((role) => roleCommands[role].some(matches));
}
