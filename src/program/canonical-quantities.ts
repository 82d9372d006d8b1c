import * as pulumi from "@pulumi/pulumi";
import { canonicalQuantity } from "../plan/objects/index.ts";
import { isMapping, mapValues } from "../plan/util/index.ts";

const inPod = ["containers.*.resources.*.*", "initContainers.*.resources.*.*", "volumes.*.emptyDir.sizeLimit"];
const paths = ["spec.template.spec", "spec.jobTemplate.spec.template.spec"].flatMap((pod) =>
  inPod.map((path) => `${pod}.${path}`.split(".")),
);

function canonicalAt(value: unknown, path: readonly string[]): unknown {
  if (pulumi.Output.isInstance(value) || value instanceof Promise)
    return pulumi.output(value).apply((known) => canonicalAt(known, path));
  const [first, ...rest] = path;
  if (first === undefined) return canonicalQuantity(value);
  const visit = (item: unknown, key: string | number) =>
    first === "*" || first === key ? canonicalAt(item, rest) : item;
  return Array.isArray(value) ? value.map(visit) : isMapping(value) ? mapValues(value, visit) : value;
}

/**
 * Writes the quantities of pods as Kubernetes stores them. Pulumi's provider does so itself, but not while an image is unknown, so the run
 * would differ from the plan that its preview has saved.
 */
export const canonicalQuantities: pulumi.ResourceTransformation = ({ type, props, opts }) =>
  /^kubernetes:(apps|batch)\//.test(type)
    ? { props: paths.reduce<unknown>(canonicalAt, props) as pulumi.Inputs, opts }
    : undefined;
