import { parseImage } from "../../plan/images/index.ts";
import { withoutEmptyFields } from "../../plan/util/index.ts";
import type { ComposeService, ProjectFiles, Report } from "./app.ts";
import { publicImage } from "./images/builds.ts";
import { type CallGraph, isOwnCode } from "./network/call-graph.ts";
import { commandOf, withLabels, wordsWithLabels } from "./network/detected-calls.ts";
import { stringsOf, type Typed, type TypedMap } from "./compose/compose-file.ts";
import { homeOf } from "./home.ts";
import { ownFieldsOf, reportDropped } from "./kernel.ts";
import { variablesOf } from "./images/dockerfile.ts";
import { isForPrograms, portsOf } from "./images/image-ports.ts";
import { memoryOfImage, publicImageFacts } from "./images/public-images.ts";
import { resourcesOf } from "./compose-limits.ts";
import { isSelfAddressed } from "./network/own-names.ts";
import { calleesOf } from "./network/callees.ts";
import { outboundOf } from "./network/outbound.ts";
import type { Port } from "./network/ports.ts";
import type { ChosenUser } from "./images/image-users.ts";
import type { SecretPlan, ServiceEnvironment } from "./secrets/plan-secrets.ts";
import { reportOwnFiles } from "./volumes/own-files.ts";
import { reportLogins } from "./secrets/logins.ts";
import { servicesAfter, servicesBefore } from "./one-off.ts";
import { mayNotListen, servedOf } from "./served.ts";
import { belowMount, forOldMysql, forPostgres, ownDataDirectory, reportData } from "./volumes/existing-data.ts";
import type { Storage } from "./volumes/compose-volumes.ts";
import { mountedFilesOf, scriptVolumes } from "./volumes/mounted-files.ts";
import { writableOf } from "./writable.ts";
import { wordsOf } from "./compose/words.ts";

/** All inputs for the conversion of one service. */
export interface App {
  readonly services: readonly ComposeService[];
  readonly environments: ReadonlyMap<string, ServiceEnvironment>;
  readonly secrets: SecretPlan;
  readonly storage: ReadonlyMap<string, Storage>;
  /** Ports of each service that has one; the main one is the first. */
  readonly ports: ReadonlyMap<string, readonly Port[]>;
  readonly jobs: ReadonlySet<string>;
  readonly users: ReadonlyMap<string, ChosenUser>;
  readonly calls: CallGraph;
  /** Services that others call. */
  readonly called: ReadonlySet<string>;
  /** Services in the namespace for pods that start as root. */
  readonly raised: ReadonlySet<string>;
  /** Name of the image that a service builds. */
  readonly builds: ReadonlyMap<string, string>;
  /** The whole Compose file, for its top-level keys other than services. */
  readonly content: TypedMap;
  readonly variables: Readonly<Record<string, string>>;
  readonly files: ProjectFiles;
  readonly directory: string;
  /** Namespace of the services, and of their generated secrets. */
  readonly namespace: string;
  /** Name of the new stack. */
  readonly stack: string;
  readonly report: Report;
}

export interface TranslatedService {
  /** Below `quorum:services`, or `quorum:jobs`. */
  readonly keys: Readonly<Record<string, unknown>>;
  /** For the secrets file, by their keys in the stack's file. */
  readonly secrets: Readonly<Record<string, string>>;
}

const unset = { secure: "unset" };
/** Memory limit of an unknown image. For jobs the stack has no such default. */
const foreignMemoryMiB = 1024;
/** Memory limit of the user's own code, which has none in Docker, and whose needs no file shows. Known web servers need less. */
const ownMemoryMiB = 4096;
/** Retries of a job whose database is still being created: with backoff they take about five minutes. */
const patientRetries = 6;

/** Docker treats a name without a tag as `latest`. */
function withTag(image: string | undefined): string | undefined {
  const name = image === undefined ? undefined : parseImage(image);
  return name === undefined || name.tag !== undefined || name.digest !== undefined ? image : `${image ?? ""}:latest`;
}

export function translateService(service: ComposeService, app: App): TranslatedService {
  const { name, label, keys } = service;
  const isJob = app.jobs.has(name);
  const built = app.builds.get(name);
  const image = stringsOf(keys["image"])[0];
  const known = portsOf(publicImage(keys, app.files));
  const section = isJob ? "jobs" : "services";
  const { volumes = {}, strings = {} } = app.storage.get(name) ?? {};
  const words = (value: Typed | undefined) => {
    const written = wordsOf(value);
    return written && wordsWithLabels(app.secrets.inArguments(name, written), service, app.services);
  };
  const { config, secrets: secretFiles } = mountedFilesOf(service, app);
  const [entrypoint, written] = [words(keys["entrypoint"]), words(keys["command"])];
  // An empty entrypoint removes that of the image, which an empty command does not in Kubernetes.
  const [command, args] = entrypoint?.join("") === "" ? [written] : [entrypoint, written];
  const served = isJob ? {} : servedOf(service, app);
  // Commands and checks add the secrets that they refer to.
  const environments = app.secrets.services.get(name);
  const here = (strings: Readonly<Record<string, string>> = {}) =>
    Object.fromEntries(Object.entries(strings).map(([key, text]) => [key, withLabels(text, key, app.services)]));
  const { portVariable } = publicImageFacts(publicImage(keys, app.files));
  const port = app.ports.get(name)?.[0]?.number;
  const ofPort = portVariable === undefined || port === undefined ? {} : { [portVariable]: String(port) };
  const env = { ...ownDataDirectory(service), ...ofPort, ...here(environments?.env) };
  const [kept, generated = {}] = [here(environments?.kept), environments?.generated];
  reportDropped(service, app.report);
  reportLogins(service, served["expose"] !== undefined, app);
  // The directory may also be set in a custom configuration file.
  const isPlaced = "PGDATA" in env || commandOf(service).some((word) => word.startsWith("config_file="));
  const data = isPlaced
    ? belowMount(env["PGDATA"], volumes, isForPrograms(publicImage(keys, app.files)))
    : forPostgres(publicImage(keys, app.files), volumes, service.image?.volumes);
  reportData(service, { isPlaced, data, app });
  const calls = calleesOf(service, app);
  const { user } = app.users.get(name) ?? {};
  const { Env, Entrypoint, Cmd } = service.image?.built?.own ?? {};
  const ofImage = entrypoint === undefined ? [...(Entrypoint ?? []), ...(written ?? Cmd ?? [])] : [];
  const settings = [
    ...Object.values({ ...variablesOf(Env), ...app.environments.get(name)?.values }),
    ...ofImage,
    ...commandOf(service),
  ];
  const isOpenEnded = isOwnCode(service, app.files) && known === undefined;
  const needed = Math.max(memoryOfImage(publicImage(keys, app.files)) ?? 0, isOpenEnded ? ownMemoryMiB : 0);
  const resources = resourcesOf(keys, settings, needed);
  // Ruby rejects an empty directory as /tmp, as everyone can write to it and it lacks the sticky bit.
  const isRuby = "RUBY_VERSION" in variablesOf(service.image?.config.Env);
  if (isOpenEnded) reportOwnFiles(service, app);
  const before = isJob ? servicesAfter(name, app) : [];
  const shared = {
    image: built ?? withTag(image),
    command,
    // Arguments would replace the command of a Dockerfile.
    args:
      args === undefined && Cmd !== undefined
        ? args
        : forOldMysql(publicImage(keys, app.files), { command, args }, data.volumes),
    env: { ...homeOf(service, app), ...env, ...data.env },
    secrets: withoutEmptyFields({
      env: Object.fromEntries(Object.keys(kept).map((key) => [key, unset])),
      generated,
      files: Object.fromEntries(Object.keys(secretFiles).map((path) => [path, unset])),
    }),
    config,
    volumes: { ...data.volumes, ...sharedMemoryOf(keys) },
    writable: writableOf(service, app),
    tmp:
      Object.values(data.volumes).some(({ mountPath }) => /^\/tmp(\/|$)/.test(mountPath)) ||
      (keys["read_only"] !== "true" &&
        (service.image?.hasFilesInTmp === true || isRuby || publicImageFacts(image).tmp !== undefined))
        ? "image"
        : undefined,
    user,
    before,
    after: isJob ? [] : servicesBefore(service, app),
    // A job with `before` starts once the services that it calls are ready, and must not be repeated.
    backoffLimit: isJob && before.length === 0 && calls.length > 0 ? patientRetries : undefined,
    resources: { ...(isJob && { memoryLimitMiB: foreignMemoryMiB }), ...resources },
    calls,
    outbound: outboundOf(service, app),
    ...ownFieldsOf(
      {
        ...service,
        isSelfAddressed: isSelfAddressed(service, app.environments.get(name)),
        mayNotListen: mayNotListen(service, served, app),
      },
      app.storage.get(name),
      scriptVolumes({ config, secrets: secretFiles }, strings, {
        isRoot: built !== undefined && user === "root",
        program: commandOf(service)[0],
      }),
    ),
    ...(app.raised.has(name) && { podSecurity: "baseline" }),
  };
  const { image: first, ...rest } = shared;
  // Without it, the port of the known image would be checked.
  const hasNoPort = !isJob && known?.port !== undefined && built === undefined && !app.ports.has(name);
  return {
    keys: { ...withoutEmptyFields({ image: first, ...served, ...rest }), ...(hasNoPort && { ports: [] }) },
    secrets: {
      ...Object.fromEntries(
        Object.entries(kept).map(([key, value]) => [`${section}.${label}.secrets.env.${key}`, value]),
      ),
      ...Object.fromEntries(
        Object.entries(secretFiles).map(([path, text]) => [
          `${section}.${label}.secrets.files[${JSON.stringify(path)}]`,
          text,
        ]),
      ),
    },
  };
}

function sharedMemoryOf(keys: TypedMap): Record<string, object> {
  return keys["shm_size"] === undefined ? {} : { shm: { mountPath: "/dev/shm", emptyDir: { medium: "Memory" } } };
}
