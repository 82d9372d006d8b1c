import type * as pulumi from "@pulumi/pulumi";
import { Alertmanager, type ReceiverArgs } from "../../../components/monitoring/alertmanager.ts";
import { calledService, namespaceRoleOf } from "../../plan/calls/index.ts";
import { callUrl } from "../../plan/jobs/index.ts";
import { alertmanagerWarnings, availabilityWarnings, type MessageLinks } from "../../plan/monitoring/rules/index.ts";
import { accessPoints, stackUrls } from "../../plan/urls/index.ts";
import type { StackConfig } from "../load-config.ts";
import type { StackContext } from "../context.ts";
import type { Platform } from "../platform.ts";
import { partArgs } from "./part-args.ts";
import { hasOneHost } from "../../plan/control-plane/layout/index.ts";
import { mapValues } from "../../plan/util/index.ts";
import { adviseForProduction } from "../advise.ts";

/** Creates Alertmanager with its receivers. */
export function createAlerting(context: StackContext, platform: Platform): void {
  const { config, provider } = context;
  const { alertmanager } = config.monitoring;
  const kind = stackKind(config);
  const availability = availabilityWarnings(config.monitoring, {
    ...kind,
    hasOneHost: hasOneHost(config.controlPlane),
  });
  adviseForProduction([...alertmanagerWarnings(config.monitoring, kind), ...availability]);
  if (!alertmanager.enabled) return;
  const { deadMansSwitch } = alertmanager;
  new Alertmanager(
    "alertmanager",
    {
      ...alertmanager,
      ...partArgs("alertmanager", context, platform),
      receivers: receiverArgs(config),
      deadMansSwitch: deadMansSwitch && { ...deadMansSwitch, url: addressOf(deadMansSwitch, config) },
      externalUrl: stackUrls(config)["alertmanager"],
      ...dashboardLinks(config),
      retainVolumes: config.storage.retain,
    },
    { provider },
  );
}

/** An address that only a load balancer knows is no link, so the notification then has the command that opens the page. */
function dashboardLinks(config: StackConfig): Pick<MessageLinks, "dashboardsPart" | "dashboardsUrl"> {
  const isOffered = (part: string) => config.monitoring.ofOwner?.pages.some(({ name }) => name === part);
  const enabled = (["dashboards", "grafana"] as const).filter(
    (part) => config.monitoring[part].enabled || isOffered(part),
  );
  const urlOf = (part: string) => accessPoints(config, "").find(({ name }) => name === part)?.url;
  const dashboardsPart = enabled.find((part) => urlOf(part) !== undefined) ?? enabled[0];
  return { dashboardsPart, dashboardsUrl: dashboardsPart && urlOf(dashboardsPart) };
}

function stackKind({ platform, controlPlane }: StackConfig) {
  return { platform, local: controlPlane.mode === "kubeadm" && controlPlane.local };
}

function receiverArgs(config: StackConfig): Record<string, ReceiverArgs> {
  return mapValues(config.monitoring.alertmanager.receivers, ({ webhook, ...receiver }) => ({
    ...receiver,
    webhook: webhook && { url: addressOf(webhook, config), bearerToken: webhook.bearerToken },
  }));
}

/** Alertmanager is in another namespace than the services that it calls. */
function addressOf(
  { url, call }: { readonly url?: pulumi.Output<string> | undefined; readonly call?: string | undefined },
  { services, namespaces }: StackConfig,
): pulumi.Input<string> {
  if (call !== undefined)
    return callUrl(call, services, namespaces[namespaceRoleOf(services[calledService(call)] ?? {})]);
  if (url === undefined) throw new Error("a webhook has neither url nor call; set one");
  return url;
}
