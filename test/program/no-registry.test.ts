import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

const image = `docker.io/library/nginx:1.29@sha256:${"a".repeat(64)}`;
const stack = {
  controlPlane: { mode: "existing", context: "none" },
  services: { web: { image } },
  monitoring: { alertmanager: { unattended: true } },
};

describe("a stack without a registry", () => {
  it.each(["shared", "owned"])("is deployed on a %s cluster if it builds nothing", async (platform) => {
    const objects = JSON.stringify(objectsOf(await runProgram({ ...stack, platform } as never)));
    expect(objects).toContain(image);
    expect(objects).not.toContain("localhost:5000");
  });

  it("trusts only the repositories that it uses", () => {
    const { trusted } = parseConfig(stack).images;
    expect(trusted).toContain("docker.io/library/nginx");
    expect(trusted.filter((entry) => !entry.includes("/"))).toEqual([]);
  });

  it.each([
    [
      "quorum:images.builds.app",
      { images: { builds: { app: { context: "app", digest: `sha256:${"b".repeat(64)}` } } } },
    ],
    [
      "the image of quorum:monitoring.dashboards",
      { monitoring: { ...stack.monitoring, dashboards: { enabled: true } } },
    ],
  ])("is rejected for %s", (user, sections) => {
    expect(() => parseConfig({ ...stack, ...sections })).toThrow(
      `quorum:images.registry is missing, but ${user} needs a registry`,
    );
  });
});
