import { join } from "node:path";
import { expect, test } from "vitest";
import { preview, up } from "../../support/run-engine.ts";
import type { Session } from "../../../src/engine/session/session.ts";
import { readStack } from "../../../src/engine/stack-file/read-stack.ts";
import { failureOf } from "../../support/failure.ts";
import { type ApiAnswer, refuse } from "../../support/fake-api/requests.ts";
import { serveApi } from "../../support/fake-api/server.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const stackFile = `config:
  quorum:context: kind
  quorum:objects:
    - { apiVersion: v1, kind: ConfigMap, metadata: { name: c, namespace: default, labels: { licence: { secure: unset } } } }
`;

/** What a command prints if the API server answers the apply of the ConfigMap in this way. */
async function printed(secret: string, answer: ApiAnswer, command: (session: Session) => Promise<unknown>) {
  const workspace = temporaryWorkspace({ "Pulumi.yaml": "name: quorum\n", "Pulumi.dev.yaml": stackFile });
  const kubectl = await serveApi(({ verb, body }) =>
    verb === "apply" && JSON.stringify(body).includes("licence") ? answer : undefined,
  );
  const env = { QUORUM_SECRET_OBJECTS_0_METADATA_LABELS_LICENCE: secret };
  const lines: string[] = [];
  const failure = await failureOf(() =>
    command({
      workspace,
      config: readStack(workspace, { stack: "dev", env }),
      program: join(import.meta.dirname, "../fixtures/generic.ts"),
      tools: { kubectl: () => Promise.resolve(kubectl), docker: () => Promise.reject(new Error("no Docker here")) },
      timeoutSeconds: 0,
      log: (line) => lines.push(line),
    }),
  );
  return [...lines, failure].join("\n");
}

const invalid = (value: string) =>
  refuse("Invalid", `ConfigMap "c" is invalid: metadata.labels: Invalid value: ${value}: too long`);

test("a preview prints no rejected secret", async () => {
  expect(await printed("zq1 value!", invalid('"zq1 value!"'), (session) => preview(session, false))).toContain(
    'v1 ConfigMap default/c: metadata.labels: Invalid value: "[secret]": too long',
  );
});

test.each([
  ["with quotes", 'zq2"\\x', invalid('"zq2\\"\\\\x"')],
  ["in Go's JSON", "zq3<&>", invalid('["zq3\\u003c\\u0026\\u003e"]')],
  ["that is short", "zq", invalid('"zq"')],
  ["that is longer than a message", "zq4".repeat(300), invalid(`"${"zq4".repeat(300)}"`)],
  ["of several lines", "zq5-first\n  zq5-second", refuse("InternalError", "no: zq5-first\n  zq5-second")],
  ["that a webhook repeats", "zq6!", refuse("Forbidden", 'admission webhook "w" denied the request: zq6!')],
  ["in a warning", "zq7!", { ...refuse("InternalError", "no"), headers: { warning: '299 - "zq7! is deprecated"' } }],
])("up prints no secret %s", async (_title, secret, answer) => {
  const output = await printed(secret, answer, up);
  expect(output).toContain("[secret]");
  expect(output).not.toContain("zq");
});
