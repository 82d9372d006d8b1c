import { describe } from "vitest";
import { smallServer } from "../../e2e/support/rented/small-shop.ts";
import { commandSteps } from "../support/data/commands.ts";
import { databaseSteps } from "../support/data/database.ts";
import { copyService, dumpSteps } from "../support/data/dumps.ts";
import { fileSteps, filesService } from "../support/data/files.ts";
import { incidentSteps } from "../support/data/incident.ts";
import { journey } from "../support/journey/journey.ts";
import { OnServers } from "../support/journey/on-servers.ts";

const server = smallServer(1);
const fixture = new OnServers({
  servers: [server],
  prepare: async (shop) => {
    shop.edit({
      "services/web/replicas": 2,
      // Each backup then reads its whole repository, and so finds any damage.
      "backup/checkPercent": 100,
      "jobs/billing": { like: "web", schedule: "@yearly", command: ["true"] },
      "services/files": filesService,
      "services/copy": copyService,
      "security/generatedSecrets": { files: {}, copy: {} },
      policy: {
        exceptions: [
          { rule: "protected-data", object: "StatefulSet apps/copy", reason: "It is a copy that can be made again." },
        ],
      },
    });
    await shop.shown("npx quorum pull");
  },
});

journey("data", fixture, (step) => {
  describe("the database", () => databaseSteps(step, fixture));
  describe("dumps", () => dumpSteps(step, fixture));
  describe("commands", () => commandSteps(step, fixture));
  describe("incidents", () => incidentSteps(step, fixture));
  describe("files", () => fileSteps(step, fixture, server));
});
