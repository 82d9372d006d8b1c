import { expect, test } from "vitest";
import { valueAt } from "../../../src/plan/util/index.ts";
import { type Container, processOf, secretValue } from "../../support/container-process.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";

const runInClone = installedCopy();
const unset = { secure: "unset" };
const image = `busybox@sha256:${"a".repeat(64)}`;
const before = {
  env: { LICENCE: unset, MAIL_DSN: unset, GONE: unset, LEVEL: "info" },
  args: ["--key", unset],
  config: { "app.ini": unset },
  annotations: { note: unset },
  pod: { containers: [{ name: "side", image, args: [unset] }] },
};
const after = {
  env: { LICENCE: "trial", LEVEL: "debug" },
  args: ["--key", "none"],
  config: { "app.ini": "mode=plain" },
  secrets: { env: { MAIL_DSN: unset } },
};
const values = (...keys: string[]) =>
  Object.fromEntries(keys.map((key) => [`QUORUM_SECRET_SERVICES_WEB_${key}`, `canary-${key}`]));

test("secrets that version 0.3.0 has left in objects appear in no preview, and a rollback keeps their values", async () => {
  const { cluster } = await fakeKubectl();
  const run = async (line: string, web: object, env = {}, asEarlier = false): Promise<string> => {
    const config = {
      "quorum:edition": 4,
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context: "fake" },
      "quorum:images": { registry: "registry.example.com" },
      "quorum:monitoring": { prometheus: { enabled: false } },
      "quorum:services": { web: { image, port: 8000, ...web } },
      ...(asEarlier && { "quorum-run:secretsInPlace": "true" }),
    };
    const files = { "Pulumi.live.yaml": JSON.stringify({ config }), "cluster.live.yaml": "format: 1\n" };
    const { code, text } = await runInClone(`${line} --stack live`, files, env);
    expect(code, text).toBe(0);
    expect(text).not.toContain("canary");
    return text;
  };
  const keys = ["ENV_LICENCE", "ENV_MAIL_DSN", "ENV_GONE", "ARGS_1", "CONFIG_APP_INI", "ANNOTATIONS_NOTE"];
  await run("up", before, values(...keys, "POD_CONTAINERS_0_ARGS_0"), true);
  const deployment = () => cluster.objects.find(({ kind }) => kind === "Deployment");
  expect(JSON.stringify(deployment())).toContain("canary-ENV_LICENCE");

  expect(await run("preview --json", before)).toContain("web.inline");
  const changed = await run("preview --verbose", after, values("SECRETS_ENV_MAIL_DSN"));
  expect(changed).toContain("env[LICENCE].value: (hidden) → trial");
  expect(changed).toContain("env[LEVEL].value: info → debug");

  await run("up", { ...before, replicas: 2 }, {}, true);
  // Values that the stack file has encrypted are in no store.
  cluster.remove(...cluster.objects.filter(({ metadata }) => metadata.name === "quorum-secrets-live"));
  await run("rollback 1 --yes", before);
  const pod = valueAt(deployment(), ["spec", "template", "spec"]) as { containers: [Container] };
  expect(JSON.stringify(pod)).toContain('{"key":"file.app.ini","path":"app.ini"}');
  expect(JSON.stringify(pod)).not.toContain("canary");
  expect(processOf(pod.containers[0], cluster.objects)).toMatchObject({
    GONE: "canary-ENV_GONE",
    args: "--key canary-ARGS_1",
  });
  expect(secretValue(cluster.objects, "web.inline", "file.app.ini")).toBe("canary-CONFIG_APP_INI");
});
