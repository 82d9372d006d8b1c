import { expect, test } from "vitest";
import { releaseObject } from "../../../src/operations/records/release.ts";
import { object } from "../../support/engine-objects.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";

const runInClone = installedCopy();

const files = {
  "Pulumi.preview.yaml": {
    edition: 3,
    ephemeral: true,
    controlPlane: { mode: "existing", context: "team" },
    images: { registry: "registry.example.com" },
    monitoring: { prometheus: { enabled: false } },
    services: {},
  },
};
const up = (stack: string) => runInClone(`up --config-file Pulumi.preview.yaml --stack ${stack}`, files);

/** Release 1 of a stack, as the cluster stores it. */
const release = (stack: string, time: string, config: Record<string, unknown>) =>
  releaseObject({ stack, owner: "shop-1" }, { number: 1, time, user: "ci", result: "deployed", config, images: {} });
const longAgo = "2020-01-01T00:00:00Z";

test("prune deletes the old ephemeral stack, and neither a new one nor a lasting one", async () => {
  const { cluster } = await fakeKubectl();
  for (const stack of ["pr-1", "pr-2"]) expect(await up(stack)).toMatchObject({ code: 0 });
  cluster.put(release("pr-1", longAgo, { "quorum:ephemeral": true }), release("prod", longAgo, {}));
  const mentions = (text: string) => cluster.objects.filter((each) => JSON.stringify(each).includes(text));
  const kept = [...mentions("pr-2"), ...mentions('"prod"')];
  const { code, text } = await runInClone("ephemeral prune --older-than 7d --stack preview", files);
  expect(code, text).toBe(0);
  expect(mentions("pr-1")).toEqual([]);
  expect([...mentions("pr-2"), ...mentions('"prod"')]).toEqual(kept);
});

test.each([
  ["prod", release("prod", longAgo, {}), "a stack of that name runs, which is not"],
  ["shop", object("Namespace", "shop"), "the namespace shop exists, and is not its own"],
  ["pr-1 --existing mine", object("Namespace", "shop"), "--existing mine would take objects that it has not created"],
])("up --stack %s is refused for an ephemeral file", async (stack, existing, reason) => {
  const { cluster, writes } = await fakeKubectl();
  cluster.put(existing);
  const { code, text } = await up(stack);
  expect(text).toContain(`is ephemeral, but ${reason}; nothing was changed`);
  expect([code, writes]).toEqual([1, []]);
});
