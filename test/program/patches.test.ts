import { describe, expect, it } from "vitest";
import { parseConfig } from "../../src/config/parse.ts";
import { objectsOf, runProgram } from "../support/run-program.ts";

type Fields = Record<string, unknown>;

const sections = (patches: Fields, api: Fields = {}) => ({
  images: { registry: "registry.example.com/team", digests: "allowed", trusted: ["ghcr.io"] },
  services: { api: { image: "ghcr.io/example/api:1.4.0", role: "web", ...api } },
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  patches,
});
const run = async (patches: Fields, api?: Fields) => objectsOf(await runProgram(sections(patches, api)));
const failure = async (patches: Fields, api?: Fields) =>
  run(patches, api).then(
    () => "",
    (error: Error) => error.message,
  );

describe("quorum:patches", () => {
  it("annotate a ServiceAccount for cloud access, and leave other objects of that name unchanged", async () => {
    const annotations = { "eks.amazonaws.com/role-arn": "arn:aws:iam::111122223333:role/shop" };
    const before = await run({});
    const after = await run({ "ServiceAccount apps/api": { metadata: { annotations } } });
    const isAccount = ({ kind }: { kind: string }) => kind === "ServiceAccount";
    expect(after.filter((one) => !isAccount(one))).toEqual(before.filter((one) => !isAccount(one)));
    const [account] = after.filter(isAccount);
    expect(account).toEqual({
      ...before.find(isAccount),
      metadata: { ...before.find(isAccount)?.metadata, annotations },
    });
  });

  it("apply to each object that matches a pattern, and merge lists by the API's merge keys", async () => {
    const after = await run(
      {
        "NetworkPolicy */default-deny": { metadata: { labels: { team: "a" } } },
        "Service apps/api": {
          spec: {
            ports: [
              { port: 80, name: "http" },
              { port: 81, targetPort: 81 },
            ],
          },
        },
        "* apps/api": { metadata: { labels: { team: "b", "quorum.dev/stack": "other" } } },
      },
      { servicePort: 80 },
    );
    const denied = after.filter(({ metadata }) => metadata.name === "default-deny");
    expect(denied.map(({ metadata }) => metadata.labels?.["team"])).toEqual(["a", "a"]);
    const own = after.filter(({ metadata }) => metadata.name === "api");
    expect(own.length).toBeGreaterThan(3);
    for (const { metadata } of own) expect(metadata.labels).toMatchObject({ team: "b", "quorum.dev/stack": "dev" });
    const service = own.find(({ kind }) => kind === "Service")?.["spec"] as { ports: Fields[] };
    expect(service.ports).toEqual([
      expect.objectContaining({ port: 80, name: "http", targetPort: expect.anything() }),
      { port: 81, targetPort: 81 },
    ]);
  });

  it("are visible in a preview, and make nothing unknown", async () => {
    const patches = { "Deployment apps/api": { spec: { template: { spec: { hostUsers: false } } } } };
    const made = objectsOf(await runProgram(sections(patches)));
    const seen = objectsOf(await runProgram(sections(patches), { preview: true }));
    expect(made.find(({ kind }) => kind === "Deployment")).toMatchObject({ spec: patches["Deployment apps/api"].spec });
    expect(seen).toEqual(made);
  });

  it("that match no object are rejected with the closest name", async () => {
    expect(await failure({ "ServiceAccount apps/app": { metadata: {} } })).toContain(
      "quorum:patches.ServiceAccount apps/app matches no object of this stack; did you mean ServiceAccount apps/api?",
    );
  });

  it("cannot set fields that other objects control", async () => {
    const autoscaled = { autoscale: { maxReplicas: 4 } };
    expect(await failure({ "Deployment apps/api": { spec: { replicas: 5 } } }, autoscaled)).toContain(
      "quorum:patches.Deployment apps/api.spec.replicas is set, but an autoscaler manages it; change autoscale of the service",
    );
    const template = { metadata: { labels: { app: "other" } } };
    expect(await failure({ "Deployment apps/api": { spec: { template } } })).toContain(
      "quorum:patches.Deployment apps/api.spec.template.metadata.labels.app is set, but selectors use it; remove it",
    );
  });

  it.each([
    [
      { "Service apps/api": { spec: { sesionAffinity: "ClientIP" } } },
      "Service apps/api.spec.sesionAffinity is not a field of ServiceSpec; did you mean sessionAffinity?",
    ],
    [
      { "Service apps/api": { spec: { selector: {} } } },
      "Service apps/api.spec.selector is set, but it selects the object's pods, and other objects depend on it; remove it",
    ],
    [
      { "Service apps/api": { metadata: { name: "x" } } },
      "Service apps/api.metadata.name is set, but it identifies the object, and other objects depend on it; remove it",
    ],
    [{ "HorizontalPodAutoscaler apps/api": { spec: { behaviour: {} } } }, "did you mean behavior?"],
    [
      { "* apps/*": { metadata: { anotations: {} } } },
      "quorum:patches.* apps/*.metadata.anotations is not a field of ObjectMeta; did you mean annotations?",
    ],
    [
      { api: {} },
      "quorum:patches.api is a name that is not allowed; it must be a kind and a name, as in policy violations",
    ],
  ])("%j: is rejected with the reason", (patches, message) => {
    expect(() => parseConfig(sections(patches))).toThrow(message);
  });

  it("accept custom kinds without validation", () => {
    expect(() => parseConfig(sections({ "Certificate apps/api-tls": { spec: { anything: [1] } } }))).not.toThrow();
  });
});
