import * as pulumi from "@pulumi/pulumi";
import { kubeconfigKey, type ProgramRecord, type Sections } from "../../config/program-record.ts";
import { attempt, list, listOf, mapOf, parseYaml, shellQuote, valueAt } from "../../plan/util/index.ts";
import type { StackState } from "../project/stack-state.ts";
import { mergedSections } from "./merge-config.ts";
import { argumentName, type ResolvedConfig } from "./resolve-config.ts";

const hostsPath = ["quorum:controlPlane", "hosts"];
const addressPath = (host: string): string[] => [...hostsPath, host, "address"];
const page = "docs/guides/pulumi-program.md#if-a-server-is-replaced";

/** The hosts of the cluster whose addresses the program has given. */
function recordedAddresses({ record, hasCluster }: StackState): (readonly [host: string, address: string])[] {
  return Object.entries(mapOf(hasCluster && valueAt(record?.sections, hostsPath))).flatMap(([host, settings]) => {
    const { address } = mapOf(settings);
    return typeof address === "string" ? [[host, address] as const] : [];
  });
}

/** An address usually becomes unknown because Pulumi replaces its server, and `deploy()` runs too late to prevent that. */
export function warnOfUnknownHosts({ unknown }: ResolvedConfig, state: StackState): void {
  for (const [host, address] of recordedAddresses(state))
    if (unknown.some((path) => path.every((name, index) => name === addressPath(host)[index])))
      void pulumi.log.warn(
        `host ${host} runs at ${address}, but its address is now unknown. If this preview replaces its server, its disk is lost with all volumes; undo that change, and set protect: true on the server (${page})`,
      );
}

/** Why the stack must not be deployed: its state describes the machines at other addresses. Undefined if none has changed. */
export const movedAddresses = (program: ProgramRecord, state: StackState): string | undefined =>
  movedHosts(program.sections, state) ?? movedCluster(program, state);

/** For another API server, Pulumi would replace every object, and delete it from the cluster that has the data. */
function movedCluster(program: ProgramRecord, { record, hasCluster }: StackState): string | undefined {
  const now = serverOf(program);
  const before = now === undefined || record === undefined || !hasCluster ? undefined : serverOf(record);
  if (before === undefined || before === now) return undefined;
  const stack = pulumi.getStack();
  return [
    "config.controlPlane.kubeconfig of deploy() names another API server than the one that the stack was deployed to",
    `No object was changed. To move to a new cluster, delete cluster.${stack}.yaml if you have one, ${forget(`urn:pulumi:${stack}::${pulumi.getProject()}::pulumi:providers:kubernetes::cluster`)}`,
  ].join("\n");
}

/** The API server of a kubeconfig that the program has given; undefined if it cannot be decrypted. */
function serverOf(record: ProgramRecord): unknown {
  const kubeconfig = mapOf(attempt(() => parseYaml(record.secrets[kubeconfigKey] ?? "", "the kubeconfig")));
  const entry = (kind: string, name: unknown): unknown =>
    listOf(kubeconfig[`${kind}s`])
      .map(mapOf)
      .find((item) => item["name"] === name)?.[kind];
  const context = entry("context", valueAt(mergedSections(record.sections), ["quorum:controlPlane", "context"]));
  return mapOf(entry("cluster", mapOf(context)["cluster"]))["server"];
}

const forget = (urn: string): string =>
  `let Pulumi forget the old cluster, deploy again, and restore your backups:\n  pulumi state delete --stack ${pulumi.getStack()} --target-dependents --force ${shellQuote(urn)}`;

function movedHosts(program: Sections, state: StackState): string | undefined {
  const sections = mergedSections(program);
  const moved = recordedAddresses(state).flatMap(([host, before]) => {
    const now = valueAt(program, addressPath(host));
    return typeof now === "string" && now !== before ? { host, before, now } : [];
  });
  if (moved.length === 0) return undefined;
  const stack = `--stack ${pulumi.getStack()}`;
  const isMember = (name: string): boolean =>
    state.urns.some((urn) => ["init", "join"].some((step) => urn.endsWith(`::control-plane-${name}-${step}`)));
  const hasSurvivor = Object.entries(mapOf(valueAt(sections, hostsPath))).some(
    ([name, host]) => mapOf(host)["role"] !== "worker" && isMember(name) && !moved.some((each) => each.host === name),
  );
  const controlPlane = state.urns.find((urn) => urn.endsWith(":ControlPlane::control-plane")) ?? "";
  const wayOn = hasSurvivor
    ? `run ${list(moved.map(({ host }) => `npx quorum control-plane replace ${host} ${stack}`))}`
    : forget(controlPlane);
  return [
    ...moved.map(
      ({ host, before, now }) =>
        `${argumentName(addressPath(host))} of deploy() is "${now}", but the cluster has that host at ${before}`,
    ),
    `No host and no object was changed. If the machine at the new address has the host's disk or a copy of it, run npx quorum control-plane resize ${stack}, which keeps its data.`,
    `Otherwise, if the old server still exists, first read ${page}. If it is gone, ${wayOn}`,
  ].join("\n");
}
