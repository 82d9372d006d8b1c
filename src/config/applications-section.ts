import { slowStartSeconds } from "../plan/services/index.ts";
import { callRouteWarnings } from "../plan/jobs/index.ts";
import { z } from "zod";
import { isMapping, mapOf, mapValues, type Problem } from "../plan/util/index.ts";
import type { Mapping } from "../plan/objects/index.ts";
import { completeJob, completeService, type Job, type Service } from "./complete.ts";
import { knownImages } from "./read-known-images.ts";
import { accountOwner, inheritFrom } from "./inherit.ts";
import { staleMigrationWarnings } from "./inherited-version.ts";
import { knownImage } from "../plan/images/index.ts";
import type { StoredConfig } from "./encrypted.ts";
import { withVariablePort } from "./port-variable.ts";
import { withRetries } from "./job-retries.ts";
import { unnamedMainPorts } from "./main-port.ts";
import { withMigrations } from "./migrations.ts";
import type { EditionDefaults } from "./schema/editions.ts";
import { sections } from "./schema/sections.ts";
import { jobName, jobSchema } from "./schema/jobs.ts";
import { serviceName, serviceSchema } from "./schema/services.ts";
import { withSharedClaims } from "./shared-claims.ts";
import { resolveAliases } from "./aliases.ts";
import { variableWarnings } from "./variable-warnings.ts";
import { withoutCommonKeys } from "./version-keys.ts";

/** Parses a value with its schema; problems are recorded, and the result is then undefined. */
export type ParseSection = <Value>(
  section: string,
  schema: z.ZodType<Value>,
  value: unknown,
  path?: string,
) => Value | undefined;

export interface ReadingSettings {
  readonly read: ParseSection;
  /** Records other problems. */
  readonly note: (problems: readonly Problem[]) => void;
  /** Records warnings. */
  readonly warn: (warnings: readonly string[]) => void;
  readonly defaults: EditionDefaults;
  /** Receives the keys of the schema, each with the key as written. */
  readonly written: Map<string, string>;
  /** Whether a section's values may be secret, and must not be shown. */
  readonly isSecret: (key: string) => boolean;
  readonly stored: StoredConfig;
  /** Names of quorum:images.builds. */
  readonly builds: readonly string[];
}

/** The normalized services and jobs of a raw configuration. */
export function readApplications(
  raw: Mapping,
  { read, note, warn, defaults, written, isSecret, stored, builds }: ReadingSettings,
): { readonly services: Record<string, Service>; readonly jobs: Record<string, Job> } {
  const spelled = (section: "services" | "jobs", known: readonly string[]) =>
    mapEach(raw[section], (name, value) => {
      const item = resolveAliases(`quorum:${section}.${name}`, value, known, isSecret(`quorum:${section}.${name}`));
      note(item.problems);
      for (const [ours, theirs] of item.written) written.set(ours, theirs);
      const service = withoutCommonKeys(`quorum:${section}.${name}`, item.value);
      note(service.problems);
      return service.value;
    });
  const given = spelled("services", Object.keys(serviceSchema.shape));
  const whole = (section: "services" | "jobs", all: unknown) =>
    mapEach(all, (name, value) => {
      const item = inheritFrom(`quorum:${section}.${name}`, value, mapOf(given), defaults.inheritsAccess);
      note(item.problems);
      warn(item.warnings);
      return item.value;
    });
  const wholeServices = whole("services", given);
  const services = readEach(wholeServices, "services", read, serviceName, serviceSchema);
  const givenJobs = spelled("jobs", Object.keys(jobSchema.shape));
  const wholeJobs = whole("jobs", givenJobs);
  const jobs = readEach(wholeJobs, "jobs", read, jobName, jobSchema);
  warn(staleMigrationWarnings(mapOf(wholeJobs), mapOf(wholeServices)));
  const known = knownImages();
  const withAccount = <Item extends Service | Job>(section: "services" | "jobs", name: string, item: Item): Item => {
    const owner = defaults.inheritsAccess ? accountOwner(mapOf(raw[section])[name], mapOf(given)) : undefined;
    return owner === undefined ? item : { ...item, serviceAccount: { name: owner, hasToken: false } };
  };
  const withOwnRetries = (name: string, item: Job): Job => {
    const [key, own] = [`quorum:jobs.${name}`, mapOf(mapOf(wholeJobs)[name])];
    const { job, warnings } = withRetries(key, item, own, defaults);
    warn([...warnings, ...callRouteWarnings(key, job, services, "callTimeoutSeconds" in own)]);
    return job;
  };
  const isBuilt = (name: string) => builds.includes(name);
  const withPort = (name: string, item: (typeof services)[string]): (typeof services)[string] => {
    const image = isBuilt(item.image) ? undefined : knownImage(item.image, known);
    const { service, warning } = withVariablePort(name, item, image, stored);
    if (warning !== undefined) warn([warning]);
    return service;
  };
  const completed = {
    services: mapValues(services, (item, name) =>
      withAccount(
        "services",
        name,
        withRollback(
          withProgress(withClientsInMesh(completeService(withPort(name, item), known, isBuilt), defaults), defaults),
          defaults,
        ),
      ),
    ),
    jobs: mapValues(jobs, (item, name) => withAccount("jobs", name, withOwnRetries(name, completeJob(item)))),
  };
  const asGiven = { services: mapOf(given), jobs: mapOf(givenJobs) };
  warn(variableWarnings(completed, asGiven, isSecret, defaults));
  const mainPorts = unnamedMainPorts(completed.services, defaults);
  note(mainPorts.problems);
  warn(mainPorts.warnings);
  const ordered = withMigrations(completed, asGiven, defaults);
  warn(ordered.warnings);
  const { problems, warnings, ...workloads } = withSharedClaims(ordered, known, defaults);
  note(problems);
  warn(warnings);
  return workloads;
}

function withProgress(service: Service, { waitsForStartup }: EditionDefaults): Service {
  const seconds = waitsForStartup && service.kind === "Deployment" ? slowStartSeconds(service) : undefined;
  return seconds === undefined ? service : { ...service, progressSeconds: service.progressSeconds ?? seconds };
}

/** From edition 4 on, the key stays unset, as only a request for it deserves a warning where it has no effect. */
function withRollback(service: Service, { keepsServing }: EditionDefaults): Service {
  return keepsServing ? service : { ...service, rollback: service.rollback ?? false };
}

function withClientsInMesh(service: Service, { clientsInMesh }: EditionDefaults): Service {
  if (!clientsInMesh) return service;
  return { ...service, calledFrom: service.calledFrom?.map((client) => ({ ...client, mesh: client.mesh ?? true })) };
}

/** Reads services or jobs individually, so that the others are still cross-checked if one is invalid. */
function readEach<Value>(
  value: unknown,
  section: "services" | "jobs",
  read: ParseSection,
  nameSchema: z.ZodString,
  schema: z.ZodType<Value>,
): Record<string, Value> {
  if (!isMapping(value)) {
    read<unknown>(section, sections[section], value);
    return {};
  }
  const found: Record<string, Value> = {};
  for (const [name, settings] of Object.entries(value)) {
    const nameFits = read(section, z.record(nameSchema, z.unknown()), { [name]: null }) !== undefined;
    const item = read(section, schema, settings, `.${name}`);
    if (nameFits && item) found[name] = item;
  }
  return found;
}

function mapEach(value: unknown = {}, map: (name: string, value: unknown) => unknown): unknown {
  if (!isMapping(value)) return value;
  return mapValues(value, (item, name) => map(name, item));
}
