import { createHash, createHmac } from "node:crypto";
import { Interrupted } from "../../system/errors.ts";
import { reasonOf, sendRequest } from "../../system/http.ts";

/** The name of the trial's object. No repository has it, as theirs are STACK.CLAIM. */
const trialName = "quorum-key-test";
const content = "quorum tries on this file whether the key of the backups can destroy them. It is no backup.\n";
/** SeaweedFS takes 13 s to write a file whose last version was just deleted. */
const requestSeconds = 20;

/** The directory of a store that holds backups, and the key that they are written with. */
export type KeyedStore = { readonly url: string; readonly caCertificate?: string | undefined } & (
  | {
      readonly protocol: "s3";
      readonly region: string;
      readonly accessKey: string;
      readonly secretKey: string;
      readonly sessionToken?: string | undefined;
    }
  | { readonly protocol: "rest"; readonly user: string; readonly password: string }
);

/** What a key has done to the trial's object. A key is `refused` if it could neither delete nor overwrite it for good. */
export type KeyTrial =
  | { readonly result: "deletes versions" | "has no versions" | "deletes files" | "refused" }
  | { readonly result: "unknown"; readonly reason: string };

/** Writes one small object of a fixed name, and tries to destroy it. It reads and changes nothing else. */
export async function tryKey(store: KeyedStore): Promise<KeyTrial> {
  try {
    return { result: await (store.protocol === "s3" ? tryS3Key(store) : tryRestKey(store)) };
  } catch (error) {
    if (error instanceof Interrupted) throw error;
    const isLate = error instanceof Error && /^(Timeout|Abort)Error$/.test(error.name);
    return { result: "unknown", reason: isLate ? `no answer within ${requestSeconds} s` : reasonOf(error) };
  }
}

type Result = Exclude<KeyTrial["result"], "unknown">;
type Headers = Readonly<Record<string, string>>;

interface Answer {
  readonly status: number;
  readonly ok: boolean;
  readonly headers: Response["headers"];
  readonly text: string;
}

async function send(store: KeyedStore, method: string, url: string, headers: Headers, body?: string): Promise<Answer> {
  const signal = AbortSignal.timeout(requestSeconds * 1000);
  const response = await sendRequest(url, { method, headers, body, signal, caCertificate: store.caCertificate });
  return { status: response.status, ok: response.ok, headers: response.headers, text: await response.text() };
}

/** A policy answers 403. A lock can also answer 409, or as in MinIO with the code InvalidRequest. */
function isRefusal({ status, text }: Answer): boolean {
  const code = /<Code>(\w+)</.exec(text)?.[1];
  return code === "InvalidRequest" || status === 409 || (status === 403 && code !== "SignatureDoesNotMatch");
}

const unexpected = (method: string, { status }: Answer): Error => new Error(`${method} was answered with ${status}`);

async function tryS3Key(store: Extract<KeyedStore, { protocol: "s3" }>): Promise<Result> {
  let { region } = store;
  const url = new URL(`${store.url}/${trialName}`);
  const request = (method: string, query: string = "", headers: Headers = {}, body?: string): Promise<Answer> => {
    const target = new URL(query, url);
    return send(store, method, target.href, signed({ ...store, region }, method, target, headers, body), body);
  };
  // A bucket with object lock requires the checksum.
  const write = (): Promise<Answer> =>
    request("PUT", "", { "content-md5": createHash("md5").update(content).digest("base64") }, content);
  let written = await write();
  // restic finds the bucket's region by itself, so the stack need not have it.
  const named = written.headers.get("x-amz-bucket-region") ?? /<Region>(.+?)</.exec(written.text)?.[1];
  const isElsewhere = written.status === 301 || named !== region;
  if (!written.ok && isElsewhere && named !== undefined && /^[\w-]+$/.test(named)) {
    region = named;
    if (url.host === "s3.amazonaws.com") url.host = `s3.${region}.amazonaws.com`;
    written = await write();
  }
  // Under a lock, the object of an earlier trial cannot be overwritten.
  if (!written.ok && !(isRefusal(written) && (await request("HEAD")).ok)) throw unexpected("PUT", written);
  const version = written.headers.get("x-amz-version-id") ?? "null";
  if (written.ok && version !== "null") {
    const query = `?versionId=${escaped(version)}`;
    let deleted = await request("DELETE", query);
    if (isRefusal(deleted)) deleted = await request("DELETE", query, { "x-amz-bypass-governance-retention": "true" });
    if (deleted.ok) return "deletes versions";
    if (isRefusal(deleted)) return "refused";
    // A store may name versions that it does not keep.
    if (deleted.status !== 501) throw unexpected("DELETE", deleted);
  }
  const answers = { PUT: written.ok ? await write() : written, DELETE: await request("DELETE") };
  if (answers.PUT.ok || answers.DELETE.ok) return "has no versions";
  for (const [method, answer] of Object.entries(answers)) if (!isRefusal(answer)) throw unexpected(method, answer);
  return "refused";
}

const sha256 = (text: string): string => createHash("sha256").update(text).digest("hex");

/** RFC 3986 leaves fewer characters unescaped than JavaScript does. */
const escaped = (text: string): string =>
  encodeURIComponent(text).replaceAll(/[!'()*]/g, (mark) => `%${mark.charCodeAt(0).toString(16).toUpperCase()}`);

/**
 * The headers of a request with its signature. The URL has at most one parameter.
 *
 * @see https://docs.aws.amazon.com/AmazonS3/latest/API/sig-v4-header-based-auth.html
 */
function signed(
  { region, accessKey, secretKey, sessionToken }: Extract<KeyedStore, { protocol: "s3" }>,
  method: string,
  url: URL,
  given: Headers,
  body: string = "",
): Headers {
  const time = new Date().toISOString().replaceAll(/[-:]|\.\d+/g, "");
  const headers = {
    ...given,
    "x-amz-content-sha256": sha256(body),
    "x-amz-date": time,
    ...(sessionToken !== undefined && { "x-amz-security-token": sessionToken }),
  };
  const sorted = Object.entries({ ...headers, host: url.host }).sort(([a], [b]) => (a < b ? -1 : 1));
  const names = sorted.map(([name]) => name).join(";");
  const path = url.pathname.split("/").map(decodeURIComponent).map(escaped).join("/");
  const canonical = [
    method,
    path,
    url.search.slice(1),
    ...sorted.map((pair) => pair.join(":")),
    "",
    names,
    sha256(body),
  ];
  const scope = [time.slice(0, 8), region, "s3", "aws4_request"];
  const toSign = ["AWS4-HMAC-SHA256", time, scope.join("/"), sha256(canonical.join("\n"))].join("\n");
  const signature = [...scope, toSign]
    .reduce((key: Buffer, text) => createHmac("sha256", key).update(text).digest(), Buffer.from(`AWS4${secretKey}`))
    .toString("hex");
  const credential = [accessKey, ...scope].join("/");
  return {
    ...headers,
    authorization: `AWS4-HMAC-SHA256 Credential=${credential}, SignedHeaders=${names}, Signature=${signature}`,
  };
}

/** restic's REST servers store only the files of a repository, each under the hash of its content. An append-only one overwrites none. */
async function tryRestKey(store: Extract<KeyedStore, { protocol: "rest" }>): Promise<Result> {
  const url = `${store.url}/${trialName}/keys/${sha256(content)}`;
  const login = Buffer.from(`${store.user}:${store.password}`).toString("base64");
  const headers = store.user === "" ? {} : { authorization: `Basic ${login}` };
  const written = await send(store, "POST", url, headers, content);
  if (!written.ok && !(await send(store, "HEAD", url, headers)).ok) throw unexpected("POST", written);
  const deleted = await send(store, "DELETE", url, headers);
  if (!deleted.ok && !isRefusal(deleted)) throw unexpected("DELETE", deleted);
  return deleted.ok ? "deletes files" : "refused";
}
