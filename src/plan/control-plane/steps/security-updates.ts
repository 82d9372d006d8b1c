import type { KubeadmSettings } from "../layout/index.ts";
import { lines, putFile, shellQuote } from "../../util/index.ts";

/** The units of apt that download and install updates. */
const units = ["apt-daily", "apt-daily-upgrade"];

/** The proxy of a stack, as the environment variables that apt and curl read. */
export function proxyVariables({ proxy }: KubeadmSettings): [name: string, value: string][] {
  const variables = { http_proxy: proxy?.http, https_proxy: proxy?.https, no_proxy: proxy?.noProxy?.join(",") };
  return Object.entries(variables).flatMap(([name, value]) => (value ? [[name, value]] : []));
}

/** Commands that export these variables, each with its semicolon. */
export const proxyExports = (settings: KubeadmSettings): string =>
  proxyVariables(settings)
    .map(([name, value]) => `export ${name}=${shellQuote(value)}; `)
    .join("");

/** Lines that turn unattended-upgrades on or off. The distribution's own settings choose the packages. */
export function securityUpdateLines(settings: KubeadmSettings): string[] {
  const { securityUpdates } = settings;
  if (securityUpdates === undefined) return [];
  // apt reads its files by name, and the last value counts.
  const configure = (...text: string[]): string =>
    putFile("/etc/apt/apt.conf.d/99quorum-updates", "644", lines(...text));
  if (!securityUpdates) return [configure('APT::Periodic::Unattended-Upgrade "0";')];
  // systemd replaces specifiers, which start with %.
  const proxy = proxyVariables(settings).map(([name, value]) => `Environment="${name}=${value.replaceAll("%", "%%")}"`);
  return [
    configure(
      ...["Enable", "Update-Package-Lists", "Unattended-Upgrade"].map((name) => `APT::Periodic::${name} "1";`),
      'APT::Periodic::AutocleanInterval "7";',
      'Unattended-Upgrade::Automatic-Reboot "false";',
    ),
    ...units
      .map((unit) => `/etc/systemd/system/${unit}.service.d/50-quorum-proxy.conf`)
      .map((file) => (proxy.length === 0 ? `rm -f ${file}` : putFile(file, "644", lines("[Service]", ...proxy)))),
    // Some providers' images mask them. Unmasking also makes systemd read the files again.
    `systemctl unmask --quiet ${units.flatMap((unit) => [`${unit}.service`, `${unit}.timer`]).join(" ")}`,
    `systemctl enable --quiet --now ${units.map((unit) => `${unit}.timer`).join(" ")}`,
  ];
}
