import { join } from "node:path";
import { output, secret } from "@pulumi/pulumi";
import { describe, expect, it } from "vitest";
import { AppImage, type AppImageArgs } from "../../../components/image/app-image.ts";
import { AppImages } from "../../../components/image/app-images.ts";
import { contentTag } from "../../../components/image/context-hash.ts";
import { asImage, imageType, unknown } from "../../../src/engine/runtime/registration.ts";
import { record } from "../../support/recorder.ts";
import { packageRoot } from "../../../src/system/paths.ts";

const args = { repository: "localhost:5000/quorum/app", tag: "dev", context: "app" } satisfies AppImageArgs;
const digest = `sha256:${"b".repeat(64)}`;
const make = (more: Partial<AppImageArgs> = {}, preview = false) =>
  record(() => ({ reference: new AppImage("app", { ...args, ...more }).reference }), { preview });

describe("AppImage", () => {
  it("builds and pushes, but not in a preview", async () => {
    const { inputs, parent } = (await make({ args: { BASE: "node:24" }, network: "host", target: "run" })).get(
      "app-image",
    );
    expect(inputs).toEqual({
      imageName: "localhost:5000/quorum/app:dev",
      buildOnPreview: false,
      skipPush: false,
      build: {
        context: "app",
        dockerfile: "app/Dockerfile",
        platform: "linux/amd64",
        args: { BASE: "node:24" },
        network: "host",
        target: "run",
      },
    });
    expect(parent).toMatch(/quorum:image:AppImage::app$/);
  });

  it("is referenced by tag and digest", async () => {
    expect((await make()).outputs["reference"]).toBe(`localhost:5000/quorum/app:dev@sha256:${"a".repeat(64)}`);
  });

  it.each<[string, Partial<AppImageArgs>]>([
    ["is pushed", { credentials: { username: "ci", password: secret("password") } }],
    ["is loaded", { nodes: { load: undefined, ids: [] } }],
    ["has a digest", { digest }],
  ])("takes an output as the repository of an image that %s, and keeps a secret one secret", async (_, more) => {
    const plain = await make(more);
    expect(await make({ ...more, repository: output(args.repository) })).toEqual(plain);
    expect((await make({ ...more, repository: secret(args.repository) })).secretOutputs).toEqual(["reference"]);
  });

  it("takes an output as the repository of several images", async () => {
    const images = { repository: output("localhost:5000/shop"), tag: "dev", builds: { app: { context: "app" } } };
    const recording = await record(() => void new AppImages("images", images));
    expect(recording.get("app-image").inputs["imageName"]).toBe("localhost:5000/shop/app:dev");
  });

  it("is unknown in a preview, which builds nothing", async () => {
    const recording = await make({}, true);
    expect(recording.ofType("Image").map((image) => image.name)).toContain("app-image");
    expect([undefined, unknown]).toContain(recording.outputs["reference"]);
  });

  it.each([true, false])("is not built when its digest is given (preview %s)", async (preview) => {
    const recording = await make({ digest }, preview);
    expect(recording.ofType("docker:index/image:Image")).toEqual([]);
    expect(recording.outputs["reference"]).toBe(`localhost:5000/quorum/app:dev@${digest}`);
  });

  describe("for nodes that load images from the local Docker", () => {
    const context = join(packageRoot, "app");
    const kind = (image: string) => ["kind", "load", "docker-image", image, "--name", "shop"] as const;
    const nodes = { load: kind, ids: ["a"] };
    const given = { ANSWER: secret("42") };

    it("is built without a push, and loaded by the cluster tool under a content-based tag", async () => {
      const recording = await make({ context, args: given, nodes });
      const reference = String(recording.outputs["reference"]);
      expect(reference).toMatch(/^localhost:5000\/quorum\/app:ctx-[0-9a-f]{40}$/);
      expect(recording.secretOutputs).toEqual([]);
      expect(recording.get("app-image").inputs).toMatchObject({ imageName: reference, skipPush: true });
      expect(recording.get("app-load").inputs).toMatchObject({
        interpreter: ["kind", "load", "docker-image", reference, "--name"],
        create: "shop",
        triggers: [reference, "a"],
      });
      const engines = {
        context,
        dockerfile: join(context, "Dockerfile"),
        platform: "linux/amd64",
        args: { ANSWER: "42" },
      };
      expect(reference).toBe(`${args.repository}:${contentTag(engines, ["ANSWER"], args.repository)}`);
    });

    it("needs no load command if the nodes share Docker's images", async () => {
      const recording = await make({ context, nodes: { load: undefined, ids: [] } });
      expect(recording.outputs["reference"]).toMatch(/:ctx-/);
      expect(recording.ofType("Command")).toEqual([]);
    });
  });

  it("keeps the registry's password secret", async () => {
    const { inputs, secretPaths } = (
      await make({ credentials: { username: "robot", password: secret("hunter2") } })
    ).get("app-image");
    expect(inputs["registry"]).toEqual({ server: "localhost:5000", username: "robot", password: "hunter2" });
    expect(secretPaths).toContainEqual(["registry", "password"]);
  });
});

describe("AppImages", () => {
  const images = () =>
    new AppImages("images", {
      builds: {
        shop: { context: "shop", args: { EXTRA: "1" } },
        app: { context: "app", args: { BASE: `own:1@${digest}` } },
      },
      repository: "localhost:5000/quorum",
      tag: "dev",
      base: "node:24",
    });

  it("passes every build a base image, which the build can override", async () => {
    const recording = await record(() => ({ first: images().first }));
    const argsOf = (name: string) => (recording.get(name).inputs["build"] as { args: unknown }).args;
    expect([argsOf("shop-image"), argsOf("app-image")]).toEqual([
      { BASE: "node:24", BASE_NAME: "node:24", BASE_DIGEST: "", EXTRA: "1" },
      { BASE: `own:1@${digest}`, BASE_NAME: "own:1", BASE_DIGEST: digest },
    ]);
    expect(recording.outputs["first"]).toMatch(/^localhost:5000\/quorum\/app:dev@/);
  });

  it("throws for an image that is not built", async () => {
    await record(() => {
      expect(() => images().reference("none")).toThrow('there is no image "none"');
    });
  });
});

describe("a build that Pulumi's Docker provider cannot do", () => {
  it.each<Partial<AppImageArgs>>([
    { secrets: { npm: { environment: "NPM_TOKEN" } } },
    { cacheTo: ["type=inline"] },
    { platforms: ["linux/amd64", "linux/arm64"] },
    { immutableTags: true },
  ])("is a command with %j, which the direct engine takes as an image", async (more) => {
    const recording = await make({ ...more, args: { KEY: secret("hidden"), PLAIN: "1" } }, true);
    const resource = recording.get("app-image");
    expect(resource.type).toBe("command:local:Command");
    expect(resource.secretPaths).not.toEqual([]);
    expect(resource.inputs["triggers"]).toEqual([expect.stringMatching(/app:ctx-[0-9a-f]{40}$/)]);
    const image = asImage(resource);
    expect(image.type).toBe(imageType);
    expect(image.inputs).toMatchObject({
      imageName: "localhost:5000/quorum/app:dev",
      build: { context: "app", platform: more.platforms?.join(",") ?? "linux/amd64" },
      buildKit: more.secrets === undefined ? {} : more,
    });
    expect(image.secretPaths.filter(([key]) => key === "build")).toEqual([["build", "args", "KEY"]]);
  });
});
