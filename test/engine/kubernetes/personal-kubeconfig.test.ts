import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { stringify } from "yaml";
import { kubeconfigPath } from "../../../src/engine/kubernetes/cluster-access.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const kubeconfig = (user: string, authority: string): string =>
  stringify({
    clusters: [{ name: "shop", cluster: { "certificate-authority-data": authority.repeat(200) } }],
    contexts: [{ name: "shop", context: { cluster: "shop", user } }],
  });

test("the credential of Pulumi's state replaces a person's account only for another cluster", () => {
  const own = kubeconfig("quorum.ana.prod--shop-1", "a");
  const workspace = temporaryWorkspace({});
  const write = (text: string) => readFileSync(kubeconfigPath(text, workspace, "prod"), "utf8");
  write(own);
  expect(write(kubeconfig("quorum-pulumi", "a"))).toBe(own);
  expect(write(kubeconfig("quorum-pulumi", "b"))).toContain("quorum-pulumi");
});
