import { resolve } from "node:path";
import { isDevelopment, isProduction } from "../../policy/check-policy.ts";
import { imageCatalog } from "../config/catalog.ts";
import { workspace } from "../engine/stack-file/load-stack.ts";
import { serviceMemoryMiB } from "../plan/capacity/index.ts";
import { imageReference } from "../plan/images/index.ts";
import { reportVariables } from "./compose/content.ts";
import type { Variables } from "./compose/variables.ts";
import { requiredBuilds, requiredImages } from "./images/built-image.ts";
import { dockerBuild, dockerImage, dockerVolumes } from "./images/docker-command.ts";
import type { readImages } from "./images/read-images.ts";
import { choosePlain } from "./secrets/plain-variables.ts";
import { type Ask, choose } from "./sources/choices.ts";
import type { Source } from "./sources/sources.ts";
import { type ClusterChoice, isOnServers, isOnThisMachine } from "./stack/cluster-choice.ts";
import { clusterFacts } from "./stack/cluster-facts.ts";
import { withDomains } from "./stack/domains.ts";
import { keepOutOfBuilds } from "./stack/ignore-files.ts";
import { withoutLocalEnv } from "./stack/local-env.ts";
import { writeStack, type Written } from "./stack/write-stack.ts";
import { privateArgumentsOf } from "./translate/stack-builds.ts";
import { servicesOf, translateCompose, type Translation, type UserInput } from "./translate/translate.ts";

export interface ImportRequest {
  readonly stack: string;
  /** Undefined for a stack with a sample service. */
  readonly source: Source | undefined;
  readonly cluster: ClusterChoice;
  readonly shell: Variables;
  readonly profiles: readonly string[];
  /** The values of `--service`, `--build-stage` and `--plain`. */
  readonly services: readonly string[];
  readonly stages: readonly string[];
  readonly plain: readonly string[];
  /** Undefined without a terminal. */
  readonly ask: Ask | undefined;
  readonly say: (line: string) => void;
  /** Reads the configurations of public images. */
  readonly read: typeof readImages;
}

/** Writes the stack file for an app: loads what the user has chosen, reads its images, translates it, and writes the result. */
export async function importApp(given: ImportRequest): Promise<Written> {
  const { stack, source, say } = given;
  const chosen = await load(given);
  const cluster = { ...given.cluster, ...(await clusterFacts(stack, given.cluster, say)) };
  const { platforms, apart: namespace, hasRegistry = false } = cluster;
  const roomMiB = serviceMemoryMiB(cluster.serversMiB ?? [], cluster.offer !== undefined && !isProduction(stack));
  const hostnames = (cluster.domains ?? []).map(({ hostname }) => hostname);
  const ofStack = { stack, platforms, namespace, hasRegistry, roomMiB, hostnames };
  const stated = { ...chosen, ...ofStack, servesOthers: servesOthers(stack, cluster) };
  const env =
    source?.kind === "compose" && stated.servesOthers ? withoutLocalEnv(source, stated, workspace.root) : undefined;
  env?.notes.forEach((note) => say(note));
  const request = { ...given, source: env?.source ?? source };
  const input = { ...stated, ...(env && { shell: env.shell }) };
  const { digests, canPullGrafana, ...known } = await readImagesOf(request, input, cluster);
  const translated = await translate(request, { ...input, ...known }, env?.withhold);
  const app =
    cluster.domains === undefined
      ? translated
      : await withDomains(translated, cluster.domains, request.ask, cluster.offer?.ingress?.issuer);
  const directory = source?.kind === "compose" ? source.directory : ".";
  return writeStack(stack, app, { cluster: { ...cluster, canPullGrafana }, digests, directory, say });
}

/** Whether a stack is for production, or for anything else but the work on this machine. */
const servesOthers = (stack: string, cluster: ClusterChoice): boolean =>
  /^prod/i.test(stack) || isOnServers(cluster) || (!isDevelopment(stack) && !isOnThisMachine(cluster));

/** The services and stages to deploy, the variables with the answers for those that have no value, and which of them are plain. */
async function load({ source, ask, ...requested }: ImportRequest): Promise<UserInput> {
  const { shell, profiles, services, stages, plain } = requested;
  if (source?.kind !== "compose") {
    if (services.length + stages.length + plain.length === 0) return {};
    throw new Error(
      "--service, --build-stage and --plain are for a Compose file or a Dockerfile, but --from has neither; remove them",
    );
  }
  if (source.note !== undefined) requested.say(source.note);
  const input = { shell, profiles, ...(await choose(source, requested, ask)) };
  const answers: Record<string, string> = {};
  for (const name of ask === undefined
    ? []
    : reportVariables(input.services, servicesOf(source, input).project, () => undefined)) {
    const value = await ask?.(`Value of ${name}: `);
    if (value) answers[name] = value;
  }
  const answered = { ...input, shell: { ...shell, ...answers } };
  if (ask === undefined && plain.length === 0) return answered;
  return {
    ...answered,
    plain: await choosePlain({ ...servicesOf(source, answered), files: source.files }, plain, ask),
  };
}

const sampleImage = "nginx:1.29";

/** The configurations of the public images, and of the built ones whose user only a build can tell. */
async function readImagesOf(
  { source, read, say }: ImportRequest,
  input: UserInput,
  { platforms = [], mirror, hasPrometheus }: ClusterChoice,
): Promise<
  Pick<UserInput, "images" | "dockerVolumes" | "localImages"> & {
    digests: ReadonlyMap<string, string>;
    canPullGrafana: boolean;
  }
> {
  const compose = source?.kind === "compose" ? source : undefined;
  const sample = source === undefined ? [{ image: sampleImage, users: [] }] : [];
  const wanted = compose === undefined ? sample : requiredImages(servicesOf(compose, input).services, compose.files);
  const grafana = imageReference(imageCatalog(), "grafana");
  const [{ facts, digests, problems, local = new Set<string>() }, pullable, volumes] = await Promise.all([
    read(wanted, { platforms, mirror, here: dockerImage }),
    read(hasPrometheus === true ? [] : [{ image: grafana, users: [] }], { platforms, mirror }),
    compose && dockerVolumes(),
  ]);
  problems.forEach((problem) => say(problem));
  const images = new Map(facts);
  // Docker answers if it has listed its volumes.
  if (compose !== undefined && volumes !== undefined) {
    const { project, services } = servicesOf(compose, { ...input, images });
    for (const { service, key, args } of requiredBuilds(services, compose.files, images, privateArgumentsOf(project))) {
      keepOutOfBuilds(workspace.root, translateCompose(compose, { ...input, images }).sections["images"]).forEach(
        (line) => say(line),
      );
      say(`building the image of ${service} to read its user`);
      const built = await dockerBuild(args, resolve(workspace.root, compose.directory));
      if (built !== undefined) images.set(key, built);
    }
  }
  return {
    images,
    digests,
    localImages: local,
    dockerVolumes: volumes ?? new Set(),
    canPullGrafana: pullable.facts.has(grafana),
  };
}

/** The app's sections, after questions for the ports that neither the Compose file nor the images have. */
async function translate(
  { source, ask }: ImportRequest,
  input: UserInput,
  finish: (app: Translation, answered: UserInput) => Translation = (app) => app,
): Promise<Translation> {
  const first = appOf(source, input);
  if (ask === undefined || first.open.ports.length === 0) return finish(first, input);
  const answers = { ports: {} as Record<string, number>, jobs: [] as string[], withoutPort: first.open.ports };
  for (const name of first.open.ports) {
    let answer = (await ask(`Port that ${name} listens on (empty for none, job if it runs once): `)).trim();
    while (!/^(|job|[1-9]\d*)$/.test(answer) || Number(answer) > 65_535)
      answer = (await ask(`"${answer}" is not a port; type a number from 1 to 65535, job, or nothing: `)).trim();
    if (answer === "job") answers.jobs.push(name);
    else if (answer !== "") answers.ports[name] = Number(answer);
  }
  const answered = { ...input, ...answers };
  return finish(appOf(source, answered), answered);
}

/** The app's sections of a stack's file, from any source. */
export function appOf(source: Source | undefined, input: UserInput): Translation {
  if (source?.kind === "compose") return translateCompose(source, input);
  const only = (sections: Translation["sections"]): Translation => ({
    sections,
    todos: [],
    secrets: {},
    created: {},
    private: [],
    open: { ports: [] },
  });
  if (source === undefined) return only({ services: { web: { image: sampleImage, expose: { port: 80 } } } });
  if (source.kind === "chart") return only({ charts: { [source.name]: { chart: source.path } } });
  const { name, paths, context } = source;
  return only({
    ...(context !== undefined && { images: { builds: { [name]: { context } } } }),
    manifests: { [name]: paths.length === 1 ? paths[0] : { files: paths } },
  });
}
