import { expect, test } from "vitest";
import { secretsInPlace } from "../../../src/config/encrypted.ts";
import { mapOf, valueAt } from "../../../src/plan/util/index.ts";
import { type Container, processOf, secretValue } from "../../support/container-process.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import type { StoredObject } from "../../support/stored-cluster.ts";

interface Source {
  readonly name: string;
  readonly items?: readonly { readonly key: string; readonly path: string }[];
}

interface Volume {
  readonly name?: string;
  readonly configMap?: Source;
  readonly secret?: Source;
  readonly projected?: { readonly sources: readonly Volume[] };
}

interface Pod {
  readonly containers: [Container & { readonly volumeMounts: { name: string; mountPath: string; subPath?: string }[] }];
  readonly volumes: readonly Volume[];
}

/** The paths in a volume, each with its content. */
function contentOf({ configMap, secret, projected }: Volume, objects: readonly StoredObject[]): [string, unknown][] {
  if (projected) return projected.sources.flatMap((source) => contentOf(source, objects));
  if (secret) return (secret.items ?? []).map(({ key, path }) => [path, secretValue(objects, secret.name, key)]);
  const found = objects.find(({ kind, metadata }) => kind === "ConfigMap" && metadata.name === configMap?.name);
  const data = mapOf(found?.["data"]);
  return configMap?.items?.map(({ key, path }) => [path, data[key]]) ?? Object.entries(data);
}

function filesOf({ containers, volumes }: Pod, objects: readonly StoredObject[]): Record<string, unknown> {
  const files = containers[0].volumeMounts.flatMap(({ name, mountPath, subPath }) =>
    contentOf(volumes.find((volume) => volume.name === name) ?? {}, objects)
      .filter(([path]) => (subPath ?? path) === path)
      .map(([path, text]) => [subPath === undefined ? `${mountPath}/${path}` : mountPath, text] as const),
  );
  return Object.fromEntries(files);
}

const runInClone = installedCopy();
const unset = { secure: "unset" };
const shop = {
  image: `busybox@sha256:${"a".repeat(64)}`,
  args: [unset],
  env: { LICENCE: unset },
  config: { "app.ini": unset, "plain.ini": "plain", "/etc/single.ini": unset },
};

test("secrets move from a running Deployment and its ConfigMap to a Secret, and the process gets the same", async () => {
  const { cluster } = await fakeKubectl();
  const run = async (line: string, more = {}, env = {}): Promise<void> => {
    const config = {
      "quorum:edition": 4,
      "quorum:platform": "shared",
      "quorum:controlPlane": { mode: "existing", context: "fake" },
      "quorum:monitoring": { prometheus: { enabled: false } },
      "quorum:services": { shop },
      ...more,
    };
    const files = { "Pulumi.live.yaml": JSON.stringify({ config }), "cluster.live.yaml": "format: 1\n" };
    const { code, text } = await runInClone(`${line} --stack live`, files, env);
    expect(code, text).toBe(0);
    expect(text).not.toContain("canary");
  };
  const inApps = (kind: string) =>
    cluster.objects.filter((object) => object.kind === kind && object.metadata.namespace === "apps");
  const exposing = () => ["Deployment", "ConfigMap"].filter((kind) => JSON.stringify(inApps(kind)).includes("canary"));
  const values = ["ARGS_0", "ENV_LICENCE", "CONFIG_APP_INI", "CONFIG_ETC_SINGLE_INI"].map(
    (key, index) => [`QUORUM_SECRET_SERVICES_SHOP_${key}`, `canary$$${index}`] as const,
  );

  await run("up", secretsInPlace, Object.fromEntries(values));
  expect(exposing()).toEqual(["Deployment", "ConfigMap"]);

  for (const line of ["preview --json", "up --verbose", "preview --expect-no-changes"]) await run(line);
  expect(exposing()).toEqual([]);
  const pod = valueAt(inApps("Deployment")[0], ["spec", "template", "spec"]) as Pod;
  expect(processOf(pod.containers[0], cluster.objects)).toMatchObject({ args: "canary$$0", LICENCE: "canary$$1" });
  expect(filesOf(pod, cluster.objects)).toMatchObject({
    "/etc/shop/app.ini": "canary$$2",
    "/etc/shop/plain.ini": "plain",
    "/etc/single.ini": "canary$$3",
  });
});
