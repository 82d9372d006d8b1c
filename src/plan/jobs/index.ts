export { jobProblems, scheduleTextProblems } from "./job-checks.ts";
export { jobRules, maxAgeSeconds, type RunTimes } from "./job-rules.ts";
export {
  type CalledService,
  callEnvironment,
  type CallSettings,
  callUrl,
  jobLabel,
  jobNameSuffix,
  migrationAnnotation,
  oneOffJobName,
  provisionalJobName,
  withoutJobHash,
} from "./jobs.ts";
export {
  calleesOf,
  jobsBefore,
  jobsBeforeJob,
  type StartedJob,
  type StartedServices,
  startOrder,
} from "./start-order.ts";
export {
  clockChangeWarnings,
  nextRuns,
  type ScheduleKeys,
  scheduleProblem,
  showRun,
  timeZoneProblem,
} from "./schedule.ts";
export { callRouteWarnings } from "./call-warnings.ts";
