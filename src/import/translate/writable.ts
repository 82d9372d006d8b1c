import { nameInTable } from "../../plan/images/index.ts";
import { isWithin, mountsOf, scratchOf } from "../compose/mounts.ts";
import { dockerfileOf, isBuilt, publicImage } from "../images/builds.ts";
import { copiedTo, type Service } from "../images/built-image.ts";
import { portsOf } from "../images/known-images.ts";
import { publicImageFacts } from "../images/public-images.ts";
import type { App } from "./app.ts";

/** `writable` of a service or a job, if it differs from the default. */
export function writableOf(service: Service, app: App): readonly string[] | undefined {
  const { name, keys } = service;
  const image = publicImage(keys, app.files);
  const known = portsOf(image);
  const isJob = app.jobs.has(name);
  const isRoot = app.users.get(name)?.user === "root";
  const other = isRoot || known !== undefined ? [] : (publicImageFacts(image).writable ?? []);
  const { volumes = {}, config = {} } = app.storage.get(name) ?? {};
  // Files are mounted one by one, in a directory that has those of the image, and that only root can write.
  const hidden = mountsOf(keys)
    .map(({ target }) => target)
    .filter((target) => /(?<!initdb|entrypoint)\.d$|\/sites-enabled$/.test(target) || target === keys["working_dir"])
    .filter((target) => Object.keys(config).some((path) => isWithin(path, target)))
    .filter((target) => copiedTo(target, service, app.files).length === 0);
  const own = [...scratchOf(keys), ...configured(service, app), ...other, ...hidden];
  // The stack has no defaults for a built image.
  const lacksDefaults = isBuilt(keys) && !isRoot && (known?.writable ?? known?.data) !== undefined;
  if (own.length === 0 && !isJob && !lacksDefaults) return undefined;
  const mounted = [
    ...mountsOf(keys).flatMap(({ target, isTmpfs }) => (isTmpfs || hidden.includes(target) ? [] : [target])),
    ...Object.values(volumes).map(({ mountPath }) => mountPath),
  ];
  const isKept =
    known?.data !== undefined && mounted.some((target) => target === known.data || isWithin(target, known.data ?? ""));
  // They replace the defaults of a known image.
  const defaults = isJob
    ? []
    : [...(known?.writable ?? []), ...(known?.data === undefined || isKept ? [] : [known.data])];
  const directories = [...new Set([...own, ...defaults])].filter((directory) => !mounted.includes(directory)).sort();
  return [...(keys["read_only"] === "true" ? [] : ["/"]), ...directories];
}

/** Directory that nginx's image writes its configuration to: only from templates, as its default site is there. */
function configured({ name, keys }: Service, { environments, files, users }: App): string[] {
  if (nameInTable(publicImage(keys, files) ?? "") !== "nginx" || users.get(name)?.user === "root") return [];
  const { values = {} } = environments.get(name) ?? {};
  const {
    NGINX_ENVSUBST_TEMPLATE_DIR: from = "/etc/nginx/templates",
    NGINX_ENVSUBST_OUTPUT_DIR: to = "/etc/nginx/conf.d",
  } = values;
  const isMounted = mountsOf(keys).some(({ target }) => target === from || isWithin(target, from));
  return isMounted || dockerfileOf(keys, files).includes(from) ? [to] : [];
}
