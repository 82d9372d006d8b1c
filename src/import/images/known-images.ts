import { knownImages } from "../../config/read-known-images.ts";
import { knownImage, type KnownImage } from "../../plan/images/index.ts";
import { publicImageFacts } from "./public-images.ts";

/** Facts about an image that the conversion needs: most Compose files specify no port for their databases. */
export interface ImagePorts extends Pick<KnownImage, "data" | "writable"> {
  readonly user: string;
  readonly port: number | undefined;
  /** Whether it only serves the app: its port is only published for access from the developer's machine. */
  readonly internal: boolean;
  /** Ports that its replicas use to connect to each other. */
  readonly peers: readonly number[];
}

export function portsOf(image: string | undefined): ImagePorts | undefined {
  const found = image === undefined ? undefined : knownImage(image, knownImages());
  // The others need no special settings, so they are treated like any image.
  if (found?.user === undefined) return undefined;
  return { ...found, user: found.user, port: found.port, internal: found.web !== true, peers: found.peers ?? [] };
}

/** The variables with which a known image listens on another port. */
export const portVariablesOf = (image: string | undefined): readonly string[] =>
  (image === undefined ? undefined : knownImage(image, knownImages())?.portFrom) ??
  publicImageFacts(image).portFrom ??
  [];

/** Data directories of a known image. */
export function dataOf(image: string | undefined): readonly string[] {
  const data = image === undefined ? undefined : knownImage(image, knownImages())?.data;
  return data === undefined ? (publicImageFacts(image).data ?? []) : [data];
}

/** Whether a port is the usual one of a known database or cache. */
export const isDatabasePort = (port: number): boolean =>
  Object.values(knownImages()).some((image) => image.port === port && image.protocol === "tcp");

/** Whether a known image only has clients inside the app, such as a database. */
export const isForPrograms = (image: string | undefined): boolean =>
  portsOf(image)?.internal === true || publicImageFacts(image).internal === true;
