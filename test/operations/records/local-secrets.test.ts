import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { editSecretsFile, SecretsFile } from "../../../src/engine/stack-file/secrets-file.ts";
import { fakePulumi } from "../../support/fake-program.ts";
import { installedCopy } from "../../support/installed-copy.ts";
import { fakeSsh } from "../../support/served-programs.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

const runInClone = installedCopy();

test("any value that is written to the secrets file is read back as it was", () => {
  const file = join(temporaryDirectory(), "secrets.dev.yaml");
  const values = new Map(
    ["0042", "a #b", "&x", "one\ntwo\n", '{"a": 1}', " 'q' \\"].map((value, index) => [`k${index}`, value]),
  );
  editSecretsFile(file, new Map([...values, ["gone", "x"]]));
  editSecretsFile(file, new Map([["gone", undefined]]));
  const written = new SecretsFile(file);
  expect(written.keys.map((key) => [key, written.get(key)])).toEqual([...values].map(([key, text]) => [key, { text }]));
});

test("before a stack's hosts are a cluster, a value goes to the local file, or to a stack of the Pulumi CLI", async () => {
  const controlPlane = {
    mode: "kubeadm",
    kubernetesVersion: "1.37.2",
    clusterName: "shop",
    ssh: { privateKey: { secure: "unset" } },
    hosts: { a: { address: "192.0.2.11", sshAddress: "127.0.64.43" } },
  };
  const web = { image: "busybox:1.37", secrets: { env: { KEY: { secure: "unset" } } } };
  const stack = {
    edition: 4,
    controlPlane,
    images: { registry: "registry.example.com" },
    services: { web },
    monitoring: { prometheus: { enabled: false } },
  };
  await fakeSsh();
  const { code, text, root } = await runInClone("secret set --env-file .env --stack new", {
    "Pulumi.new.yaml": stack,
    ".env": "KEY=first\n",
  });
  expect(text).toContain("written to .quorum/secrets.new.yaml, as this checkout has no cluster");
  expect(code).toBe(0);
  expect(readFileSync(join(root, ".quorum/secrets.new.yaml"), "utf8")).toBe('services.web.secrets.env.KEY: "first"\n');

  const api = createServer((socket) => socket.end());
  await once(api.listen(6443, "127.0.64.43"), "listening");
  const deployed = await runInClone("secret set --env-file .env --stack new", {
    "Pulumi.new.yaml": stack,
    ".env": "KEY=second\n",
  }).finally(() => api.close());
  expect(deployed).toMatchObject({ code: 1, text: expect.stringContaining("secret set controlPlane.ssh.privateKey") });

  fakePulumi({ "stack ls": `echo '[{"name": "new"}]'` });
  const files = { "Pulumi.new.yaml": stack, ".env": "KEY=first\n" };
  const encrypted = await runInClone("secret set --env-file .env --stack new", files, {
    PULUMI_BACKEND_URL: "s3://state",
  });
  expect(encrypted.text).toContain("encrypted into Pulumi.new.yaml");

  await fakeSsh(() => ({ code: 255, text: "Permission denied (publickey).\n" }));
  const denied = { ...files, "Pulumi.new.yaml": { ...stack, controlPlane: { ...controlPlane, ssh: { agent: true } } } };
  const unknown = await runInClone("secret set --env-file .env --stack new", denied, { SSH_AUTH_SOCK: "/dev/null" });
  expect(unknown.text).toContain("if the stack is deployed, it keeps its values");
  expect(unknown.code).toBe(1);
});
