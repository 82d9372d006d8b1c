import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { gzipSync } from "node:zlib";
import { tarOf } from "../../src/cli/bundle/tar.ts";
import type { ImageConfig } from "../../src/oci/image-config.ts";
import { digestOfBytes, type Manifest } from "../../src/oci/repository.ts";

interface Answer {
  readonly status: number;
  readonly headers?: Record<string, string>;
  readonly body?: Buffer | string;
}

interface Settings {
  /**
   * Whether it supports the referrers API; with "in pages", one result per page. Otherwise it responds as in the
   * specification, like Artifactory, or with an HTML page. @default false
   */
  readonly referrers?: boolean | "in pages" | "not acceptable" | "page for people";
  /** How many requests it rate-limits at first. @default 0 */
  readonly busy?: number;
  /** Authentication: a password for each request, or a token for each scope. @default none */
  readonly signIn?: "basic" | "token";
  /** Whether it accepts a manifest list without having all of its manifests. @default false */
  readonly partialLists?: boolean;
  /** Its answer to reads of a repository before the first upload: 401 as Quay, 403 as Artifactory. @default 404 */
  readonly newRepository?: 401 | 403;
  /** @default any free port */
  readonly port?: number;
}

/** The user with full access if authentication is on. */
export const user = { username: "me", password: "a:b" };
export const identityToken = "who I am";

/** The parts of the distribution API that quorum uses, in memory, with configurable errors. */
export class FakeRegistry {
  readonly blobs = new Map<string, Buffer>();
  readonly manifests = new Map<string, { type: string; content: Buffer }>();
  /** The requests with their credentials: `GET /v2/… Basic …`. */
  readonly asked: string[] = [];
  /** The number of layer uploads. */
  uploads = 0;
  /** How many more uploads it accepts before it reports a full disk. */
  room = Infinity;
  #refusals = 0;
  readonly #server: Server;
  readonly #settings: Settings;

  private constructor(settings: Settings) {
    this.#settings = settings;
    this.#server = createServer((request, response) => {
      void this.#answer(request).then(({ status, headers = {}, body = "" }) => {
        response.writeHead(status, headers);
        response.end(request.method === "HEAD" ? undefined : body);
      });
    });
  }

  static async start(settings: Settings = {}): Promise<FakeRegistry> {
    const registry = new FakeRegistry(settings);
    await new Promise<void>((resolve) => registry.#server.listen(settings.port ?? 0, "127.0.0.1", resolve));
    return registry;
  }

  get host(): string {
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }

  /** Adds an image. @returns its digest */
  image(repository: string, tag: string, layers: readonly string[]): string {
    const blob = (text: string) => {
      const content = Buffer.from(text);
      this.blobs.set(`${repository} ${digestOfBytes(content)}`, content);
      return { mediaType: "application/octet-stream", digest: digestOfBytes(content), size: content.length };
    };
    const body = { schemaVersion: 2, config: blob(`{"of":"${layers.join()}"}`), layers: layers.map(blob) };
    return this.manifest(repository, tag, "application/vnd.oci.image.manifest.v1+json", body);
  }

  /** Adds an image with this configuration; its only layer has the list of users. @returns its digest */
  async configuredImage(
    repository: string,
    tag: string,
    { config = {}, history = [], passwd }: { config?: ImageConfig; history?: readonly string[]; passwd?: string },
  ): Promise<string> {
    const blob = (mediaType: string, content: Buffer) => {
      this.blobs.set(`${repository} ${digestOfBytes(content)}`, content);
      return { mediaType, digest: digestOfBytes(content), size: content.length };
    };
    const files =
      passwd === undefined ? [] : [{ name: "etc/passwd", size: passwd.length, content: () => [Buffer.from(passwd)] }];
    const chunks: Uint8Array[] = [];
    for await (const chunk of tarOf(files)) chunks.push(chunk);
    const instructions = ["ADD rootfs.tar /", ...history].map((by, index) => ({
      created_by: by,
      empty_layer: index > 0,
    }));
    const written = Buffer.from(JSON.stringify({ architecture: "amd64", os: "linux", config, history: instructions }));
    const body = {
      schemaVersion: 2,
      config: blob("application/vnd.oci.image.config.v1+json", written),
      layers: [blob("application/vnd.oci.image.layer.v1.tar+gzip", gzipSync(Buffer.concat(chunks)))],
    };
    return this.manifest(repository, tag, "application/vnd.oci.image.manifest.v1+json", body);
  }

  manifest(repository: string, tag: string, type: string, body: object): string {
    return this.#keep(repository, tag, type, Buffer.from(JSON.stringify(body)));
  }

  #keep(repository: string, name: string, type: string, content: Buffer): string {
    const digest = digestOfBytes(content);
    for (const key of [name, digest]) this.manifests.set(`${repository} ${key}`, { type, content });
    return digest;
  }

  async #answer(request: IncomingMessage): Promise<Answer> {
    const { method = "", headers } = request;
    const url = new URL(request.url ?? "", "http://registry");
    const chunks: Buffer[] = [];
    for await (const chunk of request) chunks.push(chunk as Buffer);
    const content = Buffer.concat(chunks);
    this.asked.push(`${method} ${url.pathname} ${headers.authorization ?? "nobody"}`);
    if (this.#refusals++ < (this.#settings.busy ?? 0)) return { status: 429, headers: { "retry-after": "0" } };
    if (url.pathname === "/token") return this.#token(method, url, headers.authorization, content);
    const [, repository = "", kind, name = ""] =
      /^\/v2\/(.+)\/(blobs\/uploads|blobs|manifests|referrers)\/(.*)$/.exec(url.pathname) ?? [];
    if (kind === undefined) {
      if (url.pathname !== "/v2/") return { status: 404 };
      return this.#refusal(method, "", headers.authorization) ?? { status: 200 };
    }
    const refused = this.#refusal(method, repository, headers.authorization);
    if (refused !== undefined) return refused;
    const { newRepository } = this.#settings;
    const exists = () => [...this.blobs.keys()].some((key) => key.startsWith(`${repository} `));
    if (newRepository !== undefined && kind !== "blobs/uploads" && !exists()) return { status: newRepository };
    if (kind === "blobs/uploads") return this.#upload(method, repository, url, content);
    if (kind === "referrers") return this.#referrers(repository, name, Number(url.searchParams.get("from")));
    if (kind === "manifests" && method === "PUT") {
      const { config = [], layers = [], manifests = [] } = JSON.parse(content.toString()) as Manifest;
      const errors = layers
        .concat(config)
        .filter(({ digest }) => !this.blobs.has(`${repository} ${digest}`))
        .map(({ digest }) => ({ code: "MANIFEST_BLOB_UNKNOWN", message: "blob unknown to registry", detail: digest }));
      if (errors.length > 0) return { status: 400, body: JSON.stringify({ errors }) };
      const whole = manifests.every(({ digest }) => this.manifests.has(`${repository} ${digest}`));
      if (!whole && this.#settings.partialLists !== true) return { status: 400 };
      this.#keep(repository, name, headers["content-type"] ?? "", content);
      return { status: 201 };
    }
    if (kind === "blobs") {
      const body = this.blobs.get(`${repository} ${name}`);
      return body === undefined ? { status: 404 } : { status: 200, body };
    }
    const found = this.manifests.get(`${repository} ${name}`);
    if (found === undefined) return { status: 404 };
    const described = { "content-type": found.type, "docker-content-digest": digestOfBytes(found.content) };
    return { status: 200, headers: described, body: found.content };
  }

  #refusal(method: string, repository: string, authorization: string | undefined): Answer | undefined {
    const { signIn } = this.#settings;
    if (signIn === undefined) return undefined;
    if (signIn === "basic")
      return authorization === basicOf(user)
        ? undefined
        : { status: 401, headers: { "www-authenticate": 'Basic realm="Registry Realm"' } };
    const writes = `repository:${repository}:pull,push`;
    const needed = ["GET", "HEAD"].includes(method) ? `repository:${repository}:pull` : writes;
    if (authorization === `Bearer ${needed}` || authorization === `Bearer ${writes}`) return undefined;
    const challenge = `Bearer realm="http://${this.host}/token",service="fake",scope="${needed}"`;
    return { status: 401, headers: { "www-authenticate": challenge } };
  }

  /** A token contains only its scope. */
  #token(method: string, url: URL, authorization: string | undefined, content: Buffer): Answer {
    const posted = new URLSearchParams(content.toString());
    const known =
      method === "POST"
        ? posted.get("grant_type") === "refresh_token" && posted.get("refresh_token") === identityToken
        : authorization === basicOf(user);
    const token = (method === "POST" ? posted : url.searchParams).get("scope");
    return known ? { status: 200, body: JSON.stringify({ token }) } : { status: 401 };
  }

  #upload(method: string, repository: string, url: URL, content: Buffer): Answer {
    if (method === "POST") return { status: 202, headers: { Location: `/v2/${repository}/blobs/uploads/one?state=a` } };
    const digest = url.searchParams.get("digest") ?? "";
    if (this.room <= 0) return { status: 500, body: "no space left on device" };
    if (digest !== digestOfBytes(content) || url.searchParams.get("state") !== "a")
      return { status: 400, body: "digest" };
    this.room--;
    this.uploads++;
    this.blobs.set(`${repository} ${digest}`, content);
    return { status: 201 };
  }

  #referrers(repository: string, subject: string, from: number): Answer {
    const { referrers = false } = this.#settings;
    if (referrers === "page for people") return { status: 200, headers: { "content-type": "text/html" }, body: "<p>" };
    if (referrers === "not acceptable" || !referrers) return { status: referrers ? 406 : 404 };
    const manifests = [...this.manifests].flatMap(([key, { content }]) => {
      const digest = digestOfBytes(content);
      const found = JSON.parse(content.toString()) as { subject?: { digest: string }; artifactType?: string };
      return key === `${repository} ${digest}` && found.subject?.digest === subject
        ? [{ mediaType: "x", digest, size: content.length, artifactType: found.artifactType }]
        : [];
    });
    if (referrers === true) return { status: 200, body: JSON.stringify({ schemaVersion: 2, manifests }) };
    const page = { schemaVersion: 2, manifests: manifests.slice(from, from + 1) };
    const next = `</v2/${repository}/referrers/${subject}?from=${from + 1}>; rel="next"`;
    return {
      status: 200,
      headers: from + 1 < manifests.length ? { link: next } : {},
      body: JSON.stringify(page),
    };
  }
}

function basicOf({ username, password }: typeof user): string {
  return `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;
}
