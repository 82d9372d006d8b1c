import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import type { ControlPlane } from "../../../components/control-plane/control-plane.ts";

/**
 * The provider of every object of a stack. Its inputs are in the shared state, so they have only what the stack file says.
 *
 * An existing cluster gets no `clusterIdentifier`. A new one would replace every object, and the old provider, which reads the same
 * kubeconfig, would delete them from the new cluster.
 *
 * @param dependsOn the user's resources, which Pulumi then deletes after all objects
 * @param content of a kubeconfig that the program has given. The state has it, so that `destroy` works without its file
 * @param adopts whether it takes over an object that exists, where it would fail to create it
 */
export function createProvider(
  cluster: ControlPlane,
  dependsOn: readonly pulumi.Input<pulumi.Resource>[] = [],
  content?: string,
  adopts = false,
): k8s.Provider {
  // The SDK defaults `kubeconfig` to this machine's KUBECONFIG. Without the input, the provider reads that variable in each run.
  const withoutDefault: pulumi.ResourceTransformation = ({ props, opts }) => ({
    props: { ...props, kubeconfig: content === undefined ? cluster.access.kubeconfig : pulumi.secret(content) },
    opts,
  });
  return new k8s.Provider(
    "cluster",
    {
      ...cluster.access,
      enableConfigMapMutable: true,
      enableSecretMutable: true,
      enableServerSideApply: true,
      // The program's values take precedence over those of other field managers.
      enablePatchForce: true,
      ...(adopts && { upsertExistingObjects: true }),
    },
    { dependsOn: [cluster, ...dependsOn], transformations: [withoutDefault] },
  );
}
