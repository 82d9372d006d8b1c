import { type ChildProcess, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { closeSync, mkdtempSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { basename, dirname, join } from "node:path";
import { partDirectory } from "../../../src/local/toolchain/parts.ts";
import { binaryPath, ensurePart, goProgram } from "../../../src/local/toolchain/programs.ts";
import { run } from "../../../src/system/run.ts";
import { eventually, kubeconfig, kubectl } from "../../e2e/support/quorum.ts";
import { freePort } from "../../support/free-port.ts";

const namespace = "flux-system";
const source = "flux-system";
/** The module with the source kinds, which the controller watches. */
const sourceKinds = "github.com/fluxcd/source-controller@v1.9.6";

interface Kustomization {
  readonly metadata: { readonly name: string };
  readonly status?: {
    readonly lastAppliedRevision?: string;
    readonly lastHandledReconcileAt?: string;
    readonly conditions?: readonly { readonly type: string; readonly status: string; readonly message: string }[];
  };
}

/**
 * Flux's kustomize-controller on this machine. The test replaces the source-controller: it serves a directory's files
 * as the artifact of a GitRepository.
 */
export class Flux {
  readonly #folder: string;
  readonly #controller: ChildProcess;
  readonly #server: Server;

  private constructor(directory: string, controller: ChildProcess, server: Server) {
    this.#folder = directory;
    this.#controller = controller;
    this.#server = server;
  }

  static async start(): Promise<Flux> {
    await ensurePart("kustomize-controller", console.log);
    for (const file of await definitions()) await kubectl(["apply", "--server-side", "-f", file]);
    await kubectl(["create", "namespace", namespace]);
    const directory = mkdtempSync(join(tmpdir(), "quorum-flux-"));
    const server = createServer((request, response) =>
      response.end(readFileSync(join(directory, basename(request.url ?? "")))),
    );
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const log = openSync(join(directory, "controller.log"), "w");
    const addresses = ["metrics", "health"].map(async (name) => `--${name}-addr=127.0.0.1:${await freePort()}`);
    const controller = spawn(
      binaryPath("kustomize-controller", "kustomize-controller"),
      [...(await Promise.all(addresses)), "--requeue-dependency=2s"],
      { env: { ...process.env, KUBECONFIG: kubeconfig, RUNTIME_NAMESPACE: namespace }, stdio: ["ignore", log, log] },
    );
    closeSync(log);
    return new Flux(directory, controller, server);
  }

  /** Publishes a directory as a commit, and waits until the Kustomizations have applied it. */
  async publish(directory: string): Promise<void> {
    const archive = join(this.#folder, "next.tar.gz");
    await run("tar", ["-czf", archive, "-C", dirname(directory), basename(directory)]);
    const digest = createHash("sha256").update(readFileSync(archive)).digest("hex");
    const name = `${digest}.tar.gz`;
    await run("mv", [archive, join(this.#folder, name)]);
    const { port } = this.#server.address() as AddressInfo;
    const revision = `main@sha1:${digest.slice(0, 40)}`;
    const now = new Date().toISOString();
    const artifact = {
      path: name,
      url: `http://127.0.0.1:${port}/${name}`,
      revision,
      digest: `sha256:${digest}`,
      lastUpdateTime: now,
    };
    const ready = { type: "Ready", status: "True", reason: "Succeeded", message: revision, lastTransitionTime: now };
    const repository = {
      apiVersion: "source.toolkit.fluxcd.io/v1",
      kind: "GitRepository",
      metadata: { name: source, namespace },
      spec: { interval: "1h", url: "https://git.example.com/shop/deploy.git", ref: { branch: "main" } },
    };
    await kubectl(["apply", "--server-side", "-f", "-"], JSON.stringify(repository));
    const status = JSON.stringify({ status: { observedGeneration: 1, artifact, conditions: [ready] } });
    const patch = ["patch", "gitrepository", source, "-n", namespace, "--subresource=status", "--type=merge"];
    await kubectl([...patch, "-p", status]);
    await kubectl(["apply", "--server-side", "-f", join(directory, "flux.yaml")]);
    await eventually("every Kustomization has applied the commit", 180, async () => {
      const waiting = (await this.#kustomizations()).filter(
        ({ status: { lastAppliedRevision } = {} }) => lastAppliedRevision !== revision,
      );
      if (waiting.length === 0) return true;
      throw new Error(
        waiting
          .map(
            ({ metadata, status: { conditions = [] } = {} }) =>
              `${metadata.name}: ${conditions.map(({ message }) => message).join("; ")}`,
          )
          .join("\n"),
      );
    });
  }

  async #kustomizations(): Promise<Kustomization[]> {
    const answer = await kubectl(["get", "kustomizations", "-n", namespace, "-o", "json"]);
    return (JSON.parse(answer) as { items: Kustomization[] }).items;
  }

  /** Makes each Kustomization reapply its objects, as it does every ten minutes. */
  async reconcile(): Promise<void> {
    const asked = new Date().toISOString();
    const annotation = `reconcile.fluxcd.io/requestedAt=${asked}`;
    await kubectl(["annotate", "kustomizations", "--all", "-n", namespace, annotation, "--overwrite"]);
    await eventually("every Kustomization has been reconciled", 120, async () =>
      (await this.#kustomizations()).every(({ status }) => status?.lastHandledReconcileAt === asked) ? true : undefined,
    );
  }

  /** Deletes the entry objects, as the message of `handover` instructs; the controller orphans their objects. */
  async deleteEntries(): Promise<void> {
    for (const { metadata } of await this.#kustomizations())
      await kubectl(["delete", "kustomization", metadata.name, "-n", namespace]);
  }

  async stop(): Promise<void> {
    if (this.#controller.exitCode === null) {
      // After a failed test: without the controller, their finalizers would keep the namespace forever.
      await this.deleteEntries();
      const ended = new Promise((resolve) => this.#controller.once("exit", resolve));
      this.#controller.kill();
      await ended;
    }
    this.#server.close();
    await kubectl(["delete", "namespace", namespace, "--ignore-not-found"]);
    for (const file of await definitions()) await kubectl(["delete", "-f", file, "--ignore-not-found"]);
    rmSync(this.#folder, { recursive: true, force: true });
  }
}

/** The CRD files of Flux's releases. */
async function definitions(): Promise<string[]> {
  const directories = await Promise.all(
    ["github.com/fluxcd/kustomize-controller", sourceKinds].map(async (module) => {
      const args = ["mod", "download", "-json", module];
      const { Dir } = JSON.parse(await run(goProgram(), args, { cwd: partDirectory("kustomize-controller") })) as {
        Dir: string;
      };
      return join(Dir, "config/crd/bases");
    }),
  );
  return directories.flatMap((directory) => readdirSync(directory).map((name) => join(directory, name)));
}
