import { basename } from "node:path";
import { describe, expect, it } from "vitest";
import { imageCatalog } from "../../src/config/catalog.ts";
import { recipes } from "../../src/local/image-recipes.ts";
import { withoutKeys } from "../../src/plan/util/index.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";
import { runnableSections } from "../support/stack-sections.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

/** The containers of quorum's own components, with the names of their images in the catalog. */
async function ownContainers(): Promise<{ image: string; container: any; pod: any }[]> {
  const catalog = Object.entries(imageCatalog());
  // Unit tests have no helm, which a mesh needs.
  const everything = withoutKeys(runnableSections("everything"), "mesh");
  const services = { ...everything["services"], web: { image: "app", port: 8080, calls: ["ledger"] } };
  const stacks = [await runProgram(runnableSections("prod")), await runProgram({ ...everything, services })];
  return stacks
    .flatMap((recording) => objectsOf(recording))
    .flatMap(({ spec }: any) => (spec?.jobTemplate?.spec ?? spec)?.template?.spec ?? [])
    .flatMap((pod) =>
      [...(pod.initContainers ?? []), ...pod.containers].flatMap((container) =>
        catalog
          .filter(([, { image }]) => container.image.startsWith(`${image}:`))
          .map(([image]) => ({ image, container, pod })),
      ),
    );
}

/** The programs that pods may start in an image besides its own, as the publishers' Dockerfiles install them. */
const utilities: Readonly<Record<string, readonly string[]>> = { busybox: ["sh"], restic: ["sh"], rclone: ["cp"] };

/** Programs that write to the directory for temporary files, some of them only after days. */
const needTemporaryFiles = ["grafana", "headlamp", "loki", "registry", "restic", "traefik", "zipkin"];

describe("the local recipes", () => {
  it("hide the Debian packages that the published image lacks", () => {
    const unrestricted = Object.entries(recipes).filter(
      ([, { debian = [], published }]) => debian.length > 0 && published === undefined,
    );
    expect(unrestricted.map(([name]) => name)).toEqual([]);
  });

  it("give Node's image only Debian's base, which has no CA certificates", () => {
    expect(recipes["node"]?.debian).toEqual([]);
    expect(recipes["node"]?.settings.Env?.join()).not.toContain("/etc/ssl");
  });
});

describe("quorum's own containers", async () => {
  const containers = await ownContainers();

  it("start only programs that the published images have", () => {
    const missing = containers.flatMap(({ image, container }) => {
      const { command, startupProbe, readinessProbe, livenessProbe, lifecycle = {} } = container;
      const handlers = [startupProbe, readinessProbe, livenessProbe, lifecycle.postStart, lifecycle.preStop];
      const own = (recipes[image]?.programs ?? []).map((path) => basename(path));
      return [command, ...handlers.map((handler) => handler?.exec?.command)]
        .flatMap((words) => words?.[0] ?? [])
        .filter((program) => ![image, ...own, ...(utilities[image] ?? [])].includes(basename(program)))
        .map((program) => `${image}: ${program}`);
    });
    expect(missing).toEqual([]);
  });

  it.each(needTemporaryFiles)("let %s write temporary files", (name) => {
    const found = containers.filter(({ image }) => image === name);
    expect(found).not.toEqual([]);
    for (const { container, pod } of found) {
      const mount = container.volumeMounts.find(({ mountPath }: any) => mountPath === "/tmp");
      expect(mount?.readOnly).not.toBe(true);
      expect(pod.volumes.find((volume: any) => volume.name === mount?.name)?.emptyDir).toBeDefined();
    }
  });
});
