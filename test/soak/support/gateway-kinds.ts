import { join } from "node:path";
import { goProgram } from "../../../src/local/toolchain/programs.ts";
import { projectRoot } from "../../../src/system/paths.ts";
import { run } from "../../../src/system/run.ts";

/** The Gateway API kinds that Traefik reads. A cluster with HTTPRoutes has them; a new cluster does not. */
const kinds = [
  "gatewayclasses",
  "gateways",
  "httproutes",
  "grpcroutes",
  "tlsroutes",
  "referencegrants",
  "backendtlspolicies",
];

/**
 * Installs the Gateway API's CRDs, from the module that Traefik is built with.
 *
 * @returns the arguments of kubectl that name them
 */
export async function addGatewayKinds(kubectl: (args: readonly string[]) => Promise<string>): Promise<string[]> {
  const part = join(projectRoot, "src/local/toolchain/traefik");
  const module = await run(goProgram(), ["mod", "download", "-json", "sigs.k8s.io/gateway-api"], { cwd: part });
  const { Dir } = JSON.parse(module) as { Dir: string };
  const files = kinds.flatMap((kind) => [
    "-f",
    join(Dir, "config/crd/standard", `gateway.networking.k8s.io_${kind}.yaml`),
  ]);
  await kubectl(["apply", "--server-side", ...files]);
  await kubectl(["wait", "--for=condition=Established", ...files]);
  return files;
}
