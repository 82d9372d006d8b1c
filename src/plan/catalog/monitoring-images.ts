import { type PartName, partNames, rows } from "./monitoring-parts.ts";
import { type PartSettings, type Present, settingsOf } from "./present-parts.ts";
import { partsBehindSignIn, type ProxiedInputs } from "./sign-in.ts";

/** Settings of the monitoring that determine which images it needs. */
export type MonitoringImages = PartSettings<Present> &
  ProxiedInputs & { readonly grafana: { readonly ingress?: object | undefined } };

export const signInProxyImages = ["oauth2-proxy", "node"];

/** Images of the enabled components, including the sign-in proxy of those without authentication. */
export function monitoringImages(monitoring: MonitoringImages): string[] {
  const isEnabled = (name: PartName) => settingsOf<Present, PartName>(name, monitoring).enabled;
  return [
    ...partNames.filter(isEnabled).flatMap((name) => rows[name].images),
    ...(partsBehindSignIn(monitoring).length > 0 ? signInProxyImages : []),
  ];
}
