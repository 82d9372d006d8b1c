import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const login = { url: "https://login.example.com", audiences: ["kubernetes"] };

/** Runs `history` in a new clone, whose user has a kubeconfig but no SSH key. Nothing connects to the only address of a kubeconfig. */
async function history({ user = "ana", token = "first", host = "192.0.2.1", issuers = {}, files = {} }) {
  await fakeKubectl();
  const scripts = await fakeSsh(() => ({ code: 255, text: "Permission denied (publickey).\n" }));
  const directory = temporaryDirectory();
  const kubeconfig = {
    clusters: [{ name: "shop", cluster: { server: `https://${host}:6443`, "certificate-authority": "ca.crt" } }],
    users: [
      { name: user, user: { token } },
      { name: "other", user: { token: "unrelated" } },
    ],
    contexts: [{ name: "shop", context: { cluster: "shop", user } }],
  };
  writeFileSync(join(directory, "config"), JSON.stringify(kubeconfig));
  const controlPlane = {
    ...{ mode: "kubeadm", clusterName: "shop", kubernetesVersion: "1.37.2", ssh: { agent: true } },
    ...{ hosts: { a: { address: "192.0.2.1" } }, issuers },
  };
  const stack = {
    controlPlane,
    images: { registry: "registry.example.com" },
    monitoring: { prometheus: { enabled: false } },
  };
  const env = { KUBECONFIG: join(directory, "config"), SSH_AUTH_SOCK: "/dev/null" };
  const result = await runInClone("history --stack live", { "Pulumi.live.yaml": stack, ...files }, env);
  const adopted = result.code === 0 ? readFileSync(join(result.root, ".quorum/live.kubeconfig"), "utf8") : "";
  return { ...result, scripts, adopted, directory };
}

test("a person's credentials need no SSH", async () => {
  const { adopted, scripts, text } = await history({ user: "quorum.ana.live--shop-1" });
  expect(adopted, text).toContain("token: first");
  expect(scripts).toEqual([]);
});

test("a user of issuers logs in with their own context, and later with its new token", async () => {
  const first = await history({ issuers: { login } });
  expect(first.adopted, first.text).toContain(join(first.directory, "ca.crt"));
  expect(first.adopted).not.toContain("unrelated");
  const later = await history({
    issuers: { login },
    token: "second",
    files: { ".quorum/live.kubeconfig": first.adopted },
  });
  expect(later.adopted).toContain("token: second");
  expect(later.scripts).toEqual([]);
});

test.each([{}, { issuers: { login }, host: "192.0.2.2" }, { user: "quorum.ana.staging--shop-1" }])(
  "a login with %j is not the stack's",
  async (settings) => {
    const { code, text } = await history(settings);
    expect(text).toContain("without SSH access, set KUBECONFIG");
    expect(code).toBe(1);
  },
);
