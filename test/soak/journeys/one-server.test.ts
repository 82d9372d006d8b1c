import { afterAll, beforeAll, describe } from "vitest";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { earlierArchive } from "../../support/package-archive.ts";
import { journey } from "../support/journey/journey.ts";
import { OnServers } from "../support/journey/on-servers.ts";
import { Blog } from "../support/one-server/blog.ts";
import { certificateSteps } from "../support/one-server/certificates.ts";
import { colleagueStep } from "../support/one-server/colleague.ts";
import { fullDiskSteps } from "../support/one-server/full-disk.ts";
import { lossSteps } from "../support/one-server/loss.ts";
import { monitoringSteps } from "../support/one-server/monitoring.ts";
import { neighborSteps } from "../support/one-server/neighbors.ts";
import { previewStep } from "../support/one-server/previews.ts";
import { routeSteps } from "../support/one-server/routes.ts";
import { upgradeSteps } from "../support/one-server/upgrade.ts";

/** The last release, as docs/upgrading.md names it. */
const lastRelease = "999bd35e";

const [server, replacement] = [smallServer(1), smallServer(2)];
const fixture = new OnServers({
  servers: [server, replacement],
  names: ["staging", "blog", "www.blog", "own.blog", "edge", "www.edge", "pr-1.preview"],
  firstPackage: () => earlierArchive(lastRelease),
});
const story = { fixture, server, blog: new Blog() };

beforeAll(() => story.blog.cli.start());
afterAll(() => story.blog.cli.stop());

journey("one-server", fixture, (step) => {
  describe("the upgrade", () => upgradeSteps(step, story));
  describe("tenants", () => {
    neighborSteps(step, story);
    previewStep(step, story);
    monitoringSteps(step, story);
    routeSteps(step, story);
  });
  describe("the server ages", () => {
    certificateSteps(step, story);
    colleagueStep(step, story);
    fullDiskSteps(step, story);
  });
  describe("its loss", () => lossSteps(step, story, replacement));
});
