/** Kubernetes' default terminationGracePeriodSeconds. */
export const podGraceSeconds = 30;

export const metallbChart = {
  name: "metallb",
  version: "0.16.1",
  repository: "https://metallb.github.io/metallb",
  namespace: "metallb-system",
} as const;

/** Schedule of the restore drills of volumes: on Sundays, after the night's backup. */
export const drillSchedule = "47 5 * * 0";
