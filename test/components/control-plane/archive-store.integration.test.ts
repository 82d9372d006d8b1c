import { execFileSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { findProgram } from "../../../src/local/packages.ts";
import { packageRoot } from "../../../src/system/paths.ts";
import { hasNamespaces, isolated } from "../../support/linux-namespaces.ts";
import { objectsOf, runProgram } from "../../support/run-program.ts";
import { runnableSections } from "../../support/stack-sections.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";
import { installTestTools } from "../../support/test-tools.ts";

/* eslint-disable @typescript-eslint/no-explicit-any -- recorded inputs have no types of their own */

/** An S3 store with one object. It ends the script's wait for it by closing its output. */
const server = `
  import { closeSync, readFileSync } from "node:fs";
  import { createServer } from "node:https";
  const object = "<Key>etcd/archive</Key><Size>1</Size><LastModified>2026-01-01T00:00:00Z</LastModified>";
  createServer({ key: readFileSync("store.key"), cert: readFileSync("store.crt") }, ({ method }, response) =>
    method === "GET"
      ? response.end("<ListBucketResult><Contents>" + object + "</Contents></ListBucketResult>")
      : response.writeHead(404).end(),
  ).listen(443, "127.0.0.1", () => closeSync(1));`;

const client = `
  import { openStore } from "${join(packageRoot, "components/programs/etcd-care/store.mjs")}";
  console.log(await openStore(process.env).list().then(([{ name }]) => name, ({ message }) => message));`;

/**
 * Lists the store as a pod of the production stack does: its init container has rclone and a CA bundle, its main container neither.
 *
 * @param trusted the certificate in the bundle
 */
async function listStore(cronJob: string, trusted: "store" | "other"): Promise<string> {
  const sections = JSON.stringify(runnableSections("prod")).replaceAll("https://s3.example.com", "https://127.0.0.1");
  const objects = objectsOf(await runProgram(JSON.parse(sections)));
  const found: any = objects.find(({ kind, metadata }) => kind === "CronJob" && metadata.name === cronJob);
  const { initContainers, containers } = found.spec.jobTemplate.spec.template.spec;
  const directory = temporaryDirectory();
  for (const name of ["store", "other"]) {
    const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${name} -keyout ${name}.key -out ${name}.crt`;
    const args = [...request.split(" "), "-addext", "subjectAltName=IP:127.0.0.1"];
    execFileSync("openssl", args, { cwd: directory, stdio: "pipe" });
  }
  writeFileSync(join(directory, "server.mjs"), server);
  writeFileSync(join(directory, "client.mjs"), client);
  const words = (all: string[]) => all.map((word) => `'${word.replace(/(^|=)\/work\b/, "$1/media/work")}'`).join(" ");
  return isolated(`
    cd ${directory}
    read -r _ < <(exec ${process.execPath} server.mjs) || true
    mkdir /media/work /media/bin /media/ssl
    cp ${findProgram("rclone")} /media/bin
    mkdir /media/ssl/certs
    cp ${trusted}.crt /media/ssl/certs/ca-certificates.crt
    mount --bind /media/bin /usr/local/bin
    mount --bind /media/ssl /etc/ssl
    ${words(initContainers[0].command)}
    umount /usr/local/bin
    rm -r /media/ssl/certs
    env -i ${words(containers[0].env.map(({ name, value = "key" }: any) => `${name}=${value}`))} ${process.execPath} client.mjs`);
}

describe.skipIf(!hasNamespaces)("an S3 store with the certificate of a public CA", () => {
  beforeAll(() => installTestTools(console.log));

  it.each(["etcd-backup", "restore-drill"])("is reached by %s, although Node's image has no CAs", async (cronJob) => {
    expect(await listStore(cronJob, "store")).toBe("archive");
  });

  it("is rejected if its CA is not in the bundle", async () => {
    expect(await listStore("etcd-backup", "other")).toContain("certificate signed by unknown authority");
  });
});
