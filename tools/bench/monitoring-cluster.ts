import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { runProcess } from "../../src/system/process.ts";
import { packageRoot, stateDir } from "../../src/system/paths.ts";

export const stack = "dev";
/** Namespace of the cluster's monitoring. */
export const namespace = "monitoring";
/** The stack's namespaces that have pods with metrics. */
export const scrapedNamespaces = ["apps", namespace, "monitoring-agents"];
export const kubeconfig = join(stateDir, `${stack}.kubeconfig`);

/** The content of the stack's file in a checkout. */
export function readStackDocument<Config>(checkout = packageRoot): { readonly config: Config } {
  return parse(readFileSync(join(checkout, `Pulumi.${stack}.yaml`), "utf8")) as { config: Config };
}

export interface MetricSample {
  readonly labels: Readonly<Record<string, string>>;
  readonly value: number;
}

/** A cluster and its Prometheus servers, which are queried through the API server. */
export class Cluster {
  readonly #kubectl: string;
  readonly #kubeconfig: string;

  /** @param access the cluster's kubeconfig. @default that of stack dev */
  constructor(kubectl: string, access = kubeconfig) {
    this.#kubectl = kubectl;
    this.#kubeconfig = access;
  }

  async kubectl(args: readonly string[], input?: object): Promise<string> {
    const from = input === undefined ? {} : { input: JSON.stringify(input) };
    const result = await runProcess(this.#kubectl, ["--kubeconfig", this.#kubeconfig, ...args], from);
    if (result.code !== 0)
      throw new Error(`kubectl ${args.join(" ")} ended with exit code ${result.code}\n${result.stderr}`);
    return result.stdout;
  }

  /** The objects that `kubectl get` returns for these arguments. */
  async get<Found>(...args: readonly string[]): Promise<Found> {
    return JSON.parse(await this.kubectl(["get", ...args, "-o", "json"])) as Found;
  }

  async vector(query: string, pod = "prometheus-0", inNamespace = namespace): Promise<MetricSample[]> {
    const base = `/api/v1/namespaces/${inNamespace}/pods/${pod}:9090/proxy/api/v1/query`;
    const response = await this.kubectl(["get", "--raw", `${base}?${new URLSearchParams({ query }).toString()}`]);
    const { data } = JSON.parse(response) as {
      data: { result: { metric: Record<string, string>; value: [number, string] }[] };
    };
    return data.result.map(({ metric, value }) => ({ labels: metric, value: Number(value[1]) }));
  }

  async number(query: string, pod?: string, inNamespace?: string): Promise<number> {
    return (await this.vector(query, pod, inNamespace))[0]?.value ?? NaN;
  }
}
