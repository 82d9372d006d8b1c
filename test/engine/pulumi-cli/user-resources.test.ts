import { expect, test } from "vitest";
import { precedingCheckout } from "../../../src/config/rollback-run.ts";
import { lossLines } from "../../../src/engine/inventory/data-loss.ts";
import type { StateResource } from "../../../src/engine/pulumi-cli/pulumi-state.ts";
import { sparingFlags } from "../../../src/engine/pulumi-cli/spare-user-resources.ts";
import { lossesOfDown, lossesOfUp } from "../../../src/engine/pulumi-cli/user-losses.ts";
import { createUrn } from "../../../src/engine/runtime/registration.ts";
import type { Session } from "../../../src/engine/session/session.ts";
import { previewSteps } from "../../../src/engine/pulumi-cli/preview-steps.ts";

function resource(type: string, name: string, more: Partial<StateResource> = {}): StateResource {
  return {
    urn: createUrn("prod", "shop", more.parent ?? "", type, name),
    type,
    custom: !type.startsWith("quorum:"),
    ...more,
  };
}

const cluster = resource("pulumi:providers:kubernetes", "cluster");
function workload(name: string, more: Partial<StateResource> = {}, inputs = {}) {
  const component = resource("quorum:workload:Workload", name, { inputs });
  const placed = { parent: component.urn, provider: `${cluster.urn}::id`, ...more };
  return [component, resource("kubernetes:apps/v1:Deployment", name, placed)];
}
const certificate = (name: string, more: Partial<StateResource> = {}) =>
  resource("kubernetes:cert-manager.io/v1:Certificate", name, { provider: `${cluster.urn}::id`, ...more });
const app = (...used: StateResource[]) => [
  resource("quorum:control-plane:ControlPlane", "control-plane"),
  cluster,
  certificate("monitoring-tls"),
  ...workload("web", { dependencies: used.map(({ urn }) => urn) }),
];
const db = resource("aws:rds/instance:Instance", "db");
const previews =
  (...args: Parameters<typeof cliWith>) =>
  () =>
    previewSteps(cliWith(...args));
const cliWith =
  (op?: string, code = 0) =>
  () =>
    Promise.resolve({ code, stderr: "", stdout: JSON.stringify({ steps: op ? [{ op, urn: db.urn }] : [] }) });
const session = (values = {}) => ({ config: { values }, log: () => undefined }) as unknown as Session;

/** The resources that Pulumi selects with these flags. */
function selected(flags: string[], all: StateResource[]) {
  return all.filter(({ urn }) =>
    flags.some((flag) => (flag.endsWith("**") ? urn.startsWith(flag.slice(0, -2)) : urn === flag)),
  );
}

test.each([
  ["a cloud's resource", [db]],
  ["a component of quorum in extend", workload("own", {}, { declaredByUser: true }).slice(0, 1)],
  ["a component of quorum before deploy()", workload("own", { provider: "another" })],
  ["an object with a name like quorum's before deploy()", [certificate("monitoring-own", { provider: "another" })]],
  ["a second control plane", [resource("quorum:control-plane:ControlPlane", "other")]],
])("a rollback spares %s, whether the state, the program or both have it", async (_, own) => {
  const all = [...app(), ...own];
  for (const [state, program] of [
    [all, app()],
    [app(), all],
    [all, all],
  ] as const)
    expect(selected(await sparingFlags(previews(), session(), state, program), all)).toEqual(app());
});

test("a checkout must have the resources whose outputs the release needs", async () => {
  const withDb = [db, ...app(db)];
  await expect(sparingFlags(previews("delete"), session(), withDb, app())).rejects.toThrow('app uses outputs of "db"');
  await expect(sparingFlags(previews(), session(), app(), withDb)).rejects.toThrow("which the stack does not have");
  for (const flags of [
    await sparingFlags(previews("delete"), session(precedingCheckout), withDb, app()),
    await sparingFlags(previews("same"), session(), withDb, app()),
  ])
    expect(selected(flags, withDb)).toEqual(app(db));
});

test("what a resource that the program lacks depends on is no target, and must not need a change", async () => {
  const [, deployment] = workload("web") as [StateResource, StateResource];
  const own = workload("own", {}, { declaredByUser: true });
  const state = [...app(), ...own];
  expect(selected(await sparingFlags(previews(), session(), state, app()), state)).toEqual(
    app().filter((one) => one !== cluster),
  );
  expect(selected(await sparingFlags(previews(), session(), state, state), state)).toEqual(app());
  const dependent = [...app(), { ...db, dependencies: [deployment.urn] }];
  await expect(sparingFlags(previews("delete"), session(), dependent, app())).rejects.toThrow(
    'lacks "db", without which Pulumi cannot change "web"',
  );
});

const line = "  aws:rds/instance:Instance db: your own resource";

test.each([
  ["delete", 0, [line]],
  ["create-replacement", 0, [`${line}, which a new one replaces`]],
  ["update", 0, []],
  ["same", 255, []],
  [undefined, 255, [`${line}, if the program removes or replaces it: pulumi preview has failed`]],
])("up names the loss if its preview has the step %s and exits with %i", async (op, code, lines) => {
  expect(lossLines(await lossesOfUp(previews(op, code), [db, ...app()]))).toEqual(lines);
});

test("down names neither what is protected, retained or only read, nor what a protected resource needs", () => {
  const network = resource("aws:ec2/vpc:Vpc", "network");
  const kept = [{ protect: true, dependencies: [network.urn] }, { retainOnDelete: true }, { external: true }];
  const buckets = kept.map((options, index) => resource("aws:s3/bucket:Bucket", `bucket-${index}`, options));
  expect(lossLines(lossesOfDown([db, network, ...buckets, ...app()]))).toEqual([line]);
});
