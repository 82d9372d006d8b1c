import type { Problem } from "../util/index.ts";
import { accessProblems, type AccessContext, type AccessOptions } from "./access-checks.ts";
import { type ExistingInputs, existingProblems } from "./existing/index.ts";
import { alertmanagerProblems, type AlertmanagerContext, type AlertmanagerOptions } from "./rules/index.ts";
import type { PresentParts, RequestedParts } from "../catalog/index.ts";
import { redactionProblems, type RedactionOptions, zipkinProblems, type ZipkinOptions } from "./logs/index.ts";
import { tlsProblems, type TlsOptions } from "./tls-checks.ts";

/** Context that a stack's monitoring is checked against. */
export type MonitoringContext = AccessContext & AlertmanagerContext;

/** All contradictions in a stack's monitoring settings, or with other settings. Types are already checked. */
export function monitoringProblems(
  monitoring: PresentParts<RequestedParts> &
    AlertmanagerOptions &
    RedactionOptions &
    AccessOptions &
    ZipkinOptions &
    TlsOptions &
    ExistingInputs,
  context: MonitoringContext,
): Problem[] {
  return [
    ...existingProblems(monitoring),
    ...alertmanagerProblems(monitoring, context),
    ...redactionProblems(monitoring.collector.redact),
    ...accessProblems(monitoring, context),
    ...zipkinProblems(monitoring, context.complete),
    ...tlsProblems(monitoring),
  ];
}
