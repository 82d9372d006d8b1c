import { imageName, nodes, processKeys } from "./containers.ts";
import { call, ownOutbound } from "./services.ts";
import { podFields } from "./pod.ts";
import { aliases, choice, flag, integer, label, list, mapping, text } from "./shapes.ts";

/** Maximum length of a job name: CronJob names can have 52 characters, and names of one-off Jobs get a hash. */
const jobNameLength = 40;

export const jobName = label("a job name", "run-api-job", jobNameLength);

/** The target of a request: `service/path`. */
export const callPattern = /^([a-z]([a-z0-9-]*[a-z0-9])?)(\/[^\s]*)$/;

export const jobSchema = mapping({
  schedule: text(
    "five cron fields, @hourly, @daily, @weekly, @monthly, @yearly or @every with a duration",
    "*/5 * * * *",
  )
    .optional()
    .describe("Schedule in the cron format of Kubernetes. Without it, the job runs once."),
  timeZone: text("an IANA time zone", "Europe/Berlin", /^[A-Za-z_]+(\/[A-Za-z0-9_+-]+)*$/)
    .default("Etc/UTC")
    .describe("Time zone of the schedule."),
  call: text("service/path, of a service of this stack", "metricsdemo/api/job/run/wakeUp", callPattern)
    .optional()
    .describe(
      "Service and path of a GET request; the job fails unless the response is 2xx. It is created once that service is ready.",
    ),
  callTimeoutSeconds: integer(1, 3600, 10).default(10).describe("Timeout of a request, until the end of its response."),
  callRetries: integer(0, 10, 3)
    .default(3)
    .describe(
      "Maximum number of retries, with exponential backoff. From edition 4 on, a request that may have reached the service is only retried if this key is set.",
    ),
  image: imageName.optional().describe("Image to run instead of a request."),
  ...processKeys,
  placement: mapping(nodes).prefault({}).describe("Node selection of its pods."),
  calls: list(call(label("the name of a service", "svcb")), "service names")
    .default([])
    .describe(
      "Services and hosts of quorum:mesh.external that it can connect to. The service of `call` is always included.",
    ),
  outbound: list(ownOutbound, "subnets and ports")
    .default([])
    .describe("Allowed connections to addresses outside the cluster."),
  before: list(label("the name of a service", "api"), "service names")
    .default([])
    .describe(
      "Services whose new version starts only after this job has succeeded, such as a migration of their database. From edition 4 on, also the services and jobs that are `like` them. Only without schedule.",
    ),
  mesh: flag().optional().describe("Whether its pods are in the mesh, if the stack has one. Default: true."),
  concurrencyPolicy: choice(["Forbid", "Allow", "Replace"])
    .default("Forbid")
    .describe(
      "Handling of a scheduled run while the previous one is still running: skip it, run both, or replace the previous one.",
    ),
  parallelism: integer(1, 1000, 4).optional().describe("Maximum number of concurrent pods. Default: 1."),
  completions: integer(1, 10_000, 4).optional().describe("Number of pods that must succeed. Default: 1."),
  completionMode: choice(["NonIndexed", "Indexed"])
    .optional()
    .describe("With Indexed, each pod gets an index, starting at 0, in JOB_COMPLETION_INDEX. Default: NonIndexed."),
  suspend: flag().default(false).describe("Whether further runs are suspended."),
  startingDeadlineSeconds: integer(10, 86_400, 200)
    .default(200)
    .describe("Maximum delay of a run's start. Kubernetes checks schedules every 10 s."),
  activeDeadlineSeconds: integer(1, 604_800, 600)
    .default(600)
    .describe(
      "Time after which a run is terminated and has failed. From edition 4 on, an image with `before` has none by default.",
    ),
  backoffLimit: integer(0, 20, 3)
    .default(3)
    .describe(
      "Number of pod failures after which a run has failed. From edition 3 on, the default with `before` is 0, and from edition 4 on also with `call`.",
    ),
  ttlSeconds: integer(0, 31_536_000, 86_400)
    .optional()
    .register(aliases, { names: ["ttlSecondsAfterFinished"] })
    .describe(
      "Time after which a finished run is deleted, with its logs. Default: none, so history applies; one-off Jobs are kept.",
    ),
  history: mapping({
    successful: integer(0, 100, 3).default(3).describe("Number of successful runs to keep."),
    failed: integer(0, 100, 3).default(3).describe("Number of failed runs to keep."),
  })
    .prefault({})
    .register(aliases, { below: { successfulJobsHistoryLimit: "successful", failedJobsHistoryLimit: "failed" } })
    .describe("History limits of finished runs."),
  ...podFields,
});
