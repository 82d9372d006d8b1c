import { binaryPath } from "../../../../src/local/toolchain/index.ts";
import { shellQuote } from "../../../../src/plan/util/index.ts";
import { file, withRouter } from "./internet.ts";
import type { RentedServer } from "./servers.ts";
import { smallApp, UserRepository } from "../../../support/user-repository.ts";
import { blockWith } from "../../../support/code-blocks.ts";
import { prodSecrets, prodStack, withKeys } from "./prod-stack.ts";

/** The code block of the guide to rented servers that contains a string. */
export const guideBlock = (text: string): string => blockWith("docs/guides/rented-servers.md", text).trimEnd();

/** The commands for Pulumi.prod.yaml. Its three servers share this machine's cores, so they need more time. */
export const commands = {
  plan: "npx quorum plan --stack prod",
  up: "npx quorum up --stack prod --timeout 900",
  replace: (host: string) => `npx quorum control-plane replace ${host} --stack prod --timeout 900`,
};

/** The repository of someone who has rented servers, on a machine that reaches them. */
export class ServerOwner extends UserRepository {
  constructor(files = smallApp("hello", 8080), name = "shop", parent?: string) {
    super(name, files, parent);
  }

  /** Adapts the installed package's Pulumi.prod.yaml. @param more further keys of the stack file */
  async writeStack(
    servers: readonly RentedServer[],
    unavailable: readonly string[],
    more: Readonly<Record<string, unknown>> = {},
  ): Promise<void> {
    await this.typed("npx --no quorum init --local");
    const recipient = /age1\w+/.exec(await this.typed("npx quorum backup keygen ../etcd-backup.key"))?.[0] ?? "";
    const stack = prodStack(this.read("node_modules/quorum/Pulumi.prod.yaml"), servers, recipient, unavailable);
    this.write({ "Pulumi.prod.yaml": withKeys(stack, more), ".quorum/secrets.prod.yaml": prodSecrets });
    await this.typed("chmod 600 .quorum/secrets.prod.yaml\nnpx quorum pull --stack prod");
  }

  edit(values: Readonly<Record<string, unknown>>): void {
    this.write({ "Pulumi.prod.yaml": withKeys(this.read("Pulumi.prod.yaml"), values) });
  }

  override typed(lines: string): Promise<string> {
    const settings = [`SSH_AUTH_SOCK=${file("agent.sock")}`, `NODE_EXTRA_CA_CERTS=${file("site.crt")}`];
    return this.shell(["nsenter", ...withRouter("env", ...settings, "bash", "-ec", lines)].map(shellQuote).join(" "));
  }

  /** A new server's key, for `hostKey` of the stack file. */
  async hostKeyOf({ address }: RentedServer): Promise<string | undefined> {
    return /ssh-ed25519 \S+/.exec(await this.typed(`ssh-keyscan -t ed25519 ${address}`))?.[0];
  }

  /** The A records that `plan` asks for. */
  async records(): Promise<Record<string, string[]>> {
    const rows = [...(await this.typed(commands.plan)).matchAll(/^ +(\S+\.example\.com) +([\d., ]+)/gm)];
    return Object.fromEntries(rows.map(([, name = "", addresses = ""]) => [name, addresses.trim().split(", ")]));
  }

  /** Only for the test's own observations. */
  kubectl(args: string): Promise<string> {
    return this.typed(`${binaryPath("kubernetes", "kubectl")} --kubeconfig .quorum/prod.kubeconfig ${args}`);
  }

  query(expression: string): Promise<string> {
    return this.kubectl(
      `exec -n monitoring prometheus-0 -- promtool query instant http://localhost:9090 '${expression}'`,
    );
  }

  /** A client that trusts only Pebble. */
  curl(args: string): Promise<string> {
    const trust = `--cacert ${file("pebble.crt")} --capath /nonexistent`;
    return this.typed(`curl -sS --fail-with-body --connect-timeout 8 --max-time 20 ${trust} ${args}`);
  }

  async sql(statement: string): Promise<string> {
    const psql = `psql -U postgres -At -c ${shellQuote(statement)}`;
    return (await this.typed(`npx quorum exec db --stack prod -- ${psql}`)).trim();
  }
}
