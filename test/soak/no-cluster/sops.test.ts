import { delimiter } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { fetchFromCondaForge } from "../../../src/local/toolchain/index.ts";
import { packageArchive } from "../../support/package-archive.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { UserRepository } from "../../support/user-repository.ts";

test("sops decrypts a rendered Secret, in a repository whose .sops.yaml has rules for other files", async ({
  skip,
}) => {
  const programs = temporaryDirectory();
  const missing = await fetchFromCondaForge(["go-sops"], "3.13.1", ["sops"], programs);
  skip(missing !== undefined, `no sops: ${missing}`);
  const user = new UserRepository("sops");
  onTestFinished(() => user.remove());
  user.env = {
    PATH: `${programs}${delimiter}${process.env["PATH"] ?? ""}`,
    QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_API_KEY: "hunter2",
    SOPS_AGE_KEY_FILE: "../age.key",
  };
  user.write({ "compose.yaml": "services: { web: { image: caddy } }" });
  await user.shell(`git init --quiet; npm install -D ${await packageArchive()}; npx --no quorum init`);
  const [age] = /age1\w+/.exec(await user.shell("npx --no quorum backup keygen ../age.key")) ?? [];
  user.write({
    ".sops.yaml": `creation_rules: [{ path_regex: other.yaml, age: ${age} }]`,
    "cluster.prod.yaml": "format: 1\n",
    "Pulumi.prod.yaml": `config:
  quorum:controlPlane: { mode: existing, context: prod }
  quorum:platform: shared
  quorum:images: { registry: registry.example.com }
  quorum:services: { web: { image: caddy, port: 8080, secrets: { env: { API_KEY: { secure: unset } } } } }
  quorum:delivery: { secrets: { kind: sops, age: [${age}] } }
`,
  });
  await user.shell("npx --no quorum render --stack prod --for flux --out out");

  const file = "out/apps/apps/secret-web-env.yaml";
  expect(user.read(file)).toContain("API_KEY: ENC[");
  expect(await user.shell(`sops decrypt ${file}`)).toContain(`API_KEY: ${btoa("hunter2")}`);
});
