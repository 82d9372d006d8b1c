import type { ConfiguredImage, ImageConfig, UserFiles } from "../../oci/image-config.ts";
import type { TypedMap } from "../compose/compose-file.ts";
import type { Port } from "../compose/ports.ts";
import { type Copy, variablesOf } from "./dockerfile.ts";

/** Settings of an image that matter for a stack file. */
export interface ImageFacts {
  /** In the format of a stack file: `root`, `1000` or `1000:0`. Undefined if the number of a named user is unknown. */
  readonly user: string | undefined;
  /** The main port first. */
  readonly ports: readonly Port[];
  readonly volumes: readonly string[];
  readonly home: string | undefined;
  /** The image's own health check, in the format of Compose's `healthcheck`. */
  readonly check: TypedMap;
  /** Whether files or directories of the image are in /tmp. */
  readonly hasFilesInTmp: boolean;
  /** File capabilities of its programs, which cannot be executed in a container that lacks them. */
  readonly capabilities: readonly string[];
  /** Whether it lets a user run sudo. */
  readonly hasSudo: boolean;
  /** Whether its build ran a script, which shows that it has a shell. */
  readonly hasShell: boolean;
  readonly config: ImageConfig;
  readonly files: UserFiles;
  /** What only the Dockerfile of a built image does. */
  readonly built?: {
    /** The public image that it is based on. */
    readonly base: string | undefined;
    readonly own: ImageConfig;
    readonly copies: readonly Copy[];
    /** Paths at which Compose mounts the code. */
    readonly code?: readonly string[];
    /** Users that it creates without an ID. */
    readonly assumed: readonly string[];
    readonly hasPorts: boolean;
  };
}

export function imageFacts(
  { config, history }: Pick<ConfiguredImage, "config" | "history">,
  files: UserFiles = {},
): ImageFacts {
  const { User: user = "", ExposedPorts: ports, Volumes: volumes, Env: env, Healthcheck: check } = config;
  const exposed = Object.keys(ports ?? {}).flatMap(portOf);
  return {
    user: userNumber(user, files),
    ports: exposed.sort((a, b) => rankOf(a) - rankOf(b)),
    volumes: Object.keys(volumes ?? {})
      .map((path) => path.replace(/(?<=.)\/+$/, ""))
      .filter((path) => /^(\/(?!\.\.?(\/|$))[\w.-]+)+$/.test(path))
      .sort(),
    home: variablesOf(env)["HOME"],
    check: {
      test: check?.Test ?? [],
      interval: duration(check?.Interval),
      timeout: duration(check?.Timeout),
      start_period: duration(check?.StartPeriod),
    },
    hasFilesInTmp:
      history.some(({ created_by: by = "" }) => copiesToTmp.test(by) || createsInTmp.test(by)) ||
      [...Object.keys(volumes ?? {}), variablesOf(env)["TMPDIR"] ?? ""].some((path) => /^\/tmp\/./.test(path)),
    capabilities: history.flatMap(({ created_by: by = "" }) => capabilitiesIn(by)),
    hasSudo: history.some(({ created_by: by = "" }) => by.includes("/etc/sudoers")),
    hasShell: history.some(
      ({ created_by: by = "" }) =>
        /\/bin\/(ba)?sh (-\S+ )*-c (?!#\(nop\))/.test(by) && !/^(CMD|ENTRYPOINT|HEALTHCHECK)/.test(by),
    ),
    config,
    files,
  };
}

const duration = (nanoseconds = 0) => `${Math.ceil(nanoseconds / 1e9)}s`;

/** `COPY a /tmp/a # buildkit`, or `#(nop) COPY file:… in /tmp/a`. */
const copiesToTmp = /\b(COPY|ADD)\b.*\s\/tmp(\/\S*)?\s*(#.*)?$/;

/** `mkdir -p /data /tmp/uploads`. A later `rm` does not matter: in Docker, every container has its image's /tmp. */
const createsInTmp = /\b(mkdir|touch)\b[^;&|\n]*\s["']?\/tmp\/./;

/** The capabilities that a script makes effective, as in `setcap cap_net_bind_service=+ep /bin/server`. */
const capabilitiesIn = (script: string): string[] =>
  [...script.matchAll(/\bsetcap\s+(?:-q\s+)?["']?(cap_[\w,]+)[=+]+[ip]*e/gi)].flatMap(([, names = ""]) =>
    names.split(","),
  );

/** Whether the number of a user, or of its group, is only in the image's files. */
export const isUserInFiles = (user: string): boolean => !/^(|root|0)(:.*)?$|^\d+:\d+$/.test(user);

/** Users that have the same number in all images that have them. */
const defaultNumbers: Readonly<Record<string, string>> = { node: "1000", nobody: "65534" };

/** @param user name or number, with a group after a colon if there is one; empty for root, as in Docker */
export function userNumber(user: string, { passwd, group }: UserFiles): string | undefined {
  const [name = "", groupName] = user.split(":");
  if (name === "" || name === "root") return "root";
  const users = (passwd ?? "").split("\n").map((line) => line.split(":"));
  const [, , number, primary] = users.find((fields) => fields[0] === name || fields[2] === name) ?? [];
  const id = /^\d+$/.test(name) ? name : (number ?? defaultNumbers[name]);
  if (id === undefined || !/^\d{1,10}$/.test(id)) return undefined;
  if (Number(id) === 0) return "root";
  const groups = (group ?? "").split("\n").map((line) => line.split(":"));
  const named =
    groupName !== undefined && /^\d+$/.test(groupName) ? groupName : groups.find(([item]) => item === groupName)?.[2];
  // Without an entry, Docker uses the group root.
  const groupId = named ?? primary ?? (passwd === undefined || id !== name ? id : "0");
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
