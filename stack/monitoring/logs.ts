import * as pulumi from "@pulumi/pulumi";
import { EventCollector } from "../../components/monitoring/event-collector.ts";
import { LogAgent } from "../../components/monitoring/log-agent.ts";
import { VictoriaLogs } from "../../components/monitoring/victoria-logs.ts";
import { Loki } from "../../components/monitoring/loki.ts";
import { logSizing, logSizingProblems, logSizingText, streamsOf } from "../../plan/monitoring/sizing/index.ts";
import { logStores } from "../../plan/monitoring/logs/index.ts";
import { partPriorityClass, partTls } from "../../plan/parts/index.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";

/** Logs of pods and nodes, and events of the cluster. */
export function makeLogs({ config, provider, images }: StackContext, platform: Platform): void {
  const { loki, victoriaLogs, collector } = config.monitoring;
  const namespace = platform.nameOf("monitoring");
  const priorityClassName = partPriorityClass(config.platform);
  const { storageClassName } = platform;
  const store = { namespace, storageClassName, retainVolume: config.storage.retain, priorityClassName };
  if (loki.enabled) {
    void pulumi.log.info(logSizingText(logSizing(config), loki));
    for (const { key, text } of logSizingProblems(config)) void pulumi.log.warn(`${key} ${text}`);
    new Loki(
      "loki",
      {
        ...loki,
        streams: streamsOf(config),
        ...store,
        image: images.thirdParty("loki"),
        tls: partTls("loki", config.monitoring),
      },
      { provider },
    );
  }
  if (victoriaLogs.enabled) {
    new VictoriaLogs(
      "victoria-logs",
      {
        ...victoriaLogs,
        ...store,
        image: images.thirdParty("victoria-logs"),
        tls: partTls("victoriaLogs", config.monitoring),
      },
      { provider },
    );
  }
  if (!collector.agent.enabled) return;
  const args = {
    ...collector.agent,
    image: images.thirdParty("opentelemetry-collector"),
    lokiNamespace: config.namespaces.monitoring,
    stores: logStores(config.monitoring),
    redact: collector.redact,
    priorityClassName,
  };
  const tls = (name: "logAgent" | "eventCollector") => ({ tls: partTls(name, config.monitoring) });
  const agents = platform.nameOf("agents");
  const onNodes = { dockerLogs: config.cluster?.dockerLogs, readsOnly: config.cluster?.platform === "gke-autopilot" };
  new LogAgent("otel-agent", { ...args, ...tls("logAgent"), ...onNodes, namespace: agents }, { provider });
  new EventCollector("otel-events", { ...args, ...tls("eventCollector"), namespace }, { provider });
}
