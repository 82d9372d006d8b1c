import { readFileSync } from "node:fs";
import { join } from "node:path";
import { parseDocument } from "yaml";
import { loadStack } from "../../../src/engine/stack-file/load-stack.ts";
import { ensureImages } from "../../../src/local/local-images.ts";
import { taggedDigest } from "../../../src/local/local-registry.ts";
import { requiredImages } from "../../../src/plan/features/index.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { ensureCondaImages } from "../../e2e/support/official-images/conda-images.ts";
import { file, internet, storeKey } from "../../e2e/support/rented/internet.ts";
import type { RentedServer } from "../../e2e/support/rented/servers.ts";

/** Gets the images that `Internet` serves. @returns the images that cannot be had */
export async function provideImages(): Promise<string[]> {
  await ensureCondaImages(["postgres:18"], console.log);
  return ensureImages(requiredImages(loadStack("prod")), console.log);
}

/** Pulumi.prod.yaml for these servers. */
export function prodStack(servers: readonly RentedServer[], recipient: string, unavailable: readonly string[]): string {
  const caCertificate = readFileSync(file("site.crt"), "utf8");
  const addressesAndKeys = {
    ...Object.fromEntries(
      servers.map(({ address }, index) => [`controlPlane/hosts/cp-${"abc"[index] ?? ""}/address`, address]),
    ),
    "images/builds/app/digest": taggedDigest("quorum/app", "dev"),
    "mesh/external/msgd/subnets": [`${internet}/32`],
    "ingress/acme/server": "https://acme.example.com:14000/dir",
    "ingress/acme/caCertificate": caCertificate,
    "backup/caCertificate": caCertificate,
    "controlPlane/etcd/backup/store/s3/caCertificate": caCertificate,
    "controlPlane/etcd/backup/recipients": [recipient],
  };
  const sizes = {
    "controlPlane/kubelet/evictionHard": {
      "memory.available": "100Mi",
      "nodefs.available": "2Gi",
      "imagefs.available": "2Gi",
    },
    "controlPlane/kubelet/imageGCHighThresholdPercent": 100,
    "services/metricsdemo/replicas": 2,
    "services/metricsdemo/resources/cpuMillis": 50,
    "services/svca/autoscale": { minReplicas: 2, maxReplicas: 3 },
    "services/svcb/versions/v0.2/replicas": 2,
    "mesh/istiod/cpuMillis": 50,
    "mesh/proxy/cpuMillis": 10,
    "monitoring/prometheus/cpuMillis": 50,
    "monitoring/prometheus/scrapeIntervalSeconds": 60,
  };
  // The servers share this machine's kernel, which may have cgroup v1, and images may be those of the recipes.
  const ofThisMachine = {
    "controlPlane/kubelet/failCgroupV1": false,
    "controlPlane/kubeProxy/conntrack/maxPerCore": 0,
    "controlPlane/ignorePreflightErrors": ["SystemVerification"],
    "images/unavailable": unavailable,
    "images/mirror": "registry.example.com",
    "mesh/build": "stock",
  };
  const text = readFileSync(join(packageRoot, "Pulumi.prod.yaml"), "utf8");
  const document = parseDocument(text.replaceAll("s3.example.com", "$&:9000"));
  for (const [path, value] of Object.entries({ ...addressesAndKeys, ...sizes, ...ofThisMachine }))
    document.setIn(["config", ...`quorum:${path}`.split("/")], value);
  return document.toString();
}

export const prodSecrets = `backup.password: password-of-the-test-backups
backup.environment.AWS_ACCESS_KEY_ID: ${storeKey}
backup.environment.AWS_SECRET_ACCESS_KEY: ${storeKey}
controlPlane.etcd.backup.store.s3.accessKeyId: ${storeKey}
controlPlane.etcd.backup.store.s3.secretAccessKey: ${storeKey}
monitoring.alertmanager.receivers.pager.pagerduty.routingKey: key-of-no-pager
monitoring.alertmanager.receivers.team.slack.apiUrl: http://hooks.example.com/slack
monitoring.alertmanager.deadMansSwitch.url: http://hooks.example.com/heartbeat
`;
