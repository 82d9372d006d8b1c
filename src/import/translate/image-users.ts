import { basename } from "node:path/posix";
import { nameInTable } from "../../plan/images/index.ts";
import { userOf } from "../../plan/services/index.ts";
import { stringsOf } from "../compose/compose-file.ts";
import { isWithin, mountsOf } from "../compose/mounts.ts";
import { commandOf } from "../compose/services.ts";
import { isBuilt, publicImage } from "../images/builds.ts";
import type { Service } from "../images/built-image.ts";
import { userNumber } from "../images/image-facts.ts";
import { isForPrograms, portsOf } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import type { GraphSources } from "../network/call-graph.ts";
import { podSecurityAdvice } from "../project/pod-security-advice.ts";
import type { Report } from "../project/todos.ts";
import type { Storage } from "../volumes/compose-volumes.ts";
import { ownFieldsOf } from "./kernel.ts";

export interface ChosenUser {
  /** `user` in the stack file; undefined for the default of its image. */
  readonly user: string | undefined;
  /** Whether it needs root's capabilities, which only the namespace of baseline pods allows. */
  readonly isRootOfHost: boolean;
}

/** The user of a service: the file's own, then that of the image's configuration, unless a table of public images has a better one. */
export function userOfService(
  service: Service,
  sources: Pick<GraphSources, "files" | "jobs"> & { readonly report: Report },
): ChosenUser {
  const { name, keys, image: facts } = service;
  const { files, jobs, report } = sources;
  const as = (user: string | undefined, isRootOfHost = false): ChosenUser => ({ user, isRootOfHost });
  const [written = ""] = stringsOf(keys["user"]);
  const image = publicImage(keys, files);
  const isVouched = facts?.user !== "root" || isForPrograms(image) || startsOwnProgram(service, image);
  const known = isVouched ? portsOf(image)?.user : undefined;
  // The stack has a default only for services with a known public image.
  const byDefault = isBuilt(keys) ? known : undefined;
  const named = /^:?$/.test(written) ? facts?.built?.own.User : written;
  if (facts?.built?.assumed.includes(named?.split(":")[0] ?? "") === true)
    report(
      name,
      `its Dockerfile creates ${named ?? ""} without an ID, so user is the usual one; to check it: docker run --rm --entrypoint id IMAGE`,
    );
  if (!/^:?$/.test(written)) {
    const user = /^[1-9]\d*(:\d+)?$/.test(written) ? written : userNumber(written, facts?.files ?? {});
    if (user === "root") return as(user, true);
    if (user === undefined && known === undefined) reportUnknown(service, written, report);
    return as(user ?? byDefault);
  }
  if (facts?.hasSudo === true && facts.user !== "root")
    report(
      name,
      `sudo does not work in a pod; if it starts with sudo: user: root and ${podSecurityAdvice("baseline", service.label)}`,
    );
  if (facts?.user !== undefined && facts.user !== "root")
    return as(isSame(facts.user, known) && !jobs.has(name) ? byDefault : facts.user);
  if (known !== undefined) return as(byDefault);
  const { user } = isVouched || !isBuilt(keys) ? publicImageFacts(image) : {};
  const isInHomeOfRoot = mountsOf(keys).some(({ target }) => isWithin(target, "/root"));
  if (user !== undefined && user !== "root" && !isInHomeOfRoot) return as(user === "any" ? undefined : user);
  if (user === "root") return as("root", true);
  if (facts === undefined) return as(undefined);
  if (facts.user === undefined) {
    if (facts.config.User !== undefined) reportUnknown(service, facts.config.User, report);
    return as(undefined);
  }
  report(name, "it starts as root, as in Docker; if it does not need that: user: 10001 instead, without podSecurity");
  return as("root", true);
}

const isSame = (user: string, known: string | undefined) =>
  known !== undefined && userOf(user).id === userOf(known).id && userOf(user).group === userOf(known).group;

/** Whether a service starts as its public image does. The tables' users hold for that, not for scripts that may write anywhere. */
function startsOwnProgram({ keys, image: facts }: Service, image: string | undefined): boolean {
  const { own = {}, copies = [] } = facts?.built ?? {};
  const [program = "-"] = [...(own.Entrypoint ?? []), ...commandOf({ keys }), ...(own.Cmd ?? [])];
  const paths = [...copies.map(({ destination }) => destination), ...mountsOf(keys).map(({ target }) => target)];
  const isOwn =
    program.startsWith("-") ||
    /^apache2/.test(program) ||
    basename(program).startsWith(basename(nameInTable(image ?? "")));
  return isOwn && !paths.some((path) => path.startsWith("/docker-entrypoint."));
}

function reportUnknown({ name }: Service, user: string, report: Report): void {
  report(
    name,
    `the ID of the user ${user} is only known in the image; set user to that of: docker run --rm --entrypoint id IMAGE ${user}`,
  );
}

/**
 * Services whose pods need more privileges than the default namespace allows, and those that share a volume with them, as a volume is
 * namespaced.
 */
export function raisedServices(
  services: readonly Service[],
  users: ReadonlyMap<string, ChosenUser>,
  storage: ReadonlyMap<string, Storage>,
): Set<string> {
  const claimsOf = ({ name, label }: Service) =>
    Object.entries(storage.get(name)?.volumes ?? {}).map(([volume, { persistentVolumeClaim: claim }]) =>
      claim === undefined ? `${label}-${volume}` : claim.claimName,
    );
  const raised = new Set(
    services.filter(
      (service) =>
        users.get(service.name)?.isRootOfHost === true ||
        ownFieldsOf(service)["podSecurity"] !== undefined ||
        // The Pod Security level `restricted` does not allow this volume type.
        Object.values(storage.get(service.name)?.volumes ?? {}).some(({ nfs }) => nfs !== undefined),
    ),
  );
  // A service that is added because of one volume may share another.
  for (const item of raised)
    for (const other of services)
      if (claimsOf(other).some((claim) => claimsOf(item).includes(claim))) raised.add(other);
  return new Set([...raised].map(({ name }) => name));
}
