import { join } from "node:path/posix";
import { mapValues, parseJson, withoutEmptyFields } from "../../plan/util/index.ts";
import { envFilesOf, environmentOf } from "../compose/compose-environment.ts";
import { isTypedMap, stringsOf, type Typed, type TypedMap } from "../compose/compose-file.ts";
import { fromStack } from "../compose/compose-paths.ts";
import { filledContent, type FilledContent, reportVariables } from "../compose/content.ts";
import { type Mount, mountsOf } from "../compose/mounts.ts";
import { type ComposeService, servicesNamed, waitingFor } from "../compose/services.ts";
import { valueOf, type Variables } from "../compose/variables.ts";
import {
  argumentsOf,
  isBuilt,
  withArguments,
  withBuild,
  withDockerfileName,
  withoutRemoteBuild,
} from "../images/builds.ts";
import { withBuildVariables } from "../images/build-variables.ts";
import { imageOfService, isOwnCode, isSameImage, type Service } from "../images/built-image.ts";
import type { ImageFacts } from "../images/image-facts.ts";
import { buildForCode, codeKeysOf, isDataOf, withMountedCode } from "../images/mounted-code.ts";
import { calledIn, callGraph, withOpened, withoutClients } from "../network/call-graph.ts";
import { portsOfAll } from "../network/open-ports.ts";
import { type TlsProxy, tlsProxiesOf } from "../network/tls-proxies.ts";
import { withoutDockerProvider } from "../network/traefik.ts";
import { exists, type ProjectFiles } from "../project/project-files.ts";
import { type Report, type Todo, todoList } from "../project/todos.ts";
import { unsetPasswords } from "../secrets/database-passwords.ts";
import { envFileVariablesOf } from "../secrets/env-file-variables.ts";
import { planSecrets } from "../secrets/plan-secrets.ts";
import { withoutPrivateStructure } from "../secrets/private-structure.ts";
import { isSecretFile } from "../secrets/secret-files.ts";
import type { ComposeSource } from "../sources/sources.ts";
import { storageOf } from "../volumes/compose-volumes.ts";
import { projectName } from "../volumes/docker-volumes.ts";
import type { App } from "./app.ts";
import { translateService } from "./compose-service.ts";
import { reportHints } from "./hints.ts";
import { raisedServices, userOfService } from "./image-users.ts";
import { reportLostConnections } from "./lost-connections.ts";
import { declaredStrings } from "./mounted-files.ts";
import { hasCheck } from "./served.ts";
import { buildsOf, privateArgumentsOf } from "./stack-builds.ts";

/** Values that a Compose file does not specify. */
export interface UserInput {
  /** Name of the new stack. @default STACK */
  readonly stack?: string;
  /** The variables of the user's shell and the answers to prompts, which take precedence over those of .env. @default none */
  readonly shell?: Variables;
  readonly profiles?: readonly string[];
  /** Variables that are plain settings, although Git does not have their values. @default none */
  readonly plain?: readonly string[];
  /** The services to deploy. @default those that the profiles enable */
  readonly services?: readonly string[] | undefined;
  /** The stages to build, by service. @default those of the Compose file */
  readonly stages?: Variables;
  /** Ports of services for which neither the file nor the image specifies one. */
  readonly ports?: Readonly<Record<string, number>>;
  /** Services that run once and end, although none waits for that. */
  readonly jobs?: readonly string[];
  /** Services of which the user has said whether they listen. */
  readonly withoutPort?: readonly string[];
  /** Platforms of the cluster's nodes. */
  readonly platforms?: readonly string[];
  /** Namespace of the services. @default apps */
  readonly namespace?: string | undefined;
  /** Configurations of public images, as far as they could be read. Undefined: not read yet. */
  readonly images?: ReadonlyMap<string, ImageFacts> | undefined;
  /** Names of the volumes that Docker has on this machine. */
  readonly dockerVolumes?: ReadonlySet<string>;
  /** Whether the nodes can pull images that are built for the stack. @default false */
  readonly hasRegistry?: boolean;
  /** Whether the stack takes no values of development. @default false */
  readonly servesOthers?: boolean;
  /** The hostnames of the stack itself. @default none */
  readonly hostnames?: readonly string[];
  /** Images that the cluster cannot pull, as only this machine's Docker has them. @default none */
  readonly localImages?: ReadonlySet<string>;
  /** The memory that the servers have for one service. @default unknown */
  readonly roomMiB?: number | undefined;
}

export interface Translation {
  /** Sections of a stack's file. */
  readonly sections: Readonly<Record<string, unknown>>;
  /** By the names that the services have in the stack. */
  readonly todos: readonly Todo[];
  /** For the secrets file: values by their keys in the stack file. */
  readonly secrets: Variables;
  /** Keys of `secrets` whose values are not meant for this stack. @default none */
  readonly withheld?: readonly string[];
  /** The contents of new files for builds, by their names in the Compose file's directory. */
  readonly created: Variables;
  /** Paths from there that must not get into an image along with code. */
  readonly private: readonly string[];
  /** What the user is told, and need not decide. @default nothing */
  readonly notes?: readonly string[];
  /** Services that expect to end TLS themselves. @default none */
  readonly tlsProxies?: Readonly<Record<string, TlsProxy>>;
  /** Services whose port is unknown. */
  readonly open: { readonly ports: readonly string[] };
}

/** The chosen services of a project, each with what is known of its image. */
export function servicesOf(
  { compose, files, directory, kamal }: ComposeSource,
  input: UserInput,
  report: Report = () => undefined,
): { readonly project: FilledContent; readonly services: Service[] } {
  const { shell = {}, profiles = [], stages = {}, images, stack = "dev", servesOthers = false } = input;
  const plain = [...(input.plain ?? []), ...(kamal?.plain ?? [])];
  const given = filledContent(compose, files, { shell, profiles, plain });
  const names = input.services ?? given.enabled;
  const generated = unsetPasswords(names, given, files);
  const project =
    Object.keys(generated).length === 0 ? given : filledContent(compose, files, { shell, profiles, plain, generated });
  const { content, variables } = project;
  const all = servicesNamed(
    Object.keys(content["services"] as TypedMap),
    content["services"] as TypedMap,
    projectName(content, directory, variables),
  );
  const withImage = (service: ComposeService, build: Typed | undefined): Service => {
    const own = withoutRemoteBuild(
      { ...service, keys: { ...service.keys, ...(build !== undefined && { build }) } },
      report,
    );
    const target = valueOf(stages, service.name);
    const stated = withDockerfileName(
      withArguments(target === undefined ? own : withBuild(own, { target: target || null }), variables),
      files,
    );
    const users = all.filter((other) => other === service || isSameImage(other.keys, service.keys));
    const sources = { project, files, users, stack, servesOthers };
    // Services with one build get one comment.
    const isFirst = users.find(({ name }) => names.includes(name)) === service;
    const keys = withBuildVariables({ ...service, keys: stated }, { ...sources, report: isFirst ? report : () => {} });
    return withMountedCode({ ...service, keys, image: imageOfService(keys, files, images) }, files);
  };
  const services = all
    .filter(({ name }) => names.includes(name))
    .flatMap((service) => {
      const { image, build } = service.keys;
      if (image === undefined && build === undefined) {
        report(
          undefined,
          "{} is skipped, as it has no image; another file may add one, with override or include",
          service.name,
        );
        return [];
      }
      // Another service may build the image that this one names.
      const builder =
        build === undefined ? all.find(({ keys }) => keys["image"] === image && isBuilt(keys)) : undefined;
      const stated = withImage(service, builder === undefined ? build : withImage(builder, undefined).keys["build"]);
      const forCode = input.hasRegistry === true ? buildForCode(stated, all, files) : undefined;
      return forCode === undefined ? stated : withImage(service, forCode);
    });
  return { project, services };
}

/** Converts a Compose file's services to a stack's services and jobs. */
export function translateCompose(source: ComposeSource, input: UserInput = {}): Translation {
  const { files, directory } = source;
  const { report, todos } = todoList();
  const { project, services: stated } = servicesOf(source, input, report);
  const { content, variables } = project;
  const names = stated.map(({ name }) => name);
  for (const { service, text } of source.todos ?? []) report(service, text);
  reportVariables(names, project, report, (name) => {
    const file = valueOf(source.kamal?.secretFiles ?? {}, name);
    return (
      file &&
      `set it with: npx quorum secret set ${name} --stack ${input.stack ?? "STACK"} < ${fromStack(directory, file)}`
    );
  });
  const jobs = new Set([...names.filter((name) => waitingFor(name, stated).length > 0), ...(input.jobs ?? [])]);
  const routed = withoutDockerProvider(stated, report);
  const storage = storageOf(routed, {
    files,
    directory,
    declared: content["volumes"],
    isJob: ({ name }) => jobs.has(name),
    isRead: input.images !== undefined,
    docker: { project: projectName(content, directory, variables), volumes: input.dockerVolumes ?? new Set() },
    report,
  });
  const services = routed.map((service) => {
    const strings = Object.values(storage.get(service.name)?.strings ?? {});
    return { ...service, strings: strings.map((text) => text.replace(/^[ \t]*(#|;|\/\/).*$/gm, "")) };
  });
  const environments = new Map(
    services.map((service) => [service.name, environmentOf(service, project, { files, report })]),
  );
  const ports = portsOfAll(services, environments, { files, given: input.ports ?? {} });
  const graph = { environments, files, jobs, ports };
  const named = callGraph(services, graph);
  const calls = withOpened(named, withoutClients(services, named, graph), services, graph);
  const called = calledIn(calls);
  const secrets = planSecrets(services, {
    project,
    environments,
    files,
    called,
    report,
    fixed: [
      ...services.flatMap(({ keys, strings }) => [...strings, ...Object.values(argumentsOf(keys))]),
      ...declaredStrings(project, files),
    ],
    withData: new Set(names.filter((name) => storage.get(name)?.hasData === true)),
    unchecked: new Set(services.flatMap((service) => (hasCheck(service, files) ? [] : service.name))),
  });
  const users = new Map(services.map((service) => [service.name, userOfService(service, { files, jobs, report })]));
  const privateArguments = privateArgumentsOf(project);
  const built = buildsOf(services, {
    files,
    directory,
    declared: content["secrets"],
    codeOf: (service) => codeKeysOf(service, users.get(service.name)?.user, directory),
    platforms: input.platforms ?? [],
    privateArguments,
    report,
  });
  const app: App = {
    ...graph,
    project,
    services,
    users,
    secrets,
    calls,
    called,
    storage,
    privateArguments,
    directory,
    report,
    raised: raisedServices(services, users, storage),
    builds: built.imageOf,
    namespace: input.namespace ?? "apps",
    stack: input.stack ?? "STACK",
    roomMiB: input.roomMiB ?? Infinity,
  };
  const committable = withoutPrivateStructure(project, report);
  const translated = services.map((service) => ({ service, ...translateService(service, app) }));
  reportLostConnections(app, input.withoutPort ?? []);
  reportHints({
    ...app,
    hasChosenStage: (name) => Object.hasOwn(input.stages ?? {}, name),
    hostnames: input.hostnames ?? [],
    localImages: input.localImages ?? new Set(),
    kamal: source.kamal,
  });
  const sectionOf = (isJob: boolean) =>
    Object.fromEntries(
      translated.flatMap(({ service: { name, label }, keys }) =>
        jobs.has(name) === isJob ? [[label, committable(keys, name)]] : [],
      ),
    );
  const labelOf = (name: string | undefined) => services.find((service) => service.name === name)?.label;
  const nameOf = (label: string) => services.find((service) => service.label === label)?.name;
  const sections = withoutEmptyFields({
    images: withoutEmptyFields({ builds: mapValues(built.builds, (keys, label) => committable(keys, nameOf(label))) }),
    services: sectionOf(false),
    jobs: sectionOf(true),
    security: withoutEmptyFields({
      generatedSecrets: secrets.generatedSecrets,
      envFileVariables: envFileVariablesOf(translated),
    }),
  });
  const created = mapValues(built.created, (text, file) => committable(text, nameOf(file.replace(/\..*/, ""))));
  const values = [built.secrets, ...translated.map((item) => item.secrets)].flatMap((all) => Object.entries(all));
  return withoutMarks({
    sections,
    todos: todos().map(({ service, text }) => ({ service: labelOf(service), text: committable(text) })),
    // An empty value is one that the user has yet to set.
    secrets: Object.fromEntries(
      values.flatMap(([key, text]) => (text === "" && key.includes(".env.") ? [] : [[committable(key), text]])),
    ),
    created,
    private: privatePaths(services, content, files),
    tlsProxies: tlsProxiesOf(services, named, graph),
    open: { ports: names.filter((name) => !ports.has(name) && !jobs.has(name)) },
  });
}

/** Removes the marks of generated passwords from where no reference can be, such as a build's arguments. */
const withoutMarks = (translation: Translation): Translation =>
  parseJson(JSON.stringify(translation).replace(/\\u0001\w*\\u0001/g, ""), "the stack") as Translation;

/** Paths that must not get into an image along with code: env files, secrets, and mounted data. */
function privatePaths(services: readonly Service[], { secrets }: TypedMap, files: ProjectFiles): string[] {
  const isData = (service: Service, mount: Mount): boolean => {
    const { source = "", target } = mount;
    if (!source.startsWith(".") || isOwnCode(service, files)) return false;
    const hasSecret = (files.names(source) ?? [""]).some((name) => isSecretFile(join(source, name), ""));
    return isDataOf(service, target, files) || files.isTracked(source) === false || !exists(source, files) || hasSecret;
  };
  const declared = Object.values(isTypedMap(secrets) ? secrets : {}).filter(isTypedMap);
  return [
    ...(exists(".env", files) ? [".env"] : []),
    ...services.flatMap(({ keys }) => envFilesOf(keys["env_file"]).map(({ path }) => path)),
    ...declared.flatMap(({ file }) => stringsOf(file)),
    ...services.flatMap((service) =>
      mountsOf(service.keys).flatMap((mount) => (isData(service, mount) ? (mount.source ?? []) : [])),
    ),
  ];
}
