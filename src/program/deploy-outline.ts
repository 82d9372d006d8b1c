import * as pulumi from "@pulumi/pulumi";
import type { ProgramOutline } from "../config/program-report.ts";
import { asPartial } from "../config/runner.ts";
import { isMapping, mapValues } from "../plan/util/index.ts";
import type { DeployOptions, StackOutputs } from "./deploy-types.ts";
import { deploy } from "./deploy.ts";
import { overwriteConfig } from "./load-config.ts";

/** Declares the stack's own resources for a program whose code only Pulumi runs. */
export function deployOutline(outline: ProgramOutline): Promise<StackOutputs> {
  if (outline.isPartial) overwriteConfig(asPartial({ values: pulumi.runtime.allConfig() }).values);
  return deploy(withUnknowns(outline.variables) as DeployOptions);
}

function withUnknowns(value: unknown): unknown {
  if (value === null) return pulumi.output(pulumi.unknown);
  return isMapping(value) ? mapValues(value, withUnknowns) : value;
}
