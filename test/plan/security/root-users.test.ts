import { expect, it } from "vitest";
import { lacksMappedTmpfs, rootProblems, rootWorkloads } from "../../../src/plan/security/root-users.ts";

const node = (name: string, userNamespaces?: boolean) => ({
  metadata: { name },
  status: {
    runtimeHandlers: [
      ...(userNamespaces === undefined ? [] : [{ features: { userNamespaces } }]),
      // A runtime that pods have to request.
      { name: "crun", features: { userNamespaces: true } },
    ],
  },
});

it("a root process needs a node with user namespaces, unless it runs as the host's root", () => {
  const services = {
    web: { user: "root" },
    agent: { user: "root", podSecurity: "privileged" as const },
    db: { user: "999" },
    api: {},
  };
  const keys = rootWorkloads({ services });
  expect(keys).toMatchObject(["quorum:services.web"]);
  expect(rootProblems(keys, [node("a"), node("b", false), { metadata: { name: "c" } }])).toMatchObject([
    {
      key: "quorum:services.web.user",
      text: expect.stringMatching(/^is root, but no node .*add podSecurity: baseline/),
    },
  ]);
  expect(rootProblems(keys, [node("a"), node("b", true)])).toEqual([]);
  // No permission to list nodes.
  expect(rootProblems(keys, [])).toEqual([]);
});

it("Debian 12's kernel cannot map the users of a secret's files", () => {
  const kernels = ["6.1.0-37-amd64", "5.15.0", "6.3.0", "6.12.43+deb13-amd64", "7.0.1", ""];
  const lacks = (kernelVersion: string): boolean =>
    lacksMappedTmpfs({ ...node("a"), status: { nodeInfo: { kernelVersion } } });
  expect(kernels.filter(lacks)).toEqual(["6.1.0-37-amd64", "5.15.0"]);
});
