import { execFileSync } from "node:child_process";
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import * as pulumi from "@pulumi/pulumi";
import { type ChartObject, type ChartPlan, planChart } from "../../src/plan/objects/index.ts";
import { parseJson } from "../../src/plan/util/index.ts";
import { createObjects } from "./manifests.ts";

export interface ChartArgs {
  /** Path of the helm binary. */
  readonly helm: string;
  /** Directory or archive of the chart, or its name in `repository`. */
  readonly chart: string;
  /** URL of a chart repository. @default none: `chart` is a directory or an archive */
  readonly repository?: string | undefined;
  /** Chart version in the repository. */
  readonly version?: string | undefined;
  /** Release name for the templates; most charts name their objects after it. @default the component's name */
  readonly releaseName?: string;
  /** Default namespace of the chart's objects; it must exist. Plain: it is part of the rendered objects. */
  readonly namespace: string;
  /**
   * Values of the chart. Plain: they decide which objects exist. helm reads them from standard input, so they are not in any command line.
   *
   * @default the chart's own
   */
  readonly values?: Readonly<Record<string, unknown>> | undefined;
  /** Kubernetes version to render the chart for, such as 1.37.2, as rendering does not connect to the cluster. @default helm's own */
  readonly kubernetesVersion?: string | undefined;
  /** API versions of the cluster besides those that helm knows, such as monitoring.coreos.com/v1. @default none */
  readonly apiVersions?: readonly string[] | undefined;
  /**
   * Resources that must exist before any of its objects, and are deleted after them. A component's `dependsOn` does not
   * apply to its children. @default none
   */
  readonly after?: readonly pulumi.Resource[];
  /** Fields of an object that other controllers change in the cluster: paths such as `webhooks[0].failurePolicy`. @default none */
  readonly changedByOthers?: (object: ChartObject) => readonly string[];
  /**
   * Directory that caches rendered objects. For a chart whose content never changes under its path and version, and
   * whose values contain no secret. @default no cache
   */
  readonly keptIn?: string | undefined;
}

/** helm does not wait for resources here; only an unresponsive repository can take this long. */
const timeoutMilliseconds = 120_000;
const maxOutputBytes = 64 * 1024 * 1024;

/**
 * A chart, rendered with `helm template`: each object is a resource of its own, so that both engines create the same
 * objects, and a preview shows the changes of each. The content of the chart's Secrets is secret in the state.
 *
 * @throws if helm cannot render it, or if it has values that are random at each rendering, or duplicate objects
 */
export class Chart extends pulumi.ComponentResource {
  /** Every object of the chart, its CustomResourceDefinitions and Namespaces first. */
  readonly objects: readonly pulumi.CustomResource[];

  constructor(name: string, args: ChartArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Chart", name, {}, opts);
    this.objects = createObjects(this, name, { ...args, objects: renderChart(name, args) });
    this.registerOutputs({});
  }
}

/** The rendered objects of a chart; `after` and `changedByOthers` are ignored. */
export function renderChart(name: string, args: ChartArgs): ChartPlan {
  const file = args.keptIn === undefined ? undefined : join(args.keptIn, `${renderingKey(name, args)}.json`);
  if (file !== undefined && existsSync(file)) return parseJson(readFileSync(file, "utf8"), file) as ChartPlan;
  const render = () => helmTemplate(name, args);
  const plan = planChart(name, render(), render(), args.namespace);
  if (file !== undefined) {
    mkdirSync(dirname(file), { recursive: true });
    // Written under another name first, so that concurrent readers never see a partial file.
    const half = `${file}.${randomUUID()}`;
    writeFileSync(half, JSON.stringify(plan));
    renameSync(half, file);
  }
  return plan;
}

/** Increase it when the cached format changes, to invalidate the cache. */
const planFormat = 2;

function renderingKey(name: string, args: ChartArgs): string {
  const { helm, chart, repository, version, releaseName, namespace, values = {}, kubernetesVersion } = args;
  const given = [planFormat, name, helm, chart, repository, version, releaseName, namespace, values, kubernetesVersion];
  return createHash("sha256")
    .update(JSON.stringify([given, args.apiVersions]))
    .digest("hex")
    .slice(0, 24);
}

function helmTemplate(name: string, args: ChartArgs): string {
  const { chart, repository, version, kubernetesVersion } = args;
  const flags = [
    ...(repository === undefined ? [] : ["--repo", repository]),
    ...(version === undefined ? [] : ["--version", version]),
    ...(kubernetesVersion === undefined ? [] : ["--kube-version", kubernetesVersion]),
    ...(args.apiVersions ?? []).map((apiVersion) => `--api-versions=${apiVersion}`),
    ...["--namespace", args.namespace, "--include-crds", "--values", "-"],
  ];
  try {
    return execFileSync(args.helm, ["template", args.releaseName ?? name, chart, ...flags], {
      input: JSON.stringify(args.values ?? {}),
      encoding: "utf8",
      stdio: ["pipe", "pipe", "pipe"],
      timeout: timeoutMilliseconds,
      maxBuffer: maxOutputBytes,
    });
  } catch (error) {
    const reason = reasonOf((error as { stderr?: string }).stderr ?? "") || (error as Error).message;
    throw new Error(`chart ${chart} of ${name} cannot be rendered: ${reason}`, { cause: error });
  }
}

/** The chart's own message, in one line, without helm's warnings and its advice on `--debug`. */
function reasonOf(stderr: string): string {
  return stderr
    .split("\n")
    .map((line) => line.trim().replace(/^Error: /, ""))
    .filter((line) => line !== "" && !/^(WARNING: |walk\.go:|coalesce\.go:|Use --debug flag)/.test(line))
    .join("; ");
}
