import { appendFileSync, writeFileSync } from "node:fs";
import * as pulumi from "@pulumi/pulumi";
import { argumentsVariable, type ProgramArguments, resourcesVariable } from "../../config/program-report.ts";
import { addLineNumbers } from "../../config/stack-lines.ts";
import { describeFailure } from "../../system/errors.ts";
import type { DeployOptions } from "../deploy-types.ts";
import { movedAddresses } from "./moved-addresses.ts";
import { outlineOf } from "./outline.ts";
import { readConfig } from "./program-config.ts";
import { unknownLine } from "./unknown-config.ts";

/** With this exit code, Pulumi ends its preview without a message, and plans no deletions. */
const bail = 32;

/** Answers a command of quorum that has started this preview to learn about the program. */
export async function reportProgram(options: DeployOptions): Promise<void> {
  const [forArguments, forResources] = [process.env[argumentsVariable], process.env[resourcesVariable]];
  if (forResources !== undefined) reportResources(forResources);
  if (forArguments === undefined) return;
  const found = options.config === undefined ? {} : await describeConfig(options.config);
  writeFileSync(forArguments, JSON.stringify({ ...outlineOf(options), ...found } satisfies ProgramArguments));
  process.exit(bail);
}

async function describeConfig(config: unknown): Promise<Partial<ProgramArguments>> {
  try {
    const { resolved, state } = await readConfig(config);
    const { unknown, ...record } = resolved;
    const isOfCluster = unknown.some(([section = "quorum:controlPlane"]) => section === "quorum:controlPlane");
    return {
      record,
      unknown: unknown.length === 0 ? undefined : { line: unknownLine(unknown), isOfCluster },
      moved: state && movedAddresses(record, state),
    };
  } catch (error) {
    // A rollback does not use these values, so it must not fail for them.
    return { mistake: describeFailure(addLineNumbers(error), false) };
  }
}

interface Monitor {
  registerResource(request: { serializeBinary(): Uint8Array }, ...rest: unknown[]): unknown;
}

/** The output of Pulumi's preview hides secrets, and lacks a resource that its provider rejects. */
function reportResources(file: string): void {
  const monitor = pulumi.runtime.getMonitor() as Monitor;
  const register = monitor.registerResource.bind(monitor);
  writeFileSync(file, "");
  monitor.registerResource = (request, ...rest) => {
    appendFileSync(file, `${Buffer.from(request.serializeBinary()).toString("base64")}\n`);
    return register(request, ...rest);
  };
}
