import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { initDocuments } from "../../src/plan/control-plane/hardening/kubeadm-config.ts";
import { planControlPlane } from "../../src/plan/control-plane/control-plane.ts";
import { imageReference } from "../../src/plan/images/images.ts";
import { imageCatalog, parseConfig } from "../../src/config/parse.ts";
import { requiredImages } from "../../src/cli/bundle/image-sources.ts";
import { loadStack } from "../../src/engine/stack-file/load-stack.ts";
import { fetchFromCondaForge } from "../../src/local/toolchain/conda-forge.ts";
import { localCatalog, localRelease, onLocalRelease } from "../../src/local/local-kubernetes.ts";
import { partVersion } from "../../src/local/toolchain/parts.ts";
import { pageImage } from "../../src/plan/catalog/index.ts";
import { stackSections } from "../support/stack-sections.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

test("binaries are extracted from conda-forge packages, and nothing else is kept", async () => {
  const words = join(temporaryDirectory(), "words");
  fakeProgram(
    "micromamba",
    `printf '%s ' "$@" >${words}; while [ "$1" != --prefix ]; do shift; done; mkdir -p "$2/bin"; echo "a kubelet" >"$2/bin/kubelet"`,
  );
  const directory = temporaryDirectory();
  expect(await fetchFromCondaForge(["kubernetes-node"], "1.34.3", ["kubelet"], directory)).toBeUndefined();
  expect(readFileSync(join(directory, "kubelet"), "utf8")).toBe("a kubelet\n");
  expect(readdirSync(directory)).toEqual(["kubelet"]);
  expect(readFileSync(words, "utf8")).toMatch(/--override-channels --channel conda-forge kubernetes-node=1\.34\.3 $/);
});

test.each([
  {
    says: "a package that is not there",
    script: "echo 'nothing provides kubernetes-node' >&2; exit 1",
    why: "nothing provides",
  },
  { says: "a package without the program", script: "exit 0", why: "kubernetes-node 1.34.3 lack kubelet" },
])("$says leaves the directory unchanged", async ({ script, why }) => {
  fakeProgram("micromamba", script);
  const directory = temporaryDirectory();
  writeFileSync(join(directory, "other"), "");
  expect(await fetchFromCondaForge(["kubernetes-node"], "1.34.3", ["kubelet"], directory)).toContain(why);
  expect(readdirSync(directory)).toEqual(["other"]);
});

test("hosts with conda-forge's Kubernetes have its version everywhere, and the shipped etcd and CoreDNS", () => {
  const release = localRelease(true);
  const config = onLocalRelease(loadStack("dev"), true);
  const { controlPlane } = config;
  if (controlPlane.mode !== "kubeadm") throw new Error("stack dev has no hosts");
  const catalog = localCatalog(true);
  const named = (name: string) => imageReference(catalog, name, "localhost:5000").split(":").at(-1);
  const [, cluster] = initDocuments(controlPlane, planControlPlane(controlPlane), "localhost:5000");
  expect(cluster).toMatchObject({
    kubernetesVersion: `v${release}`,
    etcd: { local: { imageTag: named("etcd") } },
    dns: { imageTag: named("coredns") },
  });
  expect(["kube-apiserver", "kube-proxy"].map(named)).toEqual([`v${release}`, `v${release}`]);
  expect(named("etcd")).toBe(imageCatalog()["etcd"]?.tag);
  expect(`v${named("caddy")}`).toBe(partVersion("caddy", true));
  // As a bundle includes them.
  expect(requiredImages(config, []).map(({ named }) => named)).toContainEqual(
    expect.stringMatching(`kube-apiserver:v${release}$`),
  );
  expect(localCatalog(false)).toEqual(imageCatalog());
});

test("the page of dashboards is built on the Caddy that the local registry has", () => {
  const sections = stackSections("dev");
  const shipped = parseConfig({ ...sections, images: { ...(sections["images"] as object), unavailable: ["grafana"] } });
  const guest = { ...shipped, controlPlane: { mode: "existing" } } as typeof shipped;
  const elsewhere = { ...guest, images: { ...guest.images, mirror: "mirror.example.com" } };
  const server = (config: typeof shipped) => onLocalRelease(config, true).images.builds[pageImage]?.args["SERVER"];
  const packaged = `localhost:5000/library/caddy:${partVersion("caddy", true).slice(1)}`;
  expect([shipped, guest].map(server)).toEqual([packaged, packaged]);
  expect(onLocalRelease(guest, true).images.catalog["kube-proxy"]).toEqual(imageCatalog()["kube-proxy"]);
  expect(onLocalRelease(elsewhere, true)).toBe(elsewhere);
});
