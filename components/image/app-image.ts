import { resolve } from "node:path";
import * as command from "@pulumi/command";
import * as docker from "@pulumi/docker";
import * as pulumi from "@pulumi/pulumi";
import { builtReference } from "../../src/plan/images/index.ts";
import { withoutEmptyFields } from "../../src/plan/util/index.ts";
import { derive } from "../platform/derive.ts";
import { contentTag, imageVariable, resolveContexts } from "./context-hash.ts";

/** Nodes that load images from the local Docker, without a registry: those of kind, k3d, minikube and Docker Desktop. */
export interface LocalNodes {
  /** Command that loads an image into the nodes. @default they use Docker's own images */
  readonly load?: ((image: string) => readonly [string, ...string[]]) | undefined;
  /** An id of each node: a re-created node needs the image again. @default none */
  readonly ids?: readonly string[] | undefined;
}

/** The private registry in a stack's cluster, to which quorum pushes through the API server. */
export interface RegistryInCluster {
  /** Namespace of its pod. */
  readonly namespace: string;
  /** An id of its volume, as an output that waits until it runs. A new volume needs the images again. */
  readonly volumeId: pulumi.Output<string>;
}

/** Settings of a build that need BuildKit. Plain: they decide which resource builds the image. */
export interface BuildKitSettings {
  /** Secrets by id, each in a variable or a file of the machine that builds. */
  readonly secrets?:
    | Readonly<Record<string, { readonly environment?: string | undefined; readonly file?: string | undefined }>>
    | undefined;
  /** SSH agents and keys: `default`, or `ID=PATH`. */
  readonly ssh?: readonly string[] | undefined;
  /** Further contexts by name: directories and URLs. */
  readonly additionalContexts?: Readonly<Record<string, string>> | undefined;
  /** Instructions after those of the built stage. */
  readonly append?: readonly string[] | undefined;
  /** Caches from which layers are reused. */
  readonly cacheFrom?: readonly string[] | undefined;
  /** Caches to which layers are exported. */
  readonly cacheTo?: readonly string[] | undefined;
}

export interface AppImageArgs extends BuildKitSettings {
  /** Image's repository, registry included, such as localhost:5000/quorum/app. */
  readonly repository: pulumi.Input<string>;
  /** Tag that is updated by each build. Pods refer to the digest, so the tag is only for readability. */
  readonly tag: string;
  /** Directory of the build context. */
  readonly context: string;
  /** Dockerfile, relative to the working directory. @default Dockerfile in the context */
  readonly dockerfile?: string | undefined;
  /** Target stage of the Dockerfile. @default the last one */
  readonly target?: string | undefined;
  /** Network of RUN commands in the build. @default the builder's */
  readonly network?: "default" | "host" | "none" | undefined;
  /** Platform of the image, as os/architecture. @default linux/amd64 */
  readonly platform?: string | undefined;
  /** Several platforms, instead of `platform`. Plain. */
  readonly platforms?: readonly string[] | undefined;
  /** Whether the registry refuses to move a tag. Plain. @default false */
  readonly immutableTags?: boolean | undefined;
  /** Whether `quorum build-image` builds it instead of Pulumi's Docker provider, even if no other argument needs that. Plain. @default false */
  readonly usesCommand?: boolean | undefined;
  /** Any string. A new one builds the same files again, and with one, each build pulls its base images. Plain. @default none */
  readonly rebuildId?: string | undefined;
  /** Build arguments. */
  readonly args?: Readonly<Record<string, pulumi.Input<string>>> | undefined;
  /** `sha256:…` of an existing image, which disables the build. Plain: it decides whether there is a build. */
  readonly digest?: string | undefined;
  /** Nodes that get the image from the local Docker. Plain. @default the image is pushed to its registry */
  readonly nodes?: LocalNodes | undefined;
  /** The registry of `repository`, if it is in the cluster of the stack that `tag` names. Plain. @default Docker can reach it */
  readonly inCluster?: RegistryInCluster | undefined;
  /** Credentials for the push. @default anonymous */
  readonly credentials?: { readonly username: string; readonly password: pulumi.Output<string> } | undefined;
}

/** A first-party image: built, and pushed or loaded into the nodes; or only referenced, if its digest is set. Never built at preview. */
export class AppImage extends pulumi.ComponentResource {
  /**
   * name:tag@digest, unknown at preview unless the digest is set; for an image that is not pushed, its name and a tag
   * with a hash of its content.
   */
  readonly reference: pulumi.Output<string>;

  constructor(name: string, args: AppImageArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:image:AppImage", name, {}, opts);
    const reference = this.provide(name, args);
    // Pods must wait for the registry, also with an image that is not built.
    this.reference =
      args.inCluster === undefined
        ? reference
        : pulumi.all([reference, args.inCluster.volumeId]).apply(([text]) => text);
    this.registerOutputs({ reference: this.reference });
  }

  private provide(name: string, args: AppImageArgs): pulumi.Output<string> {
    const imageName = derive(args.repository, (repository: string) => `${repository}:${args.tag}`);
    if (args.digest !== undefined) return pulumi.interpolate`${imageName}@${args.digest}`;
    if (args.nodes !== undefined) return this.load(name, args, args.nodes);
    const { repoDigest } = this.build(name, imageName, args);
    return pulumi.all([imageName, repoDigest]).apply((known) => builtReference(...known));
  }

  /** The tag is a hash of the content, as there is no registry to return a digest. */
  private load(name: string, args: AppImageArgs, { load, ids = [] }: LocalNodes): pulumi.Output<string> {
    const reference = contentReference(args);
    const image = this.build(name, reference, args, true);
    // The reference is only resolved once the image exists.
    if (load === undefined) return pulumi.all([reference, image.repoDigest]).apply(([text]) => text);
    const words = reference.apply((text) => [...load(text)]);
    const loaded = new command.local.Command(
      `${name}-load`,
      {
        // Arguments instead of a shell command, as shells differ between operating systems.
        interpreter: words.apply((all) => all.slice(0, -1)),
        create: words.apply((all) => all.at(-1) ?? ""),
        triggers: [reference, ...ids],
      },
      { parent: this, dependsOn: [image.resource] },
    );
    return pulumi.all([reference, loaded.id]).apply(([text]) => text);
  }

  private build(name: string, imageName: pulumi.Input<string>, args: AppImageArgs, skipPush = false): Built {
    const { secrets, ssh, additionalContexts, append, cacheFrom, cacheTo, credentials, inCluster } = args;
    const buildKit = withoutEmptyFields({ secrets, ssh, additionalContexts, append, cacheFrom, cacheTo });
    const inputs = {
      imageName,
      buildOnPreview: false,
      build: {
        context: args.context,
        dockerfile: dockerfileOf(args),
        platform: platformOf(args),
        args: { ...args.args },
        ...(args.target !== undefined && { target: args.target }),
        ...(args.network !== undefined && { network: args.network }),
      },
      ...(credentials !== undefined && {
        registry: {
          server: derive(args.repository, (repository: string) => repository.split("/")[0] ?? ""),
          username: credentials.username,
          password: pulumi.secret(credentials.password),
        },
      }),
      ...(args.rebuildId !== undefined && { rebuildId: args.rebuildId }),
      ...(skipPush && { skipPush }),
      ...(inCluster && { registryNamespace: inCluster.namespace }),
    };
    const isPlainBuild = Object.keys(buildKit).length === 0 && !platformOf(args).includes(",");
    const needsCommand = args.immutableTags === true || inCluster !== undefined || args.rebuildId !== undefined;
    if (isPlainBuild && !needsCommand && args.usesCommand !== true) {
      // The provider deletes nothing, but would need a daemon to do so.
      const image = new docker.Image(`${name}-image`, inputs, { parent: this, retainOnDelete: true });
      return { resource: image, repoDigest: image.repoDigest };
    }
    // Pulumi's Docker provider has none of these settings, and moves a tag with each build.
    const built = new command.local.Command(
      `${name}-image`,
      {
        create: "npx --no quorum build-image",
        environment: {
          [imageVariable]: pulumi.jsonStringify({ ...inputs, buildKit, secretArgs: secretArgsOf(args) }),
        },
        triggers: [contentReference(args), ...(inCluster === undefined ? [] : [inCluster.volumeId])],
        addPreviousOutputInEnv: false,
      },
      { parent: this },
    );
    return { resource: built, repoDigest: pulumi.unsecret(built.stdout) };
  }
}

interface Built {
  readonly resource: pulumi.Resource;
  readonly repoDigest: pulumi.Output<string>;
}

const dockerfileOf = ({ dockerfile, context }: AppImageArgs) => dockerfile ?? `${context}/Dockerfile`;
const platformOf = ({ platform = "linux/amd64", platforms }: AppImageArgs) => platforms?.join(",") ?? platform;

async function secretArgsOf({ args = {} }: AppImageArgs): Promise<string[]> {
  const names = Object.entries(args).map(async ([name, value]) =>
    (await pulumi.isSecret(pulumi.output(value))) ? [name] : [],
  );
  return (await Promise.all(names)).flat();
}

/** The reference depends only on the content, so that pods do not restart when another machine builds the image. */
function contentReference(args: AppImageArgs): pulumi.Output<string> {
  const { context, target, args: given = {} } = args;
  const known = pulumi.all([pulumi.output(given), secretArgsOf(args), args.repository]);
  const tag = known.apply(([values, secretArgs, repository]) => {
    const inputs = {
      context: resolve(context),
      dockerfile: resolve(dockerfileOf(args)),
      platform: platformOf(args),
      target,
      additionalContexts: resolveContexts(".", args.additionalContexts),
      append: args.append,
      rebuildId: args.rebuildId,
    };
    return contentTag({ ...inputs, args: values }, secretArgs, repository);
  });
  return pulumi.interpolate`${args.repository}:${pulumi.unsecret(tag)}`;
}
