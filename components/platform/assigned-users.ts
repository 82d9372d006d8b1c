import type * as pulumi from "@pulumi/pulumi";
import { isMapping } from "../../src/plan/util/index.ts";
import { change } from "./managed-labels.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Pod fields for users and groups, which OpenShift assigns from the range of each namespace. */
const chosen = ["runAsUser", "runAsGroup", "fsGroup", "supplementalGroups"];

/**
 * Lets the cluster assign the users and groups of all pods. OpenShift rejects pods with IDs outside their namespace's range.
 *
 * @see https://docs.openshift.com/container-platform/latest/authentication/managing-security-context-constraints.html
 */
export function assignUsers(): pulumi.ResourceTransformation {
  return ({ type, props, opts }) => {
    if (!/^kubernetes:(apps|batch|core)\//.test(type)) return undefined;
    const { spec } = props as { readonly spec?: pulumi.Input<Fields> };
    return spec === undefined ? undefined : { props: { ...props, spec: change(spec, withoutUsers) }, opts };
  };
}

/** Removes users and groups from a pod spec, or from a spec with a nested pod template. */
function withoutUsers(spec: Fields): Fields {
  const below = ["template", "jobTemplate", "spec"].filter((field) => isMapping(spec[field]));
  const pods = ["containers", "initContainers"].filter((field) => Array.isArray(spec[field]));
  return {
    ...withoutChosen(spec),
    ...Object.fromEntries(below.map((field) => [field, withoutUsers(spec[field] as Fields)])),
    ...Object.fromEntries(pods.map((field) => [field, (spec[field] as Fields[]).map(withoutChosen)])),
  };
}

function withoutChosen(owner: Fields): Fields {
  const { securityContext } = owner;
  if (!isMapping(securityContext)) return owner;
  const kept = Object.entries(securityContext).filter(([field]) => !chosen.includes(field));
  return { ...owner, securityContext: Object.fromEntries(kept) };
}
