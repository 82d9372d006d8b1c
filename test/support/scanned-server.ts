import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { onTestFinished } from "vitest";
import { type ApiRequest, lineOf } from "./fake-api/requests.ts";
import { fakeProgram } from "./fake-program.ts";
import { FakeRegistry } from "./fake-registry.ts";
import type { CommandRun, RunInClone } from "./installed-copy.ts";
import { fakeKubectl } from "./fake-api/cluster.ts";
import { fakeSsh } from "./served-programs.ts";
import type { StoredCluster } from "./stored-cluster.ts";
import { temporaryDirectory } from "./temporary-files.ts";

type Files = Readonly<Record<string, string>>;

export interface Checkout {
  /** Sections that replace those of the stack file. */
  readonly sections?: object;
  readonly files?: Parameters<RunInClone>[1];
  readonly env?: Files;
}

export interface ScannedServer {
  readonly cluster: StoredCluster;
  /** It is the cluster's registry, and under its own host also one outside. */
  readonly registry: FakeRegistry;
  /** Sets the files of the base image. Like a real Docker, this one keeps the base that it has until a build has `--pull`. */
  readonly publishBase: (files: Files) => void;
  /** Runs a command in a new clone, for stack `live` unless it names another. */
  readonly run: (line: string, checkout?: Checkout) => Promise<CommandRun>;
}

const stack = {
  edition: 4,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.11" } },
  },
  images: { builds: { web: { context: "app" } } },
  services: { web: { image: "web", port: 8080 }, worker: { image: "web", port: 8080 } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
};

/** A simulated server that keeps its built images in its cluster. Those are valid images, with the base's files as their only layer. */
export async function scannedServer(
  runInClone: RunInClone,
  intercept?: Parameters<typeof fakeKubectl>[0],
): Promise<ScannedServer> {
  const [directory, registry] = [temporaryDirectory(), await FakeRegistry.start()];
  onTestFinished(() => registry.stop());
  const toRegistry = (request: ApiRequest) =>
    lineOf(request) === "portforward pods registry/built-images-0"
      ? { port: Number(registry.host.split(":")[1]) }
      : undefined;
  const [{ cluster }] = await Promise.all([
    fakeKubectl((request, stored) => intercept?.(request, stored) ?? toRegistry(request)),
    fakeSsh(),
  ]);
  fakeProgram("ssh-keygen", "");
  fakeProgram(
    "docker",
    `cd ${directory}
case "$1" in
  build) if [[ ! -e layer || " $* " == *" --pull "* ]]; then tar -cf layer -C base .; fi;;
  save)
    echo '{"os": "linux", "architecture": "amd64", "rootfs": {"type": "layers", "diff_ids": ["sha256:'$(sha256sum layer | cut -c1-64)'"]}}' > config
    echo '[{"Config": "config", "Layers": ["layer"]}]' > manifest.json
    tar -cf "$3" manifest.json config layer;;
esac`,
  );
  mkdirSync(join(directory, "base"));
  return {
    cluster,
    registry,
    publishBase: (files) => {
      for (const [name, text] of Object.entries(files)) {
        mkdirSync(dirname(join(directory, "base", name)), { recursive: true });
        writeFileSync(join(directory, "base", name), text);
      }
    },
    run: (line, { sections, files, env } = {}) =>
      runInClone(
        line.includes("--stack") ? line : `${line} --stack live`,
        {
          "Pulumi.live.yaml": { ...stack, ...sections },
          "cluster.live.yaml": "format: 1\n",
          "app/Dockerfile": "FROM scratch\nUSER 10001\n",
          ...files,
        },
        // Commands prefer the kubectl of the cache to that on the PATH.
        { XDG_CACHE_HOME: join(directory, "cache"), ...env },
      ),
  };
}
