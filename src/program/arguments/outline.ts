import * as pulumi from "@pulumi/pulumi";
import type { ProgramOutline } from "../../config/program-report.ts";
import { isMapping, mapValues, withoutKeys } from "../../plan/util/index.ts";
import type { DeployOptions } from "../deploy-types.ts";

/** The arguments of `deploy()` that another process needs, if it already has the values of `config`. */
export function outlineOf(options: DeployOptions): ProgramOutline {
  const variables = withoutOutputs(withoutKeys({ ...options }, "extend", "config", "dependsOn")) as object;
  return { variables, isPartial: options.extend !== undefined };
}

function withoutOutputs(value: unknown): unknown {
  if (pulumi.Output.isInstance(value) || value instanceof Promise) return null;
  return isMapping(value) ? mapValues(value, withoutOutputs) : value;
}
