import { expect, test } from "vitest";
import { entrypointWithoutArguments, droppedEntrypoint } from "../../src/plan/images/index.ts";
import { installedCopy } from "../support/installed-copy.ts";
import { fakeKubectl } from "../support/fake-api/cluster.ts";

const runInClone = installedCopy();

test.each([
  ['ENTRYPOINT ["/src/conf/entrypoint.sh"]', "/src/conf/entrypoint.sh"],
  ["ENTRYPOINT ./start.sh", "./start.sh"],
  ['ENTRYPOINT ["/rails/bin/docker-entrypoint"]', "/rails/bin/docker-entrypoint"],
  ['ENTRYPOINT ["tini", "--", \\\n "/bin/sh", "-c", "/setup.sh && serve"]', "/setup.sh"],
  ['ENTRYPOINT ["doppler", "run", "--"]', "doppler"],
  ['ENTRYPOINT ["/boot"]\nCMD ["gunicorn", "app"]', "/boot"],
  ['COPY docker-entrypoint.sh /usr/local/bin/\nENTRYPOINT ["docker-entrypoint.sh"]', "docker-entrypoint.sh"],
  ['COPY . .\nENTRYPOINT ["./docker-entrypoint.sh"]', "./docker-entrypoint.sh"],
  ['ENTRYPOINT ["/a.sh"]\nFROM base', "/a.sh"],
  ['ENTRYPOINT ["/a.sh"]\nRUN python <<EOF\nfrom os import path\nEOF', "/a.sh"],
  ['ENTRYPOINT ["/a.sh"]\nFROM debian', undefined],
  ['ENTRYPOINT ["/a.sh"]\nENTRYPOINT []', undefined],
  ['CMD ["./start.sh"]', undefined],
  ['ENTRYPOINT ["docker-entrypoint.sh"]\nCMD ["node", "web.js"]', undefined],
  ['ENTRYPOINT ["/sbin/tini", "-g", "--"]\nCMD ["node", "web.js"]', undefined],
  ['ENTRYPOINT ["java", "-jar", "app.jar"]', undefined],
  ['ENTRYPOINT ["/server"]\nCMD ["--port", "80"]', undefined],
])("of %j, a command drops %s", (instructions, program) => {
  expect(droppedEntrypoint(`FROM node:24 AS base\n${instructions}\n`, ["migrate"])).toBe(program);
});

test("only the built stage counts, and no command that runs the entrypoint itself", () => {
  const dockerfile = 'FROM debian AS web\nENTRYPOINT ["/app/entrypoint.sh"]\nFROM debian\n';
  expect(droppedEntrypoint(dockerfile, ["migrate"], "web")).toBe("/app/entrypoint.sh");
  expect(droppedEntrypoint(dockerfile, ["./entrypoint.sh", "migrate"], "web")).toBeUndefined();
  expect(droppedEntrypoint(dockerfile, ["sh", "-c", ". /app/entrypoint.sh; migrate"], "web")).toBeUndefined();
});

const server = "#!/bin/bash\n# takes no $1\nflask db upgrade && echo $?\nexec gunicorn app\n";

type ScriptCase = [instructions: string, files: Record<string, string>, program: string | undefined];

test.each<ScriptCase>([
  ['COPY a.py boot.sh ./\nENTRYPOINT ["./boot.sh"]', { "boot.sh": server }, "./boot.sh"],
  ['COPY . /src\nENTRYPOINT ["tini", "--", "/src/conf/run"]', { "conf/run": server }, "/src/conf/run"],
  ['COPY docker/boot.sh /\nENTRYPOINT ["/boot.sh"]', { "docker/boot.sh": server, "boot.sh": "" }, "/boot.sh"],
  ['COPY docker/boot.sh /\nENTRYPOINT ["/boot.sh"]', { "docker/boot.sh": "", "boot.sh": server }, undefined],
  ['ENTRYPOINT ["/boot.sh"]', {}, undefined],
  ['ENTRYPOINT ["/boot.py"]', { "boot.py": "#!/usr/bin/env python\nmain()\n" }, undefined],
  ...['exec "$@"', "exec ${*}", 'case "$1" in', ". /lib.sh", "source lib.sh", "for word; do", "[ $# = 0 ]"].map(
    (line): ScriptCase => ['ENTRYPOINT ["/boot.sh"]', { "boot.sh": `#!/bin/sh\n${line}\n` }, undefined],
  ),
])("of %j with %j, args are ignored by %s", (instructions, files, program) => {
  expect(entrypointWithoutArguments(`FROM python\n${instructions}\n`, (path) => files[path])).toBe(program);
});

test("preview warns of each job and service whose command drops the entrypoint, and of args that the entrypoint ignores", async () => {
  await fakeKubectl();
  const { code, text } = await runInClone("preview --stack shop", {
    Dockerfile: 'FROM python:3.13\nENTRYPOINT ["/entrypoint.sh"]\n',
    "entrypoint.sh": server,
    ".dockerignore": "**/.quorum\n",
    "Pulumi.shop.yaml": {
      edition: 5,
      platform: "shared",
      controlPlane: { mode: "existing", context: "team" },
      images: {
        registry: "registry.example.com",
        builds: { web: { context: ".", digest: `sha256:${"a".repeat(64)}` } },
      },
      services: { web: { image: "web", port: 8000 }, worker: { like: "web", command: ["work"] } },
      jobs: {
        count: { like: "web", command: ["count"], schedule: "@daily" },
        kept: { like: "web", args: ["count"] },
        meant: { like: "web", command: ["count"], args: [] },
      },
    },
  });
  expect(code, text).toBe(0);
  expect(text.match(/\S+(?= replaces the ENTRYPOINT of the image web, so \/entrypoint\.sh does not run)/g)).toEqual([
    "quorum:services.worker.command",
    "quorum:jobs.count.command",
  ]);
  expect(text.match(/\S+(?= has no effect, as \/entrypoint\.sh)/g)).toEqual(["quorum:jobs.kept.args"]);
});
