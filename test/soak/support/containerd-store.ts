import { existsSync, mkdtempSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { startService, stopService } from "../../../src/local/background-service.ts";
import { registryPort } from "../../../src/local/local-registry.ts";
import { cacheDir, ensureDir } from "../../../src/system/paths.ts";
import { run, tryRun } from "../../../src/system/run.ts";

const name = "containerd-store";

/** Debian 13's Docker, as that of Debian 12 has only the classic image store. It uses this machine's runc. */
async function ensurePackages(): Promise<string> {
  const root = join(ensureDir(join(cacheDir, "tools")), "docker-trixie");
  if (existsSync(root)) return root;
  rmSync(`${root}.new`, { recursive: true, force: true });
  await run("mmdebstrap", [
    "--variant=extract",
    "--include=docker.io,docker-cli,docker-buildx",
    "trixie",
    `${root}.new`,
  ]);
  renameSync(`${root}.new`, root);
  return root;
}

/** Starts a Docker daemon that keeps its images in containerd, as Docker Desktop does. Commands use it with the variables of `env`. */
export async function startContainerdStore(): Promise<AsyncDisposable & { env: Record<string, string> }> {
  const [root, directory] = [await ensurePackages(), mkdtempSync(join(tmpdir(), "docker-"))];
  for (const program of ["docker", "containerd"]) symlinkSync(join(root, "usr/bin", program), join(directory, program));
  symlinkSync(join(root, "usr/libexec/docker/cli-plugins"), join(directory, "cli-plugins"));
  const env = {
    DOCKER_HOST: `unix://${directory}/socket`,
    DOCKER_CONFIG: directory,
    PATH: `${directory}${delimiter}${process.env["PATH"] ?? ""}`,
  };
  const settings = {
    features: { "containerd-snapshotter": true },
    hosts: [env.DOCKER_HOST],
    "data-root": join(directory, "data"),
    "registry-mirrors": [`http://127.0.0.1:${registryPort}`],
    bridge: "none",
    iptables: false,
  };
  writeFileSync(join(directory, "daemon.json"), JSON.stringify(settings));
  const daemon = [join(root, "usr/sbin/dockerd"), `--config-file=${directory}/daemon.json`];
  await startService({
    name,
    command: "unshare",
    args: ["--mount", "sh", "-c", 'mount -t tmpfs tmpfs /run && exec "$@"', "sh", ...daemon],
    env,
    ready: async () => (await tryRun(join(directory, "docker"), ["version"], { env })).code === 0,
    readySeconds: 120,
  });
  return { env, [Symbol.asyncDispose]: () => stopService(name).then(() => rmSync(directory, { recursive: true })) };
}
