import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { trustedReferences } from "../../src/plan/images/index.ts";
import { clusterWideName } from "../../src/plan/security/index.ts";

export interface ImageSignaturesArgs {
  /** The stack's name, which is part of the names of the cluster-wide policies. */
  readonly stack: string;
  /** Public key in PEM form. */
  readonly publicKey: pulumi.Input<string>;
  /** Registry and path of the first-party images, such as registry.example.com/quorum. */
  readonly repository: string;
  /** Registries whose images are admitted without your signature: their publishers sign with their own keys. @default none */
  readonly trusted?: readonly string[] | undefined;
}

/**
 * Patterns for image names. The policy controller matches the whole name, including the tag or the digest, and uses
 * another hostname for Docker Hub than users do.
 */
const globs = (prefixes: readonly string[]) =>
  prefixes.map((prefix) => ({ glob: `${prefix.replace(/^docker\.io\//, "index.docker.io/")}**` }));

/**
 * Admits first-party images only if they are signed. sigstore's policy-controller, which must be installed in the cluster, checks
 * them in namespaces with the label policy.sigstore.dev/include; an image that several policies match must pass all of them.
 *
 * @see https://docs.sigstore.dev/policy-controller/overview/
 */
export class ImageSignatures extends pulumi.ComponentResource {
  constructor(name: string, args: ImageSignaturesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:platform:ImageSignatures", name, {}, opts);
    const policy = (role: string, spec: object) =>
      new k8s.apiextensions.CustomResource(
        `${name}-${role}`,
        {
          apiVersion: "policy.sigstore.dev/v1beta1",
          kind: "ClusterImagePolicy",
          metadata: { name: clusterWideName(args.stack, `${role}-images`) },
          spec,
        },
        { parent: this },
      );
    policy("signed", {
      images: globs([`${args.repository}/`]),
      authorities: [{ name: "quorum", key: { hashAlgorithm: "sha256", data: args.publicKey } }],
    });
    // An image that no policy matches would be rejected: third-party images pass here, first-party images still need the policy above.
    if (args.trusted !== undefined)
      policy("other", {
        images: globs(trustedReferences(args.trusted).prefixes),
        authorities: [{ name: "trusted-registry", static: { action: "pass" } }],
      });
    this.registerOutputs({});
  }
}
