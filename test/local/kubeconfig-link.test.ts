import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { kubeconfigLink, linkKubeconfig } from "../../src/local/kubeconfig-link.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

const clusterWith = (text: string) => {
  const { root } = temporaryWorkspace({ "dev.kubeconfig": text });
  return () => root;
};

test("a stack file's path leads to the kubeconfig of whichever project runs the local cluster", () => {
  const { root } = temporaryWorkspace({});
  for (const text of ["first project", "second project"]) {
    linkKubeconfig(kubeconfigLink("dev"), root, clusterWith(text));
    expect(readFileSync(join(root, kubeconfigLink("dev")), "utf8")).toBe(text);
  }
});

test.each([".quorum/dev.kubeconfig", kubeconfigLink("stopped")])("nothing is written for %s", (kubeconfig) => {
  const { root } = temporaryWorkspace({});
  linkKubeconfig(kubeconfig, root, clusterWith("cluster"));
  expect(existsSync(join(root, ".quorum/local-cluster"))).toBe(false);
});
