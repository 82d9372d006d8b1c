import { createHash } from "node:crypto";
import { readdirSync, writeFileSync } from "node:fs";
import { expect, test, vi } from "vitest";
import { fetchArchive } from "../../src/operations/backup/etcd-backup.ts";
import { loadStack } from "../../src/engine/stack-file/load-stack.ts";
import { fakeClient } from "../support/fake-api/client.ts";
import { items, ok } from "../support/fake-api/requests.ts";
import { temporaryDirectory } from "../support/temporary-files.ts";

test("backup fetch keeps no archive that differs from the stored one", async () => {
  const sha256 = createHash("sha256").update("whole").digest("hex");
  const pod = { metadata: { name: "p" }, status: { containerStatuses: [{ state: { running: {} } }] } };
  const cronJob = { metadata: {}, spec: { jobTemplate: { spec: { template: { spec: { containers: [] } } } } } };
  const fetch = (content: string, to: string) => {
    const kubectl = fakeClient(({ resource }) => ({ pods: items([pod]), cronjobs: ok(cronJob) })[resource]);
    kubectl.program.save = (args, file) =>
      Promise.resolve(writeFileSync(file, args.includes("a.tar") ? content : JSON.stringify({ archive: { sha256 } })));
    return fetchArchive(
      { config: loadStack("prod"), kubectl, options: { timeoutSeconds: 1, json: false } },
      "a.tar",
      to,
    );
  };
  const directory = temporaryDirectory();
  await expect(fetch("who", directory)).rejects.toThrow("a.tar does not have the checksum with which it was stored");
  expect(readdirSync(directory)).toEqual(["a.tar.json"]);
  const output = vi.spyOn(process.stdout, "write").mockReturnValue(true);
  expect(await fetch("whole", directory).finally(() => output.mockRestore())).toBe(0);
});
