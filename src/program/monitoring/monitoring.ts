import type { IngressController } from "../../../components/platform/ingress-controller.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { createAlerting } from "./alerting.ts";
import { createCertificates } from "./certificates.ts";
import { createDashboards } from "./dashboards.ts";
import { createForExisting } from "./existing.ts";
import { createIngresses } from "./monitoring-ingresses.ts";
import { createLogs } from "./logs.ts";
import { createMetrics } from "./metrics.ts";
import { createTraces } from "./traces.ts";

/** Creates the stack's monitoring. */
export function createMonitoring(
  context: StackContext,
  platform: Platform,
  controller: IngressController | undefined,
): void {
  createCertificates(context, platform);
  createMetrics(context, platform);
  createAlerting(context, platform);
  createLogs(context, platform);
  createTraces(context, platform);
  createDashboards(context, platform);
  createForExisting(context, platform);
  createIngresses(context, platform, controller);
}
