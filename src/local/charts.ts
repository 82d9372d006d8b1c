import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../plan/util/index.ts";
import { findProgram } from "./packages.ts";
import { sendRequest } from "../system/http.ts";
import { tryRun } from "../system/run.ts";
import { goProgram, partDirectory, parts, type ToolchainPartName } from "./toolchain/index.ts";

/** Whether a chart repository responds. */
export const isServed = (repository: string): Promise<boolean> =>
  sendRequest(`${repository}/index.yaml`, { method: "HEAD", signal: AbortSignal.timeout(5000) }).then(
    ({ ok }) => ok,
    () => false,
  );

let found: Promise<string> | undefined;

/** Directory with Istio's charts from its Go module. */
export function istioCharts(): Promise<string> {
  const advice =
    "set quorum:mesh.charts to a directory with the charts base, istiod, cni and gateway, or to the URL of their repository";
  return (found ??= moduleCharts("istiod", "manifests/charts", "Istio", advice));
}

/** Directory of cert-manager's chart from its Go module. */
export function certManagerModuleChart(): Promise<string> {
  const advice = "set quorum:ingress.acme.chart to a copy of the chart, as its repository does not respond";
  return moduleCharts("cert-manager", "deploy/charts/cert-manager", "cert-manager", advice);
}

/**
 * A directory of a component's module: downloaded once through the Go module proxy or its mirror, and verified against its go.sum.
 *
 * @throws if the module is missing and Go is not available to download it
 */
async function moduleCharts(part: ToolchainPartName, path: string, project: string, advice: string): Promise<string> {
  if (findProgram("go") === undefined)
    throw new Error(`${project}'s charts are in its Go module, which needs Go 1.27; install it, or ${advice}`);
  const response = await tryRun(goProgram(), ["mod", "download", "-json", parts[part].module], {
    cwd: partDirectory(part),
  });
  const { Dir: directory, Error: reason } = (
    response.stdout === "" ? {} : parseJson(response.stdout, "the output of go mod download")
  ) as {
    readonly Dir?: string;
    readonly Error?: string;
  };
  const charts = directory === undefined ? undefined : join(directory, path);
  if (response.code === 0 && charts !== undefined && existsSync(charts)) return charts;
  throw new Error(
    `${project}'s charts cannot be downloaded with its Go module: ${reason ?? response.stderr.trim()}; ${advice}`,
  );
}
