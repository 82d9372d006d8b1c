/** The UIs of an owner that also show its tenants. */
export const sharedPages = ["dashboards", "grafana", "victoriaLogs"] as const;
