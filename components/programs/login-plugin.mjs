// The credential plugin of a stack's kubeconfig, called as: login-plugin.mjs CACHE PROJECT ARGUMENT... kubectl starts it for each command,
// so it loads nothing of quorum while the cached certificate lasts. Otherwise Node with those arguments gets a new one.
import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";

const [cache, cwd, ...args] = process.argv.slice(2);

function read() {
  try {
    const login = JSON.parse(readFileSync(cache, "utf8"));
    return login.format === 1 && Date.now() < login.until ? login : undefined;
  } catch {
    return undefined;
  }
}

const run = read() === undefined ? spawnSync(process.execPath, args, { cwd, encoding: "utf8" }) : undefined;
const { credential, until, failure = run?.error?.message ?? run?.stderr.trim() } = read() ?? {};
if (credential === undefined) {
  console.error(`quorum login: ${failure}`);
  process.exitCode = 1;
} else {
  const status = { ...credential, expirationTimestamp: new Date(until).toISOString() };
  console.log(JSON.stringify({ apiVersion: "client.authentication.k8s.io/v1", kind: "ExecCredential", status }));
}
