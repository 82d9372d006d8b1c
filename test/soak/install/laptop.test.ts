import { createHash } from "node:crypto";
import { cpSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import type { RequestListener } from "node:http";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { imageCatalog } from "../../../src/config/parse.ts";
import { sshKeyFile } from "../../../src/local/hosts.ts";
import { localImageLocation } from "../../../src/local/local-images.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { imageReference } from "../../../src/plan/images/index.ts";
import { machineArch } from "../../../src/roots/platform.ts";
import { cacheDir, ensureDir, projectRoot } from "../../../src/system/paths.ts";
import { runProcess } from "../../../src/system/process.ts";
import { run } from "../../../src/system/run.ts";
import { type OwnHosts, withOwnHosts } from "../../e2e/support/own-hosts.ts";
import { succeed } from "../../e2e/support/quorum.ts";
import { forwardTo, startCompanyProxy } from "../../support/company-proxy.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const address = "10.210.0.59";
const published = (name: string) => imageReference(imageCatalog(), name, undefined);
const mirrored = (name: string) => localImageLocation(name).reference;
const localRegistry = "127.0.0.1:5000";

/** Stands in for the images that cannot be built here: Node, answering their probes. @returns its name */
async function pushStandIn(): Promise<string> {
  const { repository, tag } = localImageLocation("node");
  const node = new Repository(localRegistry, repository);
  const platforms = (await node.manifest(tag))?.manifest.manifests;
  const own = platforms?.find(({ platform }) => platform?.architecture === machineArch);
  const manifest = (await node.manifest(own?.digest ?? tag))?.manifest;
  if (manifest?.config === undefined) throw new Error("the local registry has no image of Node");
  const settings = JSON.parse((await node.blob(manifest.config.digest)).toString()) as object;
  const server = "for (const port of [3000, 3100, 4466]) http.createServer((_, r) => r.end()).listen(port)";
  const changed = { ...settings, config: { Entrypoint: ["/usr/local/bin/node", "-e", server, "--"] } };
  const config = await node.putBlob(manifest.config.mediaType, Buffer.from(JSON.stringify(changed)));
  await node.putManifest({ ...manifest, config }, "stand-in");
  return `localhost:5000/${repository}:stand-in`;
}

/** Docker Hub, with the images of the local registry, whose Caddy may be conda-forge's. */
const dockerHub: RequestListener = (request, response) => {
  request.url = request.url?.replace(/(?<=\/caddy\/manifests\/)[\d.]+$/, localImageLocation("caddy").tag);
  request.headers["x-forwarded-proto"] = "https";
  forwardTo(localRegistry)(request, response);
};

/** dl.k8s.io, with kubectl and its checksum. */
const downloads: RequestListener = ({ url = "" }, response) => {
  const kubectl = readFileSync(binaryPath("kubernetes", "kubectl"));
  response.end(url.endsWith(".sha256") ? createHash("sha256").update(kubectl).digest("hex") : kubectl);
};

/** Makes the cluster one that quorum did not create. @returns the variables of a laptop with its kubeconfig and the command `kind` */
async function turnIntoKind(own: OwnHosts): Promise<Record<string, string>> {
  const directory = temporaryDirectory();
  const env = {
    KUBECONFIG: join(directory, "config"),
    PATH: `${directory}:${process.env["PATH"] ?? ""}`,
    // No daemon answers there, so the checkout starts its own, which is behind the proxy too.
    DOCKER_HOST: `unix://${directory}/docker.sock`,
  };
  cpSync(own.kubeconfig, env.KUBECONFIG);
  const kubectl = async (...args: string[]) => run(binaryPath("kubernetes", "kubectl"), args, { env });
  await kubectl("config", "rename-context", (await kubectl("config", "current-context")).trim(), "kind-laptop");
  await succeed(["down", "--yes", ...own.flags()]);
  await kubectl("patch", "node", "laptop-1", "--patch", '{"spec": {"providerID": "kind://docker/laptop/laptop-1"}}');

  const ssh = `ssh -i '${sshKeyFile}' -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null root@${address}`;
  const kind = `#!/bin/sh\ndocker save "$3" | ${ssh} ctr -n k8s.io images import -\n`;
  writeFileSync(join(directory, "kind"), kind, { mode: 0o755 });

  // The node pulls the images of every registry from the local one, which has them under the same paths.
  const standIn = await pushStandIn();
  const copies = {
    ...Object.fromEntries(["grafana", "loki", "headlamp"].map((name) => [published(name), standIn])),
    "docker.io/kindest/local-path-provisioner:v1": mirrored("local-path-provisioner"),
    "docker.io/kindest/local-path-helper:v1": mirrored("busybox"),
  };
  await own.ssh(
    "laptop-1",
    [
      "set -e",
      ...[...new Set(Object.values(imageCatalog()).map(({ image }) => image.split("/")[0]))].map(
        (name) => `cp -r /etc/containerd/certs.d/localhost:5000 /etc/containerd/certs.d/${name}`,
      ),
      ...Object.entries(copies).flatMap(([name, image]) => [
        `ctr -n k8s.io images pull --hosts-dir /etc/containerd/certs.d ${image} >/dev/null`,
        `ctr -n k8s.io images tag ${image} ${name}`,
      ]),
    ].join("\n"),
  );
  await kubectl("apply", "--filename", join(projectRoot, "test/fixtures/kind-storage.yaml"));
  return env;
}

/** A new checkout with this one's packages, and a cache that has only the page of dashboards. */
async function newCheckout(): Promise<{ readonly cwd: string; readonly cache: string }> {
  const [cwd, cache] = [temporaryDirectory(), temporaryDirectory()];
  for (const file of (await run("git", ["ls-files"], { cwd: projectRoot })).trim().split("\n"))
    cpSync(join(projectRoot, file), join(cwd, file));
  symlinkSync(join(projectRoot, "node_modules"), join(cwd, "node_modules"));
  symlinkSync(join(cacheDir, "dashboards-page"), join(ensureDir(join(cache, "quorum")), "dashboards-page"));
  const docker = 'await (await import("./src/local/docker.ts")).removeDocker()';
  onTestFinished(async () => void (await run(process.execPath, ["--input-type=module", "--eval", docker], { cwd })));
  return { cwd, cache };
}

test("the README's command for laptops passes on a cluster like kind's, behind a proxy", () =>
  withOwnHosts({ name: "laptop", hosts: { "laptop-1": address } }, async (own) => {
    await own.up();
    const laptop = await turnIntoKind(own);
    const { cwd, cache } = await newCheckout();
    const proxy = await startCompanyProxy({
      "dl.k8s.io": downloads,
      "registry-1.docker.io": dockerHub,
    });
    const env = {
      ...laptop,
      XDG_CACHE_HOME: cache,
      HTTP_PROXY: proxy.url,
      HTTPS_PROXY: proxy.url,
      NO_PROXY: address,
      SSL_CERT_FILE: proxy.caFile,
    };
    const npm = async (command: string, ...more: string[]) => {
      const args = ["run", command, "--", "--context", "kind-laptop", "--engine", "direct", ...more];
      const { code, stdout, stderr } = await runProcess("npm", args, { cwd, env });
      expect(code, stdout + stderr).toBe(0);
      return stdout + stderr;
    };
    const started = await npm("start");
    expect(started).toContain("npx quorum ui password --stack dev --context kind-laptop");
    expect(started).toContain("cluster overview: npx quorum open dashboards --stack dev --context kind-laptop");
    expect(proxy.asked).toContain("registry-1.docker.io:443");

    await npm("start", "--registry", "docker.io/laptop");
    const image = "--output=jsonpath={.spec.template.spec.containers[0].image}";
    const deployed = ["get", "deployment", "metricsdemo", "--namespace", "apps", image];
    expect(await run(binaryPath("kubernetes", "kubectl"), deployed, { env: laptop })).toMatch(
      /^docker\.io\/laptop\/app:dev@sha256:/,
    );

    const file = join(cwd, "Pulumi.dev.yaml");
    writeFileSync(file, readFileSync(file, "utf8").replace("quorum:security:\n", "$&    admissionScope: cluster\n"));
    expect(await npm("preview")).toContain("local-path-storage (docker.io/kindest/local-path-helper:v1)");
  }));
