import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { mapValues } from "../../src/plan/util/index.ts";
import { imageCatalog } from "../../src/config/parse.ts";
import { zipkinJar } from "../../src/local/jars.ts";
import { partDirectory, parts, partVersion, type ToolchainPartName } from "../../src/local/toolchain/parts.ts";
import { istioRelease } from "../../src/local/toolchain/releases.ts";
import { packageRoot } from "../../src/system/paths.ts";
import { partKey, withRetries } from "../../src/local/toolchain/programs.ts";
import { containerdVersion } from "../../src/plan/control-plane/steps/index.ts";
import { programDifferences } from "../e2e/support/rented/differences.ts";

const names = Object.keys(parts) as ToolchainPartName[];

describe("the toolchain's components", () => {
  test.each(names)("%s is pinned to a release, and its binaries are among its tools", (name) => {
    // For Istio and Pulumi's provider the module proxy has only commits, and none of them is a release commit.
    const release = /^istio\.io\/istio$|pulumi-kubernetes/.test(parts[name].module)
      ? /^v\d\.0\.0-\d{14}-[0-9a-f]{12}$/
      : /^v\d+\.\d+\.\d+$/;
    expect(partVersion(name, false)).toMatch(release);
    const pins = readFileSync(join(partDirectory(name, false), "go.mod"), "utf8");
    for (const path of Object.values(parts[name].binaries)) expect(pins).toContain(path);
  });

  test("that are patched or have a custom main package are those that the tests list with their reasons", () => {
    const changed = names.filter((name) => "patches" in parts[name] || "sources" in parts[name]);
    expect(Object.keys(programDifferences).sort()).toEqual(changed.sort());
  });

  const librariesOf = (part: ToolchainPartName) => {
    const text = readFileSync(join(partDirectory(part, false), "go.mod"), "utf8");
    // The module proxy has no later release of the example module whose types kube-state-metrics uses.
    // containerd implements the CRI of its own time.
    return new Map(
      [...text.matchAll(/^\s+(k8s\.io\/(?!sample-|cri-)\S+) (v0\.[1-9]\d*\.\d+)(?=\s)/gm)].map(([, path, version]) => [
        path,
        version,
      ]),
    );
  };
  // Components of the previous minor version use the libraries of their time; these are built only for soak tests.
  const own = ["traefik", "kustomize-controller", "pulumi-kubernetes"];
  const withLibraries = names.filter(
    (name) => librariesOf(name).has("k8s.io/client-go") && !name.endsWith("-previous") && !own.includes(name),
  );
  test.each(withLibraries)("%s uses the Kubernetes libraries of the cluster's release", (name) => {
    for (const [path, version] of librariesOf(name))
      expect(`${path} ${version}`).toBe(`${path} v0${partVersion("kubernetes", false).slice(2)}`);
  });

  test("test servers get the containerd that hosts download", () => {
    expect(partVersion("containerd")).toBe(`v${containerdVersion}`);
  });

  test("cache keys are unique and stable", () => {
    expect(new Set(names.map(partKey)).size).toBe(names.length);
    expect(names.map(partKey)).toEqual(names.map(partKey));
  });

  test("a locally built image has the version of the component that it is built from", () => {
    const catalog = mapValues(imageCatalog(), ({ tag, recipeTag = tag }) => recipeTag);
    const kubernetes = partVersion("kubernetes", false);
    for (const name of ["kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy"])
      expect(catalog[name]).toBe(kubernetes);
    expect(`v${catalog["etcd"]}`).toBe(`${partVersion("etcd")}-0`);
    expect(catalog["coredns"]).toBe(partVersion("coredns"));
    // The previous minor version is the starting point of the upgrade test.
    const minor = (version: string) => Number(version.split(".")[1]);
    expect(minor(partVersion("kubernetes-previous"))).toBe(minor(kubernetes) - 1);
    expect(catalog["kube-network-policies"]).toBe(partVersion("kube-network-policies"));
    expect(catalog["metrics-server"]).toBe(partVersion("metrics-server"));
    expect(catalog["kube-state-metrics"]).toBe(partVersion("kube-state-metrics"));
    expect(catalog["victoria-logs"]).toBe(partVersion("victoria-logs"));
    expect(catalog["local-path-provisioner"]).toBe(partVersion("local-path-provisioner"));
    expect(catalog["traefik"]).toBe(partVersion("traefik"));
    expect(catalog["oauth2-proxy"]).toBe(partVersion("oauth2-proxy"));
    expect(`v${catalog["caddy"]}`).toBe(partVersion("caddy", false));
    for (const image of ["istiod", "istio-proxy", "istio-cni"]) expect(catalog[image]).toBe(istioRelease);
    expect(`v${catalog["opentelemetry-collector"]}`).toBe(partVersion("opentelemetry-collector"));
    expect(zipkinJar.coordinates).toBe(`io.zipkin:zipkin-server:${catalog["zipkin"]}:jar:exec`);
    // Prometheus versions its Go module as 0.316.0 for release 3.16.0.
    expect(partVersion("prometheus")).toBe("v0.316.0");
    expect(catalog["prometheus"]).toBe("v3.16.0");
    for (const name of ["node-exporter", "blackbox-exporter", "postgres-exporter", "redis-exporter"] as const)
      expect(catalog[name]).toBe(partVersion(name));
    expect(`v${catalog["registry"]}`).toBe(partVersion("registry"));
    // The sample app runs in that image.
    const { engines } = JSON.parse(readFileSync(join(packageRoot, "app/package.json"), "utf8"));
    expect(engines.node).toBe(`>=${catalog["node"]?.split(".")[0]}`);
  });
});

test.each([
  ["a lost connection is", "TLS handshake timeout", 3],
  ["a compiler's error is not", "undefined: x", 1],
])("%s a reason to build again", async (_, reason, tries) => {
  let tried = 0;
  const build = () => Promise.reject(new Error(`${reason} ${++tried}`));
  await expect(withRetries(build)).rejects.toThrow(`${reason} ${tries}`);
});

test.each([
  ["victoria-logs", /^v1\.52\.[1-9]/],
  ["registry", /^3\.1\.3$/],
])("%s is not pinned to a version that is known only as a Go module", (name, versions) => {
  expect(imageCatalog()[name]?.tag).not.toMatch(versions);
});
