import type { ConfiguredImage, UserFiles } from "../../../oci/image-config.ts";
import type { Port } from "../network/ports.ts";

/** Settings of a public image that matter for a stack file, from its registry. */
export interface ImageFacts {
  /** In the format of a stack file: `root`, `1000` or `1000:0`. Undefined if the number of a named user is unknown. */
  readonly user: string | undefined;
  /** The main port first. */
  readonly ports: readonly Port[];
  readonly volumes: readonly string[];
  readonly home: string | undefined;
  /** The image's own health check, in the format of Compose's `test`. */
  readonly check: readonly string[];
  /** Whether files of the image are in /tmp. */
  readonly hasFilesInTmp: boolean;
  /** User IDs by the names that Compose's `user` can have. */
  readonly users: Readonly<Record<string, string>>;
}

/** @param names additional users to look up */
export function imageFacts(
  { config, history }: Pick<ConfiguredImage, "config" | "history">,
  files: UserFiles = {},
  names: readonly string[] = [],
): ImageFacts {
  const { User: user = "", ExposedPorts: ports, Volumes: volumes, Env: env, Healthcheck: check } = config;
  const numbers = names.flatMap((name) => {
    const number = userNumber(name, files);
    return number === undefined ? [] : [[name, number]];
  });
  return {
    user: userNumber(user, files),
    ports: Object.keys(ports ?? {})
      .flatMap(portOf)
      .sort((a, b) => rankOf(a) - rankOf(b)),
    volumes: Object.keys(volumes ?? {})
      .map((path) => path.replace(/(?<=.)\/+$/, ""))
      .filter((path) => /^(\/(?!\.\.?(\/|$))[\w.-]+)+$/.test(path))
      .sort(),
    home: env?.find((item) => item.startsWith("HOME="))?.slice("HOME=".length),
    check: check?.Test ?? [],
    hasFilesInTmp: history.some(({ created_by: by = "" }) => copiesToTmp.test(by)),
    users: Object.fromEntries(numbers) as Record<string, string>,
  };
}

/** `COPY a /tmp/a # buildkit`, or `#(nop) COPY file:… in /tmp/a`. */
const copiesToTmp = /\b(COPY|ADD)\b.*\s\/tmp(\/\S*)?\s*(#.*)?$/;

/** Whether the number of a user, or of its group, is only in the image's files. */
export const isUserInFiles = (user: string): boolean => !/^(|root|0)(:.*)?$|^\d+:\d+$/.test(user);

/** @param user name or number, with a group after a colon if there is one; empty for root, as in Docker */
export function userNumber(user: string, { passwd, group }: UserFiles): string | undefined {
  const [name = "", groupName] = user.split(":");
  if (name === "" || name === "root") return "root";
  const users = (passwd ?? "").split("\n").map((line) => line.split(":"));
  const [, , number, primary] = users.find((fields) => fields[0] === name || fields[2] === name) ?? [];
  const id = /^\d+$/.test(name) ? name : number;
  if (id === undefined || !/^\d{1,10}$/.test(id)) return undefined;
  if (Number(id) === 0) return "root";
  const groups = (group ?? "").split("\n").map((line) => line.split(":"));
  const named =
    groupName !== undefined && /^\d+$/.test(groupName) ? groupName : groups.find(([item]) => item === groupName)?.[2];
  // Without an entry, Docker uses the group root.
  const groupId = named ?? primary ?? (passwd === undefined ? id : "0");
  return Number(groupId) === Number(id) ? id : `${id}:${groupId}`;
}

function portOf(port: string): Port[] {
  const [number = "", protocol = "tcp"] = port.split("/");
  const value = Number(number);
  if (!Number.isInteger(value) || value < 1 || value > 65_535) return [];
  return [{ number: value, protocol: protocol === "udp" ? "UDP" : "TCP" }];
}

const firstOfUsers = 1024;

/** The order in the configuration has no meaning. Port 80 usually is the main one, else the lowest that every user can open. */
function rankOf({ number, protocol }: Port): number {
  const isMain = number === 80 || number >= firstOfUsers;
  return (protocol === "UDP" ? 200_000 : 0) + (isMain ? 0 : 100_000) + (number === 80 ? 0 : number);
}
