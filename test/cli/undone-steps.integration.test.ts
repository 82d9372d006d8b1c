import { spawnSync } from "node:child_process";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { stringify } from "yaml";
import { stateDir, packageRoot } from "../../src/system/paths.ts";
import { fakeProgram } from "../support/fake-program.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

test("the steps that an operation invalidates are marked in the Pulumi CLI's state before any host is changed", () => {
  const directory = temporaryDirectory();
  const at = (name: string) => join(directory, name);
  const config = {
    "quorum:images": { registry: "registry.example.com" },
    "quorum:services": {},
    "quorum:monitoring": { prometheus: { enabled: false }, metricsServer: { enabled: false } },
    "quorum:controlPlane": {
      mode: "kubeadm",
      kubernetesVersion: "1.37.2",
      clusterName: "undone-steps",
      hosts: { a: { address: "192.0.2.1" } },
      ssh: { privateKeyFile: at("key") },
    },
  };
  writeFileSync(at("key"), "a key");
  writeFileSync(at("stack.yaml"), stringify({ config }));
  const parent = "urn:pulumi:s::quorum::quorum:control-plane:ControlPlane::control-plane";
  const resource = (name: string) => ({
    urn: `urn:pulumi:s::quorum::quorum:control-plane:ControlPlane$command:remote:Command::control-plane-${name}`,
    type: "command:remote:Command",
    parent,
    inputs: { update: "as it was" },
  });
  writeFileSync(at("state"), JSON.stringify({ deployment: { resources: ["a-init", "kubeconfig"].map(resource) } }));
  fakeProgram("ssh", `grep -q 'kubeadm certs renew' && echo ssh >>${at("calls")}; echo quorum-operation`);
  fakeProgram(
    "pulumi",
    `echo "$1 $2" >>${at("calls")}
case "$1 $2" in "stack output") echo {} ;; "stack export") cat ${at("state")} ;; "stack import") cp "$4" ${at("imported")} ;; esac`,
  );
  // The CLI gets a copy of a stack's file that is not in the checkout.
  onTestFinished(() => rmSync(join(stateDir, "pulumi/Pulumi.undone-steps.yaml"), { force: true }));
  const cli = join(packageRoot, "src/cli/main.ts");
  const renew = [
    "control-plane",
    "renew",
    "--stack",
    "undone-steps",
    "--config-file",
    at("stack.yaml"),
    "--timeout",
    "1",
  ];
  const env = { ...process.env, PULUMI_BACKEND_URL: "file:///nowhere" };
  const ended = spawnSync(process.execPath, [cli, ...renew], { encoding: "utf8", env });
  // These hosts have no cluster, so the app to keep is unknown.
  expect(ended.stderr).toMatch(
    /the steps on the hosts are done, but the cluster has not responded .* nothing was deployed/,
  );
  const calls = readFileSync(at("calls"), "utf8").trim().split("\n");
  const firstChange = calls.indexOf("ssh");
  expect(calls.slice(firstChange - 2, firstChange)).toEqual(["stack export", "stack import"]);
  expect(new Set(calls.slice(firstChange))).toEqual(new Set(["ssh"]));
  const { deployment } = JSON.parse(readFileSync(at("imported"), "utf8")) as {
    deployment: { resources: { inputs: { update: string } }[] };
  };
  expect(deployment.resources.map(({ inputs }) => inputs.update === "as it was")).toEqual([true, false]);
});
