import { userOf } from "../../../plan/services/index.ts";
import type { ComposeService, Report } from "../app.ts";
import { stringsOf } from "../compose/compose-file.ts";
import { isSocket, isWithin, mountsOf } from "../compose/mounts.ts";
import { ownFieldsOf } from "../kernel.ts";
import type { Storage } from "../volumes/compose-volumes.ts";
import type { GraphSources } from "../network/call-graph.ts";
import { builtUser, isBuilt, publicImage, writtenUser } from "./builds.ts";
import { portsOf } from "./image-ports.ts";
import { publicImageFacts } from "./public-images.ts";

/** Variables that tell an image that starts as root which user to switch to. */
const ownUser = ["PUID", "USER_UID", "USERMAP_UID"];
/** Images that do the same by default. */
const images =
  /(^|\/)(nextcloud|gitea|gitlab-[ce]e|home-assistant|nginx-proxy-manager|taiga-(back|front)|zulip-server|linuxserver\/[\w.-]+)(:(?!.*rootless)|@|$)/;

export interface ChosenUser {
  /** `user` in the stack file; undefined for the default of its image. */
  readonly user: string | undefined;
  /** Whether it needs root's capabilities, which only the namespace of baseline pods allows. */
  readonly isRootOfHost: boolean;
}

export interface UserSources extends GraphSources {
  /** Whether the cluster supports root in a user namespace. */
  readonly hasUserNamespaces: boolean;
  readonly report: Report;
}

/** The user of a service: the file's own, then that of the image's configuration, unless a table of public images has a better one. */
export function userOfService(service: ComposeService, sources: UserSources): ChosenUser {
  const { name, keys, image: facts } = service;
  const { environments, files, jobs, report } = sources;
  const as = (user: string | undefined, isRootOfHost = false): ChosenUser => ({ user, isRootOfHost });
  const [written = ""] = stringsOf(keys["user"]);
  const pulled = !isBuilt(keys);
  const known = portsOf(publicImage(keys, files))?.user;
  if (!/^:?$/.test(written)) {
    const user = numberOf(service, written);
    // It only runs as root for Docker's socket, which root owns.
    if (user === "root") return mountsOf(keys).some(isSocket) ? as(undefined) : as(user, pulled && facts !== undefined);
    if (user === undefined && known === undefined) reportUnknown(service, written, report);
    return as(user ?? (pulled ? undefined : (builtUser(keys, files) ?? known)));
  }
  if (ownUser.some((variable) => variable in (environments.get(name)?.values ?? {}))) return as("root", true);
  if (!pulled) return as(userOfBuild(service, sources) ?? known);
  // Jobs have no default user of a known image.
  if (facts?.user !== undefined && facts.user !== "root")
    return as(isSame(facts.user, known) && !jobs.has(name) ? undefined : facts.user);
  if (known !== undefined) return as(undefined);
  const image = stringsOf(keys["image"])[0];
  const { user } = publicImageFacts(image);
  const isInHomeOfRoot = mountsOf(keys).some(({ target }) => isWithin(target, "/root"));
  if (user !== undefined && user !== "root" && !isInHomeOfRoot) return as(user === "any" ? undefined : user);
  if (user === "root" || images.test(image ?? "")) return as("root", true);
  if (facts === undefined) return as(undefined);
  if (facts.user === undefined) {
    report(["services", name, "image"], "the user of {} has no number that can be read; set user", name);
    return as(undefined);
  }
  report(
    ["services", name, "image"],
    "{} begins as root, as in Docker; for a program that does not need it: user: 10001 instead, without podSecurity",
    name,
  );
  return as("root", true);
}

const isSame = (user: string, known: string | undefined) =>
  known !== undefined && userOf(user).id === userOf(known).id && userOf(user).group === userOf(known).group;

/** A user in the stack file's format; undefined for a name that the image does not list. */
function numberOf({ image: facts }: ComposeService, user: string): string | undefined {
  if (/^(root|0)(:|$)/.test(user)) return "root";
  return /^\d+(:\d+)?$/.test(user) ? user : (facts?.users[user] ?? defaultNumbers[user]);
}

/** Users that have the same number in all images that have them. */
const defaultNumbers: Readonly<Record<string, string>> = { node: "1000", nobody: "65534" };

function userOfBuild(service: ComposeService, { files, hasUserNamespaces, report }: UserSources): string | undefined {
  const { keys, image: facts } = service;
  const imageUser = builtUser(keys, files);
  if (imageUser !== undefined || facts === undefined) return imageUser;
  const written = writtenUser(keys, files);
  const user = written === undefined ? facts.user : numberOf(service, written);
  if (user === undefined && written !== undefined) reportUnknown(service, written, report);
  if (user !== "root") return user;
  return hasUserNamespaces && portsOf(publicImage(keys, files)) === undefined ? user : undefined;
}

function reportUnknown({ name }: ComposeService, user: string, report: Report): void {
  report(
    ["services", name, "user"],
    `user ${user} of {} is skipped, as its ID is only known in the image; set user to that ID`,
    name,
  );
}

/**
 * Services whose pods need more privileges than the default namespace allows, and those that share a volume with them, as a volume is
 * namespaced.
 */
export function raisedServices(
  services: readonly ComposeService[],
  users: ReadonlyMap<string, ChosenUser>,
  storage: ReadonlyMap<string, Storage>,
): Set<string> {
  const claimsOf = ({ name, label }: ComposeService) =>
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
