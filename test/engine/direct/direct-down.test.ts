import { rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { down } from "../../../src/engine/direct/direct-down.ts";
import { preview } from "../../support/run-engine.ts";
import { evaluate, type Session } from "../../../src/engine/session/session.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory, temporaryWorkspace } from "../../support/temporary-files.ts";

async function onEmptyCluster(fixture: string) {
  const kubectl = await serveApi(() => undefined);
  const output: string[] = [];
  const session: Session = {
    workspace: temporaryWorkspace(),
    config: { project: "quorum", stack: "dev", values: {}, secretKeys: [] },
    program: join(import.meta.dirname, "../fixtures", fixture),
    tools: {
      kubectl: () => Promise.resolve(kubectl),
      docker: () => Promise.reject(new Error("no image is built here")),
    },
    timeoutSeconds: 1,
    log: (line) => output.push(line),
  };
  return { session, output };
}

test("down needs neither the sources of an image nor its registry", async () => {
  const { session, output } = await onEmptyCluster("lost-sources.ts");
  await down(session);
  expect(output).toEqual(["nothing to delete: the cluster has no object of this stack"]);
});

test("preview and down query the cluster even if its kubeconfig step is pending, as after control-plane renew", async () => {
  const host = temporaryDirectory();
  fakeProgram("ssh", `sed 's#/var/lib/quorum#${host}#g' | bash -s`);
  const { session, output } = await onEmptyCluster("own-cluster.ts");
  await evaluate(session, "up");
  rmSync(join(host, "steps/kubeconfig.sha256"));

  output.length = 0;
  await preview(session, false);
  await down(session);
  expect(output).toEqual([
    "~ host step kubeconfig on 192.0.2.1  (up runs it)",
    "+ v1 ConfigMap default/settings",
    "1 to be created, 0 to be changed, 0 to be deleted, 0 unchanged",
    "nothing to delete: the cluster has no object of this stack",
  ]);
});
