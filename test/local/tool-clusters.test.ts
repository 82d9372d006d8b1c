import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { contentName } from "../../src/plan/images/images.ts";
import { ImageProvider } from "../../src/engine/images/image.ts";
import { type KubeconfigView, loadImage, pullsFrom, toolCluster } from "../../src/local/tool-clusters.ts";
import { registration } from "../support/engine-objects.ts";
import { failureOf } from "../support/failure.ts";
import { items, readFrom } from "../support/fake-api/requests.ts";
import { serveApi } from "../support/fake-api/server.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

/**
 * The tools' kubeconfig entries: kind, k3d and Docker Desktop use distinctive names, minikube adds its name to the
 * cluster.
 */
const view: KubeconfigView = {
  "current-context": "work",
  contexts: ["kind-shop", "k3d-a-b", "docker-desktop", "dev", "work"].map((name) => ({
    name,
    context: { cluster: name },
  })),
  clusters: [
    { name: "dev", cluster: { extensions: [{ extension: { provider: "minikube.sigs.k8s.io" } }] } },
    { name: "work", cluster: {} },
  ],
};
const cluster = (context: string) => {
  const found = toolCluster(context, view);
  if (found === undefined) throw new Error(`${context} is taken for no tool's`);
  return found;
};

/** Each fake accepts only the arguments that the real tool accepts. */
const tools: Record<string, [program: string, accepts: string]> = {
  "kind-shop": ["kind", '[ "$1 $2" = "load docker-image" ] && [ "$4 $5" = "--name shop" ] && [ $# = 5 ] && echo "$3"'],
  "k3d-a-b": ["k3d", '[ "$1 $2" = "image import" ] && [ "$4 $5" = "--cluster a-b" ] && [ $# = 5 ] && echo "$3"'],
  dev: ["minikube", '[ "$1 $2" = "image load" ] && [ "$4 $5" = "--profile dev" ] && [ $# = 5 ] && echo "$3"'],
};

const serveNode = (status: object) =>
  serveApi(({ resource }) =>
    resource === "nodes" ? items([{ metadata: { name: "a", uid: "1" }, status }]) : undefined,
  );

test("the tool that runs a cluster is detected", () => {
  const named = ["kind-shop", "k3d-a-b", "docker-desktop", "dev", "work"].map((name) => toolCluster(name, view)?.tool);
  expect(named).toEqual(["kind", "k3d", "Docker Desktop", "minikube", undefined]);
});

test("an import that fails on a node is an error, although k3d exits with 0", async () => {
  await serveNode({});
  fakeProgram(
    "k3d",
    `echo "ERRO[0001] failed to import images in node 'k3d-a-b-server-0'" >&2; echo "INFO[0002] done" >&2`,
  );
  await expect(loadImage(cluster("k3d-a-b"), "app:1", undefined)).rejects.toThrow(
    /could not start:\n.*k3d-a-b-server-0/,
  );
});

describe.each([...Object.keys(tools), "docker-desktop", "orbstack", "colima-work", "rancher-desktop"])(
  "an image for %s",
  (context) => {
    const prepare = async () => {
      const workspace = temporaryWorkspace({ "app/Dockerfile": "FROM scratch\n", "app/main.ts": "1" });
      const file = (name: string) => join(workspace.stateDir, name);
      const [program, accepts] = tools[context] ?? ["none", "exit 9"];
      fakeProgram(program, `{ ${accepts} ; } >>${file("loaded")} || exit 9`);
      await serveNode({});
      fakeProgram(
        "docker",
        `case "$1 $2" in "image inspect") grep -q "$3" ${file("built")} 2>/dev/null;; "build --tag") echo "$5" >>${file("built")};; buildx*) exit 1;; *) exit 9;; esac`,
      );
      const made = (preview: boolean) => {
        const docker = () => Promise.resolve({ path: "docker", host: undefined });
        const images = new ImageProvider({
          workspace,
          preview,
          log: () => undefined,
          docker,
          loadsInto: cluster(context),
        });
        const inputs = { imageName: "localhost:5000/quorum/app:dev", build: { context: "app" } };
        return images.make(registration({ type: "docker:index/image:Image", name: "app", inputs }));
      };
      const read = (name: string) =>
        existsSync(file(name)) ? readFileSync(file(name), "utf8").trim().split("\n") : [];
      return { made, read };
    };

    test("is built once, loaded with the tool's own command, and tagged by content", async () => {
      const { made, read } = await prepare();
      const before = (await made(true)).outputs["repoDigest"];
      expect([read("built"), read("loaded")]).toEqual([[], []]);
      const { outputs } = await made(false);
      const reference = String(outputs["repoDigest"]);
      expect(reference).toMatch(/^localhost:5000\/quorum\/app:ctx-[0-9a-f]{40}$/);
      expect(before).toBe(reference);
      expect(contentName(reference)).toMatch(/^ctx-/);
      await made(false);
      expect(read("built")).toEqual([reference]);
      // Docker Desktop's nodes share Docker's images.
      expect(read("loaded")).toEqual(tools[context] === undefined ? [] : [reference, reference]);
    });

    test("is not loaded again if the nodes have it", async () => {
      const { made, read } = await prepare();
      const image = String((await made(true)).outputs["repoDigest"]);
      await serveNode({ images: [{ names: ["registry.k8s.io/pause:3.10"] }, { names: [image] }] });
      await made(false);
      expect(read("loaded")).toEqual([]);
    });
  },
);

test("Colima with containerd cannot run Docker's images, and says so", async () => {
  await serveNode({ nodeInfo: { containerRuntimeVersion: "containerd://2.1.4" } });
  expect(await failureOf(() => loadImage(cluster("colima"), "a:ctx"))).toContain("select Docker as its runtime");
});

test("a tool's error about loading an image is reported", async () => {
  fakeProgram("kubectl", "exit 1");
  fakeProgram("kind", `echo 'ERROR: no nodes found for cluster "shop"' >&2; exit 1`);
  expect(await failureOf(() => loadImage(cluster("kind-shop"), "a:ctx"))).toBe(
    'kind did not accept the image a:ctx, so its pods could not start:\nERROR: no nodes found for cluster "shop"',
  );
});

test("a cluster reports which local registry its nodes pull from", async () => {
  const data = { "localRegistryHosting.v1": 'host: "localhost:5001"\nhelp: "https://kind.sigs.k8s.io"\n' };
  const hosting = { kind: "ConfigMap", metadata: { namespace: "kube-public", name: "local-registry-hosting" }, data };
  await serveApi((request) => readFrom([hosting], request));
  const asked = ["localhost:5001", "localhost:500"].map((registry) => pullsFrom(cluster("kind-shop"), registry));
  expect(await Promise.all(asked)).toEqual([true, false]);
});
