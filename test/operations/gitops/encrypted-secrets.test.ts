import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { render } from "../../../src/cli/commands/render.ts";
import { failureOf } from "../../support/failure.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** Fakes for the tools, which are not installed here: they only record their input and their calls. */
const age = "age12wc448f72t2gd7aa25uf4favq55k8mjfqktag7vr6hurkdytns0q8acxnh";

function stackWith(secrets: object) {
  const directory = temporaryDirectory();
  const config = {
    "quorum:controlPlane": { mode: "existing", context: "my-eks" },
    "quorum:platform": "shared",
    "quorum:images": { registry: "registry.example.com" },
    "quorum:monitoring": { prometheus: { enabled: false } },
    "quorum:services": { web: { image: "caddy", port: 8080, secrets: { env: { API_KEY: { secure: "unset" } } } } },
    "quorum:delivery": { secrets },
  };
  writeFileSync(join(directory, "Pulumi.x.yaml"), JSON.stringify({ config }));
  writeFileSync(join(directory, "cluster.x.yaml"), "format: 1\n");
  return directory;
}

async function run(directory: string, tool: string, value: string, ...more: string[]): Promise<number> {
  vi.stubEnv("QUORUM_SECRET_SERVICES_WEB_SECRETS_ENV_API_KEY", value);
  vi.spyOn(process.stdout, "write").mockReturnValue(true);
  const file = ["--config-file", join(directory, "Pulumi.x.yaml"), "--out", join(directory, "out")];
  return render(["--stack", "x", ...file, "--for", tool, ...more]).finally(() => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
  });
}

test("SOPS gets values only on standard input, and an unchanged Secret keeps its file", async () => {
  const directory = stackWith({ kind: "sops", age: [age] });
  const calls = join(directory, "calls");
  fakeProgram("sops", `echo "$*" >> ${calls}\ngrep -v API_KEY\necho "sops: call $(wc -l < ${calls})"`);
  expect(await run(directory, "flux", "hunter2")).toBe(0);
  const file = join(directory, "out/apps/apps/secret-web-env.yaml");
  const first = readFileSync(file, "utf8");
  expect(first).toContain("sops: call 1");
  expect(readFileSync(calls, "utf8")).toBe(
    `--config /dev/null encrypt --filename-override secret.yaml --age ${age} --encrypted-regex ^data$\n`,
  );
  expect(await run(directory, "flux", "hunter2", "--check")).toBe(0);
  await run(directory, "flux", "hunter2");
  expect(readFileSync(file, "utf8")).toBe(first);
  expect(await run(directory, "flux", "another", "--check")).toBe(1);
  expect(readFileSync(join(directory, "out/flux.yaml"), "utf8")).toContain("provider: sops");
});

test("a SealedSecret replaces the Secret", async () => {
  const directory = stackWith({ kind: "sealed", certificate: "Pulumi.yaml" });
  const sealed = {
    apiVersion: "bitnami.com/v1alpha1",
    kind: "SealedSecret",
    metadata: {},
    spec: { encryptedData: {} },
  };
  fakeProgram("kubeseal", `cat > /dev/null\necho '${JSON.stringify(sealed)}'`);
  expect(await run(directory, "flux", "hunter2")).toBe(0);
  const text = readFileSync(join(directory, "out/apps/apps/sealedsecret.bitnami.com-web-env.yaml"), "utf8");
  expect(text).toMatch(/^kind: SealedSecret$[\s\S]*^ {4}quorum\.dev\/stack: x$/m);
  expect(existsSync(join(directory, "out/apps/apps/secret-web-env.yaml"))).toBe(false);
});

test("unsupported settings are rejected", async () => {
  const sops = stackWith({ kind: "sops", age: [age] });
  expect(await failureOf(() => run(sops, "argocd", "x"))).toContain("which Argo CD only decrypts with a plugin");
  const sealed = stackWith({ kind: "sealed", certificate: "no-such.pem" });
  expect(await failureOf(() => run(sealed, "flux", "x"))).toBe(
    'quorum:delivery.secrets.certificate is "no-such.pem", but there is no such file; write it with kubeseal --fetch-cert > no-such.pem',
  );
});
