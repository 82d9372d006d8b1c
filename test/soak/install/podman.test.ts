import { spawn } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { ImageProvider } from "../../../src/engine/images/image.ts";
import { findProgram } from "../../../src/local/packages.ts";
import { registryProgram } from "../../../src/local/registry-program.ts";
import { runningDocker } from "../../../src/local/tools.ts";
import { run } from "../../../src/system/run.ts";
import { Repository } from "../../../src/oci/repository.ts";
import { eventually } from "../../e2e/support/quorum.ts";
import { registration } from "../../support/engine-objects.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const registry = "localhost:5082";
const credentials = { username: "builder", password: "open sesame" };
/** The same for the registry, with bcrypt. */
const users = "builder:$2b$04$NhGE8fqV2cPqh63vAMxXme54O5/7ByiO10JjWKbe5qPeuPuzbJZRW\n";
let directory: string;
let podman: string;
let stopRegistry: () => void = () => undefined;

/** Builds and pushes an image as `up` does. */
function make(dockerfile: string, ofStack: object = credentials) {
  const workspace = temporaryWorkspace({ "app/Dockerfile": dockerfile, "app/page.txt": "hello\n" });
  const docker = () => Promise.resolve({ path: podman, host: undefined });
  const inputs = {
    imageName: `${registry}/shop/web:dev`,
    build: { context: "app", platform: "linux/amd64", args: { TITLE: "shop" } },
    registry: ofStack,
  };
  const maker = new ImageProvider({ workspace, preview: false, log: () => undefined, docker });
  return maker.make(registration({ type: "docker:index/image:Image", name: "web", inputs }));
}

/** The image that the registry has under its tag. */
async function pushed(): Promise<string> {
  const answer = await new Repository(registry, "shop/web", credentials).find("dev");
  return `${registry}/shop/web@${answer.state === "found" ? answer.digest : answer.state}`;
}

// Debian 12 has only Podman 4.3.
describe.skipIf(findProgram("micromamba") === undefined)("Podman 5 in place of Docker", () => {
  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "quorum-podman-"));
    const environment = join(directory, "environment");
    const from = ["--override-channels", "--channel", "conda-forge"];
    await run("micromamba", ["create", "--yes", "--quiet", "--prefix", environment, ...from, "podman=5"]);
    // Its settings, storage, locks and mounts stay apart from those of this machine.
    podman = join(directory, "podman");
    const own = ["/run", "/dev/shm", "/var/cache", "/var/lib"]
      .map((path) => `mount -t tmpfs tmpfs ${path}`)
      .join(" && ");
    const program = `podman --root ${directory}/storage --storage-driver vfs`;
    const script = `#!/bin/sh\nexport HOME=${directory} PATH=${environment}/bin:$PATH\nexec unshare --mount sh -c '${own} && exec ${program} "$@"' sh "$@"\n`;
    writeFileSync(podman, script, { mode: 0o755 });
    cpSync(join(environment, "etc", "containers"), join(directory, ".config", "containers"), { recursive: true });

    mkdirSync(join(directory, "registry"));
    writeFileSync(join(directory, "users"), users);
    const config = {
      version: 0.1,
      storage: { filesystem: { rootdirectory: join(directory, "registry") } },
      auth: { htpasswd: { realm: "test", path: join(directory, "users") } },
      http: { addr: registry },
    };
    writeFileSync(join(directory, "registry.json"), JSON.stringify(config));
    const env = { ...process.env, OTEL_TRACES_EXPORTER: "none" };
    const words = ["serve", join(directory, "registry.json")];
    const child = spawn(await registryProgram(console.log), words, { stdio: "ignore", env });
    stopRegistry = () => child.kill();
    await eventually("the registry", 30, () => fetch(`http://${registry}/v2/`).catch(() => undefined));
  });

  afterAll(() => {
    stopRegistry();
    rmSync(directory, { recursive: true, force: true });
  });

  it("counts as a running Docker", async () => {
    expect(await runningDocker(podman)).toEqual({ path: podman, host: undefined });
  });

  it("builds an image and pushes it to a registry on loopback, with the stack's credentials", async () => {
    const { outputs } = await make("FROM scratch\nARG TITLE\nLABEL title=$TITLE\nCOPY page.txt /\n");
    expect(outputs["repoDigest"]).toBe(await pushed());
  });

  it("pushes with the credentials of podman login", async () => {
    vi.stubEnv("REGISTRY_AUTH_FILE", join(directory, "auth.json"));
    onTestFinished(() => void vi.unstubAllEnvs());
    const { username, password } = credentials;
    await run(podman, ["login", "--tls-verify=false", "--username", username, "--password", password, registry]);
    const { outputs } = await make("FROM scratch\nCOPY page.txt /other\n", {});
    expect(outputs["repoDigest"]).toBe(await pushed());
  });

  it("names Podman's setting if a base image is in a registry without TLS", async () => {
    await expect(make(`FROM ${registry}/shop/base:1\n`)).rejects.toThrow("insecure = true");
  });
});
