/** Kubernetes fields that have a short key: if both were set, it would be unclear which one applies. */
export const shortKeys = {
  container: {
    command: "command",
    args: "args",
    "resources.requests.cpu": "resources.cpuMillis",
    "resources.limits.cpu": "resources.cpuLimitMillis",
    "resources.requests.memory": "resources.memoryMiB",
    "resources.limits.memory": "resources.memoryLimitMiB",
    "resources.limits.ephemeral-storage": "resources.ephemeralMiB",
    "readinessProbe.httpGet.path": "probes.readinessPath",
    "readinessProbe.periodSeconds": "probes.periodSeconds",
    "readinessProbe.timeoutSeconds": "probes.timeoutSeconds",
    "livenessProbe.httpGet.path": "probes.livenessPath",
    "startupProbe.failureThreshold": "probes.startupSeconds",
    "securityContext.runAsUser": "user",
  },
  pod: {
    nodeSelector: "placement.nodeSelector",
    terminationGracePeriodSeconds: "gracePeriodSeconds",
    priorityClassName: "priority",
    tolerations: "placement.tolerations",
    "securityContext.runAsUser": "user",
  },
} as const;
