import { expect, it } from "vitest";
import { rootProblems, rootWorkloads } from "../../../src/plan/security/root-users.ts";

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
