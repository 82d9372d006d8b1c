import { homeOf as homeOfMounts } from "../../plan/services/index.ts";
import type { ComposeService } from "./app.ts";
import { mountsOf } from "./compose/mounts.ts";
import { publicImage } from "./images/builds.ts";
import { portsOf } from "./images/image-ports.ts";
import { commandOf } from "./network/detected-calls.ts";
import type { App } from "./compose-service.ts";

/** HOME of a process, if it needs another one than the default. */
export function homeOf(service: ComposeService, app: App): { readonly HOME?: string } {
  const { name, keys, image } = service;
  const isInHome = /(^|[\s"'=:])~(\/|\s|$)|\$\{?HOME\b/.test(commandOf(service).join(" "));
  const homes = new Set(
    mountsOf(keys).flatMap(({ target }) => /^(\/root|\/home\/[^/]+)(?=\/)/.exec(target)?.[1] ?? []),
  );
  if (isInHome && homes.size === 1) return { HOME: [...homes].join("") };
  const { user } = app.users.get(name) ?? {};
  // The image has a home for its own user.
  if (user !== undefined && user === image?.user) return {};
  if (app.jobs.has(name)) return { HOME: "/tmp" };
  if (user !== undefined) return {};
  const isSet =
    portsOf(publicImage(keys, app.files)) !== undefined ||
    homeOfMounts(mountsOf(keys).map(({ target }) => target)) !== undefined;
  return isSet || image?.home === undefined ? {} : { HOME: image.home };
}
