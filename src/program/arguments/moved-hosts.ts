import * as pulumi from "@pulumi/pulumi";
import type { Sections } from "../../config/program-record.ts";
import { list, mapOf, shellQuote, valueAt } from "../../plan/util/index.ts";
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

/** Why the stack must not be deployed with these addresses: its state says that their hosts are members. Undefined if none has changed. */
export function movedHosts(program: Sections, state: StackState): string | undefined {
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
    : `let Pulumi forget its cluster, deploy again, and restore your backups:\n  pulumi state delete ${stack} --target-dependents --force ${shellQuote(controlPlane)}`;
  return [
    ...moved.map(
      ({ host, before, now }) =>
        `${argumentName(addressPath(host))} of deploy() is "${now}", but the cluster has that host at ${before}`,
    ),
    `No host and no object was changed. If the old server still exists, first read ${page}. If it is gone, ${wayOn}`,
  ].join("\n");
}
