import type { types } from "@pulumi/kubernetes";
import type { Unwrap } from "@pulumi/pulumi";
import { attempt, mapOf, parseJson } from "../../plan/util/index.ts";
import { personName } from "../../system/lock.ts";

export interface LeaseObject {
  readonly metadata: Unwrap<types.input.meta.v1.ObjectMeta>;
  readonly spec: Unwrap<types.input.coordination.v1.LeaseSpec>;
}

/** The annotation with a `LeaseHolder` as JSON. A Lease of quorum 0.4.0 or earlier lacks it. */
export const holderAnnotation = "quorum.dev/holder";

/** What others are told about the run that holds a Lease. */
export interface LeaseHolder {
  readonly user?: string | undefined;
  /** Without its options and arguments, such as `secret set`. */
  readonly command?: string | undefined;
  readonly commit?: string | undefined;
  /** The phase of a deployment, as of the last renewal. */
  readonly phase?: string | undefined;
  /** The page of its run in CI. */
  readonly url?: string | undefined;
}

/** This process as the holder of a Lease. */
export function thisHolder(): LeaseHolder {
  const { GITHUB_SERVER_URL: server, GITHUB_REPOSITORY: repository, GITHUB_RUN_ID: id, CI_JOB_URL } = process.env;
  const words = /^[a-z][a-z-]*( [a-z][a-z-]*(?= |$))?/.exec(process.argv.slice(2).join(" "))?.[0];
  return {
    user: personName(),
    command: words === "supervise" ? "pulumi up" : words,
    url: server && repository && id ? `${server}/${repository}/actions/runs/${id}` : CI_JOB_URL,
  };
}

/** Anyone who may write the Lease has chosen these values, and a terminal shows them. */
const printable = (value: unknown): string | undefined =>
  typeof value === "string" && value !== "" ? value.replace(/\p{C}/gu, "").slice(0, 200) : undefined;

function holderOf({ metadata }: LeaseObject): LeaseHolder {
  const stored = mapOf(attempt(() => parseJson(metadata.annotations?.[holderAnnotation] ?? "", holderAnnotation)));
  return Object.fromEntries(Object.entries(stored).map(([key, value]) => [key, printable(value)]));
}

/** `ana (up of 3f2c1ab, in phase write, since 14:05:09 UTC)`. */
export function describeHolder(lease: LeaseObject): string {
  const { user, command, commit, phase } = holderOf(lease);
  const { holderIdentity, acquireTime } = lease.spec;
  const details = [
    command && (commit === undefined ? command : `${command} of ${commit}`),
    phase && `in phase ${phase}`,
    acquireTime && `since ${acquireTime.slice(11, 19)} UTC`,
  ].filter(Boolean);
  const name = user ?? printable(holderIdentity) ?? "another run";
  return details.length === 0 ? name : `${name} (${details.join(", ")})`;
}

/** How a person ends the run that holds a Lease. Deleting the Lease would not stop what that run has started. */
export function howToEnd(lease: LeaseObject): string {
  const { url } = holderOf(lease);
  const [, host, pid] = /^([\w.-]+)\/(\d+)\//.exec(lease.spec.holderIdentity ?? "") ?? [];
  if (url !== undefined) return `cancel ${url}`;
  return pid === undefined ? "stop it" : `press Ctrl-C there, or run kill ${pid} on ${host ?? ""}`;
}
