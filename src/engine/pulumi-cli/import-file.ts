import { runtime } from "@pulumi/pulumi";
import { mapValues } from "../../plan/util/index.ts";
import { keepLive } from "../runtime/field-path.ts";
import { type Registration, unknownPaths } from "../runtime/registration.ts";
import { parseState } from "./pulumi-state.ts";

interface ImportSpec {
  readonly type: string;
  /** Unique in the file; children refer to their parent by it. */
  readonly name: string;
  readonly logicalName: string;
  readonly id?: string;
  readonly parent?: string;
  readonly provider?: string;
  readonly version?: string;
  readonly component?: true;
}

/** The input of `pulumi import --file`. */
export interface ImportFile {
  readonly nameTable: Readonly<Record<string, string>>;
  readonly resources: readonly ImportSpec[];
  /** Lets the import create providers that are not in the state yet. */
  readonly providerInputs: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
}

/** An object that the cluster has, with its Pulumi id. */
export interface ImportedObject {
  readonly urn: string;
  readonly id: string;
}

/**
 * The import file with which the Pulumi CLI adopts objects that the direct engine created: the objects, their parent
 * components and their provider.
 *
 * @see https://www.pulumi.com/docs/iac/guides/migration/import/#bulk-import-operations
 */
export function createImportFile(resources: readonly Registration[], objects: readonly ImportedObject[]): ImportFile {
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const components = new Map<string, ImportSpec>();
  const providers = new Map<string, string>();
  const specs = objects.flatMap(({ urn, id }): ImportSpec[] => {
    const resource = byUrn.get(urn);
    if (resource === undefined) return [];
    addAncestors(resource, byUrn, components);
    const providerUrn = resource.provider.slice(0, resource.provider.lastIndexOf("::"));
    if (providerUrn !== "" && !providers.has(providerUrn)) providers.set(providerUrn, `provider-${providers.size}`);
    const provider = providers.get(providerUrn);
    return [
      {
        ...specOf(resource, byUrn),
        id,
        ...(provider === undefined ? {} : { provider }),
        ...(resource.version === "" ? {} : { version: resource.version }),
      },
    ];
  });
  return {
    nameTable: Object.fromEntries([...providers].map(([urn, name]) => [name, urn])),
    resources: [...components.values(), ...specs],
    providerInputs: Object.fromEntries([...providers].map(([urn, name]) => [name, serializedInputs(byUrn.get(urn))])),
  };
}

function specOf(resource: Registration, byUrn: ReadonlyMap<string, Registration>): ImportSpec {
  const parent = resource.parent === undefined ? undefined : byUrn.get(resource.parent);
  const hasParent = parent !== undefined && parent.type !== "pulumi:pulumi:Stack";
  return {
    type: resource.type,
    name: resource.urn,
    logicalName: resource.name,
    ...(hasParent ? { parent: parent.urn } : {}),
  };
}

/** Parents come before their children. */
function addAncestors(
  resource: Registration,
  byUrn: ReadonlyMap<string, Registration>,
  components: Map<string, ImportSpec>,
): void {
  const parent = resource.parent === undefined ? undefined : byUrn.get(resource.parent);
  if (parent === undefined || parent.custom || parent.type === "pulumi:pulumi:Stack" || components.has(parent.urn))
    return;
  addAncestors(parent, byUrn, components);
  components.set(parent.urn, { ...specOf(parent, byUrn), component: true });
}

/** Secrets are wrapped in the state's own envelope, so that they are never stored in plain text. */
function serializedInputs(provider: Registration | undefined): Record<string, unknown> {
  if (provider === undefined) return {};
  const secret = new Set(provider.secretPaths.map(([key]) => key));
  const inputs = provider.version === "" ? provider.inputs : { ...provider.inputs, version: provider.version };
  return mapValues(inputs, (value, key) =>
    secret.has(key) ? { [runtime.specialSigKey]: runtime.specialSecretSig, plaintext: JSON.stringify(value) } : value,
  );
}

/**
 * Gives each imported object in a state the program's own inputs. An import records the cluster's response, including defaults; some of
 * those differ from the program in immutable fields, so the objects would be replaced.
 * Secrets and unknown values keep what the import recorded.
 *
 * @param exported output of `pulumi stack export`
 */
export function withProgramInputs(exported: string, resources: readonly Registration[]): object {
  const state = parseState(exported);
  const byUrn = new Map(resources.map((resource) => [resource.urn, resource]));
  const adapted = state.resources.map((resource) => {
    const registered = byUrn.get(resource.urn);
    if (registered === undefined || resource.outputs?.["__inputs"] === undefined) return resource;
    const inputs = inputsOf(registered, resource.inputs ?? {});
    return { ...resource, inputs, outputs: { ...resource.outputs, __inputs: inputs } };
  });
  return state.withResources(adapted);
}

function inputsOf({ inputs, secretPaths }: Registration, noted: Readonly<Record<string, unknown>>): object {
  const hidden = [...secretPaths, ...unknownPaths(inputs)];
  const known = hidden.reduce<unknown>((desired, path) => keepLive(desired, noted, path), inputs) as object;
  // The provider treats a Secret's `stringData` as `data`.
  return "stringData" in inputs && "data" in noted ? { ...known, data: noted["data"] } : known;
}
