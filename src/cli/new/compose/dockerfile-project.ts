import { dirname, join } from "node:path";
import type { ProjectFiles } from "../app.ts";
import { publicImage, readBuild } from "../images/builds.ts";
import { builtStage } from "../images/dockerfile.ts";
import { isDatabasePort, isForPrograms } from "../images/image-ports.ts";
import { readPorts } from "../network/ports.ts";
import { isComposeName, ownFiles, readmeOf } from "../source-files.ts";
import { type ComposeFile, isTypedMap, pairsOf, readComposeFile, type TypedMap } from "./compose-file.ts";
import { exampleOf } from "./env-examples.ts";
import { exampleNotes } from "./required-examples.ts";

/** Marks a service whose env file was not written for a container. */
export const hostEnvKey = "x-quorum-host-env";
const hostEnv = { env_file: [".env"], [hostEnvKey]: "true" };

interface Directory {
  readonly name: string;
  readonly files: ProjectFiles;
  /** As for `docker run --env-file`. */
  readonly envFiles: readonly string[];
  /** @default Dockerfile */
  readonly dockerfile?: string;
  /** On other sources in the directory. */
  readonly notes?: readonly string[];
}

/**
 * The Compose file that runs a directory's Dockerfile.
 *
 * @param lacksPort whether the image has none
 */
export function composeOfDockerfile(
  { name, files, envFiles, dockerfile, notes: others = [] }: Directory,
  lacksPort = false,
): ComposeFile {
  const { keys, notes: ofPort } = portKeys(files, dockerfile, lacksPort);
  const service = {
    build: { context: ".", dockerfile },
    env_file: envFiles.map((path) => path.replaceAll("$", "$$$$")),
    ...(envFiles.length === 0 && files.examples?.has(".env") === true && hostEnv),
    ...keys,
  };
  const [compose] = ownFiles(files).filter(isComposeName);
  const needsMore = (words: string) => /\s/.test(words.replace(plainOptions, "").trim());
  const command = runCommands(readmeOf(files)).find(needsMore);
  const page = readmeOf(files)
    .match(/(?<=\]\((\.\/)?)\w[\w/-]*\.md/g)
    ?.find((path) => runCommands(files.text(path) ?? "").some(needsMore));
  const run =
    command === undefined ? page && `${page} has docker run with options` : `the README has docker run${command}`;
  const notes = [
    ...others,
    ...exampleNotes(files.examples ?? new Map(), files),
    run && `${run}; set what the app needs of that in args, env, config or volumes`,
    ...ofPort,
    compose &&
      `only the Dockerfile is read; for a database and other services, set --from to a Compose file, such as ${compose}`,
    envFiles.length === 0 && files.text(".env") !== undefined
      ? ".env is not read; if the app needs its variables: set env, or remove the stack file and add --env-file FILE"
      : undefined,
  ].filter((text) => text !== undefined);
  return { ...readComposeFile(JSON.stringify({ services: { [name]: service } }), "Dockerfile"), notes };
}

/** Fly.io runs the same Dockerfile. See https://fly.io/docs/reference/configuration/ */
const flySetting = (name: string, files: ProjectFiles): string | undefined =>
  new RegExp(String.raw`^\s*${name}\s*=\s*(?:(\d+)|"([^"\\]+)"|'([^']+)')`, "m")
    .exec(files.text("fly.toml") ?? "")
    ?.slice(1)
    .join("");

/** The keys of a service for the port that the repository gives a Dockerfile. */
function portKeys(files: ProjectFiles, dockerfile: string | undefined, lacksPort: boolean) {
  const ofFly = flySetting("internal_port", files);
  const documented = lacksPort && ofFly === undefined ? documentedPort(files) : undefined;
  // As on Heroku and Cloud Run, the platform chooses the port.
  const takesPort = lacksPort && /^(CMD|ENTRYPOINT)\b.*\$\{?PORT\b/m.test(files.text(dockerfile ?? "Dockerfile") ?? "");
  const port = ofFly ?? documented ?? (takesPort ? "8080" : undefined);
  const environment = takesPort || flySetting("PORT", files) === port ? { PORT: port } : {};
  const notes = [
    ofFly &&
      `the port ${ofFly} is that of fly.toml; its other settings, and secrets and databases at Fly.io, are not used`,
    documented &&
      `the image has no port, so it is ${documented}, as in the README; if that is wrong: set port and expose`,
  ].filter((text) => text !== undefined);
  return { keys: port === undefined ? {} : { expose: [port], environment }, notes };
}

/** Adds the directory's Dockerfile to a Compose file that only runs what its code needs. */
export function withOwnApp(compose: ComposeFile, services: TypedMap, files: ProjectFiles): ComposeFile {
  const text = files.text("Dockerfile");
  const { base, config, inputs } = builtStage(text ?? "");
  const exposed = readPorts(Object.keys(config.ExposedPorts ?? {}), undefined).map(({ number }) => number);
  const all = Object.values(services).filter(isTypedMap);
  const others = all.filter((keys) => !isForPrograms(publicImage(keys, files)));
  // A published image of this Dockerfile would have its port.
  const isTool = (keys: TypedMap) => {
    const ports = readPorts(keys["ports"], keys["expose"]);
    return (
      readBuild(keys) === undefined &&
      exposed.length > 0 &&
      ports.length > 0 &&
      !ports.some(({ number }) => exposed.includes(number))
    );
  };
  if (
    inputs.length === 0 ||
    isForPrograms(base) ||
    "app" in services ||
    others.length === all.length ||
    !others.every(isTool)
  )
    return compose;
  const hasEnv = (files.text(".env") ?? exampleOf(".env", files)) !== undefined;
  const envFiles = compose.envFiles?.filter((path) => path !== ".env") ?? [];
  const app = {
    build: ".",
    ...(envFiles.length > 0 ? { ...hostEnv, env_file: envFiles } : hasEnv && hostEnv),
    networks: [...new Set(all.flatMap((keys) => pairsOf(keys["networks"] ?? "default").map(([name]) => name)))],
  };
  const port = portKeys(files, undefined, exposed.length === 0);
  const command = flySetting("release_command", files)?.replaceAll("$", "$$$$");
  const after = command && { "app-release": { condition: "service_completed_successfully" } };
  const own = { app: { ...app, ...port.keys, depends_on: after }, "app-release": command && { ...app, command } };
  const notes = [
    ...port.notes,
    ...(command === undefined ? [] : ["the release_command of fly.toml runs as the job app-release"]),
    "no service builds the Dockerfile, so it is added as app, only inside the cluster; for users: expose: { port: 80 } or ingress: { hostname: ... }",
    ...("env_file" in app
      ? []
      : ["app has no .env, so its code may look for the other services on localhost; set their addresses in env"]),
  ];
  const added = readComposeFile(JSON.stringify({ services: own }), join(dirname(compose.file), "Dockerfile"));
  return { ...compose, overrides: [...(compose.overrides ?? []), added], notes: [...(compose.notes ?? []), ...notes] };
}

/** The one port that the README publishes with `docker run`, or else the one in its local addresses. */
function documentedPort(files: ProjectFiles): string | undefined {
  const portsIn = (texts: readonly string[]) =>
    readPorts(texts, undefined).filter(({ number }) => !isDatabasePort(number));
  const published = portsIn(
    runCommands(readmeOf(files))
      .join("")
      .match(/(?<= (-[dit]*p|--publish)[ =]"?)[\d.:]+/g) ?? [],
  );
  const inUrls = readmeOf(files).match(/(?<=\b(localhost|127\.0\.0\.1|0\.0\.0\.0):)\d+/g) ?? [];
  const [port, another] = published.length > 0 ? published : portsIn(inUrls);
  return another === undefined ? port?.number.toString() : undefined;
}

/** The options of `docker run` that need nothing in a stack file. */
const plainOptions = / (-[dit]*p|--publish|--name|--restart)[ =]\S+| (-[dit]+|--rm|--detach)\b/g;

/** What follows each `docker run` in a document. A backtick ends it, unless it starts a command substitution. */
const runCommands = (text: string): string[] =>
  (text.match(/(?<=\bdocker (container )?run) (?:(?<=[\s="])`\w[^`\r\n]*`|[^`\r\n])*/g) ?? []).map((words) =>
    words.replace(/\s+/g, " "),
  );
