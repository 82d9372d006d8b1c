/** A parsed image name. */
export interface ImageName {
  /** Host, with its port if any. */
  readonly registry: string;
  readonly repository: string;
  readonly tag?: string | undefined;
  readonly digest?: string | undefined;
}

const host =
  /^([A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?(\.[A-Za-z0-9]([A-Za-z0-9-]*[A-Za-z0-9])?)*|\[[0-9A-Fa-f:]+\])(:\d{1,5})?$/;
const path = /^[a-z0-9]+((\.|_|__|-+)[a-z0-9]+)*(\/[a-z0-9]+((\.|_|__|-+)[a-z0-9]+)*)*$/;
const tail = /^([^@]*?)(?::([A-Za-z0-9_][A-Za-z0-9_.-]{0,127}))?(?:@(sha256:[0-9a-f]{64}))?$/;

/**
 * Parses an image name like Docker and containerd: `postgres:18` is docker.io/library/postgres:18, and a first
 * component without a dot or a port is a path on Docker Hub unless it is localhost. A missing tag stays undefined, as
 * each caller has its own default. Undefined for an invalid name.
 *
 * @see https://github.com/distribution/reference/blob/v0.6.0/normalize.go
 */
export function parseImage(text: string): ImageName | undefined {
  const slash = text.indexOf("/");
  const first = text.slice(0, Math.max(slash, 0));
  const named = /[.:A-Z]/.test(first) || first === "localhost";
  const registry = !named || first === "index.docker.io" ? "docker.io" : first;
  const [, rest = "", tag, digest] = tail.exec(named ? text.slice(slash + 1) : text) ?? [];
  const repository = registry === "docker.io" && !rest.includes("/") ? `library/${rest}` : rest;
  return host.test(registry) && path.test(repository) ? { registry, repository, tag, digest } : undefined;
}

/** The fully qualified name, as used in manifests: admission matches its prefix. */
export function fullName({ registry, repository, tag, digest }: ImageName): string {
  return `${registry}/${repository}${tag === undefined ? "" : `:${tag}`}${digest === undefined ? "" : `@${digest}`}`;
}

/** Placeholder for a digest that is not set, or not known yet: no image has it. */
export const zeroDigest = `sha256:${"0".repeat(64)}`;
