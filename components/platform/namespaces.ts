import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { PlannedNamespace } from "../../src/plan/security/index.ts";

export interface NamespacesArgs {
  /** Plain: they decide which namespaces exist. A change of a name replaces the namespace with everything in it. */
  readonly namespaces: readonly PlannedNamespace[];
}

/** Namespaces of a stack, with their Pod Security levels. */
export class Namespaces extends pulumi.ComponentResource {
  private readonly namespaces: ReadonlyMap<string, k8s.core.v1.Namespace>;

  constructor(name: string, args: NamespacesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:Namespaces", name, {}, opts);
    this.namespaces = new Map(
      args.namespaces.map(({ place, name: namespace, labels, retain }) => [
        place,
        new k8s.core.v1.Namespace(
          `${name}-${place}`,
          { metadata: { name: namespace, labels } },
          // Protected too, so that a complete destroy fails, or skips it, before anything is deleted.
          { parent: this, protect: retain, retainOnDelete: retain },
        ),
      ]),
    );
    this.registerOutputs({});
  }

  /**
   * Name of a namespace, as an output that waits for it: everything inside depends on it.
   *
   * @throws if `namespaces` has none for this purpose
   */
  nameOf(namespaceRole: string): pulumi.Output<string> {
    const namespace = this.namespaces.get(namespaceRole);
    if (namespace === undefined)
      throw new pulumi.ResourceError(`no namespace is configured for "${namespaceRole}"`, this);
    return namespace.metadata.name;
  }
}
