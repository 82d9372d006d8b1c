import { expect, test } from "vitest";
import { injectedImages, type InjectorValues } from "../../../src/plan/mesh/injected-images.ts";

const global = { hub: "docker.io/istio", tag: "1.24.1" };
const typed = (imageType: string) => ({ defaultConfig: { image: { imageType } } });

test.each<[string, NonNullable<InjectorValues["global"]>, ReturnType<typeof typed> | undefined, string[]]>([
  ["its registry and version", global, undefined, ["docker.io/istio/proxyv2:1.24.1"]],
  ["a version that YAML parsed as a number", { ...global, tag: 1.3 }, undefined, ["docker.io/istio/proxyv2:1.3"]],
  ["its variant", { ...global, variant: "distroless" }, undefined, ["docker.io/istio/proxyv2:1.24.1-distroless"]],
  [
    "the mesh's variant instead of the tag's",
    { ...global, tag: "1.24.1-distroless", variant: "distroless" },
    typed("debug"),
    ["docker.io/istio/proxyv2:1.24.1-debug"],
  ],
  [
    "no variant if the default is requested",
    { ...global, tag: "1.24.1-debug" },
    typed("default"),
    ["docker.io/istio/proxyv2:1.24.1"],
  ],
  [
    "full references unchanged",
    { ...global, proxy: { image: "registry.corp/mesh/proxy:7" }, proxy_init: { image: "registry.corp/mesh/init:7" } },
    undefined,
    ["registry.corp/mesh/proxy:7", "registry.corp/mesh/init:7"],
  ],
])("an istiod's proxy image has %s", (_, values, meshConfig, expected) => {
  expect(injectedImages({ global: values }, meshConfig)).toEqual(expected);
});

test("the init container has the mesh's image variant only in older templates", () => {
  const images = (templates: string) => injectedImages({ global }, typed("distroless"), templates);
  expect(images('image: "{{ .ProxyImage }}"')).toEqual(["docker.io/istio/proxyv2:1.24.1-distroless"]);
  expect(images('image: "{{ .ProxyInitImage }}"')).toEqual([
    "docker.io/istio/proxyv2:1.24.1-distroless",
    "docker.io/istio/proxyv2:1.24.1",
  ]);
});
