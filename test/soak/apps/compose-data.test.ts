import { createReadStream, mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";
import { tarOf } from "../../../src/cli/bundle/tar.ts";
import { newStack } from "../../../src/cli/commands/new.ts";
import { readImages } from "../../../src/import/images/read-images.ts";
import { debianLayer } from "../../../src/local/debian-layer.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { fetchFromCondaForge } from "../../../src/local/toolchain/conda-forge.ts";
import { binaryPath } from "../../../src/local/toolchain/programs.ts";
import { createLayer, putImage } from "../../../src/oci/build-image.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { machinePlatform } from "../../../src/roots/platform.ts";
import { projectRoot, stateDir } from "../../../src/system/paths.ts";
import { ensureOfficialImages } from "../../e2e/support/official-images/build.ts";
import { eventually, kubectl, shell, succeed } from "../../e2e/support/quorum.ts";

const stack = "notes";
const registry = `localhost:${registryPort}`;
const store =
  "server -dir=/data -ip=127.0.0.1 -ip.bind=0.0.0.0 -master.telemetry=false -master.volumeSizeLimitMB=64 -filer";
const compose = `x-app: &app
  build: ./app
  restart: unless-stopped
  environment:
    DATABASE_URL: postgres://postgres:old-password@db/postgres
    CACHE_HOST: cache
    FILES_URL: http://files:8888/notes
    SIGNING_SECRET: old-secret
services:
  web: { <<: *app, command: [node, /srv/app.js, web], ports: ["8086:3000"] }
  worker: { <<: *app, command: [node, /srv/app.js, worker] }
  db:
    image: postgres:15
    restart: unless-stopped
    environment: { POSTGRES_PASSWORD: old-password }
    volumes: [./postgres:/var/lib/postgresql/data]
  cache: { image: "redis:7", restart: unless-stopped, volumes: [./redis:/data] }
  files: { image: "chrislusf/seaweedfs:4", restart: unless-stopped, command: ${store}, volumes: [./files:/data] }
`;
const directory = mkdtempSync(join(tmpdir(), "quorum-compose-"));
const written = [`Pulumi.${stack}.yaml`, `cluster.${stack}.yaml`].map((name) => join(projectRoot, name));
const kube = { PATH: `${join(binaryPath("kubernetes", "kubectl"), "..")}:${process.env["PATH"] ?? ""}` };

/** SeaweedFS of conda-forge, which starts as root like its public image. */
async function pushStore(): Promise<void> {
  expect(await fetchFromCondaForge(["seaweedfs"], "4", ["weed"], directory)).toBeUndefined();
  const weed = join(directory, "weed");
  const entry = { name: "usr/bin/weed", size: statSync(weed).size, executable: true };
  const layer = await createLayer(tarOf([{ ...entry, content: () => createReadStream(weed) }]), `${weed}.tar.gz`);
  await putImage(new Repository(registry, "chrislusf/seaweedfs"), {
    layers: [await debianLayer(["curl"], console.log), layer],
    settings: { Entrypoint: ["/usr/bin/weed"], WorkingDir: "/data", ExposedPorts: { "8888/tcp": {} } },
    platform: machinePlatform,
    tags: ["4"],
  });
}

/** Leaves in a directory what a server has written to `data`, as a bind mount of Compose would have it. */
async function oldData(name: string, image: string, data: string, script: string): Promise<void> {
  const pod = ["--namespace", "default", `old-${name}`];
  await kubectl(["run", ...pod, `--image=${registry}/${image}`, "--command", "--", "sleep", "3600"]);
  try {
    await kubectl(["wait", "pod", ...pod, "--for=condition=Ready", "--timeout=900s"]);
    await kubectl(["exec", ...pod, "--", "bash", "-ec", script]);
    mkdirSync(join(directory, name));
    const copied = await shell(`kubectl exec ${pod.join(" ")} -- tar -C ${data} -c . | tar -C ${directory}/${name} -x`);
    expect(copied.code, copied.stderr).toBe(0);
  } finally {
    await kubectl(["delete", "pod", ...pod, "--grace-period=1", "--wait=false"]);
  }
}

beforeAll(async () => {
  await Promise.all([ensureOfficialImages(["postgres", "redis"], console.log), pushStore()]);
  const { tags } = (await (await fetch(`http://${registry}/v2/library/node/tags/list`)).json()) as { tags: string[] };
  const node = `${registry}/library/node:${tags.find((tag) => /^\d/.test(tag)) ?? ""}`;
  mkdirSync(join(directory, "app"));
  writeFileSync(join(directory, "compose.yaml"), compose);
  writeFileSync(join(directory, "app/app.js"), readFileSync(join(import.meta.dirname, "../support/compose-app.cjs")));
  writeFileSync(join(directory, "app/Dockerfile"), `FROM ${node}\nCOPY app.js /srv/\nUSER 1000\n`);
  const until = (command: string) => `until ${command}; do sleep 1; done`;
  await Promise.all([
    oldData(
      "postgres",
      "library/postgres:15",
      "/var/lib/postgresql/data",
      `POSTGRES_PASSWORD=old-password POSTGRES_HOST_AUTH_METHOD=password docker-entrypoint.sh postgres &
      ${until("pg_isready -h localhost")}
      psql -U postgres -c "create table notes (name text); insert into notes values ('old')"; kill -INT $!; wait`,
    ),
    oldData(
      "redis",
      "library/redis:7",
      "/data",
      `docker-entrypoint.sh redis-server & ${until("redis-cli set done 41")}; redis-cli shutdown save; wait`,
    ),
    oldData(
      "files",
      "chrislusf/seaweedfs:4",
      "/data",
      `weed ${store} & ${until("curl -f -X PUT -H content-type:text/plain -d old-text localhost:8888/notes/old")}; kill $!; wait`,
    ),
  ]);
}, 1_800_000);
afterAll(async () => {
  await succeed(["down", "--stack", stack, "--yes"], kube);
  await kubectl([
    "delete",
    "namespace",
    stack,
    `${stack}-baseline`,
    `${stack}-monitoring`,
    "--ignore-not-found",
    "--wait=false",
  ]);
  // It lists the volumes that `down` has kept.
  await kubectl([
    "delete",
    "configmap",
    `quorum-inventory-${stack}`,
    "--namespace=quorum-system",
    "--ignore-not-found",
  ]);
  for (const file of [...written, join(stateDir, `secrets.${stack}.yaml`), directory])
    rmSync(file, { recursive: true, force: true });
}, 900_000);

it("an app with web, worker, database, cache and object store runs without an edit, with its old data", async () => {
  // The local registry answers for the public ones.
  const open = (_registry: string, path: string) => Promise.resolve(new Repository(registry, path));
  await newStack([stack, "--from", directory], undefined, (expected, sources) =>
    readImages(expected, { ...sources, open }),
  );
  const message = readFileSync(written[0] ?? "", "utf8");
  await succeed(["preview", "--stack", stack], kube);
  await succeed(["up", "--stack", stack, "--timeout", "1200"], kube);
  const fills = [...message.matchAll(/npx quorum fill (--stack.*)/g)].map(([, words = ""]) => words.split(" "));
  expect(fills, message).toHaveLength(3);
  for (const words of fills) await succeed(["fill", ...words, "--overwrite", "--yes", "--timeout", "900"], kube);

  const page = async (path = "") => (await fetch(`http://localhost:8086/${path}`)).text();
  const shows = (text: string) => eventually(text, 300, async () => (await page()) === text || undefined);
  await shows("old-secret: 41 done; old-text");
  await page("new");
  await shows("old-secret: 42 done; new-text, old-text");
}, 3_600_000);
