import { type Problem, problemAt } from "../../util/index.ts";
import { type ReceiverFilter, hasReceiver } from "./alertmanager-checks.ts";
import type { SharedMonitoring } from "../../catalog/index.ts";

/** Settings of a stack that determine whether its alerts reach someone. */
interface AlertPath {
  readonly controlPlane: { readonly mode: "existing" } | { readonly mode: "kubeadm"; readonly local: boolean };
  readonly backup?: object | undefined;
  readonly monitoring: SharedMonitoring & {
    readonly prometheus: { readonly enabled: boolean };
    readonly kubeStateMetrics: { readonly enabled: boolean };
    readonly existing?: { readonly prometheus?: object | undefined } | undefined;
    readonly alertmanager: {
      readonly enabled: boolean;
      readonly unattended: boolean;
      readonly receivers: Readonly<Record<string, ReceiverFilter>>;
    };
  };
}

const key = "quorum:monitoring";
const waiver = `or set ${key}.alertmanager.unattended to true`;

function isUnattended({ controlPlane, monitoring }: AlertPath): boolean {
  return monitoring.alertmanager.unattended || (controlPlane.mode === "kubeadm" && controlPlane.local);
}

/** What to do so that critical alerts reach someone; undefined if they do, as far as the stack can know. */
function missingStep({ monitoring: { prometheus, existing, alertmanager } }: AlertPath): string | undefined {
  // The cluster's own Prometheus gets the stack's rules, and has its own receivers.
  if (!prometheus.enabled) return existing?.prometheus === undefined ? `enable ${key}.prometheus` : undefined;
  if (Object.keys(alertmanager.receivers).length === 0)
    return `add ${key}.alertmanager.receivers, such as oncall: { webhook: { url: https://alerts.example.com/hook } }`;
  if (!alertmanager.enabled) return `enable ${key}.alertmanager`;
  return hasReceiver("critical", alertmanager.receivers)
    ? undefined
    : "add a receiver for all alerts of severity critical";
}

/** Set if a stack has alerts or receivers, but notifies no one. An owned cluster with a Prometheus is rejected for that. */
export function alertSilence(stack: AlertPath): Problem | undefined {
  const { prometheus, alertmanager } = stack.monitoring;
  const step = missingStep(stack);
  const hasAlerts = prometheus.enabled || Object.keys(alertmanager.receivers).length > 0;
  if (step === undefined || !hasAlerts || isUnattended(stack)) return undefined;
  return problemAt(key, {
    rule: "sends its critical alerts nowhere, so no one is notified of an outage",
    fix: `${step}, ${waiver}`,
  });
}

/** Set if a stack has backups of volumes whose failure notifies no one. */
export function backupSilence(stack: AlertPath): Problem | undefined {
  const { prometheus, kubeStateMetrics, ofOwner } = stack.monitoring;
  const isBlind = prometheus.enabled && !kubeStateMetrics.enabled && ofOwner?.metrics !== true;
  const step = missingStep(stack) ?? (isBlind ? `enable ${key}.kubeStateMetrics` : undefined);
  if (stack.backup === undefined || step === undefined || isUnattended(stack)) return undefined;
  return problemAt("quorum:backup", {
    value: "set",
    rule: "no one is notified if backups fail",
    fix: `${step}, ${waiver}`,
  });
}
