import { expect, test } from "vitest";
import { withCluster } from "../../src/import/stack/cluster-choice.ts";
import { imported } from "./imported.ts";

test("every key of build is carried over or reported", () => {
  const text = `
services:
  web:
    platform: linux/arm64
    ports: ["80:3000"]
    build:
      context: .
      network: host
      secrets: [npm, { source: rc, target: npmrc }, elsewhere]
      ssh: [default, deploy=~/.ssh/deploy]
      additional_contexts: { shared: ./shared, base: "docker-image://alpine:3", other: "service:db" }
      cache_from: ["type=registry,ref=example.org/web:cache"]
      cache_to: ["type=inline"]
      shm_size: 1g
secrets:
  npm: { environment: NPM_TOKEN }
  rc: { file: ./secrets/npmrc }
  elsewhere: { external: true }
`;
  const { sections, said } = imported({ "shop/compose.yaml": text }, { from: "shop", platforms: ["linux/amd64"] });
  expect(sections["images"]).toEqual({
    builds: {
      web: {
        context: "shop",
        network: "host",
        platform: "linux/arm64",
        secrets: { npm: { environment: "NPM_TOKEN" }, npmrc: { file: "shop/secrets/npmrc" } },
        ssh: ["default", "deploy=~/.ssh/deploy"],
        additionalContexts: { shared: "shop/shared", base: "docker-image://alpine:3" },
        cacheFrom: ["type=registry,ref=example.org/web:cache"],
        cacheTo: ["type=inline"],
      },
    },
  });
  for (const part of ["build.shm_size is skipped", "other is skipped", "elsewhere has neither", "nodes of linux/amd64"])
    expect(said).toContain(part);
});

test.each([
  ["graviton", { context: "app", platform: "linux/arm64" }],
  ["kind-kind", { context: "app" }],
])("on the ARM nodes of %s, a build is %j", (context, build) => {
  const cluster = { context, registry: "registry.example.com", platforms: ["linux/arm64"] };
  const { images } = withCluster({ images: { builds: { app: { context: "app" } } } }, cluster);
  expect(images).toEqual({ registry: "registry.example.com", builds: { app: build } });
});
