import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { runProcess } from "../../src/system/process.ts";
import { editedDev, kubeconfig, quorum, refusal, setPath } from "./support/quorum.ts";
import { projectRoot } from "../../src/system/paths.ts";

/** A build context with only this Dockerfile. */
function appWith(dockerfile: string): string {
  const directory = mkdtempSync(join(tmpdir(), "quorum-app-"));
  writeFileSync(join(directory, "Dockerfile"), dockerfile);
  return directory;
}

const directories: string[] = [];
afterAll(() => {
  for (const directory of directories) rmSync(directory, { recursive: true, force: true });
});

describe("invalid input fails with one clear message", () => {
  test("a misspelled key, before anything else", async () => {
    const edited = editedDev("misspelt", (config) => setPath(config, ["quorum:services", "metricsdemo", "replica"], 3));
    expect(refusal(await quorum(["up", "--config-file", edited]))).toMatch(
      /quorum:services\.metricsdemo\.replica\b.*replicas/s,
    );
  });

  test("two services on one port, a service without image and a wrong type, all in one message", async () => {
    const edited = editedDev("several", (config) => {
      setPath(config, ["quorum:services", "twin"], { image: "app", role: "web", port: 80, expose: { port: 9376 } });
      setPath(config, ["quorum:services", "bare"], { role: "web", port: 80 });
      setPath(config, ["quorum:monitoring", "prometheus", "retentionDays"], "long");
    });
    const output = refusal(await quorum(["up", "--config-file", edited]));
    expect(output).toMatch(/quorum:services\.twin\.expose\.port.*9376/);
    expect(output).toContain("quorum:services.bare.image");
    expect(output).toMatch(/quorum:monitoring\.prometheus\.retentionDays.*"long"/);
  });

  test("a context that does not exist", async () => {
    expect(refusal(await quorum(["preview", "--context", "no-such-context"]))).toContain("no-such-context");
  });

  test("an unreachable cluster", async () => {
    const directory = mkdtempSync(join(tmpdir(), "quorum-kube-"));
    directories.push(directory);
    const file = join(directory, "config");
    const config = {
      apiVersion: "v1",
      kind: "Config",
      clusters: [{ name: "gone", cluster: { server: "https://127.0.0.1:1" } }],
      users: [{ name: "me", user: { token: "t" } }],
      contexts: [{ name: "gone", context: { cluster: "gone", user: "me" } }],
    };
    writeFileSync(file, JSON.stringify(config));
    const output = refusal(await quorum(["up", "--context", "gone"], { KUBECONFIG: file }));
    expect(output).toContain("gone");
    expect(output).toMatch(/127\.0\.0\.1:1/);
  });

  test("a context without credentials", async () => {
    const directory = mkdtempSync(join(tmpdir(), "quorum-kube-"));
    directories.push(directory);
    const file = join(directory, "config");
    const config = parse(readFileSync(kubeconfig, "utf8")) as Record<string, unknown>;
    const [context] = config["contexts"] as { name: string }[];
    writeFileSync(file, stringify({ ...config, users: [] }));
    const output = refusal(await quorum(["up", "--context", String(context?.name)], { KUBECONFIG: file }));
    expect(output).toContain(context?.name);
    expect(output).toMatch(/credentials/);
  });

  test("a host that SSH cannot reach", async () => {
    const edited = editedDev("nohost", (config) =>
      setPath(config, ["quorum:controlPlane", "hosts", "local-1", "address"], "10.210.0.99"),
    );
    const output = refusal(await quorum(["up", "--config-file", edited]));
    expect(output).toContain("10.210.0.99");
    expect(output).toContain("22");
  });

  test("a Dockerfile that fails: its last log lines are shown", async () => {
    const context = appWith(
      'ARG BASE\nFROM ${BASE}\nRUN ["node", "-e", "console.log(\'broken-on-purpose\'); process.exit(3)"]\n',
    );
    directories.push(context);
    const edited = editedDev("dockerfile", (config) =>
      setPath(config, ["quorum:images", "builds", "app", "context"], context),
    );
    expect(refusal(await quorum(["up", "--config-file", edited]))).toContain("broken-on-purpose");
  });

  test("a loopback port in use", async () => {
    const server = createServer();
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const { port } = server.address() as AddressInfo;
    try {
      const edited = editedDev("port", (config) =>
        setPath(config, ["quorum:services", "metricsdemo", "expose", "port"], port),
      );
      expect(refusal(await quorum(["start", "--config-file", edited]))).toContain(String(port));
    } finally {
      server.close();
    }
  });

  test("two concurrent runs: one waits for the other, and both succeed", async () => {
    const both = await Promise.all([quorum(["up"]), quorum(["up"])]);
    expect(both.map(({ code }) => code)).toEqual([0, 0]);
    expect(
      both.filter(({ stdout }) => /another run of stack dev is in progress .*; waiting/.test(stdout)),
    ).toHaveLength(1);
  });

  test("a full disk while building", async () => {
    const cache = mkdtempSync(join(tmpdir(), "quorum-full-"));
    await runProcess("mount", ["-t", "tmpfs", "-o", "size=1m", "tmpfs", cache]);
    try {
      // The failure is printed as every command prints it.
      const code = `const { ensurePart } = await import(${JSON.stringify(join(projectRoot, "src/local/toolchain/index.ts"))});
        const { describeFailure } = await import(${JSON.stringify(join(projectRoot, "src/system/errors.ts"))});
        await ensurePart("kubeconform", console.log).catch((error) => {
          console.error(describeFailure(error, false));
          process.exitCode = 1;
        });`;
      const ended = await runProcess(process.execPath, ["--input-type=module", "-e", code], {
        env: { XDG_CACHE_HOME: cache },
      });
      expect(ended.code).not.toBe(0);
      expect(ended.stderr).toMatch(/the disk is full; free some space/);
    } finally {
      await runProcess("umount", [cache]);
      rmSync(cache, { recursive: true });
    }
  });
});
