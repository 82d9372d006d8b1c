import { isIP } from "node:net";
import { basename, dirname, join } from "node:path/posix";
import { envFilesOf } from "../compose/compose-environment.ts";
import type { TypedMap } from "../compose/compose-file.ts";
import { readEnvFile } from "../compose/env-file.ts";
import { dependenciesOf } from "../compose/services.ts";
import { variableAdvice } from "../compose/variable-advice.ts";
import { referencesIn } from "../compose/variables.ts";
import {
  argumentsOf,
  dockerfileOf,
  ignoredBy,
  isBuilt,
  missingInputs,
  publicImage,
  readBuild,
} from "../images/builds.ts";
import { isOwnCode, type Service } from "../images/built-image.ts";
import { builtStage, stagesOf } from "../images/dockerfile.ts";
import { isForPrograms } from "../images/known-images.ts";
import { isWebServer } from "../images/mounted-code.ts";
import { publishKey } from "../network/open-ports.ts";
import { exists } from "../project/project-files.ts";
import { type KamalApp, kamalFile } from "../sources/kamal.ts";
import { addVolume } from "../volumes/skipped-mounts.ts";
import type { App } from "./app.ts";

/** What hints are made of. They only add comments, so a wrong one cannot change the stack. */
type Hinted = Pick<App, "project" | "services" | "environments" | "ports" | "files" | "jobs" | "storage" | "report"> & {
  readonly hasChosenStage: (service: string) => boolean;
  /** The hostnames of the stack itself. */
  readonly hostnames: readonly string[];
  /** Images that only this machine's Docker has. */
  readonly localImages: ReadonlySet<string>;
  readonly kamal: KamalApp | undefined;
};

export function reportHints(app: Hinted): void {
  const { project, services, files, report } = app;
  if (files.text("Dockerfile") !== undefined && !services.some(({ keys }) => isBuilt(keys)))
    report(
      undefined,
      "no service builds the Dockerfile, so its code does not run; add one to the Compose file with build: .",
    );
  for (const path of deploymentFiles.filter(
    (name) => exists(name, files) && !(name === kamalFile && app.kamal !== undefined),
  ))
    report(undefined, "{} is not read; add the volumes, variables and processes that only it has", path);
  for (const service of services) {
    reportFiles(service, app);
    if (!isBuilt(service.keys) && app.localImages.has(publicImage(service.keys, files) ?? ""))
      report(
        service.name,
        "only Docker on this machine has its image, so the cluster cannot pull it; push it to a registry, and write that name as image, or build it from a Dockerfile: docs/apps/builds.md",
      );
    reportAddresses(service, app);
    reportExample(service, app);
    reportBuild(service, app);
    for (const other of dependenciesOf(service))
      if (Object.hasOwn(project.content["services"] as TypedMap, other) && !services.some(({ name }) => name === other))
        report(
          service.name,
          "it depends on {}, which is not deployed; set the address of another server, and outbound",
          other,
        );
  }
}

/** Those of Kamal, Fly.io and Render. */
const deploymentFiles = [kamalFile, "fly.toml", "render.yaml"];

/** No file says whether code keeps data on its disk. Mounted code has a comment of its own. */
function reportFiles(service: Service, { files, jobs, storage, report }: Hinted): void {
  const { name, keys, image } = service;
  const mayWrite = isOwnCode(service, files) && !isWebServer(service, files) && keys["read_only"] !== "true";
  const hasVolume = Object.keys(storage.get(name)?.volumes ?? {}).length > 0;
  if (mayWrite && !hasVolume && !jobs.has(name) && image?.built?.code === undefined)
    report(name, `the files that it writes are lost with its pod, at each release; ${addVolume}`);
}

const ofMachine = /^(localhost|127\.0\.0\.1|(host|gateway)\.docker\.internal|172\.17\.0\.1)$/;
const resolvable = /^([\w-]+\.)+[a-z]{2,}$|^\d+(\.\d+){3}$/;
/** `postgres://shop@db.example.org`, `kafka.example.org:9092`, and SQL Server's `db.example.org,1433`. */
const address = /(?:(?<![\w+])([\w+]+):\/\/(?:[^\s,]*@)?|(?<![\w.@/-]))([\w.-]+)(?:[:,](\d{2,5})(?![\w.@]))?/gi;
const hostVariable = /(?<=\w)(HOST(NAME)?|SERVER|(?<=SMTP_)ADDRESS)$/;

/** Addresses in values that lead elsewhere in a pod. A database may share an env file with its clients, but does not use them. */
function reportAddresses({ name, keys }: Service, app: Hinted): void {
  const { services, environments, ports, files, hostnames, report } = app;
  if (isForPrograms(publicImage(keys, files))) return;
  const values = { ...argumentsOf(keys), ...environments.get(name)?.values };
  const own = [...services.flatMap(({ hosts, label }) => [...hosts, label]), ...hostnames].map((host) =>
    host.toLowerCase(),
  );
  for (const [variable, value] of Object.entries(values))
    for (const [, scheme, host = "", written] of value.matchAll(address)) {
      const isHost = host === value && hostVariable.test(variable) && !/ALLOWED|TRUSTED|VIRTUAL/.test(variable);
      if (own.includes(host.toLowerCase())) continue;
      if (app.kamal?.hostnames.includes(host) === true) {
        report(name, "{} has the hostname of Kamal's proxy; write that of this stack", variable);
        continue;
      }
      if (!isHost && (scheme ?? written) === undefined) continue;
      const port = Number(isHost ? values[variable.replace(hostVariable, "PORT")] : written) || undefined;
      const isOwnPort = ports.get(name)?.some(({ number }) => number === port) === true;
      if (ofMachine.test(host) && !isOwnPort)
        report(
          name,
          "{} has the address of the machine that runs Compose, which a pod cannot reach; set a service's name, or a public address for browsers",
          variable,
        );
      else if (ofMachine.test(host) || /^[\d.]{1,7}$/.test(host)) continue;
      else if (!resolvable.test(host)) {
        if (scheme !== undefined || isHost)
          report(name, "{} has a host that is no service of the stack; add one, or set another", variable);
      } else if (![80, 443].includes(port ?? (/^(http|ws)/.test(scheme ?? "") ? 80 : 0))) {
        const page = /smtp|mail/i.test(`${variable} ${scheme ?? ""}`) ? "; see docs/apps/mail.md" : "";
        report(name, `{} has a server outside the stack; ${outboundAdvice(host, port)}${page}`, variable);
      }
    }
}

/** The addresses behind a hostname can change at any time, and a rule for today's would then block the server. */
function outboundAdvice(host: string, port: number | "PORT" = "PORT"): string {
  return isIP(host) === 0
    ? `to allow it, add to outbound: { subnet: 0.0.0.0/0, port: ${port}, reason: its addresses can change }; if its provider publishes a subnet, use that instead`
    : `to allow it, add to outbound: { subnet: ADDRESS/32, port: ${port} }`;
}

const exampleWord = /^(example|sample|template|dist|default)$/;
const wordsIn = (name: string): string[] => name.split(/[._-]/).filter((word) => word !== "");

/** Names the variables of the example next to a missing env file: `.env.example` or `sample.env` for `.env`. */
function reportExample({ name, keys }: Service, { project, environments, files, report }: Hinted): void {
  const { values = {} } = environments.get(name) ?? {};
  const context = readBuild(keys)?.context;
  const paths = [
    ...envFilesOf(keys["env_file"]).map(({ path }) => path),
    ...(context === undefined ? [] : [join(context, ".env")]),
  ];
  for (const path of new Set(paths.map((item) => join(item)))) {
    if (publishKey in keys && !("env_file" in keys) && exists(path, files))
      report(
        name,
        "{} is not read; if the app needs its variables: remove the stack file, and add --env-file FILE",
        path,
      );
    const example = (exists(path, files) ? [] : (files.names(dirname(path)) ?? [])).find((file) =>
      wordsIn(file).some(
        (word, index, words) =>
          exampleWord.test(word) && words.toSpliced(index, 1).join() === wordsIn(basename(path)).join(),
      ),
    );
    const text = example === undefined ? "" : (files.text(join(dirname(path), example)) ?? "");
    const interpolated = new Set(referencesIn(project.written, {}).map((reference) => reference.name));
    for (const variable of Object.keys(readEnvFile(text).values))
      if (!(variable in values) && !interpolated.has(variable))
        report(
          name,
          `${example ?? ""} lists {}; its values are not used, so set those that the app needs; ${variableAdvice()}`,
          variable,
        );
  }
}

function reportBuild({ name, keys }: Service, { files, hasChosenStage, report }: Hinted): void {
  const build = readBuild(keys);
  if (build === undefined) return;
  const { context, dockerfile = "Dockerfile", inline, target } = build;
  if (inline === undefined && !dockerfile.startsWith("/") && !exists(join(context, dockerfile), files))
    report(
      name,
      "{} does not exist; create it before up, or correct the build's dockerfile",
      join(context, dockerfile),
    );
  for (const path of missingInputs(keys, files))
    report(name, "its Dockerfile copies {}, which does not exist; create or build it before up", path);
  const stages = stagesOf(dockerfileOf(keys, files));
  if (target !== undefined && !hasChosenStage(name) && target.toLowerCase() !== stages.at(-1) && stages.length > 1)
    report(
      name,
      `it is built from the stage ${target}; for another, such as the last, change or remove target in quorum:images.builds`,
    );
  const env = join(context, ".env");
  const { inputs } = builtStage(dockerfileOf(keys, files), build);
  const isCopied = inputs.some((source) => [".", ".env"].includes(join(source, "."))) && !ignoredBy(keys, files)(env);
  if (isCopied && Boolean(files.text(env)) && files.committed(env) === undefined)
    report(
      name,
      `its Dockerfile copies {} into the image unless .dockerignore lists it; set the variables that the app reads from it; ${variableAdvice()}`,
      env,
    );
}
