import { execSync, spawnSync } from "node:child_process";
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeEach, expect, test, vi } from "vitest";
import { kubeconfigFile, kubeconfigPath } from "../../../src/engine/kubernetes/cluster-access.ts";
import { readPulumiState, withKubeconfig } from "../../../src/engine/pulumi-cli/pulumi-state.ts";
import { writePrivate } from "../../../src/system/files.ts";
import { explain, kubectlFault } from "../../../src/system/kube-api/faults.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { isLoginDue, loginUser, repeatLogin, saveLogin } from "../../../src/system/ssh-login.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const runInClone = installedCopy();
const hour = 3_600_000;
const credential = { clientCertificateData: "certificate", clientKeyData: "key" };
const kubeconfigOf = (user: string, authority = "Q0E=") => `clusters:
- cluster:
    certificate-authority-data: ${authority}
    server: https://127.0.0.1:6443
contexts:
- context:
    user: ${user}
  name: kubernetes-admin@shop
`;

function checkoutWith(user: string) {
  const workspace = temporaryWorkspace();
  const file = kubeconfigFile(workspace, "prod");
  writePrivate(file, kubeconfigOf(user));
  return { workspace, file };
}

beforeEach(() => void vi.stubEnv("CI", ""));

test("a command replaces a copy of admin.conf with a login, whose end does not depend on this machine's clock", async () => {
  const certificate = execSync(
    "openssl req -x509 -newkey ed25519 -nodes -subj /CN=a -keyout /dev/null -days 1 2>/dev/null",
  );
  const hostSeconds = Math.floor((Date.now() + 20 * hour) / 1000);
  const issued = `client-certificate-data: ${certificate.toString("base64")}\nclient-key-data: ${btoa("new")}\n`;
  await fakeKubectl();
  const scripts = await fakeSsh(() => ({
    code: 0,
    text: `quorum-operation\n${kubeconfigOf("kubernetes-admin")}---\n${hostSeconds}\n---\n${issued}`,
  }));
  const { root, text } = await runInClone(
    "status --stack dev",
    {
      "Pulumi.yaml": "name: shop\nruntime: nodejs\nconfig: { quorum:owner: shop-1 }\n",
      "Pulumi.dev.yaml": {
        monitoring: { prometheus: { enabled: false } },
        controlPlane: {
          mode: "kubeadm",
          clusterName: "shop",
          kubernetesVersion: "1.37.2",
          ssh: { agent: true },
          hosts: { a: { address: "192.0.2.1" } },
        },
      },
      ".quorum/dev.kubeconfig": `${kubeconfigOf("kubernetes-admin")}users: [{ user: { client-key-data: b2xk } }]\n`,
    },
    { CI: "" },
  );
  expect(scripts.join(), text).toMatch(/--validity-period 4h --client-name '?ssh:/);
  const kubeconfig = readFileSync(join(root, ".quorum/dev.kubeconfig"), "utf8");
  expect(kubeconfig).toMatch(/name: kubernetes-admin@shop[^]*login-plugin.mjs/);
  expect(kubeconfig).not.toContain("client-key-data");
  const login = JSON.parse(readFileSync(join(root, ".quorum/dev.kubeconfig.login.json"), "utf8"));
  expect(login.credential.clientKeyData).toBe("new");
  expect(Math.round((login.until - Date.now()) / hour)).toBe(4);
  expect(readFileSync(join(root, ".quorum/.gitignore"), "utf8")).toBe("*\n");
});

test.each([
  [loginUser, { credential }, 1, false],
  [loginUser, { credential }, -1, true],
  [loginUser, { failure: "denied" }, 1, true],
  ["quorum-pulumi", {}, -1, true],
  ["kubernetes-admin", { failure: "denied" }, -1, false],
  ["kubernetes-admin", { failure: "denied" }, -25, true],
  ["someone", {}, -1, false],
])("for user %s with %j for %i more hours, asking the hosts is %s", (user, last, hours, isDue) => {
  const { file } = checkoutWith(user);
  saveLogin(file, { ...last, until: Date.now() + hours * hour });
  expect(isLoginDue(file)).toBe(isDue);
});

test.each([
  [1, "Q0E=", loginUser],
  [-1, "Q0E=", "quorum-pulumi"],
  [1, "T3RoZXI=", "quorum-pulumi"],
])("with a login for %i more hours and a state with the CA %s, commands use %s", (hours, authority, user) => {
  const { file, workspace } = checkoutWith(loginUser);
  saveLogin(file, { credential, until: Date.now() + hours * hour });
  expect(readFileSync(kubeconfigPath(kubeconfigOf("quorum-pulumi", authority), workspace, "prod"), "utf8")).toContain(
    user,
  );
});

test("a refused copy of the state's token is dropped, and any other kubeconfig is kept", async () => {
  const files = ["quorum-pulumi", "kubernetes-admin"].map((user) => checkoutWith(user).file);
  for (const file of files) await repeatLogin(file);
  expect(files.map((file) => existsSync(file))).toEqual([false, true]);
});

test("the plugin logs in again only once its certificate has ended, and commands report why that fails", () => {
  const { file, workspace } = checkoutWith(loginUser);
  const cache = `${file}.login.json`;
  const plugin = (next: object) => {
    writeFileSync(join(workspace.root, "next"), JSON.stringify({ format: 1, until: Date.now() + hour, ...next }));
    const logIn = ["-e", `fs.renameSync("next", ${JSON.stringify(cache)})`];
    const args = [join(packageRoot, "components/programs/login-plugin.mjs"), cache, workspace.root, ...logIn];
    return spawnSync(process.execPath, args, { encoding: "utf8" });
  };
  for (const next of [{ credential }, { failure: "not asked" }])
    expect(JSON.parse(plugin(next).stdout).status).toMatchObject(credential);
  saveLogin(file, { credential, until: Date.now() - 1 });
  const { status, stderr } = plugin({ failure: "the key is denied" });
  expect(status).toBe(1);
  const fault = kubectlFault(`${stderr}Unable to connect to the server: getting credentials: exec`);
  expect(fault && explain(fault, "it", true).message).toBe("the key is denied");
});

test("a new token replaces every copy of the old one in the state", () => {
  const old = { kubeconfig: "old" };
  const resources = [
    { urn: "a::cluster", type: "pulumi:providers:kubernetes", inputs: old, outputs: old },
    {
      urn: "a::control-plane-kubeconfig",
      type: "command:remote:Command",
      parent: "quorum:control-plane:ControlPlane::a",
      outputs: { stdout: "old" },
    },
  ];
  const state = JSON.stringify(withKubeconfig(JSON.stringify({ deployment: { resources } }), "new"));
  expect(readPulumiState(state).kubeconfig).toBe("new");
  expect(state).not.toContain("old");
});
