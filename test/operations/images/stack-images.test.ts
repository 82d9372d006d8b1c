import { requiredImages } from "../../../src/plan/features/required-images.ts";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { stringify } from "yaml";
import { imageReference } from "../../../src/plan/images/images.ts";
import { parseImage } from "../../../src/plan/images/parse-image.ts";
import { mirrorImages } from "../../../src/operations/images/mirror-images.ts";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { readOptions } from "../../../src/cli/options/options.ts";
import { FakeRegistry, user } from "../../support/fake-registry.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { createRun } from "../../../src/cli/create-run.ts";

it("up fills a stack's mirror with the stack's credentials, and fails immediately for unavailable images", async () => {
  for (const name of ["docker", "kubectl"]) fakeProgram(name, "exit 1");
  const [hub, mirror] = [await FakeRegistry.start({ signIn: "basic" }), await FakeRegistry.start()];
  onTestFinished(() => [hub, mirror].forEach((one) => one.stop()));
  hub.image("library/postgres", "18", ["a"]);

  const directory = temporaryDirectory();
  const kubeconfig = join(directory, "kubeconfig");
  writeFileSync(kubeconfig, stringify({ apiVersion: "v1", kind: "Config" }));
  const image = (name: string) => ({ image: `${hub.host}/library/${name}`, role: "db" });
  const config = {
    "quorum:images": { registry: mirror.host, mirror: mirror.host, digests: "allowed", pull: { [hub.host]: user } },
    "quorum:services": { db: image("postgres:18"), cache: image("redis:8") },
    "quorum:monitoring": { alertmanager: { unattended: true } },
    "quorum:controlPlane": { mode: "existing", context: "none", kubeconfig },
  };
  const configFile = join(directory, "stack.yaml");
  writeFileSync(configFile, stringify({ config }));
  const options = readOptions("up", ["--stack", "images", "--config-file", configFile]);

  // The images of the stack's components are already there, so that their registries are not contacted.
  const read = loadStack("images", { configFile });
  for (const name of requiredImages(read)) {
    const { repository = "", tag = "" } = parseImage(imageReference(read.images.catalog, name, mirror.host)) ?? {};
    mirror.image(repository, tag, [name]);
  }
  const output: string[] = [];
  expect(await failureOf(() => mirrorImages(createRun(options, (line) => output.push(line))))).toBe(
    `image ${hub.host}/library/redis:8 cannot be pulled: registry ${hub.host} does not have it; correct its name, or load it into Docker on this machine, or add an archive of it to quorum:images.archives`,
  );
  expect(output).toEqual([expect.stringContaining("library/postgres:18 copied from its registry")]);
  expect(mirror.manifests.has("library/postgres 18")).toBe(true);
});

it("a stack with local hosts that targets another cluster has no mirror, so nothing is copied", async () => {
  const options = readOptions("up", ["--context", "kind"]);
  const output: string[] = [];
  await mirrorImages(createRun(options, (line) => output.push(line)));
  expect(output).toEqual([]);
});

it("a mirror needs the images of the stack's version of Kubernetes, and none of the shipped version", async () => {
  for (const name of ["docker", "kubectl"]) fakeProgram(name, "exit 1");
  const mirror = await FakeRegistry.start();
  onTestFinished(() => mirror.stop());
  const hosts = { a: { address: "192.0.2.11" } };
  const config = {
    "quorum:images": { registry: mirror.host, mirror: mirror.host },
    "quorum:monitoring": { alertmanager: { unattended: true } },
    "quorum:controlPlane": {
      mode: "kubeadm",
      kubernetesVersion: "1.34.3",
      clusterName: "shop",
      ssh: { agent: true },
      hosts,
    },
  };
  const configFile = join(temporaryDirectory(), "stack.yaml");
  writeFileSync(configFile, stringify({ config }));
  const read = loadStack("images", { configFile });
  for (const name of requiredImages(read).filter((item) => item !== "pause" && item !== "coredns")) {
    const { repository = "", tag = "" } = parseImage(imageReference(read.images.catalog, name, mirror.host)) ?? {};
    mirror.image(repository, tag === read.images.catalog["kube-proxy"]?.tag ? "v1.34.3" : tag, [name]);
  }
  const options = readOptions("up", ["--stack", "images", "--config-file", configFile]);
  const output: string[] = [];
  fakeProgram("ssh", "exit 255");
  await mirrorImages(createRun(options, (line) => output.push(line)));
  expect(output).toEqual([expect.stringContaining('"kubeadm config images list" of v1.34.3')]);
});
