import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { binaryPath, ensurePart } from "../../../../src/local/toolchain/programs.ts";
import { type ProcessResult, runProcess } from "../../../../src/system/process.ts";
import { cacheDir, ensureDir, stateDir } from "../../../../src/system/paths.ts";
import { fetchFromCondaForge } from "../../../../src/local/toolchain/conda-forge.ts";
import { ownDockerHost } from "../../../../src/local/tools.ts";

/** Pulumi's Kubernetes provider from its Go module, or the stand-in with the rules of newer releases. */
export type KubernetesProvider = "real" | "stand-in";

/** The variables of a login to a backend in this checkout's files. A new stack of the Pulumi CLI needs one. */
export function fileLogin(): Record<string, string> {
  const [state, passphrase] = [join(stateDir, "state"), join(stateDir, "passphrase")];
  mkdirSync(state, { recursive: true, mode: 0o700 });
  if (!existsSync(passphrase)) writeFileSync(passphrase, randomUUID(), { mode: 0o600 });
  return { PULUMI_BACKEND_URL: `file://${state}`, PULUMI_CONFIG_PASSPHRASE_FILE: passphrase };
}

const packagedVersion = "3.125.0";
const packagedCli = join(cacheDir, "tools", `pulumi-v${packagedVersion}`, "pulumi");

async function ensurePackagedCli(): Promise<void> {
  if (existsSync(packagedCli)) return;
  const missing = await fetchFromCondaForge(
    ["pulumi-core"],
    packagedVersion,
    ["pulumi"],
    ensureDir(dirname(packagedCli)),
  );
  if (missing !== undefined) throw new Error(`the Pulumi CLI is unavailable: ${missing}`);
}

/** The Pulumi CLI. It finds its providers on the PATH, and starts them with the variables of each run. */
export class RealCli {
  /** With these variables, commands find it. */
  readonly env: Record<string, string>;
  readonly #folder = mkdtempSync(join(tmpdir(), "real-engine-"));
  /** For `--policy-pack`: starts the installed package's pack as the language host would, which the CLI needs for a directory. */
  readonly policyPack = join(this.#folder, "policy-pack");

  readonly #isPackaged: boolean;

  /** @param release the current one is compiled from its Go module; conda-forge's package is much older */
  constructor(release: "current" | "packaged" = "current") {
    this.#isPackaged = release === "packaged";
    this.#install("pulumi", `"${this.#isPackaged ? packagedCli : binaryPath("pulumi", "pulumi")}"`);
    this.#install("pulumi-language-nodejs", nodeScript("language-host.ts"));
    this.#install("pulumi-resource-command", nodeScript("command-provider.ts"));
    // The daemon that quorum starts for the tests takes the place of the provider's default sockets.
    const daemon = `DOCKER_HOST="\${DOCKER_HOST:-${ownDockerHost}}"`;
    this.#install("pulumi-resource-docker", `env ${daemon} ${nodeScript("docker-provider.ts")}`);
    const sdk = (module: string) => `"$(node -p 'require.resolve("@pulumi/pulumi/cmd/${module}")')"`;
    this.#install("pulumi-resource-pulumi-nodejs", `node ${sdk("dynamic-provider")}`);
    const values =
      "JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(fs.readFileSync(0))).map(([key, { value }]) => [key, value])))";
    const pack = `#!/bin/sh
export PULUMI_NODEJS_STACK="$(pulumi stack --show-name)" PULUMI_CONFIG="$(pulumi config --json | node -p '${values}')"
cd node_modules/quorum/policy && exec node ${sdk("run-policy-pack")} "$1" .
`;
    writeFileSync(this.policyPack, pack, { mode: 0o755 });
    this.env = {
      ...fileLogin(),
      PATH: `${this.#folder}${delimiter}${process.env["PATH"] ?? ""}`,
      PULUMI_SKIP_UPDATE_CHECK: "true",
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
      // A provider that is built from its Go module is older than the argument `enablePatchForce`.
      PULUMI_K8S_ENABLE_PATCH_FORCE: "true",
    };
  }

  /** Builds the programs that are missing. */
  async start(kubernetes: KubernetesProvider = "real"): Promise<void> {
    await (this.#isPackaged ? ensurePackagedCli() : ensurePart("pulumi", console.log));
    const plugin = "pulumi-resource-kubernetes";
    if (kubernetes === "stand-in") return this.#install(plugin, nodeScript("kubernetes-provider.ts"));
    await ensurePart("pulumi-kubernetes", console.log);
    this.#install(plugin, `"${binaryPath("pulumi-kubernetes", plugin)}"`);
  }

  #install(name: string, command: string): void {
    writeFileSync(join(this.#folder, name), `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  }

  /** Runs one of Pulumi's own commands on the project and the state of quorum's commands. */
  run(stack: string, ...args: string[]): Promise<ProcessResult> {
    return runProcess(join(this.#folder, "pulumi"), [...args, "--non-interactive", "--stack", stack], {
      cwd: join(stateDir, "pulumi"),
      env: this.env,
    });
  }

  stop(): void {
    rmSync(this.#folder, { recursive: true });
  }
}

const nodeScript = (file: string): string => `"${process.execPath}" "${join(import.meta.dirname, file)}"`;
