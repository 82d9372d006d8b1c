import { parseImage } from "./parse-image.ts";

/** Requirements of a public image that the image itself does not declare. */
export interface KnownImage {
  /** The port that it listens on. Undefined if the same image also runs workers, which do not listen. */
  readonly port?: number | undefined;
  /** Variables that set another port. */
  readonly portFrom?: readonly string[] | undefined;
  /** Protocol of that port. @default http */
  readonly protocol?: "tcp" | "grpc" | undefined;
  /** Additional HTTP ports. */
  readonly http?: readonly number[] | undefined;
  /** Additional ports for connections between replicas. */
  readonly peers?: readonly number[] | undefined;
  /** Whether it has a web page for users, and not only an API. */
  readonly web?: boolean | undefined;
  /** Numeric `user:group`. @default the image's own */
  readonly user?: string | undefined;
  /** The same for Alpine variants, if it differs. */
  readonly alpine?: string | undefined;
  /** Whether the image sets this numeric user itself, so that the kubelet starts it with `runAsNonRoot`. */
  readonly numeric?: boolean | undefined;
  /** Directories that it writes to, and that root owns in the image. */
  readonly writable?: readonly string[] | undefined;
  /** Its data directory. */
  readonly data?: string | undefined;
}

/**
 * The content of data/known-images.yaml, by image name: with the registry unless it is Docker Hub, and without
 * `library/`.
 */
export type KnownImages = Readonly<Record<string, KnownImage>>;

/** Name of an image in the tables of public images: without its tag, and without the registry if that is Docker Hub. */
export function nameInTable(image: string): string {
  const { registry, repository = "" } = parseImage(image) ?? {};
  return registry === "docker.io" ? repository.replace(/^library\//, "") : `${registry ?? ""}/${repository}`;
}

/** @param image as users write it, such as `postgres:18-alpine` */
export function knownImage(image: string, known: KnownImages): Omit<KnownImage, "alpine"> | undefined {
  const { tag = "" } = parseImage(image) ?? {};
  const name = nameInTable(image);
  const found = Object.hasOwn(known, name) ? known[name] : undefined;
  if (found === undefined) return undefined;
  const { alpine, ...defaults } = found;
  return alpine !== undefined && tag.includes("alpine") ? { ...defaults, user: alpine } : defaults;
}

/** Protocols of an image, by port. */
export type PortProtocols = Pick<KnownImage, "protocol" | "http" | "peers">;

export function protocolAt(image: PortProtocols, port: number): "http" | "tcp" | "grpc" {
  const { protocol = "http", http = [], peers = [] } = image;
  return http.includes(port) ? "http" : peers.includes(port) ? "tcp" : protocol;
}

/** Image variants that set their own numeric user. */
const numericVariants = /bitnami|distroless/;

/** A known image with the user that must be set for it. */
export type ImageInNeedOfUser = KnownImage & { readonly user: string };

/** Also undefined for an image that sets a numeric user, which the kubelet starts unchanged with `runAsNonRoot`. */
export function imageInNeedOfUser(image: string, known: KnownImages): ImageInNeedOfUser | undefined {
  const { user, numeric = false, ...found } = knownImage(image, known) ?? {};
  const { tag = "" } = parseImage(image) ?? {};
  return user === undefined || numeric || numericVariants.test(tag) ? undefined : { ...found, user };
}
