import { withoutKubeconfig } from "../plan/util/index.ts";
import { maskSecrets } from "./secret-values.ts";
import { loginPrefix } from "./ssh-login.ts";
import { stateAccount } from "../plan/enums/index.ts";

/** The answers of an API server that callers act on, in kubectl's words. The first match counts. */
const reasons = [
  // Admission control answers "forbidden" too, but for the object and not for the account. So does validation for a field.
  ["Rejected", /denied (the )?request|violates PodSecurity|(exceeded|failed) quota|is invalid: /],
  ["Forbidden", /^Error from server \(Forbidden\)|forbidden: User "/m],
  ["Conflict", /^Error from server \(Conflict\)|the object has been modified|Apply failed with \d+ conflict/m],
  ["AlreadyExists", /^Error from server \(AlreadyExists\)/m],
  ["BadRequest", /^Error from server \(BadRequest\)/m],
  // The server does not serve the kind or the path.
  [
    "NotServed",
    /the server could not find the requested resource|the server doesn't have a resource type "|no matches for kind "/,
  ],
  // The object does not exist, or the namespace in which it is to be created.
  ["NotFound", /^(error: e|E)rror from server \(NotFound\)/m],
  ["ServerError", /^Error from server/m],
] as const;

export type KubectlReason = (typeof reasons)[number][0];

/** kubectl failed; `message` is its output without prefixes and secrets. */
export class KubectlError extends Error {
  /** Not for printing: the API server repeats the values that it rejects. */
  readonly lines: readonly string[];
  /** Undefined for any other failure, which says nothing about what the cluster has. */
  readonly reason: KubectlReason | undefined;

  constructor(lines: readonly string[]) {
    super(maskSecrets(lines.join("\n")));
    this.name = "KubectlError";
    this.lines = lines;
    this.reason = reasons.find(([, pattern]) => pattern.test(lines.join("\n")))?.[0];
  }
}

/** No API server has answered: there is no cluster, a part of its control plane has just failed, or the login or TLS has failed. */
export class NoResponseError extends Error {
  override readonly name = "NoResponseError";
}

const withCause = (error: unknown): unknown[] => [error, (error as Error | undefined)?.cause];

/** Whether an error, or its cause, is one of these answers of the API server. */
export const hasReason = (error: unknown, ...wanted: readonly KubectlReason[]): boolean =>
  withCause(error).some((each) => each instanceof KubectlError && wanted.some((reason) => reason === each.reason));

/** Whether a request failed because the account lacks a permission. */
export const isForbidden = (error: unknown): boolean => hasReason(error, "Forbidden");

/** Whether an error, or its cause, is a failed request to a cluster. */
export const isFailedRequest = (error: unknown): boolean =>
  withCause(error).some((each) => each instanceof KubectlError || each instanceof NoResponseError);

/** Whether the API server could not reach the kubelet for a request to a pod. */
export const isNodeFailure = (error: unknown): boolean =>
  error instanceof Error && /error dialing backend|:10250\b/.test(error.message);

/**
 * The error of a failed kubectl.
 *
 * @param cluster the cluster's name in messages
 * @param isOnServers whether the cluster runs on the servers of a stack file
 */
export function errorOf(stderr: string, cluster: string, isOnServers: boolean = false): Error {
  const lines = errorLines(stderr);
  // A login plugin writes to kubectl's standard error, and its words can resemble any answer of an API server.
  if (/getting credentials: /.test(aboutApiServer(lines))) {
    const [, ofHosts] = /^quorum login: (.*)/m.exec(stderr) ?? [];
    if (ofHosts !== undefined) return new NoResponseError(ofHosts);
    const output = maskSecrets([...new Set(lines)].slice(-20).join("\n"));
    return new NoResponseError(
      `the login to ${cluster} has failed; repair the kubeconfig's login plugin, or log in again (kubectl get ns must work):\n${output}`,
    );
  }
  return unreachable(aboutApiServer(lines), cluster, isOnServers) ?? new KubectlError(lines);
}

/** Whether a failed kubectl found nothing at the cluster's address, or met a fault that may pass; undefined for any other failure. */
export function outageOf(stderr: string): "no connection" | "transient" | undefined {
  const message = aboutApiServer(errorLines(stderr));
  if (transient.test(message)) return "transient";
  return noConnection.test(message) ? "no connection" : undefined;
}

/** One line for each error: indented lines belong to the previous one. */
function errorLines(stderr: string): string[] {
  const message = withoutKubeconfig(stderr)
    .split("\n")
    .filter((line) => line.trim() !== "" && !/^([EWI]\d{4} |Warning: )/.test(line));
  const lines: string[] = [];
  for (const line of message) {
    if (/^\s/.test(line) && lines.length > 0) lines.push(`${lines.pop() ?? ""} ${line.trim()}`);
    else lines.push(line.trim());
  }
  return lines.length === 0 ? ["kubectl failed without output"] : lines;
}

/** Omits what proves a working API server: its reports of other servers and of its own health, and rejected values, which can be any string. */
function aboutApiServer(lines: readonly string[]): string {
  const ofOthers =
    /failed calling webhook|conversion webhook|admission webhook|error trying to reach service|readyz check failed|" is invalid: /;
  return lines.filter((line) => !ofOthers.test(line)).join("\n");
}

/** Whether a missing permission suggests that the API server is starting: it was just down, or it refuses an administrator. */
export function mayBeStarting(stderr: string, wasDown: boolean): boolean {
  const [, user] = /forbidden: User "([^"]+)" cannot /.exec(aboutApiServer(errorLines(stderr))) ?? [];
  const administrators = ["kubernetes-admin", `system:serviceaccount:kube-system:${stateAccount}`];
  return user !== undefined && (wasDown || administrators.includes(user) || user.startsWith(loginPrefix));
}

/** Whether the kubeconfig and the API server do not trust each other. */
export const isRefusedLogin = (stderr: string): boolean =>
  /must be logged in|provide credentials|^Unable to connect.*signed by unknown authority/m.test(
    aboutApiServer(errorLines(stderr)),
  );

/** Nothing responds at the cluster's address. */
const noConnection =
  /connection refused|(?<=The connection to the server \S+ )was refused|actively refused|i\/o timeout|no route to host|no such host|network is unreachable|Client\.Timeout|net\/http: TLS handshake timeout|context deadline exceeded/;

/** A request failed in the API server, its etcd, a load balancer or the connection, whatever its content. */
const transient = new RegExp(
  [
    /etcdserver: (?:leader changed|no leader|request timed out|too many requests|server stopped)|rpc error: code = Unavailable/,
    /the server is currently unable to handle the request|the server was unable to return a response|apiserver not ready|apiserver is shutting down/,
    /an error on the server(?= \(.*\) has prevented the request)|TooManyRequests|has received too many requests|(?<=from server \()(?:Server)?Timeout/,
    /unexpected EOF|(?<=(?:"|the server): )EOF|connection reset by peer|forcibly closed|broken pipe|use of closed network connection/,
    /http2: (?:client connection lost|server sent GOAWAY)|stream error: stream ID|server closed idle connection/,
  ]
    .map(({ source }) => source)
    .join("|"),
);

/** The path of the kubeconfig for a stack's hosts, with the stack's name as a group. */
export const stackKubeconfig: RegExp = /\.quorum[/\\]([\w.-]+)\.kubeconfig$/;

/** One message for a cluster that is unreachable or denies access, regardless of the request. */
function unreachable(message: string, cluster: string, isOnServers: boolean): Error | undefined {
  const context = /context was not found for specified context: (\S+)|context "([^"]+)" does not exist/.exec(message);
  if (context !== null) {
    return new Error(
      `context "${context[1] ?? context[2]}" is not in the kubeconfig; list its contexts with kubectl config get-contexts`,
    );
  }
  // Without a user in the context, kubectl prompts for a name and a password, and fails without a terminal.
  if (/must be logged in|Unauthorized|provide credentials|error reading input for|^error: EOF$/m.test(message)) {
    return new Error(
      `${cluster} does not accept the credentials of the kubeconfig; log in again, or ask an administrator for new ones (kubectl auth whoami must work)`,
    );
  }
  // The API server reports the certificates of kubelets in the same words.
  const [, certificate] =
    /^(?:Unable to connect to the server|error: unable to recognize).*x509: (.*)/m.exec(message) ?? [];
  if (certificate !== undefined) {
    const [, stack] = stackKubeconfig.exec(cluster) ?? [];
    const fix = certificate.includes("has expired")
      ? `check this machine's clock, and renew the certificate (npx quorum control-plane renew${stack === undefined ? ", if quorum has created the cluster" : ` --stack ${stack}`})`
      : "check that the kubeconfig is that of the cluster at this address";
    return new NoResponseError(`the certificate of ${cluster} is not accepted (${certificate}); ${fix}`);
  }
  const [reason] = noConnection.exec(message) ?? [];
  if (reason !== undefined) {
    const address = /(?:dial tcp:? (?:lookup )?|connection to the server )([^:\s]+:\d+|\[[^\]]+\]:\d+)/.exec(
      message,
    )?.[1];
    const fix = isOnServers
      ? "check its servers and the network connection; if they have moved, set their new addresses in quorum:controlPlane.hosts, which a tenant gets from the cluster's owner"
      : "start it (npx quorum local status, for the local one) or fix the network connection";
    return new NoResponseError(
      `${cluster} is unreachable${address === undefined ? "" : ` at ${address}`} (${reason.replace(/^\w+ refused/, "connection refused")}); ${fix}`,
    );
  }
  const [fault] = transient.exec(message) ?? [];
  if (fault === undefined) return undefined;
  return new NoResponseError(
    `${cluster} does not serve requests (${fault}); check its API servers and their load balancer${isOnServers ? "" : " (npx quorum local status, for the local one)"}, and run the command again`,
  );
}
