import { basename } from "node:path";
import { list } from "../../plan/util/index.ts";
import type { Run } from "../stack/run.ts";
import { LocalSecrets } from "../records/local-secrets.ts";
import { secretsOf, storeNamespaceOf } from "../records/secret-keys.ts";
import { openStore, releasedSecretsIfPermitted } from "./stack-store.ts";
import { storedBy } from "../records/store.ts";

/** A secret that users set, as `secret list --json` has it. */
export interface ListedValue {
  readonly key: string;
  /** `outside`: the store does not keep it, and this machine has no copy. `hidden`: this account may not read the store. */
  readonly source: "store" | "pulumi" | "local" | "outside" | "hidden" | "missing";
  readonly namespace: string | null;
  readonly time: string | null;
  readonly user: string | null;
  /** Whether the stack file has the key. */
  readonly declared: boolean;
  /** The stored releases that refer to it. */
  readonly releases: readonly number[];
}

/** The keys of the stack file, the store and the local file, each with its line for users; never a value. */
export async function listValues({ stack }: Run): Promise<{ readonly value: ListedValue; readonly line: string }[]> {
  const store = await openStore(stack);
  const local = new LocalSecrets(stack);
  const declared = secretsOf(stack).filter(({ form }) => form !== "plain");
  const keys = [...new Set([...declared.map(({ key }) => key), ...store.values.keys(), ...local.keys])].sort();
  const released = keys.length === 0 ? [] : await releasedSecretsIfPermitted(store);
  const width = Math.max(0, ...keys.map(({ length }) => length));
  return keys.map((key) => {
    const secret = declared.find((each) => each.key === key);
    const [stored, own] = [store.values.get(key), local.find(key)];
    const namespace = stored?.namespace ?? (secret && storeNamespaceOf(secret, store.config));
    const describe = (): [ListedValue["source"], string] => {
      if (secret?.form === "program") return ["pulumi", "set by the program, in the config of deploy()"];
      if (secret !== undefined && secret.form !== "unset" && (stored === undefined || secret.form === "environment"))
        return ["pulumi", `set with Pulumi, in ${basename(stack.options.source.file)}`];
      if (stored !== undefined) return ["store", `stored ${storedBy(stored)}`];
      if (store.forbidden.includes(namespace ?? "")) return ["hidden", "this account may not read its store"];
      if (own !== undefined) return ["local", `not stored; from ${own.source}`];
      return secret !== undefined && namespace === undefined
        ? ["outside", "kept outside the store"]
        : ["missing", "not stored"];
    };
    const [source, text] = describe();
    const releases = released
      .filter(({ secrets }) => secrets.some((each) => each.key === key))
      .map(({ release }) => release.number);
    const use = releases.length === 0 ? "unused" : `only for a rollback to release ${list(releases.map(String), "or")}`;
    const { time = null, user = null } = stored ?? {};
    return {
      value: {
        key,
        source,
        namespace: stored?.namespace ?? null,
        time,
        user,
        declared: secret !== undefined,
        releases,
      },
      line: `${key.padEnd(width)}  ${text}${secret === undefined ? `; ${use}` : ""}`,
    };
  });
}
