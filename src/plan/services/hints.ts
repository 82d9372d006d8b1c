import { parseImage, postgresData, postgresHome, postgresRequirements } from "../images/index.ts";
import type { ServiceKeys, Slice } from "../../config/schema/slice.ts";

/** Settings of a service that determine which hints there are. */
interface HintedService extends Slice<
  ServiceKeys,
  "image" | "role?" | "volumes?.*.mountPath" | "strategy?" | "expose?.{}" | "ingress?.{}"
> {
  readonly user?: string | undefined;
  readonly config?: Readonly<Record<string, unknown>> | undefined;
  readonly env?: Readonly<Record<string, unknown>> | undefined;
}

/** Hints about service settings that are valid, but may not have the intended effect. @param builds names of quorum:images.builds */
export function serviceHints(services: Readonly<Record<string, HintedService>>, builds: readonly string[]): string[] {
  return Object.entries(services).flatMap(([name, service]) => {
    const key = `quorum:services.${name}`;
    const foreign = builds.includes(service.image) ? [] : foreignHints(key, name, service);
    return [...foreign, ...dollarHints(key, service), ...outageHints(key, name, service)];
  });
}

function foreignHints(key: string, name: string, service: HintedService): string[] {
  const { role, image, volumes = {}, user, config = {}, env = {} } = service;
  const { repository = "" } = parseImage(image) ?? {};
  const hints: string[] = [];
  if (role !== undefined) {
    const owned = Object.keys(volumes).length > 0 && user === undefined;
    const keep = owned ? ", and set user: 10001, which owns the files of its volumes" : "";
    hints.push(
      `${key}.role is for images with the conventions of the sample app, but the stack does not build ${image}; for defaults that fit any image, remove role${keep}`,
    );
  }
  const [file] = Object.keys(config).filter((item) => !item.startsWith("/"));
  if (file !== undefined && repository.includes(name))
    hints.push(
      `${key}.config is mounted at /etc/${name}, which hides the image's files there; use the absolute path of each file, such as /etc/${name}/${file}`,
    );
  const mountsData = Object.values(volumes).some(({ mountPath }) => mountPath === postgresData);
  const needs = mountsData && env["PGDATA"] === undefined ? postgresRequirements(image) : undefined;
  if (needs === "folder")
    hints.push(
      `${key}.volumes: PostgreSQL up to 17 rejects a new volume that contains lost+found; unless it already has data, set env: { PGDATA: ${postgresData}/pgdata }`,
    );
  if (needs === "place")
    hints.push(
      `${key}.volumes: PostgreSQL 18 and later does not start with a volume at ${postgresData}; set its mountPath to ${postgresHome}`,
    );
  return hints;
}

function outageHints(key: string, name: string, { strategy, expose, ingress }: HintedService): string[] {
  if (strategy !== "Recreate" || (expose ?? ingress) === undefined) return [];
  return [
    `${name} is down whenever a deployment replaces its pods, as ${key}.strategy is Recreate instead of RollingUpdate`,
  ];
}

function dollarHints(key: string, { env = {} }: HintedService): string[] {
  return Object.entries(env)
    .filter(([, text]) => typeof text === "string" && text.includes("$$"))
    .map(([name]) => `${key}.env.${name} has $$, which Kubernetes converts to one $; write $$$$ for two`);
}
