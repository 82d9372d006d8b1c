import { Kubectl } from "../../../src/engine/kubernetes/kubectl.ts";
import { ApiError, ExecError } from "../../../src/system/kube-api/api-error.ts";
import type { ContainerName, ObjectName } from "../../../src/system/kube-api/client.ts";
import type { Connection } from "../../../src/system/kube-api/connection.ts";
import { execPath } from "../../../src/system/kube-api/exec.ts";
import type { Forward } from "../../../src/system/kube-api/forward.ts";
import { ClusterLink, Transport } from "../../../src/system/kube-api/transport.ts";
import type { ExecOptions } from "../../../src/system/kubectl.ts";
import { type ApiHandler, type ApiRequest, discover, emptyAnswer, type Kind, parseRequest } from "./requests.ts";
import { responseOf, textOf } from "./responses.ts";

/** The kinds of the operators that quorum works with. */
export const operatorKinds: readonly Kind[] = Object.entries({
  "cert-manager.io/v1": ["Certificate", "CertificateRequest", "Issuer", "ClusterIssuer"],
  "acme.cert-manager.io/v1": ["Order", "Challenge"],
  "postgresql.cnpg.io/v1": ["Cluster", "Backup", "ScheduledBackup", "Pooler", "Database"],
  "gateway.networking.k8s.io/v1": ["Gateway", "GatewayClass", "HTTPRoute"],
  "networking.istio.io/v1": ["VirtualService", "DestinationRule", "Gateway"],
  "argoproj.io/v1alpha1": ["Application"],
  "kustomize.toolkit.fluxcd.io/v1": ["Kustomization"],
  "keda.sh/v1alpha1": ["ScaledObject"],
}).flatMap(([apiVersion, kinds]) => kinds.map((kind) => ({ apiVersion, kind })));

class MemoryTransport extends Transport {
  readonly #link: ClusterLink;

  constructor(connection: Connection) {
    super({ path: "kubectl", access: { context: "test" } });
    this.#link = new ClusterLink(connection, "default");
  }

  override link(): Promise<ClusterLink> {
    return Promise.resolve(this.#link);
  }
}

/**
 * The real client, whose requests go to a function instead of a socket, so that it works with fake timers. What that function throws, the
 * caller gets.
 *
 * @param kinds those that the cluster has besides the built-in ones
 */
export function fakeClient(handler: ApiHandler = () => undefined, kinds: readonly Kind[] = operatorKinds): Kubectl {
  const answer = async (request: ApiRequest) =>
    discover(request, () => kinds) ?? (await handler(request)) ?? emptyAnswer(request);
  const toPod = async (path: string, input = "") => {
    const given = await answer({ ...parseRequest("GET", path), input });
    if (given.code !== undefined) throw new ApiError(given.body as object);
    return given;
  };
  class MemoryClient extends Kubectl {
    override async exec(name: ContainerName, command: readonly string[], { input }: ExecOptions = {}): Promise<string> {
      const { path, container } = await this.locate({ ...name, container: name.container ?? "" });
      const given = await toPod(execPath(path, container, command, input !== undefined), input);
      const { exitCode = 0, stderr = "" } = given;
      if (exitCode !== 0) throw new ExecError(`${stderr}\ncommand terminated with exit code ${exitCode}`.trim());
      return textOf(given);
    }

    override async forward(pod: ObjectName, podPort: number): Promise<Forward> {
      const { path } = await this.locate({ ...pod, container: "" });
      const { port } = await toPod(`${path}/portforward?ports=${podPort}`);
      if (port === undefined) throw new Error("connection refused");
      return { port, hasEnded: () => false, [Symbol.dispose]: () => undefined };
    }
  }
  const connection: Connection = {
    send: async ({ method, path, headers, body }) =>
      responseOf(await answer(parseRequest(method, path, headers?.["content-type"], body))),
    webSocket: () => Promise.resolve(undefined),
  };
  return new MemoryClient(new MemoryTransport(connection));
}
