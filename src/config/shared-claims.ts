import { databaseOf, knownImage, type KnownImages } from "../plan/images/index.ts";
import { hasOneUser, sharedClaimOf } from "../plan/services/index.ts";
import { list, mapValues, oneProblem, type Problem, valueAt } from "../plan/util/index.ts";
import type { Job, Service, Workloads } from "./complete.ts";
import type { EditionDefaults } from "./schema/editions.ts";

/** A claim that only one node can attach. */
interface NodeClaim {
  readonly name: string;
  readonly owner: string;
  /** The other services and jobs that mount it. */
  readonly others: readonly string[];
}

function nodeClaims({ services, jobs }: Workloads): NodeClaim[] {
  const all = Object.entries({ ...jobs, ...services });
  const mountsOf = ({ mounts }: Service | Job) =>
    Object.values(mounts).map(({ source }) => valueAt(source, ["persistentVolumeClaim", "claimName"]));
  return Object.entries(services).flatMap(([owner, { kind, volumes }]) =>
    Object.entries(volumes).flatMap(([volume, settings]) => {
      const name = sharedClaimOf(owner, kind, volume, settings);
      if (name === undefined || (settings.accessMode ?? "ReadWriteOnce") !== "ReadWriteOnce") return [];
      const others = all.flatMap(([other, item]) => (other !== owner && mountsOf(item).includes(name) ? other : []));
      return { name, owner, others };
    }),
  );
}

/** `database`: two of its servers would corrupt the files. `app`: it may keep a database such as SQLite among them. */
export function dataKindOf({ image }: Pick<Service, "image">, known: KnownImages): "database" | "app" | undefined {
  const { data, web = false } = knownImage(image, known) ?? {};
  if (databaseOf(image) !== undefined) return "database";
  return data === undefined ? undefined : web ? "app" : "database";
}

const hasExclusiveClaim = ({ volumes }: Service): boolean =>
  Object.values(volumes).some(({ accessMode }) => accessMode === "ReadWriteOncePod");

/**
 * ReadWriteOnce limits nodes, and not pods. So a service can have rolling updates on such a claim, and other workloads can mount it, if
 * all of these pods run on one node.
 */
export function withSharedClaims(
  given: Workloads,
  known: KnownImages,
  { sharesClaims }: EditionDefaults,
): Workloads & { readonly problems: Problem[]; readonly warnings: string[] } {
  const claims = nodeClaims(given);
  const services = mapValues(given.services, (service: Service, name): Service => {
    const own = claims.filter(({ owner }) => owner === name);
    // A second workload shows that the files can be shared.
    const isShared = own.length > 0 && own.every(({ others }) => others.length > 0);
    const canRoll = service.kind === "Deployment" && !hasExclusiveClaim(service) && !dataKindOf(service, known);
    return sharesClaims && isShared && canRoll
      ? { ...service, strategy: service.strategy ?? "RollingUpdate" }
      : service;
  });
  const isKept = ({ owner, others }: NodeClaim) =>
    services[owner]?.strategy === "RollingUpdate" || (sharesClaims && others.length > 0);
  const groups = joined(claims.filter(isKept).map(({ owner, others }) => [owner, ...others]));
  const onOneNode = <Item extends Service | Job>(item: Item, name: string): Item => {
    // Jobs come and go, so the services do not follow them. Each pod matches itself, so that the first one can start anywhere.
    const group = groups.find((names) => names.includes(name))?.filter((other) => other === name || other in services);
    return group === undefined ? item : { ...item, sameNodeAs: group.toSorted() };
  };
  const apart = claims.filter((claim) => !isKept(claim) && claim.others.length > 0);
  return {
    services: mapValues(services, onOneNode<Service>),
    jobs: mapValues(given.jobs, onOneNode<Job>),
    problems: Object.entries(services).flatMap(([name, service]) => rollingProblems(name, service, known)),
    warnings: [
      ...apart.map(
        ({ name, owner, others }) =>
          `${list(others)} and ${owner} mount the claim ${name}, which only one node can attach, but nothing keeps their pods on the same one; quorum:edition 4 does`,
      ),
      ...Object.entries(services).flatMap(([name, service]) => outageWarnings(name, service, known)),
    ],
  };
}

/** Merges the groups that have a name in common. */
function joined(groups: readonly (readonly string[])[]): string[][] {
  return groups.reduce<string[][]>((all, group) => {
    const overlaps = (other: readonly string[]) => other.some((name) => group.includes(name));
    return [...all.filter((other) => !overlaps(other)), [...new Set([...all.filter(overlaps).flat(), ...group])]];
  }, []);
}

function rollingProblems(name: string, service: Service, known: KnownImages): Problem[] {
  if (service.strategy !== "RollingUpdate" || service.kind !== "Deployment" || !hasOneUser(service.volumes)) return [];
  const refuse = (rule: string) =>
    oneProblem(`quorum:services.${name}.strategy`, { value: '"RollingUpdate"', rule, fix: "remove it" });
  if (hasExclusiveClaim(service))
    return refuse("a volume with ReadWriteOncePod can only be used by one pod, so the old pod must stop first");
  return dataKindOf(service, known) === "database"
    ? refuse(`two servers of ${service.image} would corrupt its data, so the old pod must stop first`)
    : [];
}

function outageWarnings(name: string, service: Service, known: KnownImages): string[] {
  const { expose, ingress, kind, strategy, volumes } = service;
  if (kind !== "Deployment" || strategy !== undefined || !hasOneUser(volumes) || (expose ?? ingress) === undefined)
    return [];
  if (hasExclusiveClaim(service) || dataKindOf(service, known) === "database") return [];
  return [
    `${name} is down whenever a deployment replaces its pod, as its volume gives it the strategy Recreate; if two of its pods can share those files, set quorum:services.${name}.strategy: RollingUpdate, otherwise Recreate`,
  ];
}
