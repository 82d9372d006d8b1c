import { apiRangesKey } from "../../plan/enums/index.ts";
import { withoutKubeconfig } from "../../plan/util/index.ts";
import { maskSecrets } from "../secret-values.ts";
import { NoResponseError } from "./api-error.ts";

/**
 * - `unreachable`: nothing responds at the cluster's address.
 * - `transient`: a request failed in the API server, its etcd, a load balancer or the connection, whatever its content.
 * - `login`: the plugin gave no credential. `credentials`: the server refuses it.
 */
type FaultKind = "unreachable" | "transient" | "certificate" | "credentials" | "login" | "context";

/** Why a request has no answer of an API server. `explain` turns it into a message. */
export class Fault extends Error {
  readonly kind: FaultKind;
  readonly address: string | undefined;
  /** Whether the server has certainly not acted on the request. */
  readonly isUnsent: boolean;

  constructor(kind: FaultKind, detail: string, more: { address?: string | undefined; isUnsent?: boolean } = {}) {
    super(detail);
    this.kind = kind;
    this.address = more.address;
    this.isUnsent = more.isUnsent ?? false;
  }
}

const unreachableCodes: Readonly<Record<string, string>> = {
  ECONNREFUSED: "connection refused",
  ETIMEDOUT: "i/o timeout",
  EHOSTUNREACH: "no route to host",
  EHOSTDOWN: "no route to host",
  ENETUNREACH: "network is unreachable",
  ENOTFOUND: "no such host",
  EAI_AGAIN: "no such host",
};

/** The fault behind an error of Node's sockets. */
export function socketFault(error: unknown, address: string | undefined, isUnsent: boolean): Fault {
  if (error instanceof Fault) return error;
  const { code = "", message } = error as NodeJS.ErrnoException;
  const unreachable = unreachableCodes[code];
  if (unreachable !== undefined) return new Fault("unreachable", unreachable, { address, isUnsent });
  return new Fault("transient", code === "ECONNRESET" ? "connection reset by peer" : message, { isUnsent });
}

/** What an API server says of other servers and of rejected values, which can be any string, proves that it works itself. */
export const ofOtherServers: RegExp =
  /failed calling webhook|conversion webhook|admission webhook|error trying to reach service|error dialing backend|:10250\b|readyz check failed|" is invalid: /;

/** What an API server says while it, or its etcd, cannot serve. */
export const serverOutage: RegExp =
  /etcdserver: (?:leader changed|no leader|request timed out|too many requests|server stopped)|rpc error: code = Unavailable|apiserver not ready|apiserver is shutting down|the server is currently unable to handle the request/;

const noConnection =
  /connection refused|(?<=The connection to the server \S+ )was refused|actively refused|i\/o timeout|no route to host|no such host|network is unreachable|Client\.Timeout|net\/http: TLS handshake timeout|context deadline exceeded/;

const lostConnection =
  /unexpected EOF|(?<=^|(?:"|the server): )EOF|connection reset by peer|forcibly closed|broken pipe|use of closed network connection|http2: (?:client connection lost|server sent GOAWAY)|stream error: stream ID|server closed idle connection/m;

/** The lines of kubectl's standard error, without its log, its warnings and any kubeconfig that it quotes. */
export const kubectlLines = (stderr: string): string[] =>
  withoutKubeconfig(stderr)
    .split("\n")
    .filter((line) => line.trim() !== "" && !/^([EWI]\d{4} |Warning: )/.test(line));

/** The fault that the program kubectl reports, as a proxy or on its standard error; undefined for any other text. */
export function kubectlFault(output: string): Fault | undefined {
  const lines = kubectlLines(output);
  const text = lines.filter((line) => !ofOtherServers.test(line)).join("\n");
  // A login plugin writes there too, and its words can resemble any other fault.
  if (/getting credentials: /.test(text)) return new Fault("login", lines.join("\n"));
  const context = /context was not found for specified context: (\S+)|context "([^"]+)" does not exist/.exec(text);
  if (context !== null) return new Fault("context", context[1] ?? context[2] ?? "");
  // Without a user in the context, kubectl prompts for a name and a password, and fails without a terminal.
  if (/must be logged in|Unauthorized|provide credentials|error reading input for|^error: EOF$/m.test(text))
    return new Fault("credentials", "");
  const [, certificate] = /x509: (.*)/.exec(text) ?? [];
  if (certificate !== undefined) return new Fault("certificate", certificate);
  const [reason] = noConnection.exec(text) ?? [];
  const [, address] = /(?:dial tcp:? (?:lookup )?|to the server )([^:\s]+:\d+|\[[^\]]+\]:\d+)/.exec(text) ?? [];
  if (reason !== undefined)
    return new Fault("unreachable", reason.replace(/^\w+ refused/, "connection refused"), {
      address,
      isUnsent: /\bdial tcp\b/.test(text),
    });
  const [fault] = serverOutage.exec(text) ?? lostConnection.exec(text) ?? [];
  return fault === undefined ? undefined : new Fault("transient", fault);
}

/** The path of the kubeconfig for a stack's hosts, with the stack's name as a group. */
export const stackKubeconfig: RegExp = /\.quorum[/\\]([\w.-]+)\.kubeconfig$/;

/**
 * One message for a cluster that is unreachable or denies access, regardless of the request.
 *
 * @param cluster its name in messages
 * @param isOnServers whether it runs on the servers of a stack file
 */
export function explain({ kind, message, address }: Fault, cluster: string, isOnServers: boolean): Error {
  switch (kind) {
    case "context":
      return new Error(
        `context "${message}" is not in the kubeconfig; list its contexts with kubectl config get-contexts`,
      );
    case "credentials":
      return new Error(
        `${cluster} does not accept the credentials of the kubeconfig; log in again, or ask an administrator for new ones (kubectl auth whoami must work)`,
      );
    case "login": {
      const [, ofHosts] = /^quorum login: (.*)/m.exec(message) ?? [];
      const output = maskSecrets([...new Set(message.split("\n"))].slice(-20).join("\n"));
      return new NoResponseError(
        ofHosts ??
          `the login to ${cluster} has failed; repair the kubeconfig's login plugin, or log in again (kubectl get ns must work):\n${output}`,
      );
    }
    case "certificate": {
      const [, stack] = stackKubeconfig.exec(cluster) ?? [];
      const fix = message.includes("has expired")
        ? `check this machine's clock, and renew the certificate (npx quorum control-plane renew${stack === undefined ? ", if quorum has created the cluster" : ` --stack ${stack}`})`
        : "check that the kubeconfig is that of the cluster at this address";
      return new NoResponseError(`the certificate of ${cluster} is not accepted (${message}); ${fix}`);
    }
    case "unreachable": {
      const fix = isOnServers
        ? `check its servers and the network connection; if they have moved, set their new addresses in quorum:controlPlane.hosts, which a tenant gets from the cluster's owner; if the owner's ${apiRangesKey} lacks this machine's address, add it there, and run that stack's npx quorum up, which needs only SSH`
        : "start it (npx quorum local status, for the local one) or fix the network connection";
      return new NoResponseError(
        `${cluster} is unreachable${address === undefined ? "" : ` at ${address}`} (${message}); ${fix}`,
      );
    }
    case "transient":
      return new NoResponseError(
        `${cluster} does not serve requests (${message}); check its API servers and their load balancer${isOnServers ? "" : " (npx quorum local status, for the local one)"}, and run the command again`,
      );
  }
}
