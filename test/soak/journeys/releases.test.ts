import { describe } from "vitest";
import { journey } from "../support/journey/journey.ts";
import { OnLocalCluster } from "../support/journey/on-local-cluster.ts";
import { directSteps } from "../support/releases/direct.ts";
import { incidentSteps } from "../support/releases/incidents.ts";
import { migrationSteps } from "../support/releases/migrations.ts";
import { moveToPulumi, newPulumiStack } from "../support/releases/pulumi.ts";
import { pulumiCommandSteps } from "../support/releases/pulumi-commands.ts";
import { moreKeys, releaseSteps, ways } from "../support/releases/releases.ts";
import { sequenceStep } from "../support/releases/sequences.ts";

const fixture = new OnLocalCluster(moreKeys);

journey("releases", fixture, (step) => {
  describe("the direct engine", () => {
    releaseSteps(step, fixture, ways.direct);
    migrationSteps(step, fixture, ways.direct);
    incidentSteps(step, fixture, ways.direct);
    directSteps(step, fixture);
    sequenceStep(step, fixture, "direct");
  });
  describe("Pulumi", () => {
    moveToPulumi(step, fixture);
    releaseSteps(step, fixture, ways.plain);
    migrationSteps(step, fixture, ways.plain);
    incidentSteps(step, fixture, ways.plain);
    pulumiCommandSteps(step, fixture);
    newPulumiStack(step, fixture);
    sequenceStep(step, fixture, "plain");
  });
});
