import type { DesiredObject, KubeObject } from "../../src/engine/runtime/objects.ts";
import { identityOf, keyOf } from "../../src/engine/runtime/objects.ts";
import type { Registration } from "../../src/engine/runtime/registration.ts";

/** A minimal Kubernetes object. */
export function object(
  kind: string,
  name: string,
  more: Record<string, unknown> & { namespace?: string } = {},
): KubeObject {
  const { namespace, apiVersion = "v1", metadata, ...rest } = more;
  return {
    apiVersion: String(apiVersion),
    kind,
    metadata: { name, ...(namespace === undefined ? {} : { namespace }), ...(metadata as object | undefined) },
    ...rest,
  };
}

/** A desired object of a program, named after the object. */
export function desired(expected: KubeObject, more: Partial<DesiredObject> = {}): DesiredObject {
  return {
    urn: `urn:${expected.kind}:${expected.metadata.name}`,
    object: expected,
    key: keyOf(identityOf(expected)),
    dependencies: [],
    protect: false,
    retain: false,
    ignoreChanges: [],
    secretPaths: [],
    ...more,
  };
}

/** A minimal registered resource. */
export function registration(more: Partial<Registration>): Registration {
  return {
    urn: `urn:pulumi:dev::quorum::${more.type ?? "test:index:Thing"}::${more.name ?? "thing"}`,
    type: "test:index:Thing",
    name: "thing",
    parent: undefined,
    custom: true,
    inputs: {},
    secretPaths: [],
    dependencies: [],
    provider: "",
    protect: false,
    retainOnDelete: false,
    ignoreChanges: [],
    aliases: [],
    additionalSecretOutputs: [],
    version: "",
    ...more,
  };
}

/** A registered Kubernetes object, labelled as the stack transformation does. */
export function kubernetes(expected: KubeObject, more: Partial<Registration> = {}): Registration {
  const { labels, ...metadata } = expected.metadata;
  return registration({
    type: `kubernetes:${expected.apiVersion}:${expected.kind}`,
    name: expected.metadata.name,
    inputs: { ...expected, metadata: { ...metadata, labels: { ...labels, "quorum.dev/stack": "dev" } } },
    ...more,
  });
}
