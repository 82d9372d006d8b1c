import { existsSync, readFileSync } from "node:fs";
import { delimiter } from "node:path";
import { stringify } from "yaml";
import type { CiPurpose } from "../../plan/security/index.ts";
import { attempt, listOf, mapOf, parseYaml } from "../../plan/util/index.ts";
import { writePrivate } from "../../system/files.ts";

/** The name of the ServiceAccount that `quorum credentials` creates, and of the user in its kubeconfig. */
export const ciAccountName = (purpose: CiPurpose, stack: string, owner: string): string =>
  `quorum-${purpose}-${stack}--${owner}`.toLowerCase().replaceAll("_", "-");

/** The part of a kubeconfig that is for an account of the stack's CI; undefined if it has none. */
export function readCiKubeconfig(file: string, stack: string, owner = ""): string | undefined {
  const text = attempt(() => readFileSync(file, "utf8")) ?? "";
  const account = (["deploy", "preview"] as const)
    .map((purpose) => ciAccountName(purpose, stack, owner))
    .find((name) => text.includes(name));
  if (account === undefined) return undefined;
  const all = mapOf(attempt(() => parseYaml(text, file)));
  const entries = (key: string) => listOf(all[key]).map(mapOf);
  const context = entries("contexts").find((each) => mapOf(each["context"])["user"] === account);
  if (context === undefined) return undefined;
  return stringify({
    apiVersion: "v1",
    kind: "Config",
    clusters: entries("clusters").filter(({ name }) => name === mapOf(context["context"])["cluster"]),
    users: entries("users").filter(({ name }) => name === account),
    contexts: [context],
    "current-context": context["name"],
  });
}

/**
 * Takes the kubeconfig of a stack with its own hosts from KUBECONFIG, if that has an account of this stack's CI. An administrator's
 * kubeconfig is never replaced.
 */
export function adoptCiKubeconfig(file: string, stack: string, owner: string | undefined): void {
  const [given] = (process.env["KUBECONFIG"]?.split(delimiter) ?? []).flatMap(
    (each) => readCiKubeconfig(each, stack, owner) ?? [],
  );
  if (given === undefined) return;
  if (!existsSync(file) || (readCiKubeconfig(file, stack, owner) ?? given) !== given) writePrivate(file, given);
}
