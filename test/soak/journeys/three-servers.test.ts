import { beforeAll, describe } from "vitest";
import { ensureImages } from "../../../src/local/local-images.ts";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { journey } from "../support/journey/journey.ts";
import { OnServers } from "../support/journey/on-servers.ts";
import { ensurePrevious, previousVersion } from "../support/previous-release.ts";
import { archiveSteps } from "../support/three-servers/archives.ts";
import { Cluster } from "../support/three-servers/cluster.ts";
import { growthStep, lossSteps, operationSteps, recoveryStep } from "../support/three-servers/hosts.ts";

/** Three servers, the one that replaces the first, and three that replace all. */
const [first = smallServer(1), ...others] = [1, 2, 3, 4, 5, 6, 7].map(smallServer);
const fixture = new OnServers({
  servers: [first, ...others],
  prepare: (shop) => shop.edit({ "controlPlane/kubernetesVersion": previousVersion }),
});
const cluster = new Cluster(fixture, [first, ...others]);

beforeAll(async () => {
  await ensurePrevious(console.log);
  // etcd's backups reach their store with it.
  await ensureImages(["rclone"], console.log);
});

journey("three-servers", fixture, (step) => {
  growthStep(step, cluster);
  describe("etcd's archives", () => archiveSteps(step, cluster));
  describe("a lost server", () => lossSteps(step, cluster));
  describe("operations", () => operationSteps(step, cluster));
  recoveryStep(step, cluster);
});
