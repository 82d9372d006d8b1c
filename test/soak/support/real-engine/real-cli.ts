import { type ChildProcess, spawn } from "node:child_process";
import { randomUUID } from "node:crypto";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { createInterface } from "node:readline";
import { findProgram } from "../../../../src/local/packages.ts";
import { binaryPath, ensurePart } from "../../../../src/local/toolchain/programs.ts";
import { type ProcessResult, runProcess } from "../../../../src/system/process.ts";
import { stateDir } from "../../../../src/system/paths.ts";

/** Providers that this directory has a replacement for. */
type ProviderName = "kubernetes" | "command";

/** The variables of a login to a backend in this checkout's files. A new stack of the Pulumi CLI needs one. */
export function fileLogin(): Record<string, string> {
  const [state, passphrase] = [join(stateDir, "state"), join(stateDir, "passphrase")];
  mkdirSync(state, { recursive: true, mode: 0o700 });
  if (!existsSync(passphrase)) writeFileSync(passphrase, randomUUID(), { mode: 0o600 });
  return { PULUMI_BACKEND_URL: `file://${state}`, PULUMI_CONFIG_PASSPHRASE_FILE: passphrase };
}

/** The Pulumi CLI from its Go module, with Pulumi's own providers if the machine has them. */
export class RealCli {
  /** With these variables, commands find it. */
  readonly env: Record<string, string>;
  /** The providers that are replaced. */
  readonly replaced: ProviderName[] = [];
  readonly #folder = mkdtempSync(join(tmpdir(), "real-engine-"));
  readonly #providers: ChildProcess[] = [];
  /** For `--policy-pack`: starts the installed package's pack as the language host would, which the CLI needs for a directory. */
  readonly policyPack = join(this.#folder, "policy-pack");

  constructor() {
    const script = `#!/bin/sh\nexec "${process.execPath}" "${join(import.meta.dirname, "pulumi.ts")}" "$@"\n`;
    writeFileSync(join(this.#folder, "pulumi"), script, { mode: 0o755 });
    const sdk = (module: string) => `"$(node -p 'require.resolve("@pulumi/pulumi/cmd/${module}")')"`;
    const dynamic = `#!/bin/sh\nexec node ${sdk("dynamic-provider")} "$@"\n`;
    writeFileSync(join(this.#folder, "pulumi-resource-pulumi-nodejs"), dynamic, { mode: 0o755 });
    const values =
      "JSON.stringify(Object.fromEntries(Object.entries(JSON.parse(fs.readFileSync(0))).map(([key, { value }]) => [key, value])))";
    const pack = `#!/bin/sh
export PULUMI_NODEJS_STACK="$("$REAL_PULUMI" stack --show-name)" PULUMI_CONFIG="$("$REAL_PULUMI" config --json | node -p '${values}')"
cd node_modules/quorum/policy && exec node ${sdk("run-policy-pack")} "$1" .
`;
    writeFileSync(this.policyPack, pack, { mode: 0o755 });
    this.env = {
      ...fileLogin(),
      PATH: `${this.#folder}${delimiter}${process.env["PATH"] ?? ""}`,
      REAL_PULUMI: binaryPath("pulumi", "pulumi"),
      PULUMI_SKIP_UPDATE_CHECK: "true",
      PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION: "true",
      // A provider that is built from its Go module is older than the argument `enablePatchForce`.
      PULUMI_K8S_ENABLE_PATCH_FORCE: "true",
    };
  }

  /** @param kubeconfig of the cluster, for the replacement of the Kubernetes provider */
  async start(providers: readonly ProviderName[], kubeconfig: string): Promise<void> {
    await ensurePart("pulumi", console.log);
    this.replaced.push(...providers.filter((name) => !isInstalled(name)));
    const ports = await Promise.all(
      this.replaced.map(async (name) => `${name}:${await this.#replace(name, kubeconfig)}`),
    );
    if (ports.length > 0) this.env["PULUMI_DEBUG_PROVIDERS"] = ports.join();
  }

  /** @returns its port */
  async #replace(name: ProviderName, kubeconfig: string): Promise<string> {
    const provider = spawn(process.execPath, [join(import.meta.dirname, `${name}-provider.ts`)], {
      env: { ...process.env, KUBECONFIG: kubeconfig, KUBECTL: binaryPath("kubernetes", "kubectl") },
      stdio: ["ignore", "pipe", "inherit"],
    });
    this.#providers.push(provider);
    for await (const line of createInterface({ input: provider.stdout })) return line;
    throw new Error(`the provider ${name} ended before it listened`);
  }

  /** Runs one of Pulumi's own commands on the project and the state of quorum's commands. */
  run(stack: string, ...args: string[]): Promise<ProcessResult> {
    return runProcess(join(this.#folder, "pulumi"), [...args, "--non-interactive", "--stack", stack], {
      cwd: join(stateDir, "pulumi"),
      env: this.env,
    });
  }

  stop(): void {
    for (const provider of this.#providers) provider.kill();
    rmSync(this.#folder, { recursive: true });
  }
}

/** Whether the CLI would find Pulumi's own provider. */
function isInstalled(name: ProviderName): boolean {
  const plugins = join(process.env["PULUMI_HOME"] ?? join(homedir(), ".pulumi"), "plugins");
  const installed = existsSync(plugins) && readdirSync(plugins).some((one) => one.startsWith(`resource-${name}-`));
  return installed || findProgram(`pulumi-resource-${name}`) !== undefined;
}
