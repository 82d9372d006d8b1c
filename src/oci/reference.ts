import { type ImageName, parseImage } from "../plan/images/index.ts";

/** Where an image is pushed to. */
export interface ImageReference extends ImageName {
  readonly tag: string;
}

/** Parses the reference to push an image to. @throws if it is invalid or has a digest */
export function parseReference(name: string): ImageReference {
  if (name.includes("@"))
    throw new Error(`imageName is ${name}, but an image name for a push needs a tag and no digest`);
  const parsed = parseImage(name);
  if (parsed === undefined)
    throw new Error(
      `imageName is ${name}, but it must be a registry, a path in lower case and a tag; write it like registry.example.com/team/app:1`,
    );
  const { registry, repository, tag = "latest" } = parsed;
  return { registry, repository, tag };
}

/** The base URL of a registry's API. Like Docker, uses plain HTTP for loopback addresses. */
export function registryUrl(registry: string): string {
  if (registry === "docker.io") return "https://registry-1.docker.io";
  const host = registry.replace(/:\d+$/, "");
  const loopback = host === "localhost" || host === "[::1]" || /^127\.\d+\.\d+\.\d+$/.test(host);
  return `${loopback ? "http" : "https"}://${registry}`;
}
