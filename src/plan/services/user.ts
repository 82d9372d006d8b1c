/** The numeric user and group of a container. */
export interface ProcessUser {
  readonly id: number;
  readonly group: number;
}

/** @param user `999`, `1000:0` for a group with a different number, or `root` */
export function userOf(user: string): ProcessUser {
  if (user === "root") return { id: 0, group: 0 };
  const [id = 0, group = id] = user.split(":").map(Number);
  return { id, group };
}
