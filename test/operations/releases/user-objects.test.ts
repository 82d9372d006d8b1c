import { expect, test } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";

const runInClone = installedCopy();
const image = `registry.example.com/api:1.0.0@sha256:${"a".repeat(64)}`;

/** Runs a command in a checkout whose `extend` has this code, and a Certificate whose resource is named like one of quorum's. */
function run(line: string, version: string, extend: string) {
  const stack = {
    platform: "shared",
    controlPlane: { mode: "existing", context: "shop" },
    services: { api: { image, env: { VERSION: version }, secrets: { env: { KEY: { secure: "unset" } } } } },
    monitoring: { prometheus: { enabled: false } },
  };
  const program = `const k8s = require("node:module").createRequire(${JSON.stringify(import.meta.url)})("@pulumi/kubernetes");
const [{ Workload }, { deploy }] = ["components/workload/workload.ts", "src/program/deploy.ts"].map(requireQuorum);
module.exports = () => deploy({ extend: ({ provider, namespace }) => {
  const flags = (name, value) => new k8s.core.v1.ConfigMap(name, { metadata: { name, namespace }, data: { value } }, { provider });
  const workload = (name) => new Workload(name, { namespace, image: "${image}" }, { provider });
  new k8s.apiextensions.CustomResource("monitoring-own", {
    apiVersion: "cert-manager.io/v1", kind: "Certificate", metadata: { name: "own-certificate", namespace }, spec: { secretName: "${version}" },
  }, { provider });
  ${extend}
} });`;
  return runInClone(
    `${line} --stack live`,
    {
      "Pulumi.yaml": "name: shop\nruntime: nodejs\nmain: quorum.cjs\nconfig: { quorum:owner: shop-1 }\n",
      "quorum.cjs": program,
      "Pulumi.live.yaml": stack,
      "cluster.live.yaml": "format: 1\n",
      "new.env": "KEY=second\n",
    },
    line === "up" ? { QUORUM_SECRET_SERVICES_API_SECRETS_ENV_KEY: "first" } : {},
  );
}

test("only up and down change the objects of extend, and they list those that they delete", async () => {
  const { cluster } = await fakeKubectl();
  cluster.kinds.push({ apiVersion: "cert-manager.io/v1", kind: "Certificate" });
  const own = () => cluster.objects.filter(({ metadata }) => metadata.name.startsWith("own-"));
  const api = () => JSON.stringify(cluster.objects.filter(({ metadata }) => metadata.name.startsWith("api")));
  const older = 'flags("own-changed", "old"); flags("own-removed", "old");';
  expect(await run("up", "v1", older)).toMatchObject({ code: 0 });
  const { text } = await run("up", "v2", 'flags("own-changed", "new"); flags("own-added", "new"); workload("own-db");');
  expect(text).toContain("permanently lost with up:\n  v1 ConfigMap apps/own-removed: your own resource\n");
  const before = own();

  expect(await run("rollback", "v1", older)).toMatchObject({ code: 0 });
  expect(api()).toContain('"value":"v1"');
  expect(own()).toEqual(before);
  const set = await run("secret set --env-file new.env", "v1", older);
  expect(set.text).toContain("the pods run with the new value");
  expect(set.text).not.toContain("own-db");
  expect(own()).toEqual(before);

  expect((await run("down", "v1", older)).text).toContain("Deployment apps/own-db: your own resource");
  expect(own()).toEqual([]);
});
