import * as pulumi from "@pulumi/pulumi";
import { EventCollector } from "../../../components/monitoring/event-collector.ts";
import { LogAgent } from "../../../components/monitoring/log-agent.ts";
import { VictoriaLogs } from "../../../components/monitoring/victoria-logs.ts";
import { Loki } from "../../../components/monitoring/loki.ts";
import { logSizing, logSizingProblems, logSizingText, streamsOf } from "../../plan/monitoring/sizing/index.ts";
import { logStores } from "../../plan/monitoring/logs/index.ts";
import { partTls } from "../../plan/catalog/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { partArgs, priorityClassOfPart } from "./part-args.ts";
import { isConcise } from "../../system/progress.ts";

/** Logs of pods and nodes, and events of the cluster. */
export function createLogs(context: StackContext, platform: Platform): void {
  const { config, provider, images } = context;
  const { loki, victoriaLogs, collector } = config.monitoring;
  const retainVolume = config.storage.retain;
  if (loki.enabled) {
    if (!isConcise()) void pulumi.log.info(logSizingText(logSizing(config), loki));
    for (const { key, text } of logSizingProblems(config)) void pulumi.log.warn(`${key} ${text}`);
    const args = { ...loki, ...partArgs("loki", context, platform), streams: streamsOf(config), retainVolume };
    new Loki("loki", args, { provider });
  }
  if (victoriaLogs.enabled) {
    const args = { ...victoriaLogs, ...partArgs("victoriaLogs", context, platform), retainVolume };
    new VictoriaLogs("victoria-logs", args, { provider });
  }
  if (!collector.agent.enabled) return;
  const args = {
    ...collector.agent,
    image: images.thirdParty("opentelemetry-collector"),
    lokiNamespace: config.namespaces.monitoring,
    stores: logStores(config.monitoring),
    redact: collector.redact,
  };
  const ofPart = (name: "logAgent" | "eventCollector") => ({
    tls: partTls(name, config.monitoring),
    priorityClassName: priorityClassOfPart(name, config),
  });
  const namespace = platform.nameOf("monitoring");
  const agents = platform.nameOf("agents");
  const onNodes = { dockerLogs: config.cluster?.dockerLogs, readsOnly: config.cluster?.platform === "gke-autopilot" };
  new LogAgent("otel-agent", { ...args, ...ofPart("logAgent"), ...onNodes, namespace: agents }, { provider });
  new EventCollector("otel-events", { ...args, ...ofPart("eventCollector"), namespace }, { provider });
}
