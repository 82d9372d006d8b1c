import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { ImageConfig } from "../../src/oci/image-config.ts";
import { fullName, parseImage } from "../../src/plan/images/index.ts";
import type { FakeRegistry } from "../support/fake-registry.ts";

/** A test image, in OCI format. */
export interface TestImage extends ImageConfig {
  readonly passwd?: string;
  readonly history?: readonly string[];
}

/** Puts an image in a fake registry, regardless of its real registry. */
export async function putImage(
  registry: FakeRegistry,
  image: string,
  { passwd, history = [], ...config }: TestImage,
): Promise<void> {
  const { repository = "", tag = "latest" } = parseImage(image) ?? {};
  await registry.configuredImage(repository, tag, { config, history, ...(passwd !== undefined && { passwd }) });
}

/** Commonly self-hosted public images, by name and tag. */
export function publicImages(): Map<string, TestImage> {
  const [, ...rows] = readFileSync(join(import.meta.dirname, "public-images.tsv"), "utf8")
    .trimEnd()
    .split("\n")
    .filter((line) => !line.startsWith("#"))
    .map((line) => line.split("\t"));
  return new Map(
    rows.map(([image = "", tag = "", user = "", runsAs = "", ports = "", volumes = ""]) => {
      const name = user.split(":")[0] ?? "";
      const isNamed = !/^(\d+|root|)$/.test(name);
      const [id, group = id] = /^\d/.test(runsAs) ? runsAs.split(":") : ["1000"];
      const keysOf = (list: string) =>
        Object.fromEntries(list.split(" ").flatMap((one) => (/^(-|)$/.test(one) ? [] : [[one, {}]])));
      const config = { User: user === "root" ? "" : user, ExposedPorts: keysOf(ports), Volumes: keysOf(volumes) };
      return [`${image}:${tag}`, { ...config, ...(isNamed && { passwd: `${name}:x:${id}:${group}::/:/bin/sh\n` }) }];
    }),
  );
}

/** The public image that a test's reference stands for: all tags have the same configuration. */
export function likePublic(image: string, all: ReadonlyMap<string, TestImage>): TestImage | undefined {
  const name = (one: string) =>
    fullName({ ...(parseImage(one) ?? { registry: "", repository: one }), tag: "latest", digest: undefined });
  return all.get(image) ?? [...all].find(([one]) => name(one) === name(image))?.[1];
}
