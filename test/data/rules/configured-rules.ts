import { cpSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { alertRules } from "../../../components/monitoring/alert-rules.ts";
import { etcdJobRules } from "../../../src/plan/control-plane/etcd-jobs/etcd-jobs.ts";
import { jobRules } from "../../../src/plan/jobs/job-rules.ts";
import { scrapeRules } from "../../../src/plan/monitoring/scrape/prometheus.ts";
import { volumeBackupTimes } from "../../../src/plan/platform/volume-backup.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

export const times = { timeZone: "Etc/UTC", startingDeadlineSeconds: 200, activeDeadlineSeconds: 600 };
/** The jobs and backups that the YAML tests in this directory use. */
export const configured = jobRules([
  {
    source: "job",
    kind: "CronJob",
    namespace: "apps",
    name: "run-api-job",
    times: { schedule: "*/1 * * * *", ...times },
  },
  { source: "job", kind: "CronJob", namespace: "apps", name: "nightly", times: { schedule: "@daily", ...times } },
  { source: "job", kind: "Job", namespace: "apps", name: "pi" },
  {
    source: "addition",
    kind: "CronJob",
    namespace: "apps",
    name: "billing",
    times: { schedule: "*/1 * * * *", ...times },
  },
  {
    source: "backup",
    kind: "CronJob",
    namespace: "apps",
    name: "backup-shop-data",
    times: { schedule: "17 2 * * *", timeZone: "Etc/UTC", ...volumeBackupTimes },
  },
  {
    source: "drill",
    kind: "CronJob",
    namespace: "apps",
    name: "drill-shop-data",
    times: { schedule: "47 5 * * 0", timeZone: "Etc/UTC", ...volumeBackupTimes },
  },
]);

/** The monitoring configuration that the tests assume. */
const scraped = scrapeRules({
  expectedSeries: 50_000,
  memoryMiB: 512,
  samplesPerTarget: 20_000,
  jobs: [{ job_name: "kubelet" }, { job_name: "kube-state-metrics", sample_limit: 150_000 }],
  replicas: 2,
  alertmanagers: 2,
  expectedJobs:
    "alertmanager apiserver coredns etcd istiod kube-controller-manager kube-proxy kube-scheduler loki traefik".split(
      " ",
    ),
  balancerAddress: "192.0.2.200",
});

/** The etcd backup and maintenance settings that the tests use. */
const cared = etcdJobRules({
  mode: "kubeadm",
  etcd: {
    backup: { schedule: "17 * * * *", timeZone: "Etc/UTC", recipients: [], store: {}, keep: { last: 1, days: 1 } },
    maintenance: {
      enabled: true,
      schedule: "41 * * * *",
      timeZone: "Etc/UTC",
      quotaPercent: 80,
      freeMiB: 200,
      dryRun: false,
    },
    drill: { enabled: true, schedule: "47 3 * * *", timeZone: "Etc/UTC", memoryMiB: 1024 },
  },
});

export const testFiles = readdirSync(import.meta.dirname).filter((file) => file.endsWith(".yaml"));

/** The rules as Prometheus gets them, and the tests, in one directory. */
export function directoryOfRules(): string {
  const directory = temporaryDirectory();
  mkdirSync(join(directory, "tests"));
  for (const [file, text] of Object.entries(alertRules()))
    writeFileSync(join(directory, "tests", `${file}.yaml`), text);
  writeFileSync(join(directory, "tests", "configured-jobs.yaml"), configured);
  writeFileSync(join(directory, "tests", "configured-scrapes.yaml"), scraped);
  writeFileSync(join(directory, "tests", "configured-care.yaml"), cared);
  for (const file of testFiles) cpSync(join(import.meta.dirname, file), join(directory, "tests", `${file}.test.yaml`));
  return join(directory, "tests");
}
