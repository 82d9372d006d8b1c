import { z } from "zod";
import {
  asMapping,
  text,
  label,
  choice,
  flag,
  mapping,
  named,
  registryHost,
  strings,
  list,
  localName,
} from "./shapes.ts";
import { secretText } from "./remote-stores.ts";

const credentials = mapping({
  username: text("the registry's user name", "robot").describe("User name at the registry."),
  password: secretText.describe("Password or token."),
});

const platform = text("os/architecture", "linux/amd64", /^[a-z0-9]+\/[a-z0-9]+(\/[a-z0-9]+)?$/);
const id = text("a name of letters, digits, _, . and -", "npm", /^\w[\w.-]*$/);
const caches = list(
  text("an image, or the attributes of a cache", "type=registry,ref=example.com/app:cache", /^\S+$/, 1024),
  "caches",
).optional();

const buildSecret = mapping({
  environment: text("a variable's name", "NPM_TOKEN", /^[A-Za-z_]\w*$/)
    .optional()
    .describe("Variable of the shell that has the value."),
  file: text("a file", "~/.npmrc", localName).optional().describe("File that has the value."),
}).refine(({ environment, file }) => (environment === undefined) !== (file === undefined), {
  error: "a mapping with either environment or file; set one of them",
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
  platform: platform
    .optional()
    .describe("Platform of the image. Default: that of the nodes, by the cluster record; without one linux/amd64."),
  platforms: list(platform, "platforms")
    .optional()
    .describe("Several platforms, instead of `platform`. Default from edition 3 on: all that the nodes have."),
  args: strings("build arguments")
    .default({})
    .describe("Build arguments. They are visible in the image history, including encrypted ones."),
  secrets: named(id, buildSecret, "build secrets, by id")
    .optional()
    .describe("Secrets for `RUN --mount=type=secret,id=NAME`, which are read when the image is built."),
  ssh: list(text("default, or ID=PATH of a key or socket", "default", /^[\w.-]+(=[^\n]+)?$/), "agents and keys")
    .optional()
    .describe("SSH agents or keys for `RUN --mount=type=ssh`."),
  additionalContexts: named(
    text("a context's name", "shared", /^\w[\w.:/@-]*$/),
    text("a directory, or a URL such as docker-image://alpine:3", "../shared", localName),
    "contexts, by name",
  )
    .optional()
    .describe("Further contexts for `COPY --from=NAME`: directories relative to Pulumi.yaml, or URLs."),
  append: list(text("one line of a Dockerfile", "COPY . /app", /^[A-Z]+ [^\n]+$/, 1024), "instructions")
    .optional()
    .describe("Instructions after those of the built stage, such as a `COPY` of code that Compose only mounts."),
  cacheFrom: caches.describe("Caches from which layers are reused, as for `docker build --cache-from`."),
  cacheTo: caches.describe("Caches to which layers are exported, as for `docker build --cache-to`."),
  credentials: credentials.optional().describe("Credentials of the registry that the image is pushed to."),
});

export const imagesSchema = mapping({
  registry: registryHost("localhost:5000")
    .default("")
    .describe(
      "Registry to which the stack pushes its images, and from which nodes pull them. Default: on own hosts, a private registry in the cluster. A stack that builds no images needs none.",
    ),
  immutableTags: flag()
    .optional()
    .describe("Whether the registry refuses to move a tag. Only the Pulumi CLI needs to know. Default: false."),
  dockerProvider: flag()
    .optional()
    .describe(
      "Whether the Pulumi CLI builds with its Docker provider where that works. With `false`, every machine builds with Docker's own CLI. Default: true.",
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
