import { join } from "node:path";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { isForeignStackFile, withForeignKeys } from "../../../src/import/stack/foreign-stack-file.ts";
import { temporaryWorkspace } from "../../support/temporary-files.ts";

const fileWith = (text: string): string => join(temporaryWorkspace({ "stack.yaml": text }).root, "stack.yaml");

test.each([
  "",
  "{}\n",
  "encryptionsalt: v1:a$&b # ours",
  "config: {}\nenvironment: [aws]\n",
  "config:\n",
  '---\nconfig: { "aws:region": eu }\n',
  "config:\n    # ours\n    infra:token:\n        secure: v1:abc\nsecretsprovider: passphrase\n",
])("new sections join the keys and comments of %j", (text) => {
  const file = fileWith(text);
  const before = (parse(text) ?? {}) as { config?: object };
  const merged = withForeignKeys("# schema\nconfig:\n  quorum:edition: 4\n", file);
  expect(isForeignStackFile(file)).toBe(true);
  expect(parse(merged)).toEqual({ ...before, config: { ...before.config, "quorum:edition": 4 } });
  expect(merged.includes("# ours")).toBe(text.includes("# ours"));
});

test.each(["config: { quorum:edition: 4 }", "config: { services: {} }", "config: [", "config: [a]"])(
  "%j is left alone",
  (text) => expect(isForeignStackFile(fileWith(text))).toBe(false),
);
