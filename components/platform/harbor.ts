import { existsSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { harborChart, type HarborSettings, harborValues } from "../../src/plan/platform/index.ts";
import { certificate } from "./certificate.ts";
import { Chart } from "./chart.ts";

export interface HarborArgs extends Omit<HarborSettings, "tls"> {
  /** Namespace, which must exist. Plain: the chart's objects contain it. */
  readonly namespace: string;
  /** Path of the helm binary. */
  readonly helm: string;
  /** Directory or archive of the chart, or the URL of its repository. @default Harbor's own repository */
  readonly chart?: string | undefined;
  /** Kubernetes version to render the chart for, such as 1.37.2. @default helm's own */
  readonly kubernetesVersion?: string | undefined;
  /** Secret in `namespace` with tls.crt and tls.key. cert-manager creates it if `issuer`, a ClusterIssuer, is set; else it must exist. */
  readonly tls: { readonly secretName: string; readonly issuer?: string | undefined };
  /** Resources that must exist before any of its objects, such as its namespace. @default none */
  readonly after?: readonly pulumi.Resource[];
}

/**
 * Harbor from its own chart, at a pinned version, with a few essential values.
 *
 * @throws if `chart` is neither a URL nor an existing directory or archive
 */
export class Harbor extends pulumi.ComponentResource {
  constructor(name: string, args: HarborArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Harbor", name, {}, opts);
    const { namespace, tls, hostname, helm, kubernetesVersion, after = [] } = args;
    const chart = args.chart ?? harborChart.repository;
    const isRepository = /^https?:\/\//.test(chart);
    if (!isRepository && !existsSync(chart)) {
      throw new pulumi.ResourceError(
        `quorum:registry.chart is "${chart}", but that directory or archive does not exist; download it with \`helm pull ${harborChart.name} --repo ${harborChart.repository} --version ${harborChart.version}\``,
        this,
      );
    }
    if (tls.issuer !== undefined) {
      certificate(
        `${name}-certificate`,
        { namespace, dnsNames: [hostname], secretName: tls.secretName, issuer: tls.issuer },
        { parent: this, dependsOn: [...after] },
      );
    }
    new Chart(
      `${name}-chart`,
      {
        helm,
        namespace,
        kubernetesVersion,
        after,
        releaseName: harborChart.name,
        values: harborValues(args),
        ...(isRepository ? { chart: harborChart.name, repository: chart, version: harborChart.version } : { chart }),
      },
      { parent: this },
    );
    this.registerOutputs({});
  }
}
