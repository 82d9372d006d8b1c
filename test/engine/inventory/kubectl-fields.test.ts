import { expect, test } from "vitest";
import { appliedFields } from "../../../src/engine/inventory/adopt.ts";
import {
  editedPaths,
  findKubectlFields,
  kubectlFieldsLine,
  takeKubectlFields,
} from "../../../src/engine/inventory/kubectl-fields.ts";
import type { KubeObject } from "../../../src/engine/runtime/objects.ts";
import { shareReads } from "../../../src/system/kube-api/shared-reads.ts";
import { fakeClient } from "../../support/fake-api/client.ts";
import { ok, refuse } from "../../support/fake-api/requests.ts";
import { FakeCluster } from "../../support/fake-kubectl.ts";

const restartedAt = "kubectl.kubernetes.io/restartedAt";
const inTemplate = (fields: object) => ({ "f:spec": { "f:template": fields } });
const annotation = (name: string) => inTemplate({ "f:metadata": { "f:annotations": { ".": {}, [`f:${name}`]: {} } } });
const inContainer = (fields: object) => inTemplate({ "f:spec": { "f:containers": { 'k:{"name":"web"}': fields } } });
const variable = (name: string) =>
  inContainer({ "f:env": { [`k:{"name":"${name}"}`]: { ".": {}, "f:name": {}, "f:value": {} } } });
const entry = (manager: string, fieldsV1: object) => ({
  manager,
  operation: manager === "quorum" ? "Apply" : "Update",
  fieldsV1,
});

function deployment(variables: string[], annotations?: object, managedFields: object[] = []): KubeObject {
  const container = {
    name: "web",
    image: annotations === undefined ? "a" : "b",
    env: variables.map((name) => ({ name, value: "hidden" })),
  };
  const spec = {
    ...(annotations && { replicas: 3 }),
    template: { metadata: { annotations }, spec: { containers: [container] } },
  };
  return { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web", managedFields }, spec };
}

const object = deployment(["MODE"]);
const live = deployment(["MODE", "DEBUG", "INJECTED", "SHARED"], { [restartedAt]: "now" }, [
  entry("quorum", variable("MODE")),
  entry("kubectl-set", variable("DEBUG")),
  entry("kubectl-edit", inContainer({ "f:image": {} })),
  entry("kubectl-rollout", annotation(restartedAt)),
  entry("kubectl-patch", { "f:spec": { "f:replicas": {} } }),
  entry("kubectl", variable("SHARED")),
  entry("an-operator", variable("SHARED")),
  entry("keda", variable("INJECTED")),
]);

test("lists what only kubectl added, without its value: no restart, no replicas, no field of the program or a controller", async () => {
  const [paths = []] = (await findKubectlFields(new FakeCluster([]).kubectl, [{ object, live }])).values();
  expect(kubectlFieldsLine(object, paths, "removes")).toBe("! web has env[DEBUG] from kubectl; up removes it");
  expect(kubectlFieldsLine(object, paths, "keeps")).toContain("up keeps it, unless quorum:edition is 3");
});

test("lists them during a rollout, in which a controller has written the object since it was read", async () => {
  let version = 1;
  const kubectl = fakeClient(({ verb, body }) => {
    if (verb === "get") return ok({ ...live, metadata: { ...live.metadata, resourceVersion: String(version) } });
    const sent = body;
    return sent.metadata["resourceVersion"] === String(version) ? ok(sent) : refuse("Conflict");
  });
  using _reading = shareReads();
  await kubectl.find(live, live.metadata);
  version++;
  const [paths = []] = (await findKubectlFields(kubectl, [{ object, live }])).values();
  expect(paths).toEqual([expect.stringContaining("env[DEBUG]")]);
  const stale = { ...live, metadata: { ...live.metadata, resourceVersion: "1" } };
  await expect(kubectl.update(stale)).rejects.toThrow("Conflict");
});

test("never lists the keys of a Secret", async () => {
  const metadata = { name: "web", managedFields: [entry("kubectl-patch", { "f:data": { "f:key": {} } })] };
  const secret = { apiVersion: "v1", kind: "Secret", metadata };
  expect(
    (
      await findKubectlFields(new FakeCluster([]).kubectl, [
        { object: secret, live: { ...secret, data: { key: "a" } } },
      ])
    ).size,
  ).toBe(0);
});

test("without the program, also lists changed fields", () => {
  expect(editedPaths(live).map((path) => path.split("].")[1])).toEqual(["image", "env[DEBUG]"]);
});

test("takes over the added fields, but not a restart or the replicas", () => {
  const taken = takeKubectlFields(live);
  expect(JSON.stringify(appliedFields(taken))).toMatch(/MODE.*DEBUG/);
  expect(JSON.stringify(appliedFields(taken))).not.toMatch(/restartedAt|replicas|INJECTED/);
  expect(JSON.stringify(taken.metadata)).toMatch(/restartedAt.*replicas/);
});
