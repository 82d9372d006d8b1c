import * as pulumi from "@pulumi/pulumi";
import { isDevelopment } from "../../policy/check-policy.ts";
import { asAdvice } from "../system/advice.ts";

/** Logs warnings that later deployments only count. What endangers data goes to `pulumi.log` instead. */
export function advise(warnings: readonly string[]): void {
  for (const warning of warnings) {
    asAdvice(`warning: ${warning}`);
    void pulumi.log.warn(warning);
  }
}

/** Logs advice on availability and notifications, unless the stack is for development. */
export function adviseForProduction(warnings: readonly string[]): void {
  if (!isDevelopment(pulumi.getStack())) advise(warnings);
}
