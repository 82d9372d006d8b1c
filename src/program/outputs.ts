import * as pulumi from "@pulumi/pulumi";
import { hostPortUrls } from "../plan/ingress/index.ts";
import { type AccessPoint, accessPoints } from "../plan/urls/index.ts";
import { runnerOf } from "../config/runner.ts";
import { type BalancedService, balancerAddress } from "./cluster/balancer-address.ts";
import { readPath, type StackCluster, withCluster } from "./cluster/cluster-reads.ts";
import type { StackContext } from "./context.ts";
import type { OutputMap, StackOutputs } from "./deploy-types.ts";
import { isPulumiEngine } from "./supervisor.ts";

/** The Services that the program creates. */
export class CreatedServices {
  readonly #all: { readonly name: unknown; readonly resource: pulumi.Resource }[] = [];

  readonly collect: pulumi.ResourceTransformation = ({ type, resource, props }) => {
    const { metadata } = props as { readonly metadata?: { readonly name?: unknown } };
    if (type === "kubernetes:core/v1:Service") this.#all.push({ name: metadata?.name, resource });
    return undefined;
  };

  /** An output that waits for the Services with this name. */
  named(name: string): pulumi.Output<unknown> {
    return pulumi.all(
      this.#all.filter((item) => item.name === name).map(({ resource }) => (resource as pulumi.CustomResource).id),
    );
  }
}

/** Not in the SDK's published types: represents a value that is only known during `up`. */
const { unknown } = pulumi as unknown as { readonly unknown: undefined };

export function stackOutputs(context: StackContext, services: CreatedServices): StackOutputs {
  const { config, controlPlane } = context;
  const images = context.images.builds;
  const image = images[Object.keys(images).sort()[0] ?? ""] ?? null;
  return { ...endpointOutputs(context, services), images, image, controlPlane, skipped: config.skipped };
}

function endpointOutputs(context: StackContext, services: CreatedServices): Pick<StackOutputs, "urls" | "portForward"> {
  const urls: OutputMap = {};
  const portForward: OutputMap = {};
  for (const accessPoint of accessPoints(context.config, context.stack)) {
    const { name, url, balanced } = accessPoint;
    if (url !== undefined) urls[name] = url;
    else if (balanced === undefined) portForward[name] = accessPoint.portForward;
    else {
      const found = balancedUrl(context, { ...accessPoint, balanced }, services.named(balanced.service));
      urls[name] = found;
      portForward[name] = found.apply((known) => (known === undefined ? accessPoint.portForward : undefined));
    }
  }
  return { urls: { ...hostPortUrls(context.config), ...urls }, portForward };
}

function balancedUrl(
  { config, access }: StackContext,
  {
    name,
    balanced: { namespace, service, urlAt },
    portForward = "",
  }: AccessPoint & { balanced: NonNullable<AccessPoint["balanced"]> },
  created: pulumi.Output<unknown>,
): pulumi.Output<string | undefined> {
  if (config.offline) return pulumi.output(isPulumiEngine() ? unknown : undefined);
  const path = `/api/v1/namespaces/${namespace}/services/${service}`;
  return pulumi.all([access.kubeconfig, access.context, created]).apply(async ([kubeconfig, context]) => {
    const cluster: StackCluster = { kubeconfig, context };
    const read = async () => withCluster(cluster, (kubectl) => readPath<BalancedService>(kubectl, path));
    const preview = pulumi.runtime.isDryRun();
    // With the direct engine, a Service has an ID before it exists.
    const service = await read().catch(() => null);
    if (preview && !service) return unknown;
    // The supervisor names a Service that was deleted by hand.
    if (service === undefined && runnerOf(pulumi.runtime.allConfig()) === undefined) return undefined;
    const address = await balancerAddress(read, preview ? 0 : undefined).catch(() => undefined);
    if (address !== undefined) return urlAt(address);
    // quorum's own commands report this themselves when they finish.
    if (!preview && runnerOf(pulumi.runtime.allConfig()) === undefined)
      void pulumi.log.warn(
        `${name} has no load balancer address; until then: ${portForward}. Then the next \`up\` adds its URL to the outputs`,
      );
    return undefined;
  });
}
