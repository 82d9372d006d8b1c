import { withoutEmptyFields } from "../../plan/util/index.ts";
import type { ComposeService, ProjectFiles } from "./app.ts";
import {
  argumentsOf,
  buildsOf,
  publicImage,
  wantedImages,
  withArguments,
  withoutRemoteBuild,
} from "./images/builds.ts";
import { commandOf, dependenciesOf, hostsOf, isCalled } from "./network/detected-calls.ts";
import { calledIn, callGraph, withOpened, withoutClients } from "./network/call-graph.ts";
import { type ComposeFile, isTypedMap, textsOf, type TypedMap } from "./compose/compose-file.ts";
import { environmentOf } from "./compose/compose-environment.ts";
import { filledContent, isAskedFor } from "./compose/content.ts";
import { endsByItself, onlyPrepares } from "./one-off.ts";
import { askedBy, healthOf } from "./health.ts";
import type { ImageFacts } from "./images/image-facts.ts";
import { portsOf } from "./images/image-ports.ts";
import type { ImageToRead } from "./images/read-images.ts";
import { raisedServices, userOfService } from "./images/image-users.ts";
import { labelOf } from "./label-names.ts";
import { portsOfAll } from "./network/open-ports.ts";
import { tellOfNetwork } from "./network/undeclared-calls.ts";
import { wordEnd } from "./secrets/spans.ts";
import type { Told } from "./secrets/secret-judge.ts";
import { planSecrets } from "./secrets/plan-secrets.ts";
import { type Remark, remarksOn } from "./remarks.ts";
import { isMark, isSecret, withoutMarks } from "./secrets/secret-names.ts";
import { type App, translateService } from "./compose-service.ts";
import { declaredTexts } from "./volumes/texts.ts";
import { projectName } from "./volumes/docker-volumes.ts";
import { storageOf } from "./volumes/compose-volumes.ts";

/** Values that a Compose file does not specify. */
export interface Answers {
  /** Name of the new stack, for commands in messages. @default STACK */
  readonly stack?: string;
  /** Take precedence over those of .env. */
  readonly variables?: Readonly<Record<string, string>>;
  /** Ports of services for which neither the file nor the image specifies one. */
  readonly ports?: Readonly<Record<string, number>>;
  readonly profiles?: readonly string[];
  /** Path of the Compose file's directory relative to the stack's file, such as `../shop`. @default the same directory */
  readonly folder?: string;
  /** Namespace of the services. @default apps */
  readonly namespace?: string | undefined;
  /** Configurations of public images, as far as they could be read. Undefined: not read yet. */
  readonly images?: ReadonlyMap<string, ImageFacts>;
  /** Whether the cluster's nodes support root in a user namespace. @default false */
  readonly hasUserNamespaces?: boolean;
  /** Names of the volumes that Docker has on this machine. */
  readonly dockerVolumes?: ReadonlySet<string>;
}

export interface Translation {
  /** Sections of a stack's file. */
  readonly sections: Readonly<Record<string, unknown>>;
  readonly remarks: readonly Remark[];
  /** For the secrets file: values by their keys in the stack file. */
  readonly secrets: Readonly<Record<string, string>>;
  /** Missing values: `images` are read from registries, the user is prompted for the others. */
  readonly open: {
    readonly variables: readonly string[];
    readonly ports: readonly string[];
    readonly images: readonly ImageToRead[];
  };
}

const comment = /^\s*(#|;|\/\/).*$/gm;

/** Converts a Compose file's services to a stack's services and jobs. */
export function translateCompose(compose: ComposeFile, files: ProjectFiles, answers: Answers = {}): Translation {
  const { folder = "", profiles = [], namespace = "apps", images, stack = "STACK" } = answers;
  const { tell, remarks } = remarksOn(compose);
  for (const note of compose.notes ?? []) tell([], note);
  const { content, variables, made, unset } = filledContent(compose, files, {
    given: answers.variables ?? {},
    profiles,
    tell,
  });
  const taken = takenServices(content["services"] as TypedMap, { profiles, compose, tell }).map((service) => {
    const keys = withArguments(withoutRemoteBuild(service, tell), variables);
    return { ...service, keys, image: images?.get(publicImage(keys, files) ?? "") };
  });
  const written = compose.content["services"] as TypedMap;
  const storage = storageOf(taken, {
    files,
    folder,
    declared: content["volumes"],
    isJob: (service) => endsByItself(service, taken, { files, isCalled: true }),
    isRead: images !== undefined,
    docker: { project: projectName(content, folder, variables), volumes: answers.dockerVolumes ?? new Set() },
    tell,
  });
  const services = taken.map((service) => {
    const texts = Object.values(storage.get(service.name)?.texts ?? {});
    return { ...service, texts: texts.map((text) => text.replace(comment, "")) };
  });
  const environments = new Map(
    services.map((service) => [service.name, environmentOf(service, { written, variables, made, files, tell })]),
  );
  const jobs = new Set(
    services
      .filter((one) => endsByItself(one, services, { files, isCalled: isCalled(one, services, environments) }))
      .map(({ name }) => name),
  );
  const ports = portsOfAll(services, environments, { files, given: answers.ports ?? {} });
  const sources = { environments, files, jobs };
  const named = callGraph(services, sources);
  const opened = withoutClients(services, named, { ...sources, ports });
  const calls = withOpened(named, opened, services, files);
  const called = calledIn(calls);
  const told = toldBy(services, { content, variables, files });
  // Keys and salts of a database's clients belong to its data too.
  const withData = new Set(
    services.flatMap(({ name }) =>
      [name, ...(calls.get(name) ?? [])].some((one) => storage.get(one)?.hasData === true) ? [name] : [],
    ),
  );
  const secrets = planSecrets([...environments.values()], { ...told, called, withData });
  const {
    builds,
    imageOf,
    secrets: ofBuilds,
  } = buildsOf(services, {
    folder,
    isSecret: (name, value) => value !== "" && !isMark(value) && (isSecret(name, value) || secrets.isIn(value)),
  });
  const hasUserNamespaces = answers.hasUserNamespaces ?? false;
  const users = new Map(
    services.map((service) => [service.name, userOfService(service, { ...sources, hasUserNamespaces, tell })]),
  );
  const app: App = {
    services,
    environments,
    users,
    raised: raisedServices(services, users, storage),
    secrets,
    calls,
    called,
    storage,
    ports,
    jobs,
    builds: imageOf,
    content,
    variables,
    files,
    folder,
    namespace,
    stack,
    tell,
  };
  tellOfNetwork(app, opened);
  const translated = services.map((service) => ({ service, ...translateService(service, app) }));
  const sectionOf = (job: boolean) =>
    Object.fromEntries(
      translated.flatMap(({ service, keys }) => (app.jobs.has(service.name) === job ? [[service.label, keys]] : [])),
    );
  return withoutMarks({
    sections: withoutEmptyFields({
      images: withoutEmptyFields({ builds }),
      services: sectionOf(false),
      jobs: sectionOf(true),
      security: withoutEmptyFields({ generatedSecrets: app.secrets.generatedSecrets }),
    }),
    remarks: remarks(),
    secrets: Object.assign({}, ofBuilds, ...translated.map((one) => one.secrets)) as Record<string, string>,
    open: {
      variables: unset,
      ports: [...calledIn(named)].filter((name) => !app.ports.has(name) && !app.jobs.has(name)),
      images: images === undefined ? wantedImages(services, files) : [],
    },
  });
}

/** Everything other than environments that may contain a secret. */
function toldBy(
  services: readonly Required<Omit<ComposeService, "image">>[],
  { content, variables, files }: Pick<App, "content" | "variables" | "files">,
): Pick<Told, "commands" | "fixed"> {
  const checks = services.map((service) =>
    askedBy(healthOf(service, portsOf(publicImage(service.keys, files)) !== undefined).probes),
  );
  const commands = [...services.map(commandOf), ...checks.map(({ command }) => command ?? [])];
  return {
    commands: commands.map((words) => words.join(wordEnd)),
    fixed: [
      ...services.flatMap(({ keys, texts }) => [...texts, ...Object.values(argumentsOf(keys))]),
      ...declaredTexts(content, files, variables),
      ...checks.flatMap(({ path }) => path ?? []),
    ],
  };
}

function takenServices(
  services: TypedMap,
  {
    profiles,
    compose,
    tell,
  }: { readonly profiles: readonly string[]; readonly compose: ComposeFile; readonly tell: App["tell"] },
): ComposeService[] {
  const taken = new Set<string>();
  return Object.entries(services).flatMap(([name, keys]) => {
    if (!isTypedMap(keys)) return [];
    if (!isAskedFor(keys, profiles)) {
      const [profile = ""] = textsOf(keys["profiles"]);
      tell(
        ["services", name, "profiles"],
        `the profile ${profile} is not enabled, so {} is skipped; include it with --profile ${profile}`,
        name,
      );
      return [];
    }
    if (onlyPrepares(keys)) return [];
    if (compose.parts?.has(name) === true && isOnlyPart(name, services)) {
      tell(["services", name], "{} is skipped, as it is only a template for other services", name);
      return [];
    }
    if (keys["image"] === undefined && keys["build"] === undefined) {
      tell(
        ["services", name],
        "{} is skipped, as it has no image; another file may add one, with override or include",
        name,
      );
      return [];
    }
    let label = labelOf(name);
    while (taken.has(label)) label += "-2";
    taken.add(label);
    return [{ name, label, keys, hosts: hostsOf(name, services) }];
  });
}

/** Whether a service is only a template that others merge in with `<<`: its image's command would exit immediately, or open no port. */
function isOnlyPart(name: string, services: TypedMap): boolean {
  const keys = services[name];
  const isWaitedFor = Object.values(services).some(
    (other) => isTypedMap(other) && dependenciesOf({ keys: other }).includes(name),
  );
  const own = ["ports", "expose", "command", "entrypoint", "restart", "healthcheck"];
  return isTypedMap(keys) && own.every((key) => keys[key] === undefined) && !isWaitedFor;
}
