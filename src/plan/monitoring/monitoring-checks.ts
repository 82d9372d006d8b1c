import type { Problem } from "../util/index.ts";
import { accessProblems, type AccessSurroundings, type AccessWanted } from "./access-checks.ts";
import { type ExistingNeeds, existingProblems } from "./existing/index.ts";
import { alertmanagerProblems, type AlertmanagerSurroundings, type AlertmanagerWanted } from "./rules/index.ts";
import type { PresentParts, WantedParts } from "../catalog/index.ts";
import { redactionProblems, type RedactionWanted, zipkinProblems, type ZipkinWanted } from "./logs/index.ts";
import { tlsProblems, type TlsWanted } from "./tls-checks.ts";

/** Context that a stack's monitoring is checked against. */
export type MonitoringSurroundings = AccessSurroundings & AlertmanagerSurroundings;

/** All contradictions in a stack's monitoring settings, or with other settings. Types are already checked. */
export function monitoringProblems(
  monitoring: PresentParts<WantedParts> &
    AlertmanagerWanted &
    RedactionWanted &
    AccessWanted &
    ZipkinWanted &
    TlsWanted &
    ExistingNeeds,
  surroundings: MonitoringSurroundings,
): Problem[] {
  return [
    ...existingProblems(monitoring),
    ...alertmanagerProblems(monitoring, surroundings),
    ...redactionProblems(monitoring.collector.redact),
    ...accessProblems(monitoring, surroundings),
    ...zipkinProblems(monitoring, surroundings.complete),
    ...tlsProblems(monitoring),
  ];
}
