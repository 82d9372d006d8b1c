import type { Workspace } from "../system/files.ts";
import type { EngineRecord } from "./inventory/engine-record.ts";
import { backendAddress, backendHasStack, findLocalState } from "../program/project/backend.ts";
import { findPulumi } from "../program/project/find-pulumi.ts";
import type { Backend } from "./pulumi-cli/pulumi-project.ts";

export type EngineName = "direct" | "cli";

export type EngineChoice = { readonly engine: "direct"; readonly reason: string } | CliChoice;

export interface CliChoice {
  readonly engine: "cli";
  readonly reason: string;
  /** The Pulumi CLI's path. */
  readonly pulumi: string;
  readonly backend: Backend;
  /** The address of the state, for the record in the cluster. */
  readonly address: string;
  /** Whether the backend does not have the stack yet. */
  readonly isNew: boolean;
}

/** A stack whose engine is to be found. */
export interface EngineQuestion {
  /** `--engine`. */
  readonly requested: EngineName | undefined;
  readonly workspace: Workspace;
  readonly project: string;
  readonly stack: string;
  /** The stack's name in the user's backend, such as `acme/shop/dev`. @default its name */
  readonly fullName?: string | undefined;
  readonly readRecord: () => Promise<EngineRecord>;
}

/** The recorded address of a state in a checkout's own files. */
const localAddress = ".quorum/state";

/**
 * The engine of a stack: the one that has its state, unless `--engine` requests the other. A new stack gets the Pulumi CLI only with a login,
 * as a state in a checkout would be lost to all other machines.
 *
 * @throws if the Pulumi CLI has the stack or is requested, but this machine lacks it or its state
 */
export async function chooseEngine(question: EngineQuestion): Promise<EngineChoice> {
  const { requested, workspace, project, stack, fullName = stack } = question;
  if (requested === "direct") return { engine: "direct", reason: "set by --engine" };
  const record = await question.readRecord();
  if (record.engine === "direct" && requested === undefined)
    return { engine: "direct", reason: "the cluster has the stack's inventory" };
  const [pulumi, login] = [findPulumi(), backendAddress(workspace)];
  const local = findLocalState(workspace, project, stack);
  const recorded = record.engine === "cli" ? record.backend : undefined;
  const isRecorded = (address: string) => (recorded ?? address) === address;
  const cli = (backend: Backend, reason: string, isNew = false): CliChoice => {
    if (pulumi === undefined)
      throw new Error(
        `${requested === "cli" ? "--engine is cli" : `stack ${stack} has its state in ${localAddress}`}, but the Pulumi CLI is not installed; install it (pulumi.com/docs/install) or use --engine direct`,
      );
    const address = backend === "user" ? (login ?? "") : localAddress;
    return { engine: "cli", pulumi, backend, address, isNew, reason: requested === "cli" ? "set by --engine" : reason };
  };
  const isLoggedIn = pulumi !== undefined && login !== undefined;
  if (isLoggedIn && (requested === "cli" || isRecorded(login)) && (await backendHasStack(pulumi, workspace, fullName)))
    return cli("user", `${login} has the stack`);
  // After a switch to the direct engine, the way back leads to the user's backend if there is one.
  if (local === "used" && isRecorded(localAddress) && !(isLoggedIn && record.engine === "direct"))
    return cli("own", `${localAddress} has the stack`);
  // Pulumi's own commands may have deleted the stack from its backend, which leaves the record.
  const isRecreated = requested === "cli" && isLoggedIn && recorded === login;
  if (record.engine === "cli" && !isRecreated) throw missingState(stack, recorded, login);
  if (requested === "cli")
    return login !== undefined ? cli("user", "", true) : cli(local ? "own" : "scratch", "", true);
  if (isLoggedIn && record.engine === undefined && record.isNew) return cli("user", `new in ${login}`, true);
  return { engine: "direct", reason: "no Pulumi backend has the stack" };
}

/** The error for a stack of the Pulumi CLI whose state this machine cannot open. */
export function missingState(stack: string, recorded: string | undefined, login?: string): Error {
  const [where, fix] =
    recorded === localAddress
      ? [
          `${localAddress} of another checkout`,
          "run the command there, or add --engine cli if you have moved the state to your backend",
        ]
      : recorded === undefined
        ? [
            "a backend or checkout that this machine does not have",
            "install the CLI, and run pulumi login with that backend",
          ]
        : recorded === login
          ? [
              recorded,
              "install the CLI, and check that pulumi stack ls lists the stack; add --engine cli if you have deleted it",
            ]
          : [recorded, `install the CLI, and run pulumi login ${recorded}`];
  return new Error(
    `the Pulumi CLI deploys stack ${stack}, with its state in ${where}; ${fix}. To give up that state, run once: npx quorum up --stack ${stack} --engine direct`,
  );
}

/** The lines that say which engine a command uses, and why. */
export function describeEngine(choice: EngineChoice): string[] {
  const line = `engine: ${choice.engine === "cli" ? "Pulumi CLI" : "direct"} (${choice.reason})`;
  if (choice.engine === "direct" || choice.backend !== "own") return [line];
  return [
    line,
    `warning: only this checkout has the stack's state, in ${localAddress}; move it into the cluster with up --engine direct, or to a backend (docs/reference/engines.md#move-a-local-state)`,
  ];
}
