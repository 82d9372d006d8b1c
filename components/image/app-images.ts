import * as pulumi from "@pulumi/pulumi";
import { mapValues } from "../../src/plan/util/index.ts";
import { derive } from "../platform/derive.ts";
import { AppImage, type AppImageArgs, type LocalNodes } from "./app-image.ts";

export interface AppImagesArgs {
  /** Images by name. Plain: it decides which images exist. */
  readonly builds: Readonly<Record<string, Omit<AppImageArgs, "repository" | "tag" | "nodes">>>;
  /** Registry and path of all images, such as localhost:5000/quorum. */
  readonly repository: pulumi.Input<string>;
  /** Tag of all of them. */
  readonly tag: string;
  /** Base image of all builds, passed as build argument BASE; its name and digest are passed as BASE_NAME and BASE_DIGEST, for labels. @default each Dockerfile's own */
  readonly base?: string | undefined;
  /** Nodes that get all images from the local Docker. Plain. @default images are pushed to their registry */
  readonly nodes?: LocalNodes | undefined;
}

/** All first-party images that a stack runs. */
export class AppImages extends pulumi.ComponentResource {
  private readonly images: Readonly<Record<string, AppImage>>;

  constructor(name: string, args: AppImagesArgs, opts?: pulumi.ComponentResourceOptions) {
    super("quorum:image:AppImages", name, {}, opts);
    const { base, builds, repository, tag, nodes } = args;
    this.images = mapValues(
      builds,
      (build, image) =>
        new AppImage(
          image,
          {
            ...build,
            repository: derive(repository, (known: string) => `${known}/${image}`),
            tag,
            nodes,
            args: { ...(base !== undefined && baseArgs(build.args?.["BASE"] ?? base)), ...build.args },
          },
          { parent: this },
        ),
    );
    this.registerOutputs({});
  }

  /**
   * name:tag@digest of an image.
   *
   * @throws if `builds` has no such image
   */
  reference(image: string): pulumi.Output<string> {
    const built = this.images[image];
    if (built === undefined) throw new pulumi.ResourceError(`there is no image "${image}"`, this);
    return built.reference;
  }

  /** Reference of the first image by name; undefined without images. */
  get first(): pulumi.Output<string> | undefined {
    const [name] = Object.keys(this.images).sort();
    return name === undefined ? undefined : this.reference(name);
  }
}

/**
 * Name and digest become labels, which any client that pulls the image can read: they are not secret, even if other
 * arguments are encrypted.
 */
export function baseArgs(base: pulumi.Input<string>): Record<string, pulumi.Input<string>> {
  const part = (index: number) =>
    pulumi.unsecret(pulumi.output(base)).apply((reference) => reference.split("@")[index] ?? "");
  return { BASE: base, BASE_NAME: part(0), BASE_DIGEST: part(1) };
}
