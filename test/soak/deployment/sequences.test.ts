import { afterAll, beforeAll, describe, expect, test, type TestContext, vi } from "vitest";
import { kubeconfig } from "../../e2e/support/quorum.ts";
import { RealCli } from "../../e2e/support/real-engine/real-cli.ts";
import { drawSequences } from "../../model/draw.ts";
import { deployFirst, runSequence, takeStep } from "../../model/sequence.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { smallApp, UserRepository } from "../../support/user-repository.ts";
import { busyboxImages, type RealSettings, RealWorld } from "../support/real-world.ts";
import type { Model } from "../../model/model.ts";
import { podsOf } from "../../model/objects.ts";
import { podSpecOf } from "../../../src/engine/kubernetes/live-fields.ts";
import { dockerHost } from "../../../src/local/tools.ts";

// Drawn sequences of test/model on the local cluster, with the installed package and Pulumi's real provider. The journey `releases` has the
// named ones. `-t plain:` selects an engine.

vi.setConfig({ maxConcurrency: 6 });

const installed = new UserRepository("shop", smallApp("unused", 8080));
const cli = new RealCli();
let images: RealSettings["images"];
let started: Promise<void> | undefined;
let port = 9600;

beforeAll(async () => {
  images = await busyboxImages();
  installed.env = { KUBECONFIG: kubeconfig };
  await installed.shell(`git init --quiet && npm install -D ${await packageArchive()} && npx --no quorum init`);
});

afterAll(() => {
  installed.remove();
  cli.stop();
});

async function open(
  engine: RealSettings["engine"],
  { onTestFinished }: TestContext,
  more: Partial<RealSettings> = {},
): Promise<RealWorld> {
  if (engine !== "direct") await (started ??= cli.start());
  const world = new RealWorld({ engine, port: port++, images, installed, cli, ...more });
  onTestFinished(() => world.remove());
  await world.create();
  return world;
}

const sequences = await drawSequences(10, Number(process.env["QUORUM_SEED"] ?? 1));

describe.concurrent.each(["direct", "plain"] as const)("%s:", (engine) => {
  for (const [index, sequence] of sequences.entries())
    test(`drawn ${index} (${sequence})`, async (context) =>
      void (await runSequence(await open(engine, context), sequence)));
});

describe.concurrent("Pulumi's state:", () => {
  const preview = (world: RealWorld) =>
    world.repository.tryShell(`pulumi preview --expect-no-changes --stack ${world.stack}`);

  for (const engine of ["plain", "cli"] as const)
    for (const [next, step] of [
      ["fixed", "up web.fault="],
      ["reverted", "up api.v= web.host= worker.v=1"],
    ] as const)
      test(`a failed release that adds and removes objects is ${next} (${engine})`, async (context) => {
        const world = await open(engine, context);
        const failed = await runSequence(world, "up api.v=1 web.host=a.test worker.v= web.fault=500");
        expect((await preview(world)).stdout).toMatch(/Deployment web-deployment update/);
        await takeStep(world, failed, step);
        expect(await preview(world)).toMatchObject({ code: 0 });
      });

  for (const [failure, sequence] of [
    ["a rollout on which the provider gives up", "up web.v=2 worker.fault=crash"],
    ["a failed migration", "up worker.v=2 migrate.fault=crash"],
  ] as const)
    test(`${failure} is rolled back and recorded after Pulumi has ended`, async (context) => {
      const world = await open("plain", context, { progressSeconds: 600 });
      const { last, status } = await runSequence(world, sequence);
      expect(last?.text).toMatch(/\*\*(updating|creating) failed/);
      expect(status?.text).toContain("release 1 serves");
      expect((await world.run("history")).text).toMatch(/^\W*2 .*failed/m);
    });

  test("a built image is rolled back, and deployed by the next run", async (context) => {
    const sections = { "quorum:images": { registry: "localhost:5000", builds: { sequences: { context: "app" } } } };
    const world = await open("plain", context, { images: ["sequences", images[1]], sections });
    const build = (version: number) =>
      world.repository.write({ "app/Dockerfile": `FROM ${images[0]}\nENV BUILD=${version}\nUSER 1000\n` });
    const imageOf = ({ objects }: Model) => podSpecOf(podsOf(objects, "worker")[0]!).containers[0]?.image;
    world.repository.env["DOCKER_HOST"] = await dockerHost();
    build(1);
    const first = await deployFirst(world);
    build(2);
    const failed = await takeStep(world, first, "up web.fault=500");
    expect(failed.last?.text).toMatch(/release 1 serves$/m);
    expect(imageOf(await takeStep(world, failed, "up web.fault="))).not.toBe(imageOf(first));
  });

  test("quorum up cancels Pulumi at the progress deadline", async (context) => {
    const world = await open("cli", context);
    const failed = await runSequence(world, "up web.v=2 web.fault=crash");
    expect(failed.last?.text).toMatch(/cancel[^]*release 1 serves/);
    await takeStep(world, failed, "up web.fault=");
  });
});
