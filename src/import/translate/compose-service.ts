import { databaseOf, droppedEntrypoint, parseImage } from "../../plan/images/index.ts";
import { homeOf as homeOfMounts } from "../../plan/services/index.ts";
import { mapValues, withoutEmptyFields, withoutKeys } from "../../plan/util/index.ts";
import { stringsOf } from "../compose/compose-file.ts";
import { mountsOf } from "../compose/mounts.ts";
import { commandOf } from "../compose/services.ts";
import { dockerfileOf, publicImage, readBuild } from "../images/builds.ts";
import { isOwnCode, type Service } from "../images/built-image.ts";
import { variablesOf } from "../images/dockerfile.ts";
import { isForPrograms, portsOf } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import { isSelfAddressed } from "../network/own-names.ts";
import { withFileProvider } from "../network/traefik.ts";
import { belowMount, forOldMysql, forPostgres, ownDataDirectory, reportData } from "../volumes/existing-data.ts";
import type { App } from "./app.ts";
import { neededMemoryMiB, resourcesOf } from "./compose-limits.ts";
import { ownFieldsOf, reportDropped } from "./kernel.ts";
import { mountedFilesOf, scriptVolumes } from "./mounted-files.ts";
import { outboundOf } from "./outbound.ts";
import { mayNotListen, servedOf } from "./served.ts";
import { servicesAfter, servicesBefore } from "./start-order.ts";
import { writableOf } from "./writable.ts";

export interface TranslatedService {
  /** Below `quorum:services`, or `quorum:jobs`. */
  readonly keys: Readonly<Record<string, unknown>>;
  /** For the secrets file, by their keys in the stack's file. */
  readonly secrets: Readonly<Record<string, string>>;
  /** By the same keys, the variable of the project that a secret is the value of. */
  readonly origins: Readonly<Record<string, string>>;
}

const unset = { secure: "unset" };
/** Retries of a job whose database is still being created: with backoff they take about five minutes. */
const patientRetries = 6;

/** Docker treats a name without a tag as `latest`. */
function withTag(image: string | undefined): string | undefined {
  const name = image === undefined ? undefined : parseImage(image);
  return name === undefined || name.tag !== undefined || name.digest !== undefined ? image : `${image ?? ""}:latest`;
}

export function translateService(service: Service, app: App): TranslatedService {
  const { name, label, keys } = service;
  const isJob = app.jobs.has(name);
  const built = app.builds.get(name);
  const image = stringsOf(keys["image"])[0];
  const known = portsOf(publicImage(keys, app.files));
  const section = isJob ? "jobs" : "services";
  const { volumes = {} } = app.storage.get(name) ?? {};
  const own = app.secrets.services.get(name);
  const mounted = mountedFilesOf(service, app);
  const [entrypoint, written] = [own?.wordsOf("entrypoint"), own?.wordsOf("command")];
  // An empty entrypoint removes that of the image, which an empty command does not in Kubernetes.
  const [command, args] =
    entrypoint?.join("") === ""
      ? [written]
      : [entrypoint, service.routed === undefined ? written : withFileProvider(written ?? [])];
  const served = isJob ? {} : servedOf(service, app);
  const { portVariable } = publicImageFacts(publicImage(keys, app.files));
  const port = app.ports.get(name)?.[0]?.number;
  const ofPort = portVariable === undefined || port === undefined ? {} : { [portVariable]: String(port) };
  const env = {
    ...withoutKeys(
      { ...ownDataDirectory(service), ...ofPort, ...homeOf(service, app), ...listenAddressOf(service) },
      ...Object.keys(own?.kept ?? {}),
    ),
    ...own?.env,
  };
  // Commands and checks have added the secrets that they refer to.
  const { kept = {}, generated = {} } = own ?? {};
  reportDropped(service, app.report);
  // The directory may also be set in a custom configuration file.
  const isPlaced =
    "PGDATA" in env || "PGDATA" in kept || commandOf(service).some((word) => word.startsWith("config_file="));
  const data = isPlaced
    ? belowMount(
        env["PGDATA"],
        volumes,
        isForPrograms(publicImage(keys, app.files)) || "PGDATA" in ownDataDirectory(service),
      )
    : forPostgres(publicImage(keys, app.files), volumes, service.image?.volumes);
  reportData(service, app.storage.get(name)?.existing ?? [], { isPlaced, data }, app);
  const calls = app.services
    .filter(
      (other) =>
        app.calls.get(name)?.has(other.name) === true && !app.jobs.has(other.name) && app.ports.has(other.name),
    )
    .map((other) => other.label);
  const { user } = app.users.get(name) ?? {};
  const { Env, Entrypoint, Cmd } = service.image?.built?.own ?? {};
  const ofImage = entrypoint === undefined ? [...(Entrypoint ?? []), ...(written ?? Cmd ?? [])] : [];
  const settings = [
    ...Object.values({ ...variablesOf(Env), ...app.environments.get(name)?.values }),
    ...ofImage,
    ...commandOf(service),
  ];
  const isOpenEnded = isOwnCode(service, app.files) && known === undefined;
  const neededMiB = neededMemoryMiB(publicImage(keys, app.files), settings);
  // Ruby rejects an empty directory as /tmp, as everyone can write to it and it lacks the sticky bit.
  const isRuby = "RUBY_VERSION" in variablesOf(service.image?.config.Env);
  for (const { destination, isAppended } of service.image?.built?.copies ?? [])
    if (isAppended === true)
      app.report(
        name,
        `only a mount provides the code of {}, so its build appends a COPY; list private files in .dockerignore${user === "root" ? "; if it switches to a user who writes there, also append: RUN chown -R USER DIRECTORY" : ""}`,
        destination,
      );
  const before = isJob ? servicesAfter(name, app) : [];
  const shared = {
    image: built ?? withTag(image),
    command,
    // Arguments would replace the command of a Dockerfile.
    args:
      args === undefined && Cmd !== undefined
        ? args
        : forOldMysql(publicImage(keys, app.files), { command, args }, data.volumes),
    env: { ...env, ...data.env },
    secrets: withoutEmptyFields({
      env: Object.fromEntries(Object.keys(kept).map((key) => [key, unset])),
      generated,
      files: mapValues(mounted.secrets, (entry) => (typeof entry === "string" ? unset : entry)),
    }),
    config: mounted.config,
    volumes: { ...data.volumes, ...(needsSharedMemory(service, app) && { shm: sharedMemory }) },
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
    resources: resourcesOf(service, { neededMiB, isOpenEnded, isJob }, app),
    calls,
    outbound: outboundOf(service, app),
    ...ownFieldsOf(
      {
        ...service,
        isSelfAddressed: isSelfAddressed(service, app.environments.get(name), publicImage(keys, app.files)),
        mayNotListen: mayNotListen(service, served, app),
      },
      app.storage.get(name),
      scriptVolumes(mounted, {
        isRoot: built !== undefined && user === "root",
        program: commandOf(service)[0],
      }),
    ),
    ...(app.raised.has(name) && { podSecurity: "baseline" }),
  };
  const { image: first, ...rest } = shared;
  // Without it, the port of the known image would be checked.
  const hasNoPort = !isJob && known?.port !== undefined && built === undefined && !app.ports.has(name);
  // Compose's `entrypoint` replaces that of the image on purpose. Empty arguments say so, and `up` then gives no warning.
  const replacesEntrypoint =
    command !== undefined &&
    (shared.args ?? []).length === 0 &&
    droppedEntrypoint(dockerfileOf(keys, app.files), command, readBuild(keys)?.target) !== undefined;
  const byKey = (variables: Readonly<Record<string, string>>, files: Readonly<Record<string, unknown>>) => {
    const entries = [
      ...Object.entries(variables).map(([key, value]) => [`env.${key}`, value] as const),
      ...Object.entries(files).map(([path, text]) => [`files[${JSON.stringify(path)}]`, text] as const),
    ];
    return Object.fromEntries(
      entries.flatMap(([key, value]) =>
        typeof value === "string" ? [[`${section}.${label}.secrets.${key}`, value]] : [],
      ),
    );
  };
  return {
    keys: {
      ...withoutEmptyFields({ image: first, ...served, ...rest }),
      ...(replacesEntrypoint && { args: [] }),
      ...(hasNoPort && { ports: [] }),
    },
    secrets: byKey(kept, mounted.secrets),
    origins: byKey(own?.origins ?? {}, mounted.origins),
  };
}

const sharedMemory = { mountPath: "/dev/shm", emptyDir: { medium: "Memory" } };

/** PostgreSQL's parallel queries and index builds need more than the runtime's 64 MiB. */
const needsSharedMemory = ({ name, keys }: Service, { files, jobs, ports }: App): boolean =>
  keys["shm_size"] !== undefined ||
  (databaseOf(publicImage(keys, files) ?? "")?.engine === "postgres" && !jobs.has(name) && ports.has(name));

/** The standalone server of Next.js listens only at HOSTNAME, which is the pod's name: `open` and the checks of `up` would not reach it. */
function listenAddressOf({ image }: Service): { readonly HOSTNAME?: string } {
  const isStandalone = image?.built?.copies.some(({ sources }) =>
    sources.some((path) => path.includes(".next/standalone")),
  );
  return isStandalone === true && !("HOSTNAME" in variablesOf(image?.config.Env)) ? { HOSTNAME: "0.0.0.0" } : {};
}

/** HOME of a process that runs as another user than its image says. */
function homeOf({ name, keys, image }: Service, app: App): { readonly HOME?: string } {
  const { user } = app.users.get(name) ?? {};
  if (user !== undefined && user === image?.user) return {};
  if (app.jobs.has(name)) return { HOME: "/tmp" };
  const isSet =
    user !== undefined ||
    portsOf(publicImage(keys, app.files)) !== undefined ||
    homeOfMounts(mountsOf(keys).map(({ target }) => target)) !== undefined;
  return isSet || image?.home === undefined ? {} : { HOME: image.home };
}
