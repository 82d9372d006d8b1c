import * as pulumi from "@pulumi/pulumi";
import { afterEach, describe, expect, test } from "vitest";
import { offline } from "../../src/config/offline.ts";
import { addLineNumbers, rememberProgramKeys } from "../../src/config/stack-lines.ts";
import { isSecret } from "../../src/engine/runtime/registration.ts";
import { stringsIn } from "../../src/plan/util/index.ts";
import { mergedSections } from "../../src/program/arguments/merge-config.ts";
import { movedAddresses } from "../../src/program/arguments/moved-addresses.ts";
import { resolveConfig } from "../../src/program/arguments/resolve-config.ts";
import { fillForNewStack, fillForRunningStack } from "../../src/program/arguments/unknown-config.ts";
import type { DeployOptions } from "../../src/program/deploy-types.ts";
import { deploy } from "../../src/program/deploy.ts";
import { overwriteConfig } from "../../src/program/load-config.ts";
import { record } from "../support/recorder.ts";

const file = {
  edition: 4,
  images: { registry: "registry.example.com/team", digests: "allowed" },
  monitoring: { prometheus: { enabled: false } },
  controlPlane: { mode: "existing", context: "my-cluster" },
  services: { web: { image: "nginx:1.29", port: 80, env: { KEPT: "file", GONE: "file" } } },
};
const kubeadm = { mode: "kubeadm", kubernetesVersion: "1.37.0", clusterName: "shop", ssh: { agent: true } };
const unknown = () => pulumi.output(pulumi.unknown);
const hosts = (addresses: Record<string, unknown>) => ({
  controlPlane: { hosts: Object.fromEntries(Object.entries(addresses).map(([name, address]) => [name, { address }])) },
});

class Server extends pulumi.CustomResource {
  declare readonly address: pulumi.Output<string>;
  constructor(name: string) {
    super("cloud:index:Server", name, { address: "203.0.113.11" });
  }
}

const render = (options: () => DeployOptions, more: object = {}) =>
  record(
    () => {
      overwriteConfig(offline({ values: pulumi.runtime.allConfig() }).values);
      return deploy(options());
    },
    { config: { ...file, ...more } },
  ).catch((error: unknown) => Promise.reject(addLineNumbers(error) as Error));

afterEach(() => rememberProgramKeys(undefined));

test("outputs and promises are merged over the stack file", async () => {
  const web = { replicas: pulumi.output(3), env: Promise.resolve({ GONE: null, NEW: pulumi.output("program") }) };
  const { inputs } = (await render(() => ({ config: { services: { web } } }))).ofType(":Deployment").at(-1) ?? {};
  expect(inputs).toMatchObject({ spec: { replicas: 3 } });
  expect(JSON.stringify(inputs).match(/KEPT|GONE|NEW/g)).toEqual(["KEPT", "NEW"]);
});

test("the host steps go to a server's address, and the cluster depends on that server and on dependsOn", async () => {
  const recording = await render(
    () => ({ config: hosts({ one: new Server("server").address }), dependsOn: [new Server("dns")] }),
    { controlPlane: kubeadm },
  );
  expect(recording.get("control-plane-one-init").inputs).toMatchObject({ connection: { host: "203.0.113.11" } });
  const needed = expect.arrayContaining(["server", "dns"].map((name) => recording.get(name, ":Server").urn));
  expect(recording.get("control-plane", ":ControlPlane").dependencies).toEqual(needed);
  expect(recording.get("cluster", "providers:kubernetes").dependencies).toEqual(needed);
});

test("secret outputs and the content of a kubeconfig are secret in every resource", async () => {
  const kubeconfig = pulumi.output({ "current-context": "aws", users: [{ user: { token: "hidden-token" } }] });
  const web = { env: { URL: pulumi.secret("hidden-url") }, args: ["-p", pulumi.secret("hidden-argument")] };
  const { resources } = await render(() => ({ config: { controlPlane: { kubeconfig }, services: { web } } }), {
    controlPlane: { mode: "existing" },
  });
  const found = resources.flatMap(({ inputs, secretPaths }) =>
    stringsIn(inputs).flatMap(({ path, text }) =>
      /hidden-/.test(text + Buffer.from(text, "base64").toString()) ? isSecret(secretPaths, path) : [],
    ),
  );
  expect(found).toEqual([true, true, true]);
  expect(resources.find(({ name }) => name === "cluster")?.inputs["context"]).toBe("aws");
});

test.each([
  [
    () => ({ services: { web: { replicas: pulumi.output(-1) } } }),
    /deploy\(\{ config \}\): quorum:services.web.replicas is -1/,
  ],
  [() => ({ service: {} }), /deploy\(\{ config \}\): quorum:service .*did you mean .*services/],
  [() => ({ services: { web: { port: pulumi.secret(8080) } } }), /web.port is a secret output.*pulumi.unsecret/],
  [() => hosts({ one: new Server("server") }), /config.controlPlane.hosts.one.address is a resource/],
  [() => ({ extends: "base.yaml" }), /config.extends is set.*move it to the stack file/],
])("a mistake names its key and the program: %#", async (config, message) => {
  await expect(render(() => ({ config: config() }))).rejects.toThrow(message);
});

test("the direct engine refuses config, as no command could read it afterwards", async () => {
  await expect(record(() => deploy({ config: {} }), { config: file })).rejects.toThrow("--engine cli");
});

describe("in a preview", () => {
  const deployed = { ...hosts({ one: "203.0.113.11" }), services: { web: { env: { KEY: pulumi.secret("old") } } } };
  const urns = ["quorum:control-plane:ControlPlane::control-plane", "Command::control-plane-one-init", "Workload::api"];

  type Check<Result> = (...args: Parameters<typeof fillForRunningStack>) => Result;
  async function preview<Result>(config: () => unknown, check: Check<Result>): Promise<Result | undefined> {
    let result: Result | undefined;
    const program = async () => {
      const state = { record: await resolveConfig(deployed, "test"), urns, hasCluster: true, text: "" };
      result = check(await resolveConfig(config(), "test"), state);
    };
    await record(program, { preview: true, config: { ...file, controlPlane: kubeadm } });
    return result;
  }
  const planned = (config: () => unknown) =>
    preview(config, (...args) => {
      const { sections, secrets } = fillForRunningStack(...args);
      return { ...mergedSections(sections), secrets };
    });

  test("a new stack waits for its address, but its other mistakes show", async () => {
    expect(await preview(() => hosts({ one: unknown() }), fillForNewStack)).toBeUndefined();
    const wrong = () => ({ ...hosts({ one: unknown() }), services: { web: { replica: 2 } } });
    await expect(preview(wrong, fillForNewStack)).rejects.toThrow(/1 problem:\n.*replica is not a known key/);
  });

  test.each([
    [
      "an address and a secret",
      () => ({ ...hosts({ one: unknown() }), services: { web: { env: { KEY: unknown() } } } }),
    ],
    ["a section", () => ({ controlPlane: unknown(), services: unknown() })],
    ["all of config", unknown],
  ])("a running stack stays as it is if this is unknown: %s", async (_, config) => {
    expect(await planned(config)).toEqual(await planned(() => deployed));
  });

  test("a new host or service with an unknown value is left out", async () => {
    const services = () => ({ ...deployed.services, mail: { image: unknown(), port: 25 } });
    const config = () => ({ ...hosts({ one: "203.0.113.11", two: unknown() }), services: services() });
    expect(await planned(config)).toEqual(await planned(() => deployed));
  });

  test.each([() => ({ image: unknown() }), unknown])("a service that runs is never left out: %#", async (api) => {
    const config = () => ({ ...deployed, services: { api: api() } });
    await expect(planned(config)).rejects.toThrow(/config.services.api.* the running stack cannot be planned/);
  });

  test.each([
    [{ one: "203.0.113.11", two: "203.0.113.12" }, /^undefined$/],
    [
      { one: "203.0.113.99" },
      /is "203.0.113.99", but the cluster has that host at 203.0.113.11[^]*control-plane resize --stack test, which keeps its data[^]*pulumi state delete/,
    ],
    [{ one: "203.0.113.99", two: "203.0.113.12" }, /pulumi state delete/],
  ])("only a changed address is refused, and a new host is no survivor: %j", async (addresses, message) => {
    expect(String(await preview(() => hosts(addresses), movedAddresses))).toMatch(message);
  });

  test.each([
    ["https://a.example.com", /^undefined$/],
    ["https://b.example.com", /another API server[^]*pulumi state delete .*kubernetes::cluster/],
  ])("a kubeconfig may get a new token, but no other server: %s", async (server, message) => {
    const given = (cluster: object, token: string) => {
      const entries = { contexts: [{ name: "x", context: { cluster: "c" } }], clusters: [{ name: "c", cluster }] };
      return {
        controlPlane: { context: "x", kubeconfig: JSON.stringify({ ...entries, users: [{ user: { token } }] }) },
      };
    };
    const before = await resolveConfig(given({ server: "https://a.example.com" }, "old"), "test");
    const check: Check<unknown> = (config, state) => movedAddresses(config, { ...state, record: before });
    expect(String(await preview(() => given({ server }, "new"), check))).toMatch(message);
  });

  test("with another member, the way on is to replace the host", async () => {
    const check: Check<unknown> = (config, state) =>
      movedAddresses(config, { ...state, urns: [...urns, "Command::control-plane-two-join"] });
    expect(await preview(() => hosts({ one: "203.0.113.99", two: "203.0.113.12" }), check)).toContain(
      "npx quorum control-plane replace one --stack test",
    );
  });
});
