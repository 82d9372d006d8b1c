import { spawnSync } from "node:child_process";
import { expect, test } from "vitest";
import { forbidden, lineOf } from "../../support/fake-api/requests.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const quorum = installedCopy();
const secrets = { env: { API_KEY: { secure: "unset" } } };
const files = {
  "Pulumi.live.yaml": {
    edition: 5,
    controlPlane: {
      ...{ mode: "kubeadm", kubernetesVersion: "1.37.2", clusterName: "shop", ssh: { agent: true } },
      hosts: { a: { address: "192.0.2.11", cpus: 2, memoryMiB: 3820 } },
    },
    policy: { enforcement: "advisory" },
    services: { web: { image: `registry.example.com/web@sha256:${"1".repeat(64)}`, user: "1000", secrets } },
    monitoring: { prometheus: { enabled: false }, metricsServer: { enabled: false } },
  },
};
const env = { QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_API_KEY: "only-for-this-test" };
const prepared = { "quorum/cluster": "shop\n", "quorum/stack": "live/shop-1\n" };
const started = { ...prepared, "quorum/init.started": "", "admin.conf": "clusters: []\n" };

/** A server with these files in /etc/kubernetes, which runs the script of a login, and whose API refuses all until `kubeadm init` has run. */
async function serverWith(content: Record<string, string>) {
  const { root } = temporaryWorkspace(content);
  for (const name of ["ssh-keygen", "ss", "kubeadm", "openssl"]) fakeProgram(name, "");
  const state = { isInstalled: false, earlyRequests: [] as string[] };
  await fakeSsh((_, script) => {
    state.isInstalled ||= script.includes("control-plane-a-init");
    if (state.isInstalled || !script.includes("kubeadm kubeconfig user")) return undefined;
    const input = script.replaceAll("/etc/kubernetes", root);
    return { code: 0, text: spawnSync("sh", { input, encoding: "utf8" }).stdout };
  });
  const { cluster } = await fakeKubectl((request) => {
    // The watch for killed pods runs beside the deployment, and delays nothing.
    if (state.isInstalled || request.verb === "watch") return undefined;
    state.earlyRequests.push(lineOf(request));
    return forbidden(request);
  });
  return { cluster, state };
}

test.each([
  ["before kubeadm init", prepared],
  ["during kubeadm init", started],
])(
  "after an interruption %s, up continues without asking the API server, and stores the secrets",
  async (_, content) => {
    const { cluster, state } = await serverWith(content);
    expect((await quorum("status --stack live", files, env)).text).toMatch(/has not finished; run npx quorum up/);
    const { code, text } = await quorum("up --stack live", files, env);
    expect([code, state.earlyRequests], text).toEqual([0, []]);
    expect(text).toContain("the installation of Kubernetes has not finished; up continues it");
    expect(cluster.objects.map(({ metadata }) => metadata.name)).toContain("quorum-secrets-live");
  },
);

test.each([
  ["a new server", {}],
  ["a finished installation", { ...started, "quorum/init.done": "" }],
  ["an interrupted recovery", { ...started, "quorum/recoveries/under-way": "1" }],
])("%s is no interrupted installation", async (_, content) => {
  await serverWith(content);
  expect((await quorum("status --stack live", files, env)).text).not.toContain("has not finished");
});
