import { spawn } from "node:child_process";
import { createHash } from "node:crypto";
import { once } from "node:events";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, vi } from "vitest";
import { binaryPath, fetchFromCondaForge } from "../../src/local/toolchain/index.ts";
import { cacheDir, ensureDir } from "../../src/system/paths.ts";
import { runProcess } from "../../src/system/process.ts";
import { run } from "../../src/system/run.ts";
import { blockWith } from "./code-blocks.ts";
import { freePort } from "./free-port.ts";
import { temporaryDirectory } from "./temporary-files.ts";

export const versitygw = binaryPath("versitygw", "versitygw");

interface Statement {
  readonly Effect: string;
  readonly Action: readonly string[];
  readonly Resource: string | readonly string[];
}

/** The policy that the guide gives the server's key. */
export const guidePolicy = (): Statement[] =>
  (JSON.parse(blockWith("docs/guides/rented-servers.md", "s3:PutObject", ["json"])) as { Statement: Statement[] })
    .Statement;

/** The same without deletion, except for the files that match a pattern. */
export const withoutDeletion = (except?: string): Statement[] => [
  ...guidePolicy().map((each) => ({ ...each, Action: each.Action.filter((name) => name !== "s3:DeleteObject") })),
  ...(except === undefined
    ? []
    : [{ Effect: "Allow", Action: ["s3:DeleteObject"], Resource: `arn:aws:s3:::quorum-prod/${except}` }]),
];

/** Runs a server on loopback until the test ends. @returns its URL */
async function serve(program: string, args: (address: string) => string[]): Promise<string> {
  const address = `127.0.0.1:${await freePort()}`;
  const child = spawn(program, args(address), { stdio: "ignore" });
  const ended = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await ended;
  });
  await vi.waitFor(() => fetch(`http://${address}/`), { timeout: 120_000, interval: 100 });
  return `http://${address}`;
}

/** @returns the location of the server for restic */
export async function serveRest(directory: string, ...flags: string[]): Promise<string> {
  return `rest:${await serve("rclone", (address) => ["serve", "restic", ...flags, "--addr", address, directory])}`;
}

export const serveAppendOnly = (directory: string): Promise<string> => serveRest(directory, "--append-only");

type Account = "owner" | "server";

/** The clients of an S3 server with the accounts `owner` and `server`, whose secret keys are their names. */
function clientsOf(url: string) {
  return {
    url,
    /** @throws with the status, unless the request succeeds */
    request: (account: Account, method: string, path: string, body = "", headers: readonly string[] = []) =>
      run("curl", [
        ...["--silent", "--show-error", "--fail", "--request", method, ...(body === "" ? [] : ["--data-binary", body])],
        ...headers.flatMap((header) => ["--header", header]),
        ...["--aws-sigv4", "aws:amz:us-east-1:s3", "--user", `${account}:${account}`],
        ...["--header", `x-amz-content-sha256: ${createHash("sha256").update(body).digest("hex")}`, `${url}/${path}`],
      ]),
    /** The variables of restic, and of rclone's remote `store`. */
    variablesOf: (account: Account) => ({
      AWS_ACCESS_KEY_ID: account,
      AWS_SECRET_ACCESS_KEY: account,
      // Debian's rclone fails with this variable, which plain HTTP does not need.
      AWS_CA_BUNDLE: "",
      RCLONE_CONFIG: "/dev/null",
      RCLONE_CONFIG_STORE_TYPE: "s3",
      RCLONE_CONFIG_STORE_PROVIDER: "Other",
      RCLONE_CONFIG_STORE_ENDPOINT: url,
      RCLONE_CONFIG_STORE_NO_CHECK_BUCKET: "true",
      RCLONE_CONFIG_STORE_ACCESS_KEY_ID: account,
      RCLONE_CONFIG_STORE_SECRET_ACCESS_KEY: account,
    }),
  };
}

/** versitygw with the bucket quorum-prod, in which the account `server` has this policy. */
export async function serveBucket(policy: readonly Statement[]) {
  const owner = ["--access", "owner", "--secret", "owner"];
  const versions = ["--versioning-dir", temporaryDirectory()];
  const storage = ["--iam-dir", temporaryDirectory(), "--quiet", "posix", ...versions, temporaryDirectory()];
  const clients = clientsOf(await serve(versitygw, (address) => ["--port", address, ...owner, ...storage]));
  const user = ["--access", "server", "--secret", "server", "--role", "user"];
  await run(versitygw, ["admin", ...owner, "--endpoint-url", clients.url, "create-user", ...user]);
  const setPolicy = (statements: readonly Statement[]) => {
    const Statement = statements.map((each) => ({ ...each, Principal: { AWS: ["server"] } }));
    return clients.request("owner", "PUT", "quorum-prod?policy=", JSON.stringify({ Version: "2012-10-17", Statement }));
  };
  await clients.request("owner", "PUT", "quorum-prod");
  await setPolicy(policy);
  return { ...clients, setPolicy };
}

/** SeaweedFS with the bucket quorum-prod, whose account `server` has the guide's policy. versitygw reports wrong times for old versions. */
export async function serveSeaweed() {
  const version = "4.18";
  const tools = ensureDir(join(cacheDir, "tools", `seaweedfs-${version}`));
  if (!existsSync(join(tools, "weed")))
    expect(await fetchFromCondaForge(["seaweedfs"], version, ["weed"], tools)).toBeUndefined();
  const directory = temporaryDirectory();
  const [weed, policy, master] = [join(tools, "weed"), join(directory, "policy.json"), await freePort()];
  writeFileSync(policy, JSON.stringify({ Version: "2012-10-17", Statement: guidePolicy() }));
  const masterRpc = await freePort();
  const ports = [`-master.port=${master}`, `-master.port.grpc=${masterRpc}`, "-s3.port.iceberg=0"];
  for (const name of ["volume.port", "volume.port.grpc", "filer.port", "filer.port.grpc", "s3.port.grpc"])
    ports.push(`-${name}=${await freePort()}`);
  const url = await serve(weed, (address) => [
    ...["server", `-dir=${directory}`, "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false", ...ports],
    ...["-master.volumeSizeLimitMB=16", "-volume.max=100", "-s3", `-s3.port=${address.split(":")[1] ?? ""}`],
  ]);
  const input = `s3.policy -put -name=guide -file=${policy}
s3.configure -user=owner -access_key=owner -secret_key=owner -actions=Admin -apply
s3.configure -user=server -access_key=server -secret_key=server -policies=guide -apply
`;
  const { code, stderr } = await runProcess(weed, ["shell", `-master=127.0.0.1:${master}.${masterRpc}`], { input });
  expect(code, stderr).toBe(0);
  const clients = clientsOf(url);
  await vi.waitFor(() => clients.request("owner", "PUT", "quorum-prod"), { timeout: 60_000, interval: 500 });
  await vi.waitFor(() => clients.request("server", "GET", "quorum-prod"), { timeout: 60_000, interval: 500 });
  return clients;
}
