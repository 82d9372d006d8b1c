import { expect, test } from "vitest";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";

const runInClone = installedCopy();

async function run(command: string, stack: string, service: object = {}, edition = 4): Promise<string> {
  const web = {
    image: `busybox@sha256:${"a".repeat(64)}`,
    user: "root",
    podSecurity: "baseline",
    port: 8080,
    ingress: { hostname: "shop.example.com" },
    ...service,
  };
  const { code, text } = await runInClone(`${command} --stack ${stack}`, {
    [`Pulumi.${stack}.yaml`]: {
      edition,
      platform: "shared",
      controlPlane: { mode: "existing", context: "team" },
      services: { web },
    },
  });
  expect(code, text).toBe(0);
  return text;
}

const forProduction = /alerts nowhere|replicas is 1|advisory: restricted-security/g;

test("advice is printed once and then counted, in any clone, but a danger to data is repeated", async () => {
  await fakeKubectl();
  const volumes = { files: { mountPath: "/files", emptyDir: {}, backup: true } };
  expect((await run("up", "staging", { volumes })).match(forProduction)).toHaveLength(3);
  expect((await run("up", "staging", { volumes })).trimEnd().split("\n")).toEqual([
    "stack staging on context team",
    expect.stringContaining("volumes.files.backup has no effect"),
    expect.stringMatching(/^nothing to change/),
    expect.stringMatching(/^\d unchanged warnings, listed by: npx quorum preview --stack staging$/),
    expect.stringContaining("warning: http://shop.example.com is not served"),
    "urls.web  http://shop.example.com",
  ]);
  expect((await run("preview", "staging", { volumes })).match(forProduction)).toHaveLength(3);
  const changed = await run("up", "staging", { volumes, env: { PRICE: "$$5" } });
  expect(changed).toContain("PRICE has $$");
  expect(changed.match(forProduction)).toBeNull();
});

test("a development stack gets no advice for production, a pipe of edition 3 all outputs, and down the way to delete the rest", async () => {
  await fakeKubectl();
  const volumes = { files: { mountPath: "/files", storageGiB: 1 } };
  const text = await run("up", "dev", { volumes }, 3);
  expect(text.match(forProduction)).toBeNull();
  expect(text).toMatch(/^controlPlane\.mode +existing$[^]*^portForward\.prometheus /m);
  expect(await run("down", "dev", { volumes }, 3)).toMatch(
    /deleted, 3 kept\n.*\n {2}kubectl --context team delete namespace\/apps-baseline namespace\/monitoring\n.*including those of others\n$/,
  );
});

test("up has a line for each job and service that changes, and only --verbose names waves", async () => {
  await fakeKubectl();
  const image = `busybox@sha256:${"a".repeat(64)}`;
  const up = async (version: string, flags = "") => {
    const web = { image, port: 8080, replicas: 2, env: { VERSION: version }, calls: version === "1" ? ["db"] : [] };
    const { code, text } = await runInClone(`up --stack dev${flags}`, {
      "Pulumi.dev.yaml": {
        ...{ edition: 4, platform: "shared", controlPlane: { mode: "existing", context: "team" } },
        monitoring: { prometheus: { enabled: false } },
        services: { web, db: { image, port: 5432 } },
        jobs: { migrate: { like: "web", command: ["migrate"], before: ["web"] } },
      },
    });
    expect(code, text).toBe(0);
    return text;
  };
  expect(await up("1", " --verbose")).toMatch(/^\+ .*apps\/web$[^]*^wave 1 of \d+: \d+ objects?$/m);
  const text = await up("2");
  expect(text).toContain("~ migrate and web may no longer call db");
  expect(text).toMatch(/✔ job migrate +succeeded[^]*✔ web +2\/2 ready +\d/);
  expect(text).not.toMatch(/^(?!advisory: ).*(NetworkPolicy|Deployment|✔ db|wave)/m);
});
