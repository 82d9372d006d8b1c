import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join, relative } from "node:path";
import { buildxProgram } from "../../local/tools.ts";
import { serverName } from "../../oci/credentials.ts";
import { parseReference, registryUrl } from "../../oci/reference.ts";
import { Repository } from "../../oci/repository.ts";
import { parseImage, outsideRegistryProblem } from "../../plan/images/index.ts";
import { machinePlatform } from "../../roots/platform.ts";
import { Interrupted } from "../../system/errors.ts";
import { inTemporaryDirectory, type Workspace } from "../../system/files.ts";
import { removeLeftovers } from "../../system/lock.ts";
import { type ProcessResult, runProcess } from "../../system/process.ts";
import { reportTask, type Task, verboseOnly } from "../../system/progress.ts";
import { secretMask } from "../../system/secret-values.ts";
import { buildArguments, buildSecrets } from "./build-arguments.ts";
import { buildMessage, isImmutable, lacksContexts, pushMessage } from "./build-messages.ts";
import { withAppended, withContextImages } from "./copied-dockerfile.ts";
import { isolatedDockerConfig } from "./docker-settings.ts";
import { contentReference, type ImageJob, isReusable, randomTag, withoutTag } from "./image-job.ts";
import { type StoredImage, storeImage } from "../../oci/stored-image.ts";
import { formatProblem } from "../../plan/util/index.ts";

export interface DockerProgram {
  readonly path: string;
  /** A value for DOCKER_HOST; undefined if the CLI's own setting works. */
  readonly host: string | undefined;
  /** Network for builds that do not specify one. @default the daemon's own */
  readonly network?: string | undefined;
}

interface BuildSettings {
  readonly workspace: Workspace;
  readonly log: (line: string) => void;
  readonly docker: () => Promise<DockerProgram>;
}

/** Docker with the credentials and the log of one image. */
interface Builder {
  /** Builds into the local Docker, or directly into the registry. */
  build(destination: "load" | "push", tags: readonly string[]): Promise<void>;
  push(name: string): Promise<ProcessResult>;
  /** Exports an image of the local Docker. @returns a temporary archive */
  save(name: string): Promise<string>;
  /** Moves a name of an image in the local Docker. */
  rename(from: string, to: string): Promise<void>;
}

/** Builds an image into the local Docker, with the name that Pulumi's program has given to the pods. */
export function buildAsNamed(job: ImageJob, settings: BuildSettings): Promise<void> {
  return withBuilder(job, settings, (builder) => builder.build("load", [job.imageName]));
}

/** Builds an image into the local Docker. @returns its name with its content tag */
export function buildLocally(job: ImageJob, settings: BuildSettings): Promise<string> {
  return withBuilder(job, settings, async (builder) => contentReference(job, await load(job, builder, settings)));
}

/** Builds an image into a directory, for a registry that Docker cannot reach. */
export function buildAndStore(job: ImageJob, settings: BuildSettings, directory: string): Promise<StoredImage> {
  const { platform = "" } = job.inputs;
  if (platform.includes(","))
    throw new Error(formatProblem(outsideRegistryProblem(`an image for several platforms (${platform})`)));
  return withBuilder(job, settings, async (builder) => {
    const tag = await load(job, builder, settings);
    return storeImage(await builder.save(contentReference(job, tag)), directory, tag);
  });
}

/** Pushes the content tag first: pods use the digest, so the stack's tag may stay as it is in a registry with immutable tags. @returns the digest */
export function buildAndPush(job: ImageJob, settings: BuildSettings): Promise<string> {
  const { imageName, repository, reference } = job;
  const keepsTag = () =>
    settings.log(
      `${imageName} stays as it is, as tags are immutable there; for bundle and supply-chain, set the build's digest`,
    );
  return withBuilder(job, settings, async (builder) => {
    let pushed: string | undefined;
    let tag: string;
    // Docker's classic image store holds one platform of an image.
    if (job.inputs.platform?.includes(",") === true) {
      // Registries may neither move nor delete a wrong content tag, so it is only added after the build.
      tag = randomTag();
      await builder.build("push", [contentReference(job, tag)]);
      const index = await repository.manifest(tag);
      if (index !== undefined) {
        if (isReusable(job, settings.log)) await repository.putFound(index, job.contextTag);
        await repository.putFound(index, reference.tag).catch((error: unknown) => {
          if (!isImmutable({ stdout: "", stderr: (error as Error).message })) throw error;
          keepsTag();
        });
      }
    } else {
      tag = await load(job, builder, settings);
      const content = await builder.push(contentReference(job, tag));
      if (content.code !== 0) throw new Error(pushMessage(job, content));
      pushed = /digest: (sha256:[0-9a-f]{64})/.exec(content.stdout)?.[1];
      const named = await builder.push(imageName);
      if (named.code !== 0 && !isImmutable(named)) throw new Error(pushMessage(job, named));
      if (named.code !== 0) keepsTag();
    }
    const after = await repository.find(tag);
    const digest = after.state === "found" ? after.digest : pushed;
    if (digest === undefined)
      throw new Error(`${imageName} was pushed, but registry ${reference.registry} does not have it; check its log`);
    return digest;
  });
}

/** @returns the image's tag in the local Docker; with its content tag, an image of other files would be reused */
async function load(job: ImageJob, builder: Builder, { log }: BuildSettings): Promise<string> {
  await builder.build("load", [job.imageName, contentReference(job)]);
  if (isReusable(job, log)) return job.contextTag;
  const tag = randomTag();
  await builder.rename(contentReference(job), contentReference(job, tag));
  return tag;
}

async function withBuilder<Result>(
  job: ImageJob,
  settings: BuildSettings,
  use: (builder: Builder) => Promise<Result>,
): Promise<Result> {
  const { root, stateDir } = settings.workspace;
  const mask = secretMask(buildSecrets(job, root));
  const docker = await settings.docker();
  const log = verboseOnly(settings.log);
  const logFile = join(stateDir, "logs", `image-${job.name}.log`);
  mkdirSync(join(stateDir, "logs"), { recursive: true });
  writeFileSync(logFile, "", { mode: 0o600 });
  removeLeftovers(stateDir, "docker");
  const env: Record<string, string> = docker.host === undefined ? {} : { DOCKER_HOST: docker.host };
  const run = async (program: string, args: readonly string[], extra: Readonly<Record<string, string>> = {}) => {
    const [stdout, stderr] = [lineWriter(logFile, mask), lineWriter(logFile, mask)];
    const result = await runProcess(program, args, {
      cwd: root,
      env: { ...env, ...extra },
      onStdout: stdout,
      onStderr: stderr,
    });
    for (const write of [stdout, stderr]) write(undefined);
    return { ...result, stdout: mask(result.stdout), stderr: mask(result.stderr) };
  };
  return inTemporaryDirectory(join(stateDir, `docker-${process.pid}-`), async (directory) => {
    reportBuild(job, "running", `building; log: ${relative(root, logFile)}`);
    log(
      `building ${job.imageName} from ${relative(root, job.inputs.context) || "."} (log: ${relative(root, logFile)})`,
    );
    const plugin = await run(docker.path, ["buildx", "version"]);
    // Not by its name: a `docker` command can call Podman.
    const isPodman = plugin.stdout.startsWith("buildah");
    // Docker cannot build with BuildKit if its CLI plugin is missing; the legacy builder needs no plugin.
    const program = plugin.code !== 0 && needsBuildKit(job) ? await buildxProgram(settings.log) : docker.path;
    const isLegacy = (plugin.code !== 0 && program === docker.path) || job.build["builderVersion"] === "BuilderV1";
    // In a separate file, so that credentials appear neither in a process list nor in the user's settings.
    if (job.credentials !== undefined)
      Object.assign(
        env,
        isolatedDockerConfig(directory, serverName(job.reference.registry), job.credentials, isPodman),
      );
    const build = (item: ImageJob, destination: "load" | "push", tags: readonly string[]) =>
      run(
        program,
        [
          // `docker build` ignores the builder of `docker buildx use`.
          ...(program === docker.path && hasBuildKitKeys(job) && !isPodman ? ["buildx"] : []),
          "build",
          // A builder in a container keeps the image to itself without this.
          ...(isLegacy || isPodman ? [] : [`--${destination}`]),
          ...tags.flatMap((name) => ["--tag", name]),
          ...buildArguments(item, root, docker.network),
        ],
        {
          ...Object.fromEntries(item.secretArgs.map((name) => [name, item.inputs.args[name] ?? ""])),
          ...(isLegacy && { DOCKER_BUILDKIT: "0" }),
        },
      );
    const check = (ended: ProcessResult): void => {
      if (ended.code !== 0) throw new Error(buildMessage(job, ended));
    };
    const result = await use({
      build: async (destination, tags) => {
        if (isPodman && destination === "push")
          throw new Error(
            `${job.imageName} is for ${job.inputs.platform ?? ""}, but Podman pushes one platform here; use Docker, or set quorum:images.builds.<name>.platform`,
          );
        const found = withAppended(await withResolvedBase(job), directory);
        let last = await build(found, destination, tags);
        const replaced = lacksContexts(last) ? withContextImages(found, directory) : undefined;
        if (replaced !== undefined)
          try {
            for (const [image, part] of replaced.builds) check(await build(part, "load", [image]));
            last = await build(replaced.job, destination, tags);
          } finally {
            if (replaced.builds.size > 0) await run(docker.path, ["rmi", ...replaced.builds.keys()]);
          }
        check(last);
      },
      push: (name) => {
        log(`pushing ${name}`);
        reportBuild(job, "running", "pushing");
        // Docker itself uses plain HTTP for loopback addresses.
        const isPlain = isPodman && registryUrl(job.reference.registry).startsWith("http:");
        return run(docker.path, ["push", ...(isPlain ? ["--tls-verify=false"] : []), name]);
      },
      save: async (name) => {
        reportBuild(job, "running", "compressing");
        const archive = join(directory, "image.tar");
        const { code, stderr } = await run(docker.path, ["save", "--output", archive, name]);
        if (code !== 0) throw new Error(`docker save ${name} failed: ${stderr.trim()}`);
        return archive;
      },
      rename: async (from, to) => {
        for (const args of [
          ["tag", from, to],
          ["rmi", from],
        ]) {
          const { code, stderr } = await run(docker.path, args);
          if (code !== 0)
            throw new Error(`docker ${args.join(" ")} failed (${stderr.trim()}); run: docker rmi ${from}`);
        }
      },
    });
    reportBuild(job, "done", "built");
    return result;
  }).catch((error: unknown) => {
    reportBuild(job, error instanceof Interrupted ? "stopped" : "failed", "not built");
    throw error;
  });
}

/** Instructions and variables that the legacy builder rejects or leaves empty. */
const buildKitSyntax =
  /^\s*(RUN\s+--|(COPY|ADD)\s+(--\S+\s+)*--(link|chmod|parents|exclude|checksum)|(RUN|COPY)\s.*<<-?["']?\w)|\$\{?(BUILD|TARGET)(PLATFORM|OS|ARCH)/im;

const hasBuildKitKeys = ({ buildKit, inputs }: ImageJob): boolean =>
  Object.keys(buildKit).length > 0 || inputs.platform?.includes(",") === true;

function needsBuildKit(job: ImageJob): boolean {
  const { dockerfile, platform = machinePlatform } = job.inputs;
  const text = readFileSync(dockerfile, "utf8");
  // The legacy builder takes this default as its own platform, but copies nothing between stages of different platforms.
  const rest = platform === machinePlatform ? text.replaceAll("--platform=${BUILDPLATFORM:-linux}", "") : text;
  return hasBuildKitKeys(job) || buildKitSyntax.test(rest);
}

/** Appends whole lines, as a secret may be split between two chunks; undefined ends the text. */
function lineWriter(file: string, mask: (text: string) => string): (chunk: string | undefined) => void {
  let rest = "";
  return (chunk) => {
    const text = rest + (chunk ?? "");
    const end = chunk === undefined ? text.length : text.lastIndexOf("\n") + 1;
    rest = text.slice(end);
    appendFileSync(file, mask(text.slice(0, end)));
  };
}

function reportBuild({ imageName }: ImageJob, state: Task["state"], text: string): void {
  reportTask({ id: imageName, name: `image ${basename(withoutTag(imageName))}`, state, text });
}

/** Resolves the base image's tag to its present digest, for the image's labels; unchanged if no registry responds. */
async function withResolvedBase(job: ImageJob): Promise<ImageJob> {
  const { BASE, BASE_DIGEST } = job.inputs.args;
  if (BASE === undefined || BASE.includes("@") || BASE_DIGEST !== "") return job;
  // Docker reports the invalid reference.
  if (parseImage(BASE) === undefined) return job;
  const base = parseReference(BASE);
  const credentials = base.registry === job.reference.registry ? job.credentials : undefined;
  const found = await new Repository(base.registry, base.repository, credentials).find(base.tag).catch(() => undefined);
  if (found?.state !== "found") return job;
  const args = { ...job.inputs.args, BASE: `${BASE}@${found.digest}`, BASE_DIGEST: found.digest };
  return { ...job, inputs: { ...job.inputs, args } };
}
