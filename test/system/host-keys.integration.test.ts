import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { forgetHostKey } from "../../src/system/host-keys.ts";
import { temporaryWorkspace } from "../support/temporary-files.ts";

test.each([
  [22, /^\[192\.0\.2\.1\]:2222 .*\n192\.0\.2\.2 .*\n$/],
  [2222, /^192\.0\.2\.1 .*\n192\.0\.2\.2 .*\n$/],
])("the host key of a re-created machine is forgotten, with sshd on port %i", (port, left) => {
  const workspace = temporaryWorkspace();
  const file = join(workspace.stateDir, "ssh", "known_hosts");
  const key = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIDRkY0v0sUOiDnxBCSTYzoUuPLPzKJ0uhbnZnmWi7mFm";
  mkdirSync(join(file, ".."), { recursive: true });
  writeFileSync(file, ["192.0.2.1", "[192.0.2.1]:2222", "192.0.2.2"].map((name) => `${name} ${key}\n`).join(""));
  forgetHostKey(workspace, "192.0.2.1", port);
  expect(readFileSync(file, "utf8")).toMatch(left);
});
