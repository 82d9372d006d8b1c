import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { type ManifestSource, type ManifestSourceSettings, namespaceRoleOf } from "../plan/calls/index.ts";
import { readManifests, withScopes } from "../plan/manifests/index.ts";
import { type ChartPlan, newestKubernetes } from "../plan/objects/index.ts";
import { type Problem, problemAt } from "../plan/util/index.ts";
import { type ChartArgs, renderChart } from "../../components/platform/chart.ts";
import type { Config } from "./load-config.ts";
import type { ValuePath } from "../config/encrypted.ts";
import { Interrupted } from "../system/errors.ts";
import { projectRoot } from "../system/paths.ts";
import { acmeKey } from "../config/acme.ts";
import { certManagerModuleChart } from "../local/charts.ts";
import { toolPath } from "../local/tools.ts";
import { namingProblems } from "./chart-names.ts";
import { readManifestFiles } from "./manifest-files.ts";
import { savedChart } from "./saved-charts.ts";

/** Settings of a configuration that determine where objects are read from. */
export interface ManifestInputs extends Pick<Config, "manifests" | "charts" | "namespaces"> {
  readonly controlPlane: object;
  /** Version of the cluster. @default `quorum:controlPlane.kubernetesVersion`, or else the newest one that the project knows */
  readonly kubernetesVersion?: string | undefined;
  /** The record of the cluster. @default none */
  readonly cluster?: Config["cluster"];
  /** Paths of encrypted values in the sections. @default none are known */
  readonly encrypted?: readonly ValuePath[] | undefined;
}

interface PlacedSettings extends ManifestSourceSettings {
  /** Namespace that the entry specifies for its objects. */
  readonly namespace?: string | undefined;
}

interface LoadedManifestSources {
  readonly additions: Readonly<Record<string, ManifestSource>>;
  readonly problems: readonly Problem[];
}

/** Every cluster has it, but helm does not assume that. */
const aggregationApi = "apiregistration.k8s.io/v1";

const pinnedCharts = new Map<string, ChartPlan>();

/** One deployment reads its charts up to five times, and helm takes seconds for cert-manager. Values can be secret, so no file has them. */
function renderPinned(name: string, args: ChartArgs): ChartPlan {
  const key = JSON.stringify([name, args]);
  const plan = pinnedCharts.get(key) ?? renderChart(name, args);
  pinnedCharts.set(key, plan);
  return structuredClone(plan);
}

/** The objects of manifests and charts, as they were written. */
export async function readManifestSources({
  manifests,
  charts,
  namespaces,
  controlPlane,
  kubernetesVersion = (controlPlane as { readonly kubernetesVersion?: string }).kubernetesVersion,
  cluster,
  encrypted = [],
}: ManifestInputs): Promise<LoadedManifestSources> {
  const problems: Problem[] = [];
  const sources: Record<string, ManifestSource> = {};
  const namespaceOf = (settings: PlacedSettings) => settings.namespace ?? namespaces[namespaceRoleOf(settings)];
  const add = (name: string, key: string, objects: ChartPlan, settings: PlacedSettings) => {
    const { calls, outbound, exposedTo, calledFrom, podSecurity, backup, clusterWide, page } = settings;
    const namespace = namespaces[namespaceRoleOf(settings)];
    const ownNamespace = settings.namespace === namespace ? undefined : settings.namespace;
    const given = { calls, outbound, exposedTo, calledFrom, podSecurity, backup, clusterWide, page };
    sources[name] = { key, namespace, ownNamespace, objects, ...given };
  };
  for (const [name, { files, ...settings }] of Object.entries(manifests)) {
    const key = `quorum:manifests.${name}`;
    const refuse = (details: string) => void problems.push(problemAt(key, details));
    const read = await Promise.all(files.map((path) => readManifestFiles(path, refuse)));
    const { plan, problems: found } = readManifests(
      key,
      read.flat(),
      namespaceOf(settings),
      settings.namespace !== undefined,
    );
    problems.push(...found);
    add(name, key, plan, settings);
  }
  const helm = Object.keys(charts).length > 0 ? await toolPath("helm") : "";
  for (const [name, entry] of Object.entries(charts)) {
    const { chart, repository, version, values, objects: more = [], ...settings } = entry;
    const { key = `quorum:charts.${name}` } = settings;
    const inProject = repository === undefined && existsSync(resolve(projectRoot, chart));
    const secret = encrypted.filter((path) => path[0] === "charts" && path[1] === name && path[2] === "values");
    let objects: ChartPlan;
    try {
      const location = inProject
        ? { chart: resolve(projectRoot, chart) }
        : await savedChart({ chart, repository, version }, key === acmeKey ? certManagerModuleChart : undefined);
      const render = (given: typeof values) =>
        (inProject || version === undefined ? renderChart : renderPinned)(name, {
          helm,
          ...location,
          values: given,
          namespace: namespaceOf(settings),
          kubernetesVersion: kubernetesVersion ?? newestKubernetes,
          apiVersions: [aggregationApi, ...(cluster?.apiVersions ?? [])],
        });
      objects = render(values);
      const inValues = secret.map((path) => path.slice(3));
      problems.push(...namingProblems(key, inValues, { values, objects, render }));
    } catch (error) {
      if (error instanceof Interrupted) throw error;
      problems.push(problemAt(key, `cannot be used: ${(error as Error).message}`));
      continue;
    }
    add(name, key, { ...objects, rest: [...objects.rest, ...more] }, settings);
  }
  return { additions: withScopes(sources), problems };
}
