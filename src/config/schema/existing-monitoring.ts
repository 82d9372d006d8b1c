import { outbound } from "./services.ts";
import { dnsName, label, mapping, named, text } from "./shapes.ts";

const labels = named(
  text("a label's name", "release", /^[\w./-]+$/, 317),
  text("a label's value", "kube-prometheus-stack", /^[\w.-]*$/, 63),
  "labels, by name",
);

/** Monitoring that the cluster already has: recorded in `cluster.<stack>.yaml`, and overridden by the stack file. */
export const existingMonitoring = mapping({
  prometheus: mapping({
    namespace: label("the name of a namespace", "monitoring").describe("Namespace of its pods."),
    name: text("the name of an object of kind Prometheus", "kube-prometheus-stack-prometheus", dnsName, 253).describe(
      "Name of the object of kind Prometheus.",
    ),
    labels: labels
      .default({})
      .describe("Labels that its podMonitorSelector and ruleSelector require, such as `release`."),
  })
    .optional()
    .describe("A Prometheus of the Prometheus operator."),
  dashboards: mapping({
    labels: labels.describe("Labels of the ConfigMaps from which Grafana's sidecar loads dashboards."),
  })
    .optional()
    .describe("A Grafana with a sidecar that loads dashboards from ConfigMaps."),
  agent: mapping({
    namespace: label("the name of a namespace", "monitoring").describe("Namespace of its pods."),
    labels: labels.default({}).describe("Labels of its pods. Default: all pods of the namespace."),
  })
    .optional()
    .describe(
      "An agent that scrapes pods with the annotations `prometheus.io/*`, such as Alloy or Datadog's. Not used if there is a Prometheus.",
    ),
  otlp: mapping({
    endpoint: text("an http or https URL", "http://alloy.monitoring.svc:4318", /^https?:\/\/\S+$/, 2048).describe(
      "URL of its OTLP receiver; a Service is written as `NAME.NAMESPACE.svc`.",
    ),
    outbound: outbound
      .optional()
      .describe("Its addresses for the NetworkPolicy. Required unless the endpoint is a Service or an IP address."),
  })
    .optional()
    .describe("A collector that receives the traces, metrics and logs of services, instead of the stack's gateway."),
});
