import { fullPercent, reportAnnotation } from "../../due/index.ts";
import { lines, putFile, shellText } from "../../util/index.ts";
import { hostDirectory, installMarker, type KubeadmSettings, type PlannedHost } from "../layout/index.ts";
import { ballast, reserveGiB, reservePatch } from "./disk-reserve.ts";

export const watchUnit = "quorum-watch";
const script = `${hostDirectory}/watch-host.sh`;

/** Lines that install the timer with which a node reports what is due. On a single server, it also keeps the ballast and deletes evicted pods. */
export function watchHostLines({ local, install }: KubeadmSettings, { name: host, role }: PlannedHost): string[] {
  if (local || role === "etcd") return [];
  const text = shellText("hosts/watch-host.sh", {
    host,
    diskFunctions: shellText("hosts/disk.sh", { host }),
    needsRestart: shellText("hosts/needs-restart.sh"),
    escapeFunctions: shellText("hosts/runc-escapes.sh"),
    installs: String(install === true),
    marker: installMarker,
    annotation: reportAnnotation,
    fullPercent,
    reservePatch,
    reserve: `${reserveGiB}Gi`,
    ballast: ballast.path,
    ballastMiB: ballast.sizeMiB,
    // The ballast must not take back the room that deleting it has just made.
    ballastFromMiB: reserveGiB * 1024 + 2 * ballast.sizeMiB,
  });
  const unitFile = (kind: string, ...rest: string[]): string =>
    putFile(
      `/etc/systemd/system/${watchUnit}.${kind}`,
      "644",
      lines("[Unit]", "Description=Reports a full disk and a needed reboot", ...rest),
    );
  return [
    putFile(script, "755", text),
    unitFile(
      "service",
      ...["[Service]", "Type=oneshot", "Environment=HOME=/root", `ExecStart=${script}`, "TimeoutStartSec=15min"],
      // The journal gets the script's output, but no lines about each start.
      ...["SyslogLevel=notice", "LogLevelMax=notice"],
    ),
    unitFile(
      "timer",
      ...["[Timer]", "OnActiveSec=10s", "OnUnitInactiveSec=1min", "AccuracySec=5s"],
      ...["[Install]", "WantedBy=timers.target"],
    ),
    `{ systemctl daemon-reload && systemctl enable --quiet --now ${watchUnit}.timer; } 2>/dev/null || echo "no systemd here: have ${script} run every minute" >&2`,
  ];
}
