/** Kubernetes' default terminationGracePeriodSeconds. */
export const podGraceSeconds = 30;

export const metallbChart = {
  name: "metallb",
  version: "0.16.1",
  repository: "https://metallb.github.io/metallb",
  namespace: "metallb-system",
} as const;

/** Its version is the tag of its images in data/images.yaml. */
export const certManagerChart = {
  name: "cert-manager",
  repository: "https://charts.jetstack.io",
  namespace: "cert-manager",
} as const;

/** Each has the image `cert-manager-NAME`. */
export const certManagerPrograms = ["controller", "webhook", "cainjector", "acmesolver"] as const;

/** Schedule of the restore drills of volumes: on Sundays, after the night's backup. */
export const drillSchedule = "47 5 * * 0";
