import { createHash } from "node:crypto";
import { buffer } from "node:stream/consumers";
import { attempt, listOf, mapOf, parseJson } from "../plan/util/index.ts";
import type { Chunks } from "../system/http.ts";
import { type RegistryRequest, RegistryClient, type RequestLimits } from "./client.ts";
import { type RegistryCredentials, dockerCredentials } from "./credentials.ts";
import { createRepositoryFix } from "./missing-repository.ts";
import { registryUrl } from "./reference.ts";
import { RegistryError } from "./registry-error.ts";

/** An OCI descriptor: refers to a blob by its digest. */
export interface Descriptor {
  readonly mediaType: string;
  readonly digest: string;
  readonly size: number;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
  readonly artifactType?: string | undefined;
  readonly platform?:
    { readonly os: string; readonly architecture: string; readonly variant?: string | undefined } | undefined;
}

export interface Manifest {
  readonly schemaVersion: 2;
  readonly mediaType: string;
  readonly artifactType?: string | undefined;
  readonly config?: Descriptor | undefined;
  readonly layers?: readonly Descriptor[] | undefined;
  readonly manifests?: readonly Descriptor[] | undefined;
  readonly subject?: Descriptor | undefined;
  readonly annotations?: Readonly<Record<string, string>> | undefined;
}

/** A manifest as the registry returned it. */
export interface FetchedManifest {
  readonly manifest: Manifest;
  readonly descriptor: Descriptor;
  readonly bytes: Buffer;
}

/** The result of looking up a tag. */
export type TagResponse =
  | { readonly state: "found"; readonly digest: string }
  | { readonly state: "absent" }
  /** Credentials are missing; Quay and Artifactory also answer this for a repository that does not exist yet. */
  | { readonly state: "refused"; readonly status: number };

const indexType = "application/vnd.oci.image.index.v1+json";
export const manifestType = "application/vnd.oci.image.manifest.v1+json";
const accepted = [
  indexType,
  manifestType,
  "application/vnd.docker.distribution.manifest.list.v2+json",
  "application/vnd.docker.distribution.manifest.v2+json",
].join(", ");

export function digestOfBytes(bytes: Uint8Array): string {
  return `sha256:${createHash("sha256").update(bytes).digest("hex")}`;
}

export function describeBlob(mediaType: string, bytes: Uint8Array): Descriptor {
  return { mediaType, digest: digestOfBytes(bytes), size: bytes.length };
}

/** A repository in a registry, accessed through the OCI distribution API. */
export class Repository {
  readonly path: string;
  readonly #registry: string;
  readonly #client: RegistryClient;

  /** @param credentials for the registry. @default those of `docker login` */
  constructor(
    registry: string,
    path: string,
    credentials: RegistryCredentials | undefined = dockerCredentials(registry),
    limits: RequestLimits = {},
  ) {
    this.#registry = registry;
    this.path = path;
    this.#client = new RegistryClient(registry, credentials, limits);
  }

  /**
   * Resolves a tag to its digest.
   *
   * @throws if the registry is unreachable or returns an unexpected error
   */
  async find(tag: string): Promise<TagResponse> {
    const request = { headers: { Accept: accepted } };
    const { status, headers } = await this.#request("HEAD", `/manifests/${tag}`, request, [401, 403, 404]);
    if (status === 404) return { state: "absent" };
    if (status === 401 || status === 403) return { state: "refused", status };
    const digest = headers.get("docker-content-digest");
    if (digest !== null) return { state: "found", digest };
    throw new RegistryError({
      registry: this.#registry,
      what: `returned no digest of ${this.path}:${tag}`,
      fix: "check the registry's log",
    });
  }

  /** A manifest by tag or digest; undefined if it does not exist. @throws if its content does not match the digest */
  async manifest(reference: string): Promise<FetchedManifest | undefined> {
    const response = await this.#request("GET", `/manifests/${reference}`, { headers: { Accept: accepted } }, [404]);
    if (response.status === 404) return undefined;
    const bytes = Buffer.from(await response.arrayBuffer());
    const digest = digestOfBytes(bytes);
    const announced = reference.startsWith("sha256:") ? reference : response.headers.get("docker-content-digest");
    if (announced !== null && digest !== announced)
      throw new RegistryError({
        registry: this.#registry,
        what: `returned a manifest of ${digest} for ${this.#name(announced)}`,
        fix: "do not trust it, push the image again",
      });
    const manifest = readManifest(bytes, this.#registry, `returned no manifest for ${this.#name(reference)}`);
    const mediaType = response.headers.get("content-type")?.split(";")[0] ?? manifest.mediaType;
    return { manifest, descriptor: { mediaType, digest, size: bytes.length }, bytes };
  }

  /** Streams a blob without verifying its digest. */
  async stream(digest: string): Promise<AsyncIterable<Uint8Array>> {
    const { body } = await this.#request("GET", `/blobs/${digest}`, {});
    if (body === null) throw new Error(`registry ${this.#registry} returned nothing for ${this.#name(digest)}`);
    return body;
  }

  /** @throws if the content does not match the digest */
  async blob(digest: string): Promise<Buffer> {
    const bytes = await buffer(await this.stream(digest));
    if (digestOfBytes(bytes) !== digest)
      throw new RegistryError({
        registry: this.#registry,
        what: `returned different data for ${this.#name(digest)}`,
        fix: "do not trust it",
      });
    return bytes;
  }

  async putBlob(mediaType: string, bytes: Uint8Array): Promise<Descriptor> {
    const descriptor = describeBlob(mediaType, bytes);
    await this.putStream(descriptor, () => Promise.resolve([bytes]));
    return descriptor;
  }

  /** Uploads a streamed blob unless it exists; the registry rejects content that does not match the digest. */
  async putStream(blob: Descriptor, open: () => Promise<Chunks>): Promise<void> {
    const head = await this.#request("HEAD", `/blobs/${blob.digest}`, {}, [401, 403, 404]);
    if (!head.ok) await this.upload(blob, open);
  }

  /** Like `putStream`, for a blob that is known to be missing. */
  async upload({ digest, size }: Descriptor, open: () => Promise<Chunks>): Promise<void> {
    const started = await this.#request("POST", "/blobs/uploads/", {}, [404]);
    if (started.status === 404) {
      const missing = { what: `has no repository ${this.path}`, fix: createRepositoryFix(this.#registry, this.path) };
      throw new RegistryError({ registry: this.#registry, status: 404, ...missing, lacksRepository: true });
    }
    const location = new URL(started.headers.get("location") ?? "", registryUrl(this.#registry));
    location.searchParams.set("digest", digest);
    const headers = { "Content-Type": "application/octet-stream", "Content-Length": String(size) };
    await this.#request("PUT", location, { headers, body: open });
  }

  /** Reads one byte, as Node closes its connection after a HEAD, and a new one through a forwarded port costs two round trips. */
  async hasBlob({ digest }: Descriptor): Promise<boolean> {
    const response = await this.#request("GET", `/blobs/${digest}`, { headers: { Range: "bytes=0-0" } }, [404]);
    await response.arrayBuffer();
    return response.ok;
  }

  /** Takes a blob from another repository of the same registry, so that it needs no upload. @returns false if that one lacks it */
  async mount({ digest }: Descriptor, from: string): Promise<boolean> {
    return (await this.#request("POST", `/blobs/uploads/?mount=${digest}&from=${from}`, {})).status === 201;
  }

  tags(): Promise<string[]> {
    return readPages(this.#client, `${registryUrl(this.#registry)}/v2/${this.path}/tags/list`, "tags");
  }

  /** Deletes a manifest with its tags. Its blobs stay until the registry collects its garbage. */
  async deleteManifest(digest: string): Promise<void> {
    await this.#request("DELETE", `/manifests/${digest}`, {}, [404]);
  }

  /** Pushes a manifest under a tag, or only by digest. */
  async putManifest(manifest: Manifest, tag?: string): Promise<Descriptor> {
    const bytes = Buffer.from(JSON.stringify(manifest));
    const descriptor = describeBlob(manifest.mediaType, bytes);
    await this.putFound({ descriptor, bytes }, tag ?? descriptor.digest);
    return descriptor;
  }

  /**
   * Pushes a manifest under a tag if the repository has all its blobs. Only distribution is known to name those that it lacks.
   *
   * @returns the digests of the missing blobs
   */
  async putIfComplete(manifest: Manifest, tag: string): Promise<string[]> {
    const bytes = Buffer.from(JSON.stringify(manifest));
    const found = { descriptor: describeBlob(manifest.mediaType, bytes), bytes };
    const response = await this.#putManifest(found, tag, [400]);
    if (response.ok) return [];
    const errors = await errorsOf(response);
    const missing = errors.flatMap(({ code, detail }) => (code === "MANIFEST_BLOB_UNKNOWN" ? String(detail) : []));
    if (missing.length > 0) return missing;
    const what = `answered 400 for ${this.#name(tag)}`;
    throw new RegistryError({ registry: this.#registry, status: 400, what, fix: explanationOf(errors) });
  }

  /** Pushes a copied manifest byte for byte, preserving its digest. */
  async putFound(found: Pick<FetchedManifest, "descriptor" | "bytes">, name: string): Promise<void> {
    await this.#putManifest(found, name, []);
  }

  /** Like `putFound`, but returns false if the registry rejects the manifest because referenced content is missing. */
  async offerManifest(found: Pick<FetchedManifest, "descriptor" | "bytes">, name: string): Promise<boolean> {
    // ECR refuses manifests with 405.
    return (await this.#putManifest(found, name, [400, 404, 405, 422])).ok;
  }

  #putManifest(
    { descriptor, bytes }: Pick<FetchedManifest, "descriptor" | "bytes">,
    name: string,
    expected: readonly number[],
  ): Promise<Response> {
    const headers = { "Content-Type": descriptor.mediaType };
    return this.#request("PUT", `/manifests/${name}`, { headers, body: new Uint8Array(bytes) }, expected);
  }

  /** The artifacts attached to a manifest. In registries without the referrers API, clients maintain the list under a tag. */
  async referrers(digest: string): Promise<readonly Descriptor[]> {
    return (await this.#fetchReferrers(digest)) ?? (await this.manifest(fallbackTag(digest)))?.manifest.manifests ?? [];
  }

  /** Whether the registry supports the referrers API. */
  async hasReferrersApi(digest: string): Promise<boolean> {
    return (await this.#fetchReferrers(digest)) !== undefined;
  }

  /**
   * Reads all pages of the referrers API; undefined if it is not supported. The specification requires 404 in that case, but registries
   * respond as they do for any unknown path, even with a web page.
   */
  async #fetchReferrers(digest: string): Promise<readonly Descriptor[] | undefined> {
    const found: Descriptor[] = [];
    for (let location: string | URL | undefined = `/referrers/${digest}`; location !== undefined;) {
      const response = await this.#request(
        "GET",
        location,
        { headers: { Accept: indexType } },
        [400, 404, 405, 406, 501],
      );
      const manifests = response.ok ? manifestsOf(await response.text()) : undefined;
      if (manifests === undefined) return undefined;
      found.push(...manifests);
      location = nextPage(response);
    }
    return found;
  }

  #name(reference: string): string {
    return `${this.path}${reference.startsWith("sha256:") ? "@" : ":"}${reference}`;
  }

  /** @param location a path relative to the repository, or a location that the registry returned */
  async #request(
    method: string,
    location: string | URL,
    request: RegistryRequest,
    expected: readonly number[] = [],
  ): Promise<Response> {
    const url =
      typeof location === "string" ? `${registryUrl(this.#registry)}/v2/${this.path}${location}` : location.href;
    const response = await this.#client.request(method, url, request);
    if (response.ok || expected.includes(response.status)) return response;
    const reference =
      typeof location === "string" ? /^\/(?:manifests|blobs|referrers)\/(.+)$/.exec(location)?.[1] : undefined;
    const what = reference === undefined || reference === "uploads/" ? this.path : this.#name(reference);
    const signIn = `sign in with docker login ${this.#registry}, or set quorum:images.builds.<name>.credentials, as a user who can`;
    const { status } = response;
    const limited = `rate limit exceeded; wait, or ${signIn} send more requests`;
    const fix = [401, 403].includes(status)
      ? signIn
      : status === 429
        ? limited
        : explanationOf(await errorsOf(response));
    throw new RegistryError({ registry: this.#registry, status, what: `answered ${status} for ${what}`, fix });
  }
}

/** The paths of all repositories of a registry that needs no credentials. */
export function listRepositories(registry: string): Promise<string[]> {
  return readPages(new RegistryClient(registry, undefined), `${registryUrl(registry)}/v2/_catalog`, "repositories");
}

async function readPages(client: RegistryClient, url: string, field: "tags" | "repositories"): Promise<string[]> {
  const response = await client.request("GET", url, {});
  const text = await response.text();
  if (response.status === 404) return [];
  if (!response.ok) throw new Error(`the registry answered ${response.status} for its ${field}; check its log`);
  const page = (parseJson(text, "the answer") as Record<string, string[] | null>)[field] ?? [];
  const next = nextPage(response);
  return next === undefined ? page : [...page, ...(await readPages(client, next.href, field))];
}

function nextPage(response: Response): URL | undefined {
  const next = /<([^>]+)>\s*;\s*rel="?next"?/i.exec(response.headers.get("link") ?? "")?.[1];
  return next === undefined ? undefined : new URL(next, response.url);
}

/** An entry of `errors` in a response of the distribution API. */
type RegistryFault = Readonly<Partial<Record<"code" | "message" | "detail", unknown>>>;

async function errorsOf(response: Response): Promise<RegistryFault[]> {
  const text = await response.text().catch(() => "");
  return listOf(mapOf(attempt(() => parseJson(text, "the answer")))["errors"]).map(mapOf);
}

/** The registry's own words: hosted ones, such as ECR and Artifact Registry, have no log that their users can read. */
function explanationOf([first]: readonly RegistryFault[]): string {
  const message = first?.message;
  return typeof message === "string" ? `it says ${JSON.stringify(message.slice(0, 300))}` : "check the registry's log";
}

/** A proxy or a login page may respond instead of the registry. */
function readManifest(bytes: Buffer, registry: string, otherwise: string): Manifest {
  try {
    return parseJson(bytes.toString("utf8"), "the answer") as Manifest;
  } catch (cause) {
    const what = `${otherwise}, but "${bytes.toString("utf8", 0, 60)}"`;
    throw new RegistryError({ registry, what, fix: "check which server responds there" }, { cause });
  }
}

/** The manifests of an index; undefined if the string is not an index. */
function manifestsOf(text: string): readonly Descriptor[] | undefined {
  return attempt(() => (parseJson(text, "the answer") as Manifest).manifests);
}

/** @see https://github.com/opencontainers/distribution-spec/blob/v1.1.1/spec.md#referrers-tag-schema */
export function fallbackTag(digest: string): string {
  return digest.replace(":", "-");
}
