import { userAnnotation, userMark, withoutComponent } from "../../program/user-components.ts";
import { valueAt } from "../../plan/util/index.ts";

/** A resource of a program or of Pulumi's state. */
export interface Resource {
  readonly urn: string;
  readonly type: string;
  readonly parent?: string | undefined;
  readonly provider?: string;
  readonly inputs?: Readonly<Record<string, unknown>>;
}

const controlPlane = "::quorum:control-plane:ControlPlane::control-plane";
const clusterProvider = "::pulumi:providers:kubernetes::cluster";

/** The resources that every stack has outside of any component. */
const stackAndProviders = /::pulumi:pulumi:Stack::|::pulumi:providers:(kubernetes::cluster$|[^:]+::default(_|$))/;

/** The URNs of the resources that the user's own code has declared beside `deploy()`. A program that does not call it has none. */
export function userResources(resources: readonly Resource[]): Set<string> {
  if (!resources.some(({ urn }) => urn.endsWith(controlPlane))) return new Set();
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const rootOf = (resource: Resource): Resource => {
    const parent = byUrn.get(resource.parent ?? "");
    return parent === undefined || parent.type === "pulumi:pulumi:Stack" ? resource : rootOf(parent);
  };
  const trees = [...Map.groupBy(resources, rootOf)].filter(([root, tree]) => isUserTree(root, tree));
  return new Set(trees.flatMap(([, tree]) => tree.map(({ urn }) => urn)));
}

function isUserTree({ urn, type, inputs }: Resource, tree: readonly Resource[]): boolean {
  if (!type.startsWith("quorum:") && !withoutComponent.some((pattern) => pattern.test(urn)))
    return !stackAndProviders.test(urn);
  if (type === "quorum:control-plane:ControlPlane") return !urn.endsWith(controlPlane);
  // A resource that is declared before deploy() has no mark, but it cannot have the stack's provider either.
  const objects = tree.filter((each) => each.type.startsWith("kubernetes:"));
  const hasOtherProvider =
    objects.length > 0 && !objects.some(({ provider }) => provider?.includes(`${clusterProvider}::`));
  const isAnnotated = valueAt(inputs, ["metadata", "annotations", userAnnotation]) !== undefined;
  return inputs?.[userMark] === true || isAnnotated || hasOtherProvider;
}
