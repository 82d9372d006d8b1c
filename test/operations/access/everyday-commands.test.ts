// roles.test.ts has the commands for releases and secrets, on a shared cluster.
import { expect, test } from "vitest";
import { roles, rolesFor } from "../../../src/plan/security/roles.ts";
import { listOf, mapOf, valueAt } from "../../../src/plan/util/index.ts";
import { refusal } from "../../support/authorizer.ts";
import { installedRoot } from "../../support/commands/modules.ts";
import { runCommand } from "../../support/commands/run-command.ts";
import { fakeKubectl } from "../../support/fake-api/cluster.ts";
import { type ApiAnswer, type ApiRequest, parseRequest } from "../../support/fake-api/requests.ts";
import { cloneVariables, installedCopy } from "../../support/installed-copy.ts";
import type { Response, StoredObject } from "../../support/stored-cluster.ts";
import { forAccounts } from "./account-answers.ts";

const runInClone = installedCopy();
const ana = "quorum.ana.live--shop-1";
const lines = ["status", "job list", "logs", "open web", "exec web true", "run web true", "preview"];
const image = `busybox@sha256:${"a".repeat(64)}`;
const files = {
  "Pulumi.live.yaml": {
    ...{ edition: 4, platform: "owned", controlPlane: { mode: "existing", context: "fake" } },
    monitoring: { prometheus: { enabled: false } },
    services: { web: { image, port: 8000 } },
    jobs: { tidy: { image, schedule: "0 3 * * *" } },
  },
  "cluster.live.yaml": "format: 1\n",
};
const running = {
  phase: "Running",
  conditions: [{ type: "Ready", status: "True" }],
  containerStatuses: [{ name: "web", containerID: "web", ready: true, restartCount: 0, state: { running: {} } }],
};

/** Like `refusal`, but a rule counts only for its API groups. */
function refusalOf(objects: readonly StoredObject[], request: ApiRequest): ApiAnswer | undefined {
  const group =
    request.verb === "review"
      ? (valueAt(request.body, ["spec", "resourceAttributes", "group"]) ?? "")
      : request.apiVersion.replace(/\/?v\w+$/, "");
  const applies = (rule: unknown) => listOf(mapOf(rule)["apiGroups"]).includes(group);
  const narrowed = objects.map((object) => ({ ...object, rules: listOf(object["rules"]).filter(applies) }));
  return refusal({ objects: narrowed }, ana, request);
}

/** The cluster after the first deployment, which runs only once. */
let deployed: readonly StoredObject[] | undefined;

test.each(roles)("on the stack's own cluster, the role %s runs its everyday commands and no others", async (role) => {
  /** What the account's requests are checked against. Undefined for an administrator. */
  let grants: readonly StoredObject[] | undefined = undefined;
  const isRefused = (method: string, path: string) =>
    refusalOf(grants ?? [], parseRequest(method, `/api/v1/namespaces/${path}`)) !== undefined;
  let [ctrlC, forwards] = [new AbortController(), 0];
  const kubectl = ([verb]: readonly string[]): Response | undefined => {
    if (verb !== "exec" && verb !== "port-forward") return undefined;
    if (isRefused("POST", `apps/pods/web-1/${verb.replace("-", "")}`))
      return { code: 1, text: "Error from server (Forbidden)\n" };
    if (verb === "exec") return undefined;
    // `open` forwards again when kubectl ends, so it has printed its URL by then.
    if (++forwards > 1) ctrlC.abort();
    return { code: 0, text: "Forwarding from 127.0.0.1:8000 -> 8000\n" };
  };
  const { cluster } = await fakeKubectl((request, stored) => {
    const refused = grants && refusalOf(grants, request);
    if (refused !== undefined || request.verb !== "create" || request.resource !== "pods")
      return refused ?? forAccounts(request, stored);
    stored.put({ ...request.body, status: running });
    return { body: request.body };
  }, kubectl);
  if (deployed === undefined) {
    cluster.put({ kind: "Namespace", metadata: { name: "quorum-system" } });
    expect((await runInClone("up --stack live", files)).text).toContain("release 1 is deployed");
    const web = cluster.objects.find(({ kind, metadata }) => kind === "Deployment" && metadata.name === "web");
    const { metadata, spec } = valueAt(web, ["spec", "template"]) as Required<StoredObject>;
    const own = { ...metadata, name: "web-1", namespace: "apps", creationTimestamp: new Date().toISOString() };
    cluster.put({ apiVersion: "v1", kind: "Pod", metadata: own, spec, status: running });
  }
  cluster.put(...(deployed ??= cluster.objects));
  const created = await runInClone(`credentials create ana --role ${role} --out ana.kubeconfig --stack live`, files);
  expect(created.code, created.text).toBe(0);
  const before = cluster.objects;
  grants = before.filter(({ kind }) => kind.includes("Role"));

  for (const line of [...lines, ...(role === "deploy" ? [] : ["down --yes"])]) {
    [ctrlC, forwards] = [new AbortController(), 0];
    const env = { ...cloneVariables(created.root), PULUMI_STACK: "live" };
    const options = { root: installedRoot, cwd: created.root, env, signal: ctrlC.signal };
    const { code, stdout, stderr } = await runCommand(line.split(" "), options);
    const [text, isAllowed] = [stdout + stderr, rolesFor(line.split(" ")).includes(role)];
    expect.soft(code, `${line}: ${text}`).toBe(isAllowed ? 0 : 1);
    if (isAllowed) expect.soft(text, line).not.toMatch(/forbidden|^quorum:/im);
    else expect.soft(text, line).toContain("ask an administrator");
  }
  expect(cluster.objects).toEqual(before);
  expect(isRefused("GET", "kube-system/secrets/quorum-pulumi")).toBe(role !== "deploy");
});
