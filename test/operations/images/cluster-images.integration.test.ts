import { execFileSync } from "node:child_process";
import { appendFileSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { runtime } from "@pulumi/pulumi";
import { expect, onTestFinished, test, vi } from "vitest";
import { imageVariable } from "../../../components/image/context-hash.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { type ApiHandler, items, lineOf, ok } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { startDistribution } from "../../support/real-distribution.ts";
import { type CommandRun, installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { keyOf } from "../../support/stored-cluster.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { releaseLabel } from "../../../src/engine/inventory/inventory.ts";
import { staging, tenantRecord } from "../../support/tenant-files.ts";

const runInClone = installedCopy();

const stack = {
  edition: 4,
  controlPlane: {
    ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
    hosts: { a: { address: "192.0.2.11" } },
  },
  images: { builds: { web: { context: "app" } } },
  services: { web: { image: "web", port: 8080 } },
  monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
};

/** Like a real build, it gives the same files another digest each time. Its image has a base layer, and one with the file `code`. */
const docker = `case "$1" in
  build) ! grep -q broken app/code;;
  save)
    cp app/code "$(dirname "$3")"; cd "$(dirname "$3")"; echo base > base
    id() { sha256sum "$1" | cut -c1-64; }
    echo '{"author": "'$$'", "rootfs": {"diff_ids": ["sha256:'$(id base)'", "sha256:'$(id code)'"]}}' > config
    echo '[{"Config": "config", "Layers": ["base", "code"]}]' > manifest.json
    tar -cf "$3" manifest.json config base code;;
esac`;

/** A new server, whose cluster forwards to a real distribution with the shipped configuration. */
async function newServer() {
  const [directory, { port, program, data, config }] = [temporaryDirectory(), await startDistribution()];
  const events = join(directory, "events");
  // Commands prefer the kubectl of the cache to that on the PATH.
  vi.stubEnv("XDG_CACHE_HOME", directory);
  onTestFinished(() => void vi.unstubAllEnvs());
  const server: { intercept?: ApiHandler } = {};
  const { cluster } = await fakeKubectl((request, stored) => {
    const line = lineOf(request);
    if (line === "portforward pods registry/built-images-0" && request.query.get("ports") === "5000") {
      // Each connection of a forward is a request.
      const event = "connected before the app\n";
      if (
        !stored.objects.some((object) => keyOf(object) === "Deployment_apps_web") &&
        !readFileSync(events, "utf8").endsWith(event)
      )
        appendFileSync(events, event);
      return { port };
    }
    if (line === "get pods registry/built-images-0") return ok({ spec: { containers: [{ name: "registry" }] } });
    if (line.startsWith("exec pods registry/built-images-0 registry garbage-collect"))
      return ok(execFileSync(program, ["garbage-collect", config], { encoding: "utf8", stdio: "pipe" }));
    return server.intercept?.(request);
  });
  const isInstalled = (): boolean => scripts.some((script) => /^echo quorum-step/m.test(script));
  const scripts: string[] = await fakeSsh((_, script) =>
    !isInstalled() && /^sed .+ \S+admin\.conf\b/m.test(script) ? { code: 1, text: "" } : undefined,
  );
  fakeProgram("ssh-keygen", "");
  fakeProgram(
    "docker",
    `[ "$1" != build ] || echo build $(printf '%s\\n' "$@" | grep -xE -e '--(pull|no-cache)') >> ${events}\n${docker}`,
  );
  const repository = new Repository(`127.0.0.1:${port}`, "quorum/web");
  const named = (name: RegExp) => cluster.objects.filter(({ kind, metadata }) => name.test(`${kind}/${metadata.name}`));
  const digest = (): string => /sha256:\w+/.exec(JSON.stringify(named(/^Deployment\/web$/)))?.[0] ?? "";
  return {
    ...{ cluster, server, data, port, named, digest, scripts, isInstalled },
    run: (line: string, code: string, files = {}, env = {}): Promise<CommandRun> => {
      writeFileSync(events, "");
      const app = { "app/Dockerfile": "FROM scratch\nUSER 10001\n", "app/code": code };
      return runInClone(line, { "Pulumi.live.yaml": stack, "cluster.live.yaml": "format: 1\n", ...app, ...files }, env);
    },
    events: (): string[] => readFileSync(events, "utf8").split("\n").slice(0, -1),
    blobs: (): number =>
      readdirSync(data, { recursive: true }).filter((name) => /blobs.*data$/.test(String(name))).length,
    /** The layers that a host would pull for the app. */
    pull: async (): Promise<string[]> => {
      const { layers = [] } = (await repository.manifest(digest()))?.manifest ?? {};
      return Promise.all(
        layers.map(async (layer) =>
          gunzipSync(await repository.blob(layer.digest))
            .toString()
            .trim(),
        ),
      );
    },
  };
}

function expectOutput({ code, text }: CommandRun, output: string, exitCode = 0): void {
  expect(text).toContain(output);
  expect(code, text).toBe(exitCode);
}

test("a stack without a registry keeps the images of its releases in its cluster", async () => {
  const { cluster, run, events, named, pull, digest, blobs, ...server } = await newServer();
  const up = "up --stack live";
  expectOutput(await run("preview --stack live", "one"), "up builds and pushes it");
  expect(events()).toEqual([]);
  expect((await run(up, "broken")).code).toBe(1);
  expect([events(), server.isInstalled()]).toEqual([["build"], false]);

  expectOutput(await run(up, "one"), "image web: sent 2 of 2 layers");
  expect([events(), await pull()]).toEqual([
    ["build", "connected before the app"],
    ["base", "one"],
  ]);
  const steps = server.scripts
    .join()
    .split("QUORUM_END")
    .map((text) => Buffer.from(text, "base64").toString());
  const onHost = steps
    .join()
    .split("\n")
    .filter((line) => line.includes("10.96.0.5"))
    .join();
  expect(onHost).toContain('server = "http://10.96.0.5:5000"');
  expect(onHost).toContain("daddr 10.96.0.5 drop");
  expect(named(/^Service\/built-images$/)).toMatchObject([{ spec: { type: "ClusterIP", clusterIP: "10.96.0.5" } }]);
  const first = digest();

  expectOutput(await run(up, "two"), "image web: sent 1 of 2 layers");
  expectOutput(await run("rollback --stack live", "two"), "rolling back to release 1");
  expect([digest(), await pull(), blobs()]).toEqual([first, ["base", "one"], 7]);

  // Release 2 expires. The new clone has the files of an image that the registry has.
  cluster.remove(...named(/^ConfigMap\/quorum-release-.*\D2$/));
  expectOutput(await run(up, "one"), "deleted 1 image that no kept release uses");
  expect([events(), digest(), await pull(), blobs()]).toEqual([[], first, ["base", "one"], 4]);

  // Pulumi's engine runs this command. The deleted layer travels again, and the base is taken from the other build.
  const worker = {
    imageName: "registry.quorum.internal/quorum/worker:live",
    registryNamespace: "registry",
    build: { context: "app" },
  };
  const built = await run(
    "build-image",
    "two",
    { ".quorum/live.kubeconfig": "{}" },
    { [imageVariable]: JSON.stringify(worker) },
  );
  expectOutput(built, "image worker: sent 1 of 2 layers");
  expect(built.text).toMatch(/^registry\.quorum\.internal\/quorum\/worker@sha256:\w{64}\n/);

  rmSync(server.data, { recursive: true });
  expectOutput(await run("rollback 1 --stack live", "one"), "of release 1 is no longer in the registry", 1);
  const last = await run(up, "one");
  expectOutput(last, "image web: sent 2 of 2 layers");
  expect(await pull()).toEqual(["base", "one"]);

  // An operation on hosts builds nothing, but pushes the copy of the clone that has built the image.
  rmSync(server.data, { recursive: true });
  const waiting = { image: `web@${digest()}`, state: { waiting: { reason: "ImagePullBackOff" } } };
  const pod = (name: string, kind: string) => ({
    apiVersion: "v1",
    kind: "Pod",
    metadata: { name, namespace: "apps", ownerReferences: [{ kind }] },
    status: { phase: "Pending", containerStatuses: [waiting] },
  });
  cluster.put(pod("web", "ReplicaSet"), pod("migrate", "Job"));
  const script = join(temporaryDirectory(), "repair.mjs");
  writeFileSync(
    script,
    `import { cpSync } from "node:fs";
cpSync(${JSON.stringify(join(last.root, ".quorum"))}, ".quorum", { recursive: true });
const { Stack } = requireQuorum("src/engine/stack-file/load-stack.ts");
const { repairRegistry } = requireQuorum("src/operations/images/cluster-images.ts");
await repairRegistry({ stack: new Stack({ stack: "live" }), log: console.log });`,
  );
  const pinned = { context: "app", digest: digest() };
  const running = { "Pulumi.live.yaml": { ...stack, images: { builds: { web: pinned, other: pinned } } } };
  expectOutput(await runInClone("", running, {}, script), "warning: image other was lost with the registry");
  expect(await pull()).toEqual(["base", "one"]);
  expect(named(/^Pod\//)).toMatchObject([{ metadata: { name: "migrate" } }]);

  const outside = { ...stack, images: { registry: `127.0.0.1:${server.port}`, builds: { web: pinned } } };
  expectOutput(await run(up, "one", { "Pulumi.live.yaml": outside }), "is deployed");
  expect(named(/built-images/)).toEqual([]);
});

test("other clones keep a rebuilt image until a rollback restores the earlier one", async () => {
  const { server, run, events, pull, digest } = await newServer();
  const up = "up --stack live";
  await run(up, "one");
  const first = digest();
  expectOutput(await run(`${up} --rebuild shop`, "one"), '--rebuild is "shop", but this run builds only web', 1);
  expectOutput(await run(`${up} --rebuild web`, "one"), "release 2 is deployed");
  const rebuilt = digest();
  expect(events()).toEqual(["build --pull --no-cache"]);
  expect(rebuilt).not.toBe(first);
  expect([(await run(up, "one")).code, events(), digest()]).toEqual([0, [], rebuilt]);

  // As if the rebuild had come while this run was being prepared.
  server.intercept = ({ verb, resource, query }) => {
    if (verb === "create" && resource === "leases") delete server.intercept;
    return query.get("labelSelector")?.includes(`${releaseLabel}=live`) === true ? items([]) : undefined;
  };
  expectOutput(await run(up, "one"), "so it is planned again");
  expect(digest()).toBe(rebuilt);
  await run(up, "two");
  expect(events()).toEqual(["build --pull"]);

  expectOutput(await run("rollback 1 --stack live", "one"), "release 4 is deployed");
  expect([(await run(up, "one")).code, events(), digest(), await pull()]).toEqual([0, [], first, ["base", "one"]]);
});

test("stacks of one cluster delete only their own images, and promote them", async () => {
  const { cluster, run, named, pull, events, port } = await newServer();
  await run("up --stack live", "one");
  const files = { "Pulumi.staging.yaml": staging, "cluster.staging.yaml": tenantRecord(cluster) };
  const ofStaging = async () =>
    (await new Repository(`127.0.0.1:${port}`, "tenants/staging/quorum/web").tags()).filter((tag) =>
      tag.startsWith("digest-"),
    ).length;
  expectOutput(await run("up --stack staging", "two", files), "image web: sent 1 of 2 layers");
  expectOutput(await run("up --stack staging", "three", files), "release 2 is deployed");
  expectOutput(await run("deliver live --images-from staging", "other", files), "images from staging");
  expect([events(), await pull(), await ofStaging()]).toEqual([[], ["base", "three"], 2]);

  // Both releases of staging expire, while a third stack may be pushing.
  await run("up --stack staging", "four", files);
  cluster.remove(...named(/^ConfigMap\/quorum-release-staging.*\D[12]$/));
  const lease = {
    kind: "Lease",
    metadata: { name: "quorum-blog", namespace: "quorum-system" },
    spec: { holderIdentity: "ci", renewTime: new Date().toISOString(), leaseDurationSeconds: 3600 },
  };
  cluster.put(lease);
  expect([(await run("up --stack staging", "four", files)).code, await ofStaging()]).toEqual([0, 3]);
  cluster.remove(lease);
  expectOutput(await run("up --stack staging", "four", files), "deleted 2 images");
  expect(await pull()).toEqual(["base", "three"]);

  await run("down --stack staging --yes", "four", files);
  expectOutput(await run("up --stack live --images-from live", "one"), "deleted 1 image");
  expect([await pull(), await ofStaging()]).toEqual([["base", "three"], 0]);
});

test("a refused run builds nothing, a build holds no Lease, and the program then runs only once more", async () => {
  const { run, events, server } = await newServer();
  const up = "up --stack live";
  await run(up, "one");
  const web = { ...stack.services.web, env: { DB_PASSWORD: "in-the-clear" } };
  const violating = { ...stack, policy: { mandatory: ["no-plain-secrets"] }, services: { web } };
  expectOutput(await run(up, "two", { "Pulumi.live.yaml": violating }), "violates the policy", 3);
  expect(events()).toEqual([]);

  const runs = vi.spyOn(runtime, "setMockOptions");
  onTestFinished(() => runs.mockRestore());
  const beforeLease: string[][] = [];
  server.intercept = ({ verb, resource }) =>
    void (verb === "create" && resource === "leases" && beforeLease.push(events()));
  expectOutput(await run(up, "two"), "release 2 is deployed");
  expect([beforeLease, runs.mock.calls.length]).toEqual([[[expect.stringMatching(/^build/)]], 2]);
});
