import { parts } from "../../plan/catalog/index.ts";
import {
  certificate,
  cpuMillis,
  enabledForAlerts,
  httpUrl,
  memoryMiB,
  reached,
  secret,
  storageGiB,
} from "./part-keys.ts";
import { outbound } from "./services.ts";
import { flag, integer, label, list, mapping, named, text, textOr } from "./shapes.ts";

const labelValue = text("a label's value", "shop");

/** Exactly one of `webhook`, `email`, `slack` and `pagerduty` is required. */
const receiver = mapping({
  webhook: mapping({
    url: httpUrl.optional().describe("URL of the webhook, instead of `call`."),
    call: text("service/path of this stack", "pager/alerts", /^[a-z][a-z0-9-]*\/\S*$/)
      .optional()
      .describe("`service/path` of this stack, instead of a URL."),
    bearerToken: secret.optional().describe("Sent as `Authorization: Bearer`."),
  })
    .optional()
    .describe("Sends notifications as HTTP requests with Alertmanager's JSON."),
  email: mapping({
    to: text("an address", "oncall@example.com", /^[^\s@]+@[^\s@]+$/).describe("Address of the recipient."),
    from: text("an address", "alerts@example.com", /^[^\s@]+@[^\s@]+$/).describe("Address of the sender."),
    smarthost: text("host:port", "smtp.example.com:587", /^[a-z0-9.-]+:\d{1,5}$/i).describe("The SMTP relay."),
    username: text("a user name", "alerts").optional().describe("User name at the relay."),
    password: secret.optional().describe("Password at the relay."),
    requireTls: flag()
      .default(true)
      .describe("Whether the relay must support TLS. Without TLS, mails are sent unencrypted."),
    caCertificate: certificate
      .optional()
      .describe("CA of the relay's certificate, in PEM format. Default: the CAs of the image."),
  })
    .optional()
    .describe("Sends notifications by SMTP."),
  slack: mapping({
    apiUrl: httpUrl.describe("Incoming webhook."),
    channel: text("a channel", "#alerts", /^[#@]\S+$/).describe("A channel or a user."),
  })
    .optional()
    .describe("Sends notifications to Slack."),
  pagerduty: mapping({
    routingKey: secret.describe("Integration key of Events API v2."),
  })
    .optional()
    .describe("Sends notifications to PagerDuty."),
  severities: list(text("a severity", "critical", /^[A-Za-z][\w-]*$/, 63), "severities")
    .optional()
    .describe("Severities that it receives: critical, warning, info, and those of your own rules. Default: all."),
  match: named(
    text("a label's name", "service", /^[a-zA-Z_]\w*$/),
    textOr(labelValue, list(labelValue, "values")),
    "labels, by name",
  )
    .default({})
    .describe("Labels of the alerts that it receives, each with a value or a list of values. Default: all alerts."),
});

export const alertmanagerSchema = mapping({
  enabled: enabledForAlerts,
  replicas: integer(1, 5, 2)
    .default(parts.alertmanager.defaults.replicas)
    .describe("Number of replicas, which form a cluster to deduplicate notifications."),
  storageGiB: storageGiB(parts.alertmanager.defaults),
  receivers: named(label("a receiver's name", "oncall"), receiver, "receivers, by name")
    .default({})
    .describe("Who receives notifications, by name."),
  unattended: flag()
    .default(false)
    .describe(
      "Whether alerts need no receiver, as in a test cluster. Otherwise an owned cluster that is not local must have a receiver, and other stacks get a warning without one.",
    ),
  deadMansSwitch: mapping({
    url: httpUrl.optional().describe("URL that is requested while the alert fires, instead of `call`."),
    call: text("service/path of this stack", "pager/heartbeat", /^[a-z][a-z0-9-]*\/\S*$/)
      .optional()
      .describe("`service/path` of this stack, instead of a URL."),
    intervalSeconds: integer(10, 86_400, 60).default(60).describe("Time between two notifications."),
  })
    .optional()
    .describe(
      "Receiver of an alert that always fires. If its notifications stop, the monitoring itself is down. Requires either url or call.",
    ),
  groupWaitSeconds: integer(0, 3600, 30)
    .default(parts.alertmanager.defaults.groupWaitSeconds)
    .describe("Time for which alerts of a group are collected before the first notification (group_wait)."),
  groupIntervalSeconds: integer(1, 86_400, 300)
    .default(parts.alertmanager.defaults.groupIntervalSeconds)
    .describe("Minimum time between notifications about changes of a group (group_interval)."),
  repeatHours: integer(1, 720, 12)
    .default(parts.alertmanager.defaults.repeatHours)
    .describe("Time after which notifications about firing alerts are repeated (repeat_interval)."),
  runbooksUrl: httpUrl
    .optional()
    .describe(
      "URL at which docs/runbooks is published, as prefix of the runbook links in notifications. Default: the page of dashboards if it has an address, else the paths in node_modules.",
    ),
  outbound: list(outbound, "subnets and ports")
    .optional()
    .describe(
      "Allowed connections to addresses outside the cluster. Default: all addresses, at the ports of the receivers.",
    ),
  ...reached,
  cpuMillis: cpuMillis(parts.alertmanager.defaults),
  memoryMiB: memoryMiB(32, parts.alertmanager.defaults),
});
