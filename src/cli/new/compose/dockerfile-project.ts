import type { ProjectFiles } from "../app.ts";
import { isDatabasePort } from "../images/image-ports.ts";
import { readPorts } from "../network/ports.ts";
import { isComposeName, ownFiles, readmeOf } from "../source-files.ts";
import { type ComposeFile, readComposeFile } from "./compose-file.ts";
import { exampleOf } from "./env-examples.ts";
import { targetOf } from "./mounts.ts";

interface Directory {
  readonly name: string;
  readonly files: ProjectFiles;
  /** As for `docker run --env-file`. */
  readonly envFiles: readonly string[];
  /** @default Dockerfile */
  readonly dockerfile?: string;
  /** On other sources in the directory. */
  readonly note?: string;
}

/**
 * The Compose file that runs a directory's Dockerfile.
 *
 * @param lacksPort whether the image has none
 */
export function composeOfDockerfile(
  { name, files, envFiles, dockerfile, note }: Directory,
  lacksPort = false,
): ComposeFile {
  // Fly.io runs the same Dockerfile. See https://fly.io/docs/reference/configuration/
  const fly = files.text("fly.toml") ?? "";
  const [, ofFly] = /^\s*internal_port\s*=\s*(\d+)/m.exec(fly) ?? [];
  const [, variable] = /^\s*PORT\s*=\s*["']?(\d+)/m.exec(fly) ?? [];
  const documented = lacksPort ? documentedPort(files) : undefined;
  const port = ofFly ?? documented;
  const service = {
    build: { context: ".", dockerfile },
    env_file: envFiles.map((path) => path.replaceAll("$", "$$$$")),
    ...(port !== undefined && { expose: [port], environment: variable === port ? { PORT: port } : {} }),
  };
  const unread = files.text(".env") === undefined ? exampleOf(".env", files) : ".env";
  const [compose] = ownFiles(files).filter(isComposeName);
  const options = [
    ...runOptions(files, "e", "env").map((pair) => pair.replace(/=.*/, "")),
    ...runOptions(files, "v", "volume").flatMap((volume) => targetOf(volume) ?? []),
  ];
  const notes = [
    note,
    options.length > 0
      ? `the README runs it with ${[...new Set(options)].join(", ")}; set those that it needs in env, config or volumes`
      : undefined,
    ofFly &&
      `the port ${ofFly} is that of fly.toml; its other settings, and secrets and databases at Fly.io, are not used`,
    documented &&
      `the image has no port, so it is ${documented}, as in the README; if that is wrong: set port and expose`,
    compose &&
      `only the Dockerfile is read; for a database and other services, set --from to a Compose file, such as ${compose}`,
    envFiles.length === 0 && unread !== undefined
      ? `${unread} is not read; if the app needs its variables: set env, or remove the stack file and add --env-file FILE`
      : undefined,
  ].filter((text) => text !== undefined);
  return { ...readComposeFile(JSON.stringify({ services: { [name]: service } }), "Dockerfile"), notes };
}

/** The one port that the README publishes with `docker run`, or else the one in its local addresses. */
function documentedPort(files: ProjectFiles): string | undefined {
  const portsIn = (texts: readonly string[]) =>
    readPorts(texts, undefined).filter(({ number }) => !isDatabasePort(number));
  const published = portsIn(runOptions(files, "p", "publish"));
  const inUrls = readmeOf(files).match(/(?<=\b(localhost|127\.0\.0\.1|0\.0\.0\.0):)\d+/g) ?? [];
  const [port, another] = published.length > 0 ? published : portsIn(inUrls);
  return another === undefined ? port?.number.toString() : undefined;
}

/** The values of an option of `docker run` in the README. */
function runOptions(files: ProjectFiles, short: string, long: string): string[] {
  const commands = (readmeOf(files).match(/\bdocker (container )?run\b.*/g) ?? []).join("\n").replace(/["'`]/g, "");
  return commands.match(new RegExp(`(?<=\\s(-[dit]*${short}|--${long})[ =])\\S+`, "g")) ?? [];
}
