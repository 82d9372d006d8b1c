import { z } from "zod";
import { asMapping, text, label, choice, mapping, named, registryHost, strings, list, localName } from "./shapes.ts";
import { secretText } from "./remote-stores.ts";

const credentials = mapping({
  username: text("the registry's user name", "robot").describe("User name at the registry."),
  password: secretText.describe("Password or token."),
});

const build = mapping({
  context: text("a directory", "app", localName).describe("Build context: a directory relative to Pulumi.yaml."),
  dockerfile: text("a file", "app/Dockerfile", localName)
    .optional()
    .describe("Path of the Dockerfile. Default: Dockerfile in the context."),
  target: text("a stage's name", "runtime")
    .optional()
    .describe("Target stage of the Dockerfile. Default: the last one."),
  network: choice(["default", "host", "none"]).optional().describe("Network of RUN instructions."),
  digest: text("sha256: and 64 hex digits", `sha256:${"0".repeat(8)}…`, /^sha256:[0-9a-f]{64}$/)
    .optional()
    .describe("Digest of an existing image, which is used instead of a build."),
  platform: text("os/architecture", "linux/amd64", /^[a-z0-9]+\/[a-z0-9]+(\/[a-z0-9]+)?$/)
    .default("linux/amd64")
    .describe("Platform of the image."),
  args: strings("build arguments")
    .default({})
    .describe("Build arguments. They are visible in the image history, including encrypted ones."),
  credentials: credentials.optional().describe("Credentials of the registry that the image is pushed to."),
});

export const imagesSchema = mapping({
  registry: registryHost("localhost:5000").describe(
    "Registry to which the stack pushes its images, and from which nodes pull them.",
  ),
  mirror: registryHost("localhost:5000")
    .optional()
    .describe("Registry that replaces the host of all third-party image references."),
  archives: list(text("a file or a directory", "images/postgres.tar", localName), "files and directories")
    .default([])
    .describe(
      "Image archives of docker save, podman or skopeo, or directories of archives, relative to Pulumi.yaml. `up` pushes images from them that are missing in the registry or the mirror.",
    ),
  unavailable: list(text("a name of data/images.yaml", "metrics-server"), "image names")
    .default([])
    .describe(
      "Third-party images that are unavailable in this environment, by their names in data/images.yaml. Their components are skipped.",
    ),
  builds: named(label("an image name", "app"), build, "images to build, by name")
    .default({})
    .describe("Images that the stack builds, by name."),
  trusted: list(registryHost("registry.example.com"), "registries")
    .optional()
    .describe(
      "Registries, optionally with a path, from which services and jobs can use images. Components of the stack are always allowed. Default: registry, mirror or the repositories of data/images.yaml, and the registries of the services' and jobs' images.",
    ),
  digests: choice(["required", "allowed"])
    .optional()
    .describe(
      "Whether images of pods in the apps namespace must have a digest. Default: required, but allowed on local hosts.",
    ),
  pull: z
    .record(
      text("a registry host", "registry.example.com", /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?(:\d{1,5})?$/),
      credentials,
      {
        error: `a mapping of credentials by registry host; ${asMapping}`,
      },
    )
    .default({})
    .describe("Pull credentials of the nodes, by registry host."),
});
