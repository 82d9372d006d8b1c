import { runtime } from "@pulumi/pulumi";
import { expect, test } from "vitest";
import { withServer } from "../../../src/engine/pulumi-cli/moved-server.ts";

const kubeconfig = (address: string) => ({
  [runtime.specialSigKey]: runtime.specialSecretSig,
  plaintext: JSON.stringify(`clusters:\n- cluster:\n    server: https://${address}:6443\n`),
});
const provider = (name: string, address: string) => ({
  type: "pulumi:providers:kubernetes",
  urn: `urn::${name}`,
  inputs: { kubeconfig: kubeconfig(address) },
});
const state = (address: string) => ({
  deployment: {
    resources: [
      provider("other", "192.0.2.110"),
      { type: "command:remote:Command", urn: "urn::step", outputs: { stdout: kubeconfig(address) } },
      provider("cluster", address),
    ],
  },
});

test("each copy of the stack's kubeconfig gets the new server, and that of another cluster stays", () => {
  const exported = JSON.stringify(state("192.0.2.11"));
  expect(withServer(exported, "192.0.2.50:6443")).toEqual(state("192.0.2.50"));
  expect(withServer(exported, "192.0.2.11:6443")).toBeUndefined();
  expect(withServer("{}", "192.0.2.11:6443")).toBeUndefined();
});
