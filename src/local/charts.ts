import { existsSync } from "node:fs";
import { join } from "node:path";
import { parseJson } from "../plan/util/index.ts";
import { findProgram } from "./packages.ts";
import { tryRun } from "../system/run.ts";
import { goProgram, partDirectory } from "./toolchain/index.ts";

let found: Promise<string> | undefined;

/**
 * Directory with Istio's charts from its Go module: downloaded once through the Go module proxy or its mirror, and verified against
 * `src/local/toolchain/istio/go.sum`.
 *
 * @throws if the module is missing and Go is not available to download it
 */
export function istioCharts(): Promise<string> {
  return (found ??= fetchCharts());
}

async function fetchCharts(): Promise<string> {
  const advice =
    "set quorum:mesh.charts to a directory with the charts base, istiod, cni and gateway, or to the URL of their repository";
  if (findProgram("go") === undefined)
    throw new Error(`Istio's charts are in its Go module, which needs Go 1.26; install it, or ${advice}`);
  const response = await tryRun(goProgram(), ["mod", "download", "-json", "istio.io/istio"], {
    cwd: partDirectory("istiod"),
  });
  const { Dir: directory, Error: reason } = (
    response.stdout === "" ? {} : parseJson(response.stdout, "the output of go mod download")
  ) as {
    readonly Dir?: string;
    readonly Error?: string;
  };
  const charts = directory === undefined ? undefined : join(directory, "manifests", "charts");
  if (response.code === 0 && charts !== undefined && existsSync(charts)) return charts;
  throw new Error(
    `Istio's charts cannot be downloaded with its Go module: ${reason ?? response.stderr.trim()}; ${advice}`,
  );
}
