import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { packageRoot } from "../../../src/system/paths.ts";
import { runProcess } from "../../../src/system/process.ts";
import { items, notFound, ok } from "../../support/fake-api/requests.ts";
import { listenApi } from "../../support/fake-api/server.ts";
import { fakeProgram } from "../../support/fake-program.ts";
import { temporaryDirectory } from "../../support/temporary-files.ts";

/** An archive of the files that a script creates. */
const archiveOf = (script: string, flags = "") =>
  execFileSync("sh", ["-c", `${script}; tar ${flags} -cf - *`], { cwd: temporaryDirectory(), maxBuffer: 2 ** 26 });

describe("fill", () => {
  /** Runs the command on a fake cluster whose pod runs the script here. The volume has the file `old`. */
  async function fill(input: Buffer, { wasKilled = false } = {}) {
    const directory = temporaryDirectory();
    const at = (name: string) => join(directory, name);
    mkdirSync(at("data"));
    writeFileSync(at("data/old"), "");
    if (wasKilled) {
      writeFileSync(at("pod"), "");
      mkdirSync(at("data/.quorum-fill/half"), { recursive: true });
    }
    const config = {
      "quorum:controlPlane": { mode: "existing", context: "c", kubeconfig: at("kubeconfig") },
      "quorum:platform": "shared",
      "quorum:images": { registry: "localhost:5001", digests: "allowed" },
      // A database's volume takes dumps too, but an archive is still copied.
      "quorum:services": { db: { image: "mongo:8", volumes: { data: { mountPath: "/data/db", storageGiB: 1 } } } },
    };
    writeFileSync(at("stack.yaml"), stringify({ config }));
    const spec = { nodeName: "n", containers: [], volumes: [{ persistentVolumeClaim: { claimName: "db-data" } }] };
    const db = {
      kind: "Deployment",
      metadata: { name: "db" },
      spec: { template: { spec } },
      status: { availableReplicas: 1 },
    };
    const pod = { metadata: { name: "fill-db-data" }, spec, status: { phase: "Running" } };
    const server = await listenApi((request) => {
      const { verb, resource } = request;
      if (resource === "pods") {
        if (verb === "create") writeFileSync(at("pod"), "");
        if (verb === "delete") rmSync(at("pod"), { force: true });
        if (verb === "list") return items(existsSync(at("pod")) ? [pod] : []);
        return verb === "get" && !existsSync(at("pod")) ? notFound(request) : ok(pod);
      }
      if (resource === "deployments") return verb === "list" ? items([db]) : ok(db);
      return verb === "get" && resource === "persistentvolumeclaims" ? ok(db) : undefined;
    });
    const contexts = [{ name: "c", context: { cluster: "c" } }];
    writeFileSync(at("kubeconfig"), stringify({ clusters: [{ name: "c", cluster: { server } }], contexts }));
    fakeProgram(
      "kubectl",
      `cd ${directory}; [[ "$*" == *" exec "* ]] || exit 1
script=\${*: -3:1}
DIRECTORY= PGDATA_DIRECTORY= RELEASE=17 OVERWRITE=yes OWNERS=own exec sh -c "\${script/data=\\/mnt\\/volume/data=$PWD/data}" fill "\${*: -1}"`,
    );
    const words = ["fill", "db/data", "-", "--yes", "--overwrite", "--timeout", "5", "--config-file", at("stack.yaml")];
    // Without quorum's own kubectl.
    const env = { XDG_CACHE_HOME: directory };
    const { code, stderr } = await runProcess(process.execPath, [join(packageRoot, "src/cli/main.ts"), ...words], {
      env,
      input,
    });
    expect(existsSync(at("pod"))).toBe(false);
    return { code, stderr, files: readdirSync(at("data")).sort() };
  }
  const twoFiles = () => archiveOf("echo 1 >a; echo 2 >b");

  test.each([
    ["is cut between two files", () => twoFiles().subarray(0, 1024), "the archive is incomplete"],
    ["is cut inside a file", () => archiveOf("head -c 300000 /dev/zero >a").subarray(0, 200_000), "is incomplete"],
    ["is neither one nor a dump", () => Buffer.from("text"), "standard input is not a dump of MongoDB"],
    ["is empty", () => Buffer.alloc(0), "standard input is empty"],
    ["has data of another release", () => archiveOf("echo 16 >PG_VERSION"), "the data are of PostgreSQL 16"],
  ])("leaves the volume as it was if the archive %s", async (_title, archive, reason) => {
    expect(await fill(archive())).toEqual({
      code: 1,
      stderr: expect.stringContaining(reason) as string,
      files: ["old"],
    });
  });

  test("continues after a run that was killed", async () => {
    expect(await fill(twoFiles(), { wasKilled: true })).toEqual({
      code: 0,
      stderr: "stack dev on context c\n",
      files: ["a", "b"],
    });
  });
});
