import type { Config } from "../config/parse.ts";
import { viewerAccount } from "../plan/platform/index.ts";
import { grafanaAdminSecret } from "../plan/monitoring/index.ts";
import type { Kubectl } from "../engine/kubernetes/kubectl.ts";
import { getOne } from "../engine/kubernetes/read-objects.ts";

/** Minimum lifetime that the API server allows. */
const minMinutes = 10;
const maxMinutes = 24 * 60;

/**
 * Minutes of a duration such as 30m or 8h.
 *
 * @throws if it is invalid, or too long for a token that cannot be revoked
 */
export function tokenMinutes(duration: string): number {
  const [, amount, unit] = /^(\d{1,4})([mh])$/.exec(duration) ?? [];
  const minutes = Number(amount) * (unit === "h" ? 60 : 1);
  if (minutes >= minMinutes && minutes <= maxMinutes) return minutes;
  throw new Error(`--duration is "${duration}", but it must be from ${minMinutes}m to 24h; set it, for example to 1h`);
}

/**
 * Creates a token for the read-only ServiceAccount of the UI. It is not stored.
 *
 * @throws if the stack has no UI, or is not deployed yet
 */
export async function uiToken(
  kubectl: Pick<Kubectl, "find" | "post">,
  { ui, namespaces, skipped }: Pick<Config, "ui" | "namespaces" | "skipped">,
  minutes: number,
): Promise<string> {
  if (!ui.headlamp.enabled) {
    const skippedPart = skipped.find(({ name }) => name === "headlamp");
    throw new Error(
      skippedPart === undefined
        ? "quorum:ui.headlamp.enabled is false, but tokens are only for Headlamp; set it to true and run up"
        : `Headlamp is skipped in this stack: ${skippedPart.reason}; provide its image in a registry`,
    );
  }
  const namespace = namespaces.ui;
  if ((await getOne(kubectl, "serviceaccounts", namespace, viewerAccount)) === undefined)
    throw new Error(`ServiceAccount ${namespace}/${viewerAccount} does not exist yet; create it with npx quorum up`);
  const { status } = await kubectl.post<{ status: { token: string } }>(
    `/api/v1/namespaces/${namespace}/serviceaccounts/${viewerAccount}/token`,
    { apiVersion: "authentication.k8s.io/v1", kind: "TokenRequest", spec: { expirationSeconds: minutes * 60 } },
  );
  return status.token;
}

/** The password of Grafana's user admin. @throws if the stack has no Grafana, or is not deployed yet */
export async function grafanaPassword(
  kubectl: Pick<Kubectl, "find">,
  { monitoring, namespaces }: Pick<Config, "monitoring" | "namespaces">,
): Promise<string> {
  const { grafana, ofOwner } = monitoring;
  const isOffered = !grafana.enabled && ofOwner?.pages.some(({ name }) => name === "grafana") === true;
  const namespace = isOffered ? ofOwner.namespace : namespaces.monitoring;
  if (!grafana.enabled && !isOffered)
    throw new Error("this stack has no Grafana; set quorum:monitoring.grafana.enabled to true and run up");
  const { name, key } = grafanaAdminSecret;
  const secret = await getOne<{ data?: Record<string, string> }>(kubectl, "secrets", namespace, name);
  const password = secret?.data?.[key];
  if (password === undefined)
    throw new Error(`Secret ${namespace}/${name} does not exist yet; create it with npx quorum up`);
  return Buffer.from(password, "base64").toString();
}
